import type { OperationFailure } from '../../execution/tasks/haTasks.ts';
import { findFailedHaTask, haWorkerTaskTypes } from '../../execution/tasks/haTasks.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import type { GuestSubject } from './guestSubject.ts';
import { readGuestHaStatus } from './haStatusSnapshot.ts';
import { haStepMessages } from './haStepMessages.ts';
import type { Progress, SentOperation } from './operation.ts';

/** Tracks HA's progress on an operation. */

const transitionalStates: ReadonlySet<string | null> = new Set([
  'request_start',
  'request_start_balance',
  'starting',
  'request_stop',
  'stopping',
  'migrate',
  'relocate',
]);

/** Whether HA is starting, stopping or moving a resource in this state. */
export function isHaInTransition(haState: string | null): boolean {
  return transitionalStates.has(haState);
}

/** Returns the progress of a resource in this state; `null` unless HA is working on it. */
export function haProgress(haState: string | null): Progress | null {
  return isHaInTransition(haState) ? { taskTypes: haWorkerTaskTypes } : null;
}

/** Reads the state that HA reports for a guest; `null` if HA does not control it now. Rejects with `HttpFailure`. */
export async function readHaState(
  { kind, vmid, isManaged }: GuestSubject,
  api: ClusterApi,
): Promise<string | null> {
  if (isManaged !== true) return null;
  const { state, disarmMode } = await readGuestHaStatus(api, kind, vmid);
  return disarmMode === 'ignore' ? null : state;
}

/** Returns why HA put a resource into the error state, or `null` if it has not. Rejects with `HttpFailure`. */
export async function findHaFailure(
  { node, vmid }: { readonly node: string | null; readonly vmid: number },
  haState: string | null,
  api: ClusterApi,
  sent: SentOperation,
): Promise<OperationFailure | null> {
  if (haState !== 'error') return null;
  const task = node === null ? null : await findFailedHaTask(api, { node, vmid }, haWorkerTaskTypes, sent);
  return {
    upid: task?.upid ?? null,
    message: [
      haStepMessages.resourceInError(),
      task?.message ?? haStepMessages.seeRecentTasks(),
      haStepMessages.runRecover(),
    ].join(' '),
  };
}
