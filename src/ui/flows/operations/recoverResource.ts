import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { toTaskReference } from '../../../domain/model/taskReference.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { guestsLabel, operationConfirmation } from '../../operations/operationConfirmation.ts';
import {
  type FailedResource,
  failedTask,
  nothingToRecoverText,
  recoveryLines,
  recoverySteps,
} from '../../operations/recovery.ts';
import { askWithPreview } from '../askWithPreview.ts';
import type { FlowContext } from '../flowContext.ts';
import { readProtection } from '../protection.ts';
import { type ClusterAccess, checkClusterAccess } from './clusterAccess.ts';
import { haCommandMessages } from './haCommandMessages.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** The command that clears an HA resource's error state by disabling the resource and starting it again. */

interface ResourceInError {
  readonly guest: Guest;
  readonly resource: HaResource;
}

const maxConcurrentRequests = 4;

/**
 * Clears the HA error state. Shows the failed task and its log, then disables each resource and starts it again.
 *
 * @param guestIds guests of one cluster. Those that are not in the error state are skipped.
 */
export async function recoverResources(context: FlowContext, guestIds: readonly string[]): Promise<void> {
  const { model } = context;
  const [clusterId] = guestIds.flatMap((id) => model.clusterIdOf(id) ?? []);
  const resourcesInError = guestIds
    .filter((id) => model.clusterIdOf(id) === clusterId)
    .flatMap((id) => findResourceInError(model, id) ?? []);
  if (resourcesInError.length === 0 || clusterId === undefined)
    throw new UserFacingError(nothingToRecoverText(guestIds.flatMap((id) => model.resource(id) ?? [])));
  const access = await checkClusterAccess(context, clusterId, haCommandMessages.recover(), 'manage_ha');
  if (access === null) return;
  const { connection, cluster } = access;
  const disableSteps = resourcesInError.flatMap(({ guest, resource }) =>
    recoverySteps(resource, guest).slice(0, 1),
  );
  await preflightSteps(access, haCommandMessages.recover(), disableSteps);
  const failed = await fetchFailureDetails(access, resourcesInError).catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, connection.name));
  });
  const targetLabel = guestsLabel(resourcesInError.map(({ guest }) => guest));
  const task = failed.find((resource) => resource.task !== null)?.task ?? null;

  const choice = await askWithPreview(
    context.host,
    {
      title: haCommandMessages.recoverQuestion({ guests: targetLabel }),
      remarks: recoveryLines(failed, model.clockOffsetMs(connection.id)),
    },
    { recover: haCommandMessages.recover(), openLog: task === null ? null : hostMessages.openTaskLog() },
    ['openLog'],
  );
  if (choice === 'openLog' && task !== null)
    await context.host.runCommand('proxbox.intent.openTaskLog', toTaskReference(clusterId, task.upid));
  if (choice !== 'recover' || !(await confirmShutdown(context, clusterId, resourcesInError))) return;
  // Check again: recovering would shut down a guest that another user fixed while the dialog was open.
  const stillInError = resourcesInError.filter(
    ({ guest }) => findResourceInError(model, model.guestId(clusterId, guest.vmid)) !== null,
  );
  if (stillInError.length === 0)
    throw new UserFacingError(haCommandMessages.alreadyRecovered({ guests: targetLabel }));
  await startAndTrackRun(context, {
    connection,
    cluster,
    steps: stillInError.flatMap(({ guest, resource }) => recoverySteps(resource, guest)),
    progressTitle: haCommandMessages.recovering(),
    targetLabel,
    isCancellable: resourcesInError.length > 1,
  });
}

function findResourceInError(model: FleetModel, guestId: string): ResourceInError | null {
  const guest = model.guest(guestId);
  const resource = model.resource(model.resourceIdOf(guestId) ?? '');
  return guest === undefined || resource?.state !== 'error' ? null : { guest, resource };
}

/** On a protected cluster, asks for confirmation before shutting down guests that are running despite the error. */
async function confirmShutdown(
  context: FlowContext,
  clusterId: string,
  resourcesInError: readonly ResourceInError[],
): Promise<boolean> {
  const { model } = context;
  const entry = model.clusterEntry(clusterId);
  const level = await readProtection(context, clusterId);
  const running = resourcesInError.map(({ guest }) => guest).filter(({ status }) => status === 'running');
  if (running.length === 0 || level !== 'protected' || entry === undefined) return true;
  const confirmation = operationConfirmation('shutdown', running, clusterDisplayName(model, entry), level);
  return confirmation === null || context.host.confirm(confirmation);
}

async function fetchFailureDetails(
  { active, cluster }: ClusterAccess,
  resourcesInError: readonly ResourceInError[],
): Promise<FailedResource[]> {
  const failed: FailedResource[] = [];
  await forEachBounded(resourcesInError, maxConcurrentRequests, async ({ guest, resource }) => {
    const { tasks } = await active.connection.guestDetail(cluster, guest.vmid, 'hour');
    const task = failedTask(tasks);
    // The log is optional, because the task's status already contains the error.
    const log =
      task === null || resourcesInError.length > 1
        ? null
        : await active.intent.taskLog(cluster, task.upid).catch(() => null);
    failed.push({
      label: formatGuestLabel(guest),
      node: resource.node,
      isRunning: guest.status === 'running',
      task,
      log,
    });
  });
  return failed;
}
