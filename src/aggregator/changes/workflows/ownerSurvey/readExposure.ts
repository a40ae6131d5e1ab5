import { groupBy } from '../../../../base/groupBy.ts';
import { redactText } from '../../../../base/redact.ts';
import { keepAll } from '../../../../contract/operate/retention.ts';
import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { Exposure, Ownership } from '../../../collect/backups/ownership.ts';
import { canBeConfirmed } from '../../../collect/vmids/userProofs.ts';
import { findNewestUsable } from '../../checks/guards/backups/findNewestUsable.ts';
import { type JobGuest, readRetention } from '../../checks/guards/backups/jobRetention.ts';
import {
  type ListedArchive,
  listEndangered,
  lostPredecessors,
  type SharedBackups,
  unprotected,
} from '../../checks/guards/backups/listEndangered.ts';
import { listingNodeOf } from '../../checks/guards/backups/previewPruning.ts';
import type { BackupOwners } from '../../facts/backupOwners/backupOwners.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { TaskHistory } from '../../facts/cluster/taskHistory.ts';
import type { ReusedVmid } from './findOpenQuestions.ts';

/** The backups that are at risk, and the newest usable one of each of their guests. */
export type Exposures = Pick<Ownership, 'exposed' | 'newest'>;

/** A storage with backups of a VMID, and the job of this cluster that can prune them there. */
interface Place {
  readonly node: string;
  readonly storage: string;
  readonly pruning: Pick<Exposure, 'job' | 'isJobPruning'> | null;
}

/**
 * Returns which backups under a guest's VMID are at risk: those of other guests from its jobs, and its own from another
 * host. `null` if that is unknown. Rejects with `HttpFailure`.
 */
export async function readExposure(
  probe: ClusterProbe,
  owners: BackupOwners,
  known: Ownership,
  reused: ReusedVmid,
): Promise<Exposures | null> {
  const { vmid, untilSeconds } = reused;
  const listed = (await probe.facts()).guests.get(vmid);
  if (listed?.node == null) return null;
  const guest = { ...listed, node: listed.node };
  const places = await findPlaces(probe, guest, reused);
  if (places === null) return null;
  const result: Exposures = { exposed: [], newest: [] };
  for (const place of places) {
    const { node, storage } = place;
    const search = { probe, owners, known, untilSeconds };
    const found = await listEndangered(search, guest, { node, storage }).catch((error: unknown) => {
      if (error instanceof HttpFailure && error.httpStatus === 403) return null;
      throw error;
    });
    if (found === null) {
      result.exposed.push(...(await inferExposure(owners, known, guest, place)));
      continue;
    }
    const wasExposed = known.exposed.some((row) => row.vmid === vmid && row.storage === storage);
    if (found.hasDoubt && unprotected(found.others).length === 0 && wasExposed) return null;
    const { exposed, newest } = await describePlace(probe, await owners.readTasks(), guest, place, found);
    result.exposed.push(...exposed);
    result.newest.push(...newest);
  }
  if (result.exposed.every(({ isOwn }) => isOwn) || !(await canEnforceUniqueVmids(probe, guest.node)))
    return result;
  const exposed = result.exposed.map((row) => (row.isOwn ? row : { ...row, canEnforceUniqueVmids: true }));
  return { ...result, exposed };
}

async function canEnforceUniqueVmids(probe: ClusterProbe, node: string): Promise<boolean> {
  if ((await probe.isOlderThan(node, firstVersionWith.uniqueVmids)) !== false) return false;
  return (await orNull(pveApi.options.read(probe.api)))?.enforcesUniqueVmids === false;
}

/**
 * Since 9.3, a token that may only watch gets no list of backups. A lost guest that had the VMID may have some, and so
 * may a guest whose backups were at risk when they were last listed.
 */
async function inferExposure(
  owners: BackupOwners,
  known: Ownership,
  { vmid, kind }: JobGuest,
  { storage, pruning }: Place,
): Promise<Exposure[]> {
  if (pruning === null) return [];
  const lost = await lostPredecessors(owners, { vmid, kind });
  const earlier = known.exposed.filter(
    (row) => row.vmid === vmid && row.storage === storage && !row.isLost && !row.isOwn,
  );
  return [
    ...lost.map(({ name }) => ({ name: name && redactText(name), isLost: true })),
    ...earlier.map(({ name }) => ({ name, isLost: false })),
  ].map((guest) => ({ ...pruning, ...guest, vmid, kind, storage, count: 0, isUnlisted: true }));
}

async function findPlaces(
  probe: ClusterProbe,
  guest: JobGuest,
  { jobs: ids, sharedStorages }: ReusedVmid,
): Promise<Place[] | null> {
  const [facts, jobs, storages] = await Promise.all([
    probe.facts(),
    probe.backupJobs(),
    probe.storageConfigs(),
  ]);
  if (jobs === null || storages === null) return null;
  const places = new Map<string, Place>();
  for (const job of jobs.filter(({ id, dumpdir }) => ids.includes(id) && !dumpdir)) {
    const node = listingNodeOf(facts, job, guest);
    const storage = job.storage ?? (await pveApi.backupDefaults.read(probe.api, { node })).storage ?? 'local';
    const retention = await readRetention(probe.api, job, node);
    if (retention === null) return null;
    const isJobPruning = retention !== keepAll;
    // Most backup servers have their own prune job, which also goes by VMID.
    const mayPrune =
      isJobPruning ||
      (storages.some(({ name, type }) => name === storage && type === 'pbs') &&
        (await probe.api.isPrunedByServer?.(storage)) !== false);
    if (mayPrune && !places.has(storage))
      places.set(storage, { node, storage, pruning: { job: job.id, isJobPruning } });
  }
  for (const storage of sharedStorages)
    if (!places.has(storage)) places.set(storage, { node: guest.node, storage, pruning: null });
  return [...places.values()];
}

async function describePlace(
  { api }: ClusterProbe,
  tasks: TaskHistory,
  guest: JobGuest,
  { node, storage, pruning }: Place,
  { own, others, hasOtherWriter }: SharedBackups,
): Promise<Exposures> {
  const { vmid, kind } = guest;
  const [lastDeletionSeconds = 0] = tasks.volumeDeletionsSeconds(vmid, storage);
  const volidsOf = (backups: readonly ListedArchive[]) => unprotected(backups).map(({ volid }) => volid);
  const seen = { node, ownVolids: volidsOf(own), lastDeletionSeconds };
  const result: Exposures = { exposed: [], newest: [] };
  const addNewest = async (guestKey: string, name: string | null, backups: readonly ListedArchive[]) => {
    const newest = await findNewestUsable(api, { node, storage }, backups);
    const row = { vmid, kind, storage, name: name && redactText(name) };
    if (newest !== undefined) {
      const { volid: volume, isProtected } = newest;
      result.newest.push({ ...row, guestKey, node, volume, isProtected, isOwn: backups === own });
    }
    return { newest, row: { ...row, count: volidsOf(backups).length } };
  };
  if (hasOtherWriter) {
    const { newest, row } = await addNewest(`own ${tasks.currentPeriodOf(vmid).line.key}`, guest.name, own);
    const fields = { job: '', isJobPruning: true, isLost: false, isOwn: true };
    if (newest?.isProtected === false)
      result.exposed.push({ ...row, ...fields, seen: { ...seen, volids: [] } });
  }
  if (pruning === null) return result;
  const canConfirm = canBeConfirmed(tasks.timelines.of(vmid));
  for (const [guestKey, backups] of groupBy(others, (backup) => backup.guestKey)) {
    const { newest, row } = await addNewest(guestKey, backups[0]?.name ?? null, backups);
    for (const [isUnproven, group] of groupBy(unprotected(backups), (backup) => backup.isUnproven))
      result.exposed.push({
        ...row,
        ...pruning,
        count: group.length,
        isLost: group.some(({ isLost }) => isLost),
        seen: { ...seen, volids: volidsOf(group) },
        ...(newest?.isProtected && { hasProtected: true }),
        ...(isUnproven && { unproven: { canConfirm } }),
      });
  }
  return result;
}
