import type { Command } from 'commander';
import { drainPlanSchema } from '../../../contract/operate/drain.ts';
import { toWireStep } from '../../../contract/operate/operationRoutes.ts';
import { accepting } from '../../../contract/operate/risks.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { withPreview } from '../../../ui/changes/applyConfirmation.ts';
import { operationCommandMessages } from '../../../ui/flows/operations/operationCommandMessages.ts';
import { fetchPreview, previewLines } from '../../../ui/operations/consequenceText.ts';
import {
  coversAllGuests,
  cutOffUsers,
  drainLines,
  drainPreview,
  drainRisks,
  drainSteps,
  drainSummary,
  isShutDown,
  maxConcurrentMigrations,
  remainingGuestLines,
  undecidedSteps,
  withStoppedUsers,
} from '../../../ui/operations/drainText.ts';
import { nodeConfirmation } from '../../../ui/operations/operationConfirmation.ts';
import { readReturnRefusals, returnLines } from '../../../ui/operations/returnText.ts';
import { reportOpenRisks, withAcceptRisk } from '../../acceptRisk.ts';
import { printNotes } from '../../commandLine.ts';
import { confirm, showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import { allowedShutdowns } from '../../rolling/rollingArguments.ts';
import { rollingCliMessages } from '../../rolling/rollingCliMessages.ts';
import { printPreview } from '../../terminalPreview.ts';
import { executeRun } from '../common/executeRun.ts';
import { defineCommand, withCluster, withYes } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { clusterOfNodes, readGuests } from '../common/targets.ts';

/** The commands that drain a node and bring its guests back. */

const withNode = (command: Command): Command =>
  withAcceptRisk(withYes(withCluster(command)))
    .argument('<NODE>')
    .option('--dry-run', messages.dryRunOption());

export const drainCommand = defineCommand<{
  readonly allowShutdown?: string;
  readonly acceptRisks?: true;
  readonly stopUsers?: true;
}>(
  (command) =>
    withNode(command)
      .option('--allow-shutdown <VMIDS>', rollingCliMessages.allowShutdownOption())
      .option('--accept-risks', messages.acceptRisksOption())
      .option('--stop-users', messages.stopUsersOption()),
  async (server, [node = ''], options) => {
    const allowed = allowedShutdowns(options);
    const cluster = await clusterOfNodes(server, [node], options.cluster);
    const plan = await server.drainPlan(cluster, node);
    const steps = drainSteps(
      plan,
      allowed,
      options.acceptRisks ? undecidedSteps(plan).map(({ vmid }) => vmid) : [],
      options.stopUsers,
    ).map((step) => accepting(step, options.acceptRisk));
    const shown = withStoppedUsers(plan, steps);
    const preview = drainPreview(shown, steps);
    const lines = drainLines(shown);
    if (options.dryRun || steps.length === 0) {
      if (preview !== null && process.stdout.isTTY && !options.json)
        printPreview(process.stdout, preview, true);
      else printResult(options, toWire(drainPlanSchema, shown), () => lines);
      const freezesUsers = cutOffUsers(plan.steps, steps).some(({ vmid }) => !isShutDown(steps, vmid));
      return coversAllGuests(plan, steps) && !freezesUsers ? exitCodes.ok : exitCodes.blocked;
    }
    const isPreviewed = preview !== null && showsPreviews();
    if (!isPreviewed) printNotes(...lines);
    const shutdowns = plan.steps.flatMap(({ action, vmid }) => (action === 'shutdown' ? vmid : []));
    if (shutdowns.some((vmid) => !allowed.includes(vmid))) {
      if (isPreviewed) printPreview(process.stderr, preview, true);
      printNotes(rollingCliMessages.consentRequired({ count: shutdowns.length, vmids: shutdowns.join() }));
      return exitCodes.blocked;
    }
    // A drain that stopped halfway would leave some guests off for nothing.
    if (reportOpenRisks(drainRisks(plan, steps), options.acceptRisk)) return exitCodes.blocked;
    const question = nodeConfirmation(operationCommandMessages.drainTitle({ node }), node);
    const button = operationCommandMessages.drainButton();
    await confirm(isPreviewed ? withPreview(question, { preview, button }) : question, options);
    return executeRun(
      server,
      options,
      (runUuid) =>
        server.operate(cluster, { runUuid, steps, concurrency: maxConcurrentMigrations, drainNode: node }),
      {
        summarize(run) {
          const remaining = remainingGuestLines(plan, run);
          return remaining.length === 0 ? [] : [drainSummary(node, plan, run), ...remaining];
        },
      },
    );
  },
);

export const returnCommand = defineCommand(withNode, async (server, [node = ''], options) => {
  const cluster = await clusterOfNodes(server, [node], options.cluster);
  const steps = (await server.returnSteps(cluster, node)).map((step) => accepting(step, options.acceptRisk));
  const { guests } = await readGuests(server, '', cluster);
  const guestOf = (vmid: number) => guests.find((guest) => guest.vmid === vmid);
  const refusals = await readReturnRefusals(server, cluster, steps, guestOf);
  const lines = [...refusals, ...returnLines(steps, guestOf)];
  lines.push(...previewLines(await fetchPreview(server, cluster, steps), Number.POSITIVE_INFINITY));
  if (options.dryRun || steps.length === 0) {
    printResult(options, { steps: steps.map(toWireStep) }, () =>
      steps.length === 0 ? [operationCommandMessages.nothingToReturn({ node })] : lines,
    );
    return refusals.length === 0 ? exitCodes.ok : exitCodes.blocked;
  }
  printNotes(...lines);
  await confirm(nodeConfirmation(operationCommandMessages.returnTitle({ node }), node), options);
  return executeRun(server, options, (runUuid) =>
    server.operate(cluster, { runUuid, steps, concurrency: maxConcurrentMigrations }),
  );
});
