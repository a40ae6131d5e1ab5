import { groupBy } from '../../../base/groupBy.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { deletionAfter } from '../../collect/vmids/vmidTimeline.ts';
import { warning } from '../preflight/findings.ts';
import type { TaskHistory } from '../probe/taskHistory.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import type { PlanContext, StorageGuest } from './planContext.ts';
import { haveCoexisted, lastBackupOf } from './storageGuests.ts';

/** Finds the signs that a guest which is known only from its backups was not lost, but deleted or is still running. */

const daySeconds = 86_400;

/**
 * Returns why each doubtful guest must not start unless the user says so.
 *
 * @param tasks those of the source, if that is the target.
 */
export async function findDoubts(
  context: PlanContext,
  guests: readonly StorageGuest[],
  tasks: TaskHistory | null,
): Promise<Map<StorageGuest, PlanFinding>> {
  const doubts = new Map<StorageGuest, PlanFinding>();
  const notedElsewhere = findNotedElsewhere(context, guests);
  for (const guest of guests)
    if (notedElsewhere.has(guest) || (await isFromOtherHost(context, guest, tasks)))
      doubts.set(guest, warning('may_run_elsewhere', messages.fromOtherHost(), 'start'));

  const own = guests.filter((guest) => !doubts.has(guest));
  // The other host may be the lost one, if its replacement was already running. Its guests therefore count too.
  const byVmid = groupBy(guests, ({ vmid }) => vmid);
  // What was backed up after a creation or a recovery says nothing about the time before the loss.
  const latestSeconds = guests.reduce((max, { isOnTarget, vmid, backups }) => {
    const arrival = isOnTarget ? tasks?.currentPeriodOf(vmid).start?.atSeconds : undefined;
    const last = backups.find(({ taken_at: seconds }) => arrival === undefined || (seconds ?? 0) < arrival);
    return Math.max(max, last?.taken_at ?? 0);
  }, 0);
  for (const guest of own) {
    const { vmid } = guest;
    const lastSeconds = lastBackupOf(guest);
    const rivals =
      byVmid.get(vmid)?.filter((other) => other !== guest && !isNewGuest(context, other, tasks)) ?? [];
    const lagSeconds = latestSeconds - lastSeconds;
    const flag = (code: string, message: string) => doubts.set(guest, warning(code, message, 'start'));
    if (tasks && deletionAfter(tasks.timelines.of(vmid), guest.kind, lastSeconds))
      flag('may_be_deleted', messages.deletedSince());
    else if (rivals.some((other) => own.includes(other) && haveSharedVmid(guest, other)))
      flag('may_run_elsewhere', messages.vmidShared({ vmid }));
    else if (rivals.some((other) => lastBackupOf(other) > lastSeconds && !haveSharedVmid(guest, other)))
      flag('may_be_deleted', messages.vmidReused({ vmid }));
    else if (lagSeconds > usualLagSeconds(guest))
      flag('may_be_deleted', messages.backupsEnded({ days: Math.floor(lagSeconds / daySeconds) }));
  }
  return doubts;
}

/** A renumbered guest has lived beside the earlier owner of its VMID, but under another one. */
function haveSharedVmid(a: StorageGuest, b: StorageGuest): boolean {
  const underVmid = (guest: StorageGuest): StorageGuest => ({
    ...guest,
    backups: guest.backups.filter(({ vmid }) => vmid === guest.vmid),
  });
  return haveCoexisted(underVmid(a), underVmid(b));
}

/** Whether a guest is on the target without having been restored there. */
export function isNewGuest(
  { earlier }: PlanContext,
  { isOnTarget, vmid }: StorageGuest,
  tasks: TaskHistory | null,
): boolean {
  if (!isOnTarget) return false;
  const type = tasks?.currentPeriodOf(vmid).start?.type;
  return (
    type === 'created' ||
    type === 'cloned' ||
    (type !== 'restored' && !earlier.some(({ newVmid }) => newVmid === vmid))
  );
}

/** Allows for a weekend, a longer month and one failed night. A single backup is taken as a weekly one. */
function usualLagSeconds({ backups }: StorageGuest): number {
  const times = backups.slice(0, 3).flatMap(({ taken_at: seconds }) => seconds ?? []);
  const gaps = times.slice(1).map((seconds, index) => (times[index] ?? seconds) - seconds);
  // A manual backup shortens the newest gap, and a retention lengthens the old ones.
  const interval = gaps.length === 0 ? 7 * daySeconds : Math.max(...gaps);
  return 1.15 * Math.min(interval, 31 * daySeconds) + 1.5 * daySeconds;
}

/** Whether the source cannot have made a guest's newest backup. */
async function isFromOtherHost(
  { saved }: PlanContext,
  guest: StorageGuest,
  tasks: TaskHistory | null,
): Promise<boolean> {
  const ctime = lastBackupOf(guest);
  if (tasks === null) return ctime * 1000 > saved.lastSeenMs;
  const newest = { volid: guest.backups[0]?.volume ?? '', vmid: guest.vmid, ctime };
  return tasks.reachesBackTo(ctime) && (await tasks.hasCreatedBackup(newest)) !== true;
}

/** Returns the guests whose notes have another word in the place where other notes name a node of the source. */
function findNotedElsewhere({ saved }: PlanContext, guests: readonly StorageGuest[]): Set<StorageGuest> {
  const nodes = new Set([...(saved.map?.nodes ?? []), ...saved.formerNodes.map(({ name }) => name)]);
  const wordsOf = ({ backups, identity }: StorageGuest): string[] =>
    backups[0]?.notes?.replace(identity?.name ?? '', ' ').match(/[a-z\d]+(?:-[a-z\d]+)*/gi) ?? [];
  const namesNode = (words: readonly string[]): boolean => words.some((word) => nodes.has(word));
  const lengths = new Set(
    guests
      .map(wordsOf)
      .filter(namesNode)
      .map(({ length }) => length),
  );
  return new Set(guests.filter((guest) => lengths.has(wordsOf(guest).length) && !namesNode(wordsOf(guest))));
}
