import * as vscode from 'vscode';
import { forEachBounded } from '../../../base/boundedWork.ts';
import type { Guest } from '../../../contract/model/guest.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { taskAddressOf } from '../../../domain/model/taskAddress.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { operateConfirmation } from '../../../ui/operations/operateConfirmation.ts';
import {
  type FailedResource,
  failedTask,
  nothingToRecover,
  recoverLines,
  recoverSteps,
} from '../../../ui/operations/recoverWords.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import { confirmed } from '../../intent/typedConfirmation.ts';
import { showModal } from '../../messages.ts';
import { protectionOf } from '../../settings/protectionSetting.ts';
import { OperatorError } from '../commandRegistry.ts';
import { accessCluster, type ClusterAccess } from './clusterAccess.ts';
import { followOperation } from './followOperation.ts';
import { haCommandMessages } from './haCommandMessages.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { requirePossible } from './requirePossible.ts';

/** The Recover from HA Error command. */

interface InError {
  readonly guest: Guest;
  readonly resource: HaResource;
}

const atOnce = 4;

/**
 * Clears HA's error state. Shows what failed and the task's log, then disables each resource, waits, and starts it again.
 *
 * @param guestIds guests of one cluster. Those that are not in the error state are skipped.
 */
export async function recoverResources(views: WriteViews, guestIds: readonly string[]): Promise<void> {
  const { model } = views.services;
  const [clusterId] = guestIds.flatMap((id) => model.clusterIdOf(id) ?? []);
  const found = guestIds
    .filter((id) => model.clusterIdOf(id) === clusterId)
    .flatMap((id) => inError(model, id) ?? []);
  const [first] = found;
  if (first === undefined || clusterId === undefined)
    throw new OperatorError(nothingToRecover(guestIds.flatMap((id) => model.resource(id) ?? [])));
  const access = await accessCluster(views, clusterId, haCommandMessages.recover(), 'manage_ha');
  if (access === null) return;
  const { connection, cluster } = access;
  const disabling = found.flatMap(({ guest, resource }) => recoverSteps(resource, guest).slice(0, 1));
  await requirePossible(access, haCommandMessages.recover(), disabling);
  const failed = await whatFailed(access, found).catch((error: unknown) => {
    throw new OperatorError(intentSentence(error, connection.name));
  });
  const whom =
    found.length === 1
      ? changeLabel(first.guest)
      : operationCommandMessages.guestCount({ count: found.length });
  const task = failed.find((one) => one.task !== null)?.task ?? null;
  const [recover, openLog] = [haCommandMessages.recover(), extensionMessages.openTaskLog()];
  const choice = await showModal(
    haCommandMessages.recoverQuestion({ guests: whom }),
    recoverLines(failed, model.clockOffsetMs(connection.id)).join('\n'),
    recover,
    ...(task === null ? [] : [openLog]),
  );
  if (choice === openLog && task !== null)
    await vscode.commands.executeCommand('proxbox.intent.openTaskLog', taskAddressOf(clusterId, task.upid));
  if (choice !== recover || !(await mayStop(views, clusterId, found))) return;
  // Check again: recovering would shut down a guest that another user fixed while the dialog was open.
  const left = found.filter(({ guest }) => inError(model, model.guestId(clusterId, guest.vmid)) !== null);
  if (left.length === 0) throw new OperatorError(haCommandMessages.alreadyRecovered({ guests: whom }));
  await followOperation(views, {
    connection,
    cluster,
    steps: left.flatMap(({ guest, resource }) => recoverSteps(resource, guest)),
    doing: haCommandMessages.recovering(),
    whom,
    isCancellable: found.length > 1,
  });
}

function inError(model: FleetModel, guestId: string): InError | null {
  const guest = model.guest(guestId);
  const resource = model.resource(model.resourceIdOf(guestId) ?? '');
  return guest === undefined || resource?.state !== 'error' ? null : { guest, resource };
}

/** On a protected cluster, asks for confirmation before shutting down guests that are running despite the error. */
async function mayStop(views: WriteViews, clusterId: string, found: readonly InError[]): Promise<boolean> {
  const { model } = views.services;
  const entry = model.clusterEntry(clusterId);
  const level = protectionOf(clusterId);
  const running = found.map(({ guest }) => guest).filter(({ status }) => status === 'running');
  if (running.length === 0 || level !== 'protected' || entry === undefined) return true;
  const question = operateConfirmation('shutdown', running, clusterDisplayName(model, entry), level);
  return question === null || confirmed(question);
}

async function whatFailed(
  { active, cluster }: ClusterAccess,
  found: readonly InError[],
): Promise<FailedResource[]> {
  const failed: FailedResource[] = [];
  await forEachBounded(found, atOnce, async ({ guest, resource }) => {
    const { tasks } = await active.connection.guestDetail(cluster, guest.vmid, 'hour');
    const task = failedTask(tasks);
    // The log is optional, because the task's status already contains the error.
    const log =
      task === null || found.length > 1
        ? null
        : await active.intent.taskLog(cluster, task.upid).catch(() => null);
    failed.push({
      label: changeLabel(guest),
      node: resource.node,
      isRunning: guest.status === 'running',
      task,
      log,
    });
  });
  return failed;
}
