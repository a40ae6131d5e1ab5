import type { IntentRun } from '../../../contract/intent/run.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { type PolledGuests, returnSteps } from '../../operations/returnSteps.ts';
import { findColocatedGuests, isInMaintenance, returnLines, stepLabel } from '../../operations/returnText.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, confirmOnCluster } from './clusterAccess.ts';
import { chooseNode, maxConcurrentMigrations, setNodeMaintenance } from './nodeOperations.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** The Bring Guests Back command, which reverses a drain. */

/** Page size and page limit for searching recent runs (2,000 in total) for guests that left the node. */
const runsPerPage = 200;
const maxPages = 10;

/** Maximum delay between an operation and its effect on the guest list, in seconds. */
const guestListLagSeconds = 30;

/** Brings back every guest that left a node and has not returned. */
export async function returnGuests(context: FlowContext, argument: unknown): Promise<void> {
  const chosen = await chooseNode(
    context,
    argument,
    operationCommandMessages.selectReturnNode(),
    operationCommandMessages.returnOperation(),
  );
  if (chosen === undefined) return;
  const { model } = context;
  const { node, connection, cluster, clusterId } = chosen;
  const allSteps = returnSteps(
    await readRuns(chosen),
    cluster,
    node,
    polledGuests(context, clusterId, connection.id),
  );
  if (allSteps.length === 0) throw new UserFacingError(operationCommandMessages.nothingToReturn({ node }));
  if (allSteps.some(({ operation }) => operation === 'migrate') && isInMaintenance(model, clusterId, node)) {
    const choice = await context.host.ask(
      operationCommandMessages.stillInMaintenance({ node }),
      operationCommandMessages.stillInMaintenanceDetail(),
      { terminal: operationCommandMessages.openMaintenanceTerminal() },
    );
    if (choice !== undefined) await setNodeMaintenance(context, false, model.nodeId(clusterId, node));
    return;
  }
  await preflightSteps(chosen, operationCommandMessages.returnOperation(), allSteps);
  const steps = await confirmSteps(context, clusterId, node, allSteps);
  if (steps.length === 0) return;
  await startAndTrackRun(context, {
    connection,
    cluster,
    steps,
    concurrency: maxConcurrentMigrations,
    progressTitle: operationCommandMessages.returning(),
    targetLabel: operationCommandMessages.nodeLabel({ node }),
    isCancellable: true,
  });
}

/** Returns the steps that the user confirmed, or an empty list if the user cancels. */
async function confirmSteps(
  context: FlowContext,
  clusterId: string,
  node: string,
  steps: readonly OperationStep[],
): Promise<readonly OperationStep[]> {
  const title = operationCommandMessages.returnTitle({ node });
  const lines = returnLines(steps, findColocatedGuests(context.model, clusterId, node, steps));
  const choice = await confirmOnCluster(
    context,
    clusterId,
    { title, lines },
    {
      confirm: operationCommandMessages.returnButton(),
      choose: steps.length > 1 ? operationCommandMessages.chooseGuestsButton() : null,
    },
  );
  if (choice !== 'choose') return choice === 'confirm' ? steps : [];
  const picked = await context.host.pickMany(
    steps.map((step) => ({ label: stepLabel(step), description: step.operation, picked: true, step })),
    { title, placeHolder: operationCommandMessages.deselectGuests() },
  );
  if (picked === undefined || picked.length === 0) return [];
  return confirmSteps(
    context,
    clusterId,
    node,
    picked.map(({ step }) => step),
  );
}

async function readRuns({ active, connection }: ClusterAccess): Promise<IntentRun[]> {
  const runs: IntentRun[] = [];
  let before: number | null = null;
  try {
    for (let page = 0; page < maxPages; page += 1) {
      const runPage = await active.intent.runs({
        limit: runsPerPage,
        ...(before === null ? {} : { before }),
      });
      runs.push(...runPage.rows);
      before = runPage.nextBefore;
      if (before === null) break;
    }
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, connection.name));
  }
  return runs;
}

function polledGuests(context: FlowContext, clusterId: string, connectionId: string): PolledGuests | null {
  const { model } = context;
  if (model.staleReason(clusterId) !== null || model.cluster(clusterId)?.sections.resources.state !== 'read')
    return null;
  return {
    asOfSeconds: (context.clock.now() - model.clockOffsetMs(connectionId)) / 1000 - guestListLagSeconds,
    find: (vmid) => model.guest(model.guestId(clusterId, vmid)),
  };
}
