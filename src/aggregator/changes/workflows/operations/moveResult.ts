import type { OperationFailure } from '../../execution/tasks/haTasks.ts';
import { findFailedHaTask, migrationTaskTypes, startTaskTypes } from '../../execution/tasks/haTasks.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { findHaFailure, isHaInTransition } from './haProgress.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import type { SentOperation } from './operation.ts';

/** Detects and explains failed migrations and relocations. */

/** A guest during a move, whether it was requested from the guest or from HA. */
export interface MovingGuest {
  readonly vmid: number;
  readonly node: string | null;
  /** `null` if not known. */
  readonly status?: string | null;
}

/** Whether a guest that was running before its move is not running now. */
export function isLeftStopped({ status }: MovingGuest, { statusBefore }: SentOperation): boolean {
  return statusBefore === 'running' && status !== 'running';
}

/** Returns why HA will not complete a move, or `null` while it may. Rejects with `HttpFailure`. */
export async function findMoveFailure(
  guest: MovingGuest,
  haState: string | null,
  target: string,
  api: ClusterApi,
  sent: SentOperation,
): Promise<OperationFailure | null> {
  const { node, vmid } = guest;
  if (haState === null || node === null) return null;
  // After a failed start, HA tries another node.
  const failedStart =
    node === target || isHaInTransition(haState)
      ? null
      : await findFailedHaTask(api, { node: target, vmid }, startTaskTypes, sent);
  if (failedStart !== null)
    return {
      ...failedStart,
      message: `${migrationCheckMessages.startFailedOnTarget({ node: target })} ${failedStart.message}`,
    };
  if (haState === 'error') return findHaFailure(guest, haState, api, sent);
  return node === target || isHaInTransition(haState)
    ? null
    : findFailedHaTask(api, { node, vmid }, migrationTaskTypes, sent);
}

/** Returns recovery advice for a guest that a failed move left stopped, or `null`. */
export function moveRecoveryHint(guest: MovingGuest, sent: SentOperation): string | null {
  return sent.statusBefore === 'running' && guest.status === 'stopped'
    ? migrationCheckMessages.leftStopped()
    : null;
}
