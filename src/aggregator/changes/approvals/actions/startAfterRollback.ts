import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { DeletionRecord } from '../../../store/deletionRepository.ts';
import type { ClusterApi } from '../../intentCluster.ts';
import { locateGuest, readGuestStatus } from '../../probe/guestState.ts';
import { failedHaTask } from '../../tasks/haTasks.ts';
import { listRunningTasks } from '../../tasks/listTasks.ts';
import type { GoodEnd } from './guardedAction.ts';

/** Seconds after which a start begins no more: HA does so some rounds later. One that has begun is waited for. */
const patienceS = 180;

const startTasks = ['qmstart', 'vzstart', 'hastart'];

/** What a rollback ends with that is over, and whose guest cannot be told to start. */
export const refusedStart = /^(?:(?:CT|VM) \d+ already running|cluster not ready - no quorum)/;

/**
 * What a rollback leaves to do for a guest that ran before: nothing once it runs again, and `null` while that is still to be seen.
 * Proxmox starts it in another task, of whose end that of the rollback says nothing.
 */
export async function leftAfterStart(
  record: DeletionRecord,
  end: GoodEnd,
  api: ClusterApi,
): Promise<readonly string[] | null> {
  const isLate = end.sinceEndS >= patienceS;
  try {
    const guest = await locateGuest(api, record.vmid);
    if (guest === null) return ['It is gone since.'];
    const { status, qmpstatus, ha } = await readGuestStatus(api, guest.node, guest.type, guest.vmid);
    const state = status === 'running' ? (qmpstatus ?? status) : status;
    if (state === 'running') return [];
    const failed = await failedHaTask(api, guest, startTasks, end);
    // HA tries again by itself.
    if (!isLate && (failed === null || ha === null || ha.managed === true)) return null;
    if (failed === null && (await listRunningTasks(api, { ...guest, types: startTasks })).length > 0)
      return null;
    return [notRunning(record, state), ...(failed === null ? [] : [failed.message])];
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return isLate ? [`It ran before, and whether it runs again cannot be read: ${error.message}.`] : null;
  }
}

/** How a guest is that does not run after its rollback. */
export function notRunning({ was_running: ran }: DeletionRecord, state: string | null): string {
  const now = state ?? 'in an unknown state';
  return ran === 1 ? `It ran before and is ${now} now. Start it.` : `It is ${now}.`;
}
