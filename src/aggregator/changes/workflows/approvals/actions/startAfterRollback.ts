import { HttpFailure } from '../../../../../http/httpFailure.ts';
import type { ApprovalRequestRecord } from '../../../../store/repositories/approvalRequestRepository.ts';
import { findFailedHaTask } from '../../../execution/tasks/haTasks.ts';
import { listRunningTasks } from '../../../execution/tasks/listTasks.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { locateGuest, readGuestStatus } from '../../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import type { TaskSuccess } from './guardedAction.ts';

/** Checks that a guest is running again after its rollback. */

/** How long to wait for a start task to appear, in seconds. HA needs several rounds. A running task is always awaited. */
const startTimeoutSeconds = 180;

const startTaskTypes = ['qmstart', 'vzstart', 'hastart'];

/** Errors of a rollback that completed but could not start the guest. */
export const startFailurePattern = /^(?:(?:CT|VM) \d+ already running|cluster not ready - no quorum)/;

/**
 * Returns warnings for a guest that was running before its rollback: none once it runs again, and `null` while that
 * is not yet known. Proxmox starts the guest in a separate task, whose result the rollback task does not report.
 */
export async function restartWarnings(
  record: ApprovalRequestRecord,
  success: TaskSuccess,
  api: ClusterApi,
): Promise<readonly string[] | null> {
  const hasTimedOut = success.sinceFinishedSeconds >= startTimeoutSeconds;
  try {
    const guest = await locateGuest(api, record.vmid);
    if (guest === null) return [approvedActionMessages.guestNoLongerExists()];
    const { status, qmpstatus, ha } = await readGuestStatus(api, guest.node, guest.type, guest.vmid);
    const state = status === 'running' ? (qmpstatus ?? status) : status;
    if (state === 'running') {
      api.confirmStatus?.(guest.vmid, state);
      return [];
    }
    const failed = await findFailedHaTask(api, guest, startTaskTypes, success);
    // HA retries automatically.
    if (!hasTimedOut && (failed === null || ha === null || ha.managed === true)) return null;
    if (failed === null && (await listRunningTasks(api, { ...guest, types: startTaskTypes })).length > 0)
      return null;
    return [notRunningText(record, state), ...(failed === null ? [] : [failed.message])];
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return hasTimedOut ? [approvedActionMessages.restartUnknown({ error: error.message })] : null;
  }
}

/** Describes a guest that is not running after its rollback. */
export function notRunningText(
  { was_running: wasRunning }: ApprovalRequestRecord,
  state: string | null,
): string {
  const status = state ?? changeServiceMessages.unknownState();
  return wasRunning === 1
    ? approvedActionMessages.notRestarted({ status })
    : approvedActionMessages.guestStatus({ status });
}
