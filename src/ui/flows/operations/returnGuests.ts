import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { fetchPreview } from '../../operations/consequenceText.ts';
import { maxConcurrentMigrations } from '../../operations/drainText.ts';
import {
  findColocatedGuests,
  isInMaintenance,
  isLeavingMaintenance,
  readReturnRefusals,
  returnLines,
  stepLabel,
} from '../../operations/returnText.ts';
import { consequenceFindings } from '../../preview/releasedFindings.ts';
import { toPreview } from '../../preview/toPreview.ts';
import type { FlowContext } from '../flowContext.ts';
import { callServer } from '../pickServer.ts';
import { type ClusterAccess, confirmOnCluster } from './clusterAccess.ts';
import { chooseNode, setNodeMaintenance } from './nodeOperations.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** The Bring Guests Back command, which reverses a drain. */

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
  const allSteps = await callServer(chosen.active, (intent) => intent.returnSteps(cluster, node));
  if (allSteps.length === 0) throw new UserFacingError(operationCommandMessages.nothingToReturn({ node }));
  const staysInMaintenance = isInMaintenance(model, clusterId, node) && !allSteps.some(isLeavingMaintenance);
  if (staysInMaintenance && allSteps.some(({ operation }) => operation === 'migrate')) {
    const choice = await context.host.ask(
      operationCommandMessages.stillInMaintenance({ node }),
      operationCommandMessages.stillInMaintenanceDetail(),
      { leave: operationCommandMessages.leaveMaintenanceButton() },
    );
    if (choice !== undefined) await setNodeMaintenance(context, false, model.nodeId(clusterId, node));
    return;
  }
  await preflightSteps(chosen, operationCommandMessages.returnOperation(), allSteps);
  const steps = await confirmSteps(context, chosen, allSteps);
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
  chosen: ClusterAccess & { readonly clusterId: string; readonly node: string },
  steps: readonly OperationStep[],
): Promise<readonly OperationStep[]> {
  const { clusterId, node, active, cluster } = chosen;
  const findings = consequenceFindings(await fetchPreview(active.intent, cluster, steps));
  const title = operationCommandMessages.returnTitle({ node });
  const guestOf = (vmid: number) => context.model.guest(context.model.guestId(clusterId, vmid));
  const lines = [
    ...(await readReturnRefusals(active.intent, cluster, steps, guestOf)),
    ...returnLines(steps, guestOf, findColocatedGuests(context.model, clusterId, node, steps)),
  ];
  const guestSteps = steps.filter((step) => !isLeavingMaintenance(step));
  const choice = await confirmOnCluster(
    context,
    clusterId,
    { title, lines, preview: toPreview(findings, { vmids: [] }) },
    {
      confirm: operationCommandMessages.returnButton(),
      choose: guestSteps.length > 1 ? operationCommandMessages.chooseGuestsButton() : null,
    },
    ['choose'],
  );
  if (choice !== 'choose') return choice === 'confirm' ? steps : [];
  const picked = await context.host.pickMany(
    guestSteps.map((step) => ({
      label: stepLabel(step, guestOf),
      description: step.operation,
      picked: true,
      step,
    })),
    { title, placeHolder: operationCommandMessages.deselectGuests() },
  );
  if (picked === undefined || picked.length === 0) return [];
  return confirmSteps(context, chosen, [
    ...steps.filter(isLeavingMaintenance),
    ...picked.map(({ step }) => step),
  ]);
}
