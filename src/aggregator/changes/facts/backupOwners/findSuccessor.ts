import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { compareIdentities, type GuestIdentity, isSameIdentity } from '../../../../pve/guestIdentity.ts';
import type { RestoredArchive } from '../../../../pve/restoreLog.ts';
import { deletionAfter, lastGapBetween, lifeAt, periodAt } from '../../../collect/vmids/vmidTimeline.ts';
import type { Task, TaskHistory } from '../cluster/taskHistory.ts';
import type { ClusterGuests, KnownGuest } from './clusterGuests.ts';

/** Finds the guest that a deleted one lives on as, under another VMID or in another cluster. */

/** The guest in a backup, whose VMID was deleted afterward. */
export interface DeletedGuest {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly identity: GuestIdentity;
  readonly backedUpAtSeconds: number;
  /** The tasks of its cluster. */
  readonly tasks: TaskHistory;
  /** Whether to ignore the lost guests that were marked as not needed. */
  readonly skipsDismissed?: boolean;
}

type Successor = Pick<KnownGuest, 'vmid' | 'kind' | 'name'>;

const maxConcurrentReads = 4;
/** Proxmox may still list a guest this long after its deletion. */
const listLagSeconds = 60;

/** Returns a living or lost guest of a cluster that may be the deleted one, or `unknown` if a read that decides failed. */
export async function findSuccessor(
  deleted: DeletedGuest,
  cluster: ClusterGuests,
  fleet: readonly ClusterGuests[],
): Promise<Successor | 'unknown' | null> {
  return (
    (await findRestored(deleted, cluster, fleet)) ??
    findMissing(deleted, cluster) ??
    findListed(deleted, cluster)
  );
}

/** A restore can give a guest new IDs and a new name, so that only its log shows where it came from. */
async function findRestored(
  deleted: DeletedGuest,
  { tasks, listed }: ClusterGuests,
  fleet: readonly ClusterGuests[],
): Promise<Successor | null> {
  const { kind } = deleted;
  const describe = (vmid: number): Successor =>
    listed.find((guest) => guest.vmid === vmid) ?? { vmid, kind, name: null };
  const [descendant] =
    tasks === deleted.tasks
      ? tasks.timelines.findDescendants(deleted.vmid, kind, deleted.backedUpAtSeconds)
      : [];
  if (descendant !== undefined) return describe(descendant);
  for (const restore of tasks.restoresOf(kind)) {
    const vmid = Number(restore.id);
    const deletion = deletionAfter(tasks.timelines.of(vmid), kind, restore.startSeconds + 0.5, deleted.vmid);
    if (deletion === undefined && (await descendsFrom(deleted, restore, tasks, fleet, new Set())))
      return describe(vmid);
  }
  return null;
}

/** Follows the restores backward, because a guest can be renumbered more than once. */
async function descendsFrom(
  deleted: DeletedGuest,
  restore: Task,
  tasks: TaskHistory,
  fleet: readonly ClusterGuests[],
  visited: Set<Task>,
): Promise<boolean> {
  const life = lifeAt(deleted.tasks.timelines.of(deleted.vmid), deleted.backedUpAtSeconds);
  if (visited.has(restore) || restore.startSeconds < life.fromSeconds) return false;
  visited.add(restore);
  const source = await tasks.sourceOf(restore);
  if (source === null) return true;
  if (source.vmid === deleted.vmid && (await deleted.tasks.mayHaveWritten(source, life))) return true;
  for (const other of fleet)
    for (const earlier of await restoresBehind(source, deleted.kind, other.tasks))
      if (await descendsFrom(deleted, earlier, other.tasks, fleet, visited)) return true;
  return false;
}

/** Returns the restores of the guest that an archive was made of. */
async function restoresBehind(
  source: RestoredArchive,
  kind: 'qemu' | 'lxc',
  tasks: TaskHistory,
): Promise<Task[]> {
  const found: Task[] = [];
  for (const task of tasks.restoresOf(kind).filter(({ id }) => id === String(source.vmid))) {
    const life = {
      ...lifeAt(tasks.timelines.of(source.vmid), task.startSeconds + 0.5),
      fromSeconds: task.startSeconds,
    };
    if (await tasks.mayHaveWritten(source, life)) found.push(task);
  }
  return found;
}

function findMissing(deleted: DeletedGuest, { missing, tasks }: ClusterGuests): Successor | null {
  const { kind, identity } = deleted;
  for (const guest of missing) {
    const { vmid, name, savedIdentity } = guest;
    if (deleted.skipsDismissed && guest.loss === 'dismissed') continue;
    const seenAtSeconds = guest.lastSeenMs / 1000;
    const isAlike = savedIdentity === null ? name === identity.name : resembles(identity, savedIdentity);
    if (guest.kind !== kind || !isAlike || seenAtSeconds < deleted.backedUpAtSeconds) continue;
    const timeline = tasks.timelines.of(vmid);
    const { line } = periodAt(timeline, seenAtSeconds);
    if (line.start === 'created' && line.sinceSeconds > deleted.backedUpAtSeconds) continue;
    const deletion =
      deletionAfter(timeline, kind, seenAtSeconds) ??
      deletionAfter(timeline, kind, seenAtSeconds - listLagSeconds + 1);
    if (deletion === undefined) return guest;
    // A gap can hide that another guest had the VMID at the deletion.
    if (
      lastGapBetween(timeline, Math.max(seenAtSeconds, deletion.seenSeconds ?? 0), deletion.atSeconds) !==
      null
    )
      return guest;
  }
  return null;
}

async function findListed(
  { kind, identity, backedUpAtSeconds }: DeletedGuest,
  { listed, tasks }: ClusterGuests,
): Promise<Successor | 'unknown' | null> {
  const candidates = listed.filter(
    ({ savedIdentity, ...guest }) =>
      guest.kind === kind && (savedIdentity === null || resembles(identity, savedIdentity)),
  );
  const showsAllRestores = tasks.reachesBackTo(backedUpAtSeconds);
  const matches = new Set<Successor>();
  let hasUnreadGuest = false;
  await forEachBounded(candidates, maxConcurrentReads, async (guest) => {
    const { start, line } = tasks.currentPeriodOf(guest.vmid);
    if (start?.type === 'created' && line.start === 'created') return;
    const current = (await guest.readIdentity()) ?? guest.savedIdentity;
    if (current === null) hasUnreadGuest = true;
    else {
      const mayBeUnloggedRestore =
        !showsAllRestores && start?.type !== 'cloned' && compareIdentities(identity, current) !== 'different';
      if (isSameIdentity(identity, current) || mayBeUnloggedRestore) matches.add(guest);
    }
  });
  return candidates.find((guest) => matches.has(guest)) ?? (hasUnreadGuest ? 'unknown' : null);
}

/** A restored VM keeps its creation time even with new IDs and a new name. So does a clone. */
function resembles(a: GuestIdentity, b: GuestIdentity): boolean {
  const hasSameCreationTime = a.createdAtSeconds !== null && a.createdAtSeconds === b.createdAtSeconds;
  return hasSameCreationTime || compareIdentities(a, b) !== 'different';
}
