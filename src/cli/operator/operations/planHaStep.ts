import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { type OperationOn, operations } from '../../../contract/operate/operations.ts';
import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { fetchPreview, previewLines } from '../../../ui/operations/consequenceText.ts';
import { groupOptions, groupToDraft, ruleOptions, ruleToDraft } from '../../../ui/operations/haDrafts.ts';
import { consequenceFindings } from '../../../ui/preview/releasedFindings.ts';
import { CommandError, printNotes } from '../../commandLine.ts';
import { showsPreviews } from '../../confirm.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import type { StepPlan } from '../common/runSteps.ts';
import { clusterOfNodes } from '../common/targets.ts';
import { requireValidOptions } from './operationFlags.ts';

type HaOperation = OperationOn<'cluster' | 'group' | 'rule'>;

/** Plans an operation on a cluster's HA, or on the group or rule with this name. */
export async function planHaStep(
  server: ServerConnection,
  operation: HaOperation,
  name: string | undefined,
  flags: OptionValues,
  given: CommonOptions,
): Promise<StepPlan> {
  const { title, warning, isImmediate } = operations[operation];
  const cluster = await clusterOfNodes(server, [], given.cluster);
  const options = {
    ...(operation === 'create_ha_rule' && { type: flags.affinity ? 'resource-affinity' : 'node-affinity' }),
    ...(operation.startsWith('change_') && (await readSection(server, operation, cluster, name))),
    ...flags,
  };
  requireValidOptions(operation, options);
  const steps = [{ operation, name, options }];
  return {
    cluster,
    steps,
    notes: warning === undefined ? [] : [warning],
    async confirm() {
      const preview = await fetchPreview(server, cluster, steps);
      const findings = isImmediate || !showsPreviews() ? undefined : consequenceFindings(preview);
      if (findings === undefined) printNotes(...previewLines(preview, Number.POSITIVE_INFINITY));
      if (!isImmediate)
        await confirmOnCluster(server, cluster, joinSentences(title, name), [], given, findings);
      return null;
    },
  };
}

/** A step replaces the whole group or rule, so omitted flags keep their values. The digest prevents a lost update. */
async function readSection(
  server: ServerConnection,
  operation: HaOperation,
  cluster: string,
  name = '',
): Promise<OptionValues> {
  await server.call(routes.fleetRefresh, { query: { cluster }, timeoutMs: longTimeoutMs });
  const { groups, rules } = await server.call(routes.fleet, { timeoutMs: longTimeoutMs });
  const sections = operations[operation].subject === 'group' ? groups : rules;
  const section = sections.find((each) => each.cluster === cluster && each.name === name);
  if (section === undefined) throw new CommandError(messages.notFound({ name }));
  const draft = 'restricted' in section ? groupToDraft(section) : ruleToDraft(section);
  if (draft === null) throw new CommandError(messages.sectionNotEditable({ name }));
  return 'kind' in draft ? ruleOptions(draft, section.digest) : groupOptions(draft, section.digest);
}
