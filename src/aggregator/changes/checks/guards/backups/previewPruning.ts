import { groupBy } from '../../../../../base/groupBy.ts';
import { keepAll } from '../../../../../contract/operate/retention.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { backupReadTimeoutMs } from '../../../../collect/backups/backupListing.ts';
import type { Archive } from '../../../facts/backupOwners/backupOwners.ts';
import type { ClusterFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import type { Refusal } from '../rules.ts';
import { type JobGuest, type PruningJob, readWorstRetention } from './jobRetention.ts';
import { pruningMessages as messages } from './pruningMessages.ts';

/** The backups that the retention of a job applies to on one node. */
export interface Pruning {
  readonly job: string;
  readonly node: string;
  readonly storage: string;
  readonly retention: string;
  readonly guests: readonly JobGuest[];
  /** Set for a command for `root` if the token may not read the preview. It then lists no backups. */
  readonly isHidden: boolean;
  /** Returns those with a guest's type and VMID, oldest first. The mark is `remove` for one that would go today. */
  backupsOf(guest: JobGuest): (Archive & { readonly mark: string })[];
  /** Like `backupsOf`, including the protected and renamed ones, which no retention removes. */
  allBackupsOf: Pruning['backupsOf'];
}

/** Returns the node that can list a guest's backups: the one that runs the job, or else one that shares its storage. */
export function listingNodeOf({ storages, nodes }: ClusterFacts, job: PruningJob, guest: JobGuest): string {
  const isOnline = (node: string): boolean =>
    nodes.some(({ name, online }) => name === node && online !== false);
  const runner = nodes.find(({ name }) => name === job.node)?.name ?? guest.node;
  if (isOnline(runner)) return runner;
  return (
    storages.find((row) => row.storage === job.storage && row.shared && row.available && isOnline(row.node))
      ?.node ?? runner
  );
}

/**
 * Returns the guests whose backups each node must list. On a local storage, the job also prunes what a guest has left on
 * another node, as soon as the guest returns there.
 *
 * @param skipsUnavailable whether to omit such a node while its storage is not available.
 */
export function listPlaces(
  facts: ClusterFacts,
  job: PruningJob,
  guests: readonly JobGuest[],
  { skipsUnavailable = false } = {},
): Map<string, readonly JobGuest[]> {
  const rows = facts.storages.filter(
    ({ storage, node }) => storage === (job.storage ?? 'local') && node === (job.node ?? node),
  );
  const reachable = rows.find(({ available }) => available)?.node;
  const nodeOf = (guest: JobGuest): string => {
    const node = listingNodeOf(facts, job, guest);
    const hasStorage = job.storage === null || rows.some((row) => row.node === node);
    return hasStorage ? node : (reachable ?? node);
  };
  const places = new Map<string, readonly JobGuest[]>(groupBy(guests, nodeOf));
  for (const { node, shared, available } of guests.length === 0 ? [] : rows) {
    const isOnline = facts.nodes.some(({ name, online }) => name === node && online !== false);
    if (!shared && (!skipsUnavailable || (available && isOnline))) places.set(node, guests);
  }
  return places;
}

/** Reads Proxmox's preview. Returns `null` if the job keeps everything, and a blocker if the preview cannot be read. */
export async function previewPruning(
  api: ClusterApi,
  job: PruningJob,
  node: string,
  guests: readonly JobGuest[],
): Promise<Pruning | Refusal | null> {
  const retention = await readWorstRetention(api, job, node);
  if (retention === keepAll) return null;
  const unchecked = { code: 'retention_unknown', message: messages.pruningNotChecked({ job: job.id, node }) };
  const storage = job.storage ?? (await orNull(pveApi.backupDefaults.read(api, { node })))?.storage;
  if (retention === null || storage == null) return unchecked;
  const preview = await readPruneMarks(api, { node, storage, 'prune-backups': retention }, guests);
  const isHidden = preview === 'forbidden';
  if (isHidden && api.forRoot === undefined)
    return { ...unchecked, message: messages.previewHidden({ job: job.id, storage }) };
  const marks = isHidden ? [] : preview;
  const prunable = marks?.filter(isPrunable);
  if (!prunable?.every(({ type, vmid }) => type !== null && vmid !== null)) return unchecked;
  const byGuest = groupBy(marks ?? [], ({ type, vmid }) => `${type}/${vmid}`);
  const allBackupsOf = ({ kind, vmid }: JobGuest) =>
    (byGuest.get(`${kind}/${vmid}`) ?? [])
      .map(({ volid, ctime, mark }) => ({ volid, kind, vmid, mark, ctime: ctime ?? 0 }))
      .sort((a, b) => a.ctime - b.ctime);
  const backupsOf = (guest: JobGuest) => allBackupsOf(guest).filter(isPrunable);
  return { job: job.id, node, storage, retention, guests, isHidden, backupsOf, allBackupsOf };
}

type PruneQuery = { readonly node: string; readonly storage: string; readonly 'prune-backups': string };

/**
 * Returns Proxmox's marks for at least these guests; `null` if they cannot be read, and `forbidden` if the token
 * may not read them. Since Proxmox VE 9.3, that needs the privileges of pruning.
 *
 * @param refusedVmids if given, receives the guests whose preview is refused, and the other guests are still read
 */
export async function readPruneMarks(
  api: ClusterApi,
  query: PruneQuery,
  guests: readonly Pick<JobGuest, 'vmid'>[],
  refusedVmids?: number[],
) {
  const all = guests.length === 1 ? null : await requestMarks(api, query);
  if (all !== null && typeof all === 'object') return all;
  // On a backup server, one group of another owner fails the whole list, and many groups exceed the timeout.
  const marks = [];
  for (const { vmid } of guests) {
    const own = await requestMarks(api, query, vmid);
    if (own === null || own === 'forbidden') return own;
    if (own !== 'refused') marks.push(...own);
    else if (refusedVmids === undefined) return null;
    else refusedVmids.push(vmid);
  }
  return marks;
}

/** Requests one preview. A backup server's refusal does not name its cause. Returns `null` for other failures. */
export async function requestMarks(api: ClusterApi, query: PruneQuery, vmid?: number) {
  try {
    return await pveApi.prunePreview.readAll(api, { ...query, vmid }, backupReadTimeoutMs);
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (error.code === 'forbidden') return 'forbidden';
    return error.message.includes('error pruning backups') ? 'refused' : null;
  }
}

function isPrunable({ mark }: { readonly mark: string }): boolean {
  return mark !== 'protected' && mark !== 'renamed';
}
