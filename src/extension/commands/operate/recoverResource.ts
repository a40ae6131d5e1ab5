import * as vscode from 'vscode';
import { forEachBounded } from '../../../base/boundedWork.ts';
import type { Guest } from '../../../contract/model/guest.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { taskAt } from '../../../domain/model/taskAddress.ts';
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
import { confirmed } from '../../intent/typedConfirmation.ts';
import { askModal } from '../../messages.ts';
import { protectionOf } from '../../settings/protectionSetting.ts';
import { OperatorError } from '../commandRegistry.ts';
import { accessCluster, type ClusterAccess } from './clusterAccess.ts';
import { followOperation } from './followOperation.ts';
import { requirePossible } from './requirePossible.ts';

interface InError {
  readonly guest: Guest;
  readonly resource: HaResource;
}

/** Questions to a server at a time. */
const atOnce = 4;

/**
 * The way out of HA's error state: says what failed, with the task's log, then disables, waits, and starts again.
 *
 * @param guestIds guests of one cluster; those that are not in error are left alone.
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
  const access = await accessCluster(views, clusterId, 'Recover', 'manage_ha');
  if (access === null) return;
  const { connection, cluster } = access;
  const disabling = found.flatMap(({ guest, resource }) => recoverSteps(resource, guest).slice(0, 1));
  await requirePossible(access, 'Recover', disabling);
  const failed = await whatFailed(access, found).catch((error: unknown) => {
    throw new OperatorError(intentSentence(error, connection.name));
  });
  const whom = found.length === 1 ? changeLabel(first.guest) : `${found.length} guests`;
  const task = failed.find((one) => one.task !== null)?.task ?? null;
  const [recover, openLog] = ['Recover', 'Open Task Log'];
  const choice = await askModal(
    `Recover ${whom}?`,
    recoverLines(failed, model.clockOffsetMs(connection.id)).join('\n'),
    recover,
    ...(task === null ? [] : [openLog]),
  );
  if (choice === openLog && task !== null)
    await vscode.commands.executeCommand('proxbox.intent.openTaskLog', taskAt(clusterId, task.upid));
  if (choice !== recover || !(await mayStop(views, clusterId, found))) return;
  // The question may have been open for long, and recovering shuts down a guest that somebody has brought back meanwhile.
  const left = found.filter(({ guest }) => inError(model, model.guestId(clusterId, guest.vmid)) !== null);
  if (left.length === 0) throw new OperatorError(`${whom}: no longer in error, so nothing was done.`);
  await followOperation(views, {
    connection,
    cluster,
    steps: left.flatMap(({ guest, resource }) => recoverSteps(resource, guest)),
    doing: 'Recovering',
    whom,
    isCancellable: found.length > 1,
  });
}

function inError(model: FleetModel, guestId: string): InError | null {
  const guest = model.guest(guestId);
  const resource = model.resource(model.resourceIdOf(guestId) ?? '');
  return guest === undefined || resource?.state !== 'error' ? null : { guest, resource };
}

/** On protected clusters, guests that run all the same are shut down only for somebody who says so. */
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
    // The log only adds to what the task's end says.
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
