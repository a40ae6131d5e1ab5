import type { Command } from 'commander';
import { systemClock } from '../../base/clock.ts';
import { drainPlanSchema } from '../../contract/operate/drain.ts';
import { toWireStep } from '../../contract/operate/operationRoutes.ts';
import { toWire } from '../../contract/wireNames.ts';
import { operationCommandMessages } from '../../ui/flows/operations/operationCommandMessages.ts';
import {
  drainLines,
  drainSteps,
  drainSummary,
  maxConcurrentMigrations,
  remainingGuestLines,
  undecidedSteps,
} from '../../ui/operations/drainText.ts';
import {
  guestListLagSeconds,
  type PolledGuests,
  readRecentRuns,
  returnSteps,
} from '../../ui/operations/returnSteps.ts';
import { returnLines } from '../../ui/operations/returnText.ts';
import { printNotes } from '../commandLine.ts';
import { confirm } from '../confirm.ts';
import { exitCodes } from '../exitCodes.ts';
import { allowedShutdowns, requireShutdownConsent } from '../rolling/rollingArguments.ts';
import { rollingCliMessages } from '../rolling/rollingCliMessages.ts';
import type { ServerConnection } from '../serverConnection.ts';
import { executeRun } from './executeRun.ts';
import { type CommonOptions, defineCommand, withCluster, withYes } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { printResult } from './output.ts';
import { clusterOfNodes, readGuests } from './targets.ts';

/** The commands that drain a node and bring its guests back. */

interface NodeOptions extends CommonOptions {
  readonly dryRun?: true;
}

const withNode = (command: Command): Command =>
  withYes(withCluster(command)).argument('<NODE>').option('--dry-run', messages.dryRunOption());

export const drainCommand = defineCommand<
  NodeOptions & { readonly allowShutdown?: string; readonly acceptRisks?: true }
>(
  messages.drain(),
  (command) =>
    withNode(command)
      .option('--allow-shutdown <VMIDS>', rollingCliMessages.allowShutdownOption())
      .option('--accept-risks', messages.acceptRisksOption()),
  async (server, [node = ''], options) => {
    const allowed = allowedShutdowns(options);
    const cluster = await clusterOfNodes(server, [node], options.cluster);
    const plan = await server.drainPlan(cluster, node);
    const steps = drainSteps(
      plan,
      allowed,
      options.acceptRisks ? undecidedSteps(plan).map(({ vmid }) => vmid) : [],
    );
    if (options.dryRun || steps.length === 0) {
      printResult(options, toWire(drainPlanSchema, plan), () => drainLines(plan));
      return steps.length === plan.steps.length ? exitCodes.ok : exitCodes.blocked;
    }
    printNotes(...drainLines(plan));
    requireShutdownConsent(
      plan.steps.flatMap(({ action, vmid }) => (action === 'shutdown' ? vmid : [])),
      allowed,
    );
    await confirmNode(operationCommandMessages.drainTitle({ node }), node, options);
    return executeRun(
      server,
      options,
      (runUuid) =>
        server.operate(cluster, { runUuid, steps, concurrency: maxConcurrentMigrations, drainNode: node }),
      (run) => {
        const remaining = remainingGuestLines(plan, run);
        return remaining.length === 0 ? [] : [drainSummary(node, plan, run), ...remaining];
      },
    );
  },
);

export const returnCommand = defineCommand<NodeOptions>(
  messages.return(),
  withNode,
  async (server, [node = ''], options) => {
    const cluster = await clusterOfNodes(server, [node], options.cluster);
    const runs = await readRecentRuns(server);
    const guests = await readPolledGuests(server, cluster);
    const steps = returnSteps(runs, cluster, node, guests);
    const lines = returnLines(steps, (vmid) => guests?.find(vmid));
    if (options.dryRun || steps.length === 0) {
      printResult(options, { steps: steps.map(toWireStep) }, () =>
        steps.length === 0 ? [operationCommandMessages.nothingToReturn({ node })] : lines,
      );
      return exitCodes.ok;
    }
    printNotes(...lines);
    await confirmNode(operationCommandMessages.returnTitle({ node }), node, options);
    return executeRun(server, options, (runUuid) =>
      server.operate(cluster, { runUuid, steps, concurrency: maxConcurrentMigrations }),
    );
  },
);

function confirmNode(title: string, node: string, options: NodeOptions): Promise<void> {
  const { typeNodeName, nodeNameMismatch } = operationCommandMessages;
  return confirm(
    {
      kind: 'typed',
      title,
      prompt: typeNodeName({ node }),
      expected: node,
      mismatchMessage: nodeNameMismatch(),
    },
    options,
  );
}

async function readPolledGuests(server: ServerConnection, cluster: string): Promise<PolledGuests | null> {
  const { guests, clusters } = await readGuests(server, '', cluster);
  if (clusters.some(({ error }) => error !== null)) return null;
  const byVmid = new Map(
    guests.map(({ vmid, kind, node, reportedStatus: status }) => [vmid, { kind, node, status }]),
  );
  return { asOfSeconds: systemClock.now() / 1000 - guestListLagSeconds, find: (vmid) => byVmid.get(vmid) };
}
