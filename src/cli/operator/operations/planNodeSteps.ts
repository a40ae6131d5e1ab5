import { type OperationName, operations } from '../../../contract/operate/operations.ts';
import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { risksIn } from '../../../contract/operate/risks.ts';
import { withPreview } from '../../../ui/changes/applyConfirmation.ts';
import { downloadLines } from '../../../ui/flows/downloads/downloadLines.ts';
import { nodeShutdownEffects, powerOffPreview } from '../../../ui/operations/nodeShutdownText.ts';
import { nodeAction, nodeConfirmation } from '../../../ui/operations/operationConfirmation.ts';
import { canRun } from '../../../ui/operations/stepChecks.ts';
import { CommandError } from '../../commandLine.ts';
import { confirm } from '../../confirm.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import { fetchRootCommand, type StepPlan } from '../common/runSteps.ts';
import { clusterOfNodes } from '../common/targets.ts';
import { withModel } from '../common/withModel.ts';

/** Plans an operation on nodes or on a node's storage. Only one that needs no confirmation takes several nodes. */
export async function planNodeSteps(
  server: ServerConnection,
  operation: OperationName,
  nodes: readonly string[],
  options: OptionValues,
  given: CommonOptions & { readonly acceptRisks?: true },
): Promise<StepPlan> {
  const { subject, title, isImmediate, nodePower } = operations[operation];
  const cluster = await clusterOfNodes(server, nodes, given.cluster);
  const steps = [...new Set(nodes)].map((node) => ({ operation, node, options }));
  if (isImmediate)
    return { cluster, steps, concurrency: Math.min(steps.length, 10), notes: [], confirm: async () => null };
  const [node = ''] = nodes;
  if (subject === 'storage') {
    const confirmDownload = () => confirmOnCluster(server, cluster, title, [], given).then(() => null);
    return { cluster, steps, notes: downloadLines(node, options), confirm: confirmDownload };
  }
  const question = nodeConfirmation(nodeAction(operation, node, options), node);
  const [check] = given.asRoot
    ? (await fetchRootCommand(server, cluster, steps)).results
    : await server.checkSteps(cluster, steps);
  const { notes = [], risks = [] } = check ?? {};
  if (nodePower !== 'off')
    return { cluster, steps, notes, confirm: () => confirm(question, given).then(() => null) };
  const isRefused = check?.verdict === 'refused' && !canRun(check);
  if (isRefused && !given.dryRun && !given.asRoot) throw new CommandError(check.message ?? '');
  const effects =
    isRefused || check?.verdict === 'skipped'
      ? { lines: [], outages: [] }
      : await withModel(server, cluster, (model, { id }) =>
          nodeShutdownEffects(model, id, node, operation, check?.risks),
        );
  return {
    cluster,
    steps,
    notes: [...effects.lines, ...notes, ...risks.map(({ text }) => text)],
    hasPreview: true,
    acceptedRisks: given.acceptRisks ? risksIn(risks.map(({ kind }) => ({ risk: kind }))) : [],
    async confirm() {
      await confirm(
        withPreview(question, { preview: powerOffPreview(check, effects), button: title }),
        given,
      );
      return null;
    },
  };
}
