import { groupBy } from '../../../../base/groupBy.ts';
import { lastIdentityOf } from '../../../collect/backups/backupInventory.ts';
import { deletionAfter } from '../../../collect/vmids/vmidTimeline.ts';
import type { TaskHistory } from '../../facts/cluster/taskHistory.ts';
import { doubtLabels, guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { hasMissedRun } from './hasMissedRun.ts';
import { isOneGuest } from './lostGuests.ts';
import type { PlanContext, StorageGuest } from './planContext.ts';
import { doubtResult, type RecoveryResult } from './planContext.ts';
import { haveCoexisted, lastBackupOf } from './storageGuests.ts';

/** Finds the signs that a guest which is known only from its backups was not lost, but deleted or is still running. */

const daySeconds = 86_400;

/** Returns the warning that keeps a guest off, with its short form. */
export function toDoubt(
  code: 'may_be_deleted' | 'may_run_elsewhere',
  reason: Exclude<keyof typeof doubtLabels, 'macReused'>,
  { vmid = 0, days = 0 } = {},
): RecoveryResult {
  return doubtResult(code, doubtLabels[reason]({ vmid }), messages[reason]({ vmid, days }));
}

/**
 * Returns why each doubtful guest must not start unless the user says so.
 *
 * @param tasks those of the source, if that is the target.
 */
export async function findDoubts(
  context: PlanContext,
  guests: readonly StorageGuest[],
  tasks: TaskHistory | null,
): Promise<Map<StorageGuest, RecoveryResult>> {
  const doubts = new Map<StorageGuest, RecoveryResult>();
  const notedElsewhere = findNotedElsewhere(context, guests);
  const monitored = findOnOtherClusters(context, guests);
  for (const guest of guests)
    if (monitored.has(guest)) doubts.set(guest, toDoubt('may_run_elsewhere', 'onOtherCluster'));
    else if (notedElsewhere.has(guest) || (await isFromOtherHost(context, guest, tasks)))
      doubts.set(guest, toDoubt('may_run_elsewhere', 'fromOtherHost'));

  const own = guests.filter((guest) => !doubts.has(guest));
  // The other host may be the lost one, if its replacement was already running. Its guests therefore count too.
  const byVmid = groupBy(guests, ({ vmid }) => vmid);
  // What was backed up after a creation or a recovery says nothing about the time before the loss.
  const latestSeconds = guests.reduce((max, { isOnTarget, vmid, backups }) => {
    const arrival = isOnTarget ? tasks?.currentPeriodOf(vmid).start?.atSeconds : undefined;
    const last = backups.find(({ taken_at: seconds }) => arrival === undefined || (seconds ?? 0) < arrival);
    return Math.max(max, last?.taken_at ?? 0);
  }, 0);
  const lost = own.filter(({ isOnTarget }) => !isOnTarget);
  const byName = groupBy(
    own.filter((guest) => guest.identity?.name != null && !isNewGuest(context, guest, tasks)),
    ({ identity }) => identity?.name,
  );
  for (const guest of own) {
    const { vmid } = guest;
    const lastSeconds = lastBackupOf(guest);
    const rivals =
      byVmid.get(vmid)?.filter((other) => other !== guest && !isNewGuest(context, other, tasks)) ?? [];
    const lagSeconds = latestSeconds - lastSeconds;
    const successor = byName.get(guest.identity?.name)?.find((other) => mayContinueAs(guest, other));
    const flag = (...args: Parameters<typeof toDoubt>) => doubts.set(guest, toDoubt(...args));
    if (tasks && deletionAfter(tasks.timelines.of(vmid), guest.kind, lastSeconds))
      flag('may_be_deleted', 'deletedSince');
    else if (rivals.some((other) => own.includes(other) && haveSharedVmid(guest, other)))
      flag('may_run_elsewhere', 'vmidShared', { vmid });
    else if (rivals.some((other) => lastBackupOf(other) > lastSeconds && !haveSharedVmid(guest, other)))
      flag('may_be_deleted', 'vmidReused', { vmid });
    else if (successor !== undefined) flag('may_be_deleted', 'mayBeRenumbered', { vmid: successor.vmid });
    else if (lagSeconds > usualLagSeconds(guest))
      flag('may_be_deleted', 'backupsEnded', { days: Math.floor(lagSeconds / daySeconds) });
    else if (hasMissedRun(guest, lost)) flag('may_be_deleted', 'missedRun');
  }
  return doubts;
}

/** An unreachable cluster may be the lost host under its former name. */
function findOnOtherClusters(
  { sources, choices }: PlanContext,
  guests: readonly StorageGuest[],
): Set<StorageGuest> {
  const isOther = (cluster: string): boolean =>
    cluster !== choices.source && cluster !== choices.target && sources.errorOf(cluster) === null;
  const byVmid = groupBy(
    sources.fleetGuests().filter(({ cluster, profile }) => profile != null && isOther(cluster)),
    ({ vmid }) => vmid,
  );
  const isOnOther = (guest: StorageGuest): boolean =>
    (byVmid.get(guest.vmid) ?? []).some(
      (row) => row.kind === guest.kind && isOneGuest(guest, { ...guest, identity: lastIdentityOf(row) }),
    );
  return new Set(guests.filter((guest) => guest.identity !== null && isOnOther(guest)));
}

/** Whether a guest's backups end where those of a namesake begin. A restore can give a guest new IDs. */
function mayContinueAs(guest: StorageGuest, other: StorageGuest): boolean {
  if (other.vmid === guest.vmid || other.kind !== guest.kind) return false;
  const lagSeconds = lastBackupOf(other) - lastBackupOf(guest);
  // Two guests with one name can each have a single backup from the same run.
  const mayBeOneRun = lagSeconds < daySeconds / 2 && guest.backups.length === 1;
  return lagSeconds > 0 && !mayBeOneRun && !haveCoexisted(guest, other);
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
