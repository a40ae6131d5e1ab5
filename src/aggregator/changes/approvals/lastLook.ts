import { HttpFailure } from '../../../http/httpFailure.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { IntentRefusal } from '../intentRefusal.ts';
import type { Obstacle } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';
import { type LiveGuest, materialOf } from './guestSnapshot.ts';
import { guestUnreadable, type LiveGuests } from './liveGuests.ts';

/** Refusals whose cause passes without anybody touching the guest. */
const passing: ReadonlySet<string> = new Set([
  'cluster_unreachable',
  'not_quorate',
  'guest_locked',
  'journal_unavailable',
]);

/** Whether an order may wait for what stands against it. Somebody who started or changed the guest may need it. */
export function passesByItself({ reason }: IntentRefusal): boolean {
  return passing.has(reason);
}

/** The guest of a request right before the order; 409 when it is not what was approved, or what stands against it as it is. */
export async function lookBeforeOrder(
  record: DeletionRecord,
  cluster: IntentCluster,
  guests: LiveGuests,
): Promise<LiveGuest> {
  const live = await guests.requireSame(record, cluster);
  const action = actionOf(record);
  const nothing = `Nothing was ${action.done}.`;
  const where = `Guest ${record.vmid} of ${record.cluster}`;
  if (live.quorate !== true)
    throw new IntentRefusal(409, 'not_quorate', `${record.cluster} is not known to be quorate. ${nothing}`);
  if (record.approved_material !== materialOf(live.snapshot))
    throw new IntentRefusal(
      409,
      'guest_changed',
      `${where} has changed since it was approved. ${nothing} Compare, reject this request and ask again.`,
    );
  if (live.lock !== null)
    throw new IntentRefusal(
      409,
      'guest_locked',
      `${where} is locked (${live.lock}). ${nothing} Wait for what holds it.`,
    );
  let obstacle: Obstacle | null;
  try {
    obstacle = await action.obstacle(record, live, cluster);
  } catch (error) {
    throw error instanceof HttpFailure ? guestUnreadable(cluster, record.vmid, error) : error;
  }
  if (obstacle !== null) throw new IntentRefusal(409, obstacle.code, `${obstacle.message} ${nothing}`);
  return live;
}
