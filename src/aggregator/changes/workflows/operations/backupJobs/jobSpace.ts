import { formatBytes, formatPercent } from '../../../../../base/format.ts';
import { groupBy } from '../../../../../base/groupBy.ts';
import { holdsGuestData } from '../../../../../base/guestDisk.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { keepAll } from '../../../../../contract/operate/retention.ts';
import { backedUpBytes } from '../../../../../domain/backups/backupDisks.ts';
import type { JobSpace } from '../../../../../domain/backups/proposeRetention.ts';
import {
  changedShare,
  estimateBytes,
  proposeRetention,
} from '../../../../../domain/backups/proposeRetention.ts';
import { defaultStorage } from '../../../../../domain/model/systemDisk.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { backupKindOf, backupReadTimeoutMs } from '../../../../collect/backups/backupListing.ts';
import { type JobGuest, readRetention } from '../../../checks/guards/backups/jobRetention.ts';
import { listMembers } from '../../../checks/guards/backups/jobRules.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { MonitoredCluster } from '../../../facts/clusterAccess.ts';
import { retentionMessages as messages } from './retentionMessages.ts';
import { readServerPruning, type ServerPruning } from './serverPruning.ts';

/** Estimates the space of a job's backups. Functions reject with `HttpFailure`. */

/** Further guests are measured by their saved disks. */
const maxConfigReads = 50;

export interface SpaceFacts {
  readonly storage: string;
  /** `null` unless the storage is on a backup server. */
  readonly server: ServerPruning | null;
  /** One for each node of a local storage. Empty if a size is unknown. */
  readonly places: readonly JobSpace[];
  /** Whether the size of a disk stands in for a backup. */
  readonly isRough: boolean;
  /** Whether a guest's next backup will not fit beside its existing ones. */
  readonly isFull: boolean;
}

/** Measures each guest by its newest backup on the job's storage, or else by the disks that a backup includes. */
export async function readJobSpace(probe: ClusterProbe, job: BackupJobRecord): Promise<SpaceFacts> {
  const storage = job.storage ?? defaultStorage;
  const facts = await probe.facts();
  const rows = facts.storages.filter((row) => row.storage === storage);
  const shared = rows.find((row) => row.shared && row.available);
  const members = await listMembers(probe, job);
  const reader = shared ?? rows[0];
  const isDeduplicated = reader?.type === 'pbs';
  const space = {
    storage,
    server: isDeduplicated ? await readServerPruning(probe, reader.node, storage, members) : null,
    places: [] as JobSpace[],
    isRough: false,
    isFull: false,
  };
  const readDiskBytes = createDiskReader(probe);
  for (const [node, guests] of groupBy(members, (guest) => shared?.node ?? guest.node)) {
    const freeBytes = rows.find((row) => row.node === node)?.freeBytes;
    if (freeBytes == null) return { ...space, places: [] };
    const volumes = await orNull(
      pveApi.storageContent.readAll(probe.api, { node, storage, content: 'backup' }, backupReadTimeoutMs),
    );
    const byGuest = groupBy(volumes ?? [], (volume) => `${backupKindOf(volume)}/${volume.vmid}`);
    const place = { runBytes: 0, availableBytes: freeBytes, isDeduplicated };
    for (const guest of guests) {
      const { kind, vmid } = guest;
      const backups =
        byGuest.get(`${kind}/${vmid}`)?.toSorted((a, b) => (b.ctime ?? 0) - (a.ctime ?? 0)) ?? [];
      const bytes = backups[0]?.size || (await readDiskBytes(guest)) || facts.guests.get(vmid)?.diskBytes;
      if (bytes == null) return { ...space, places: [] };
      space.isRough ||= !backups[0]?.size;
      space.isFull ||= !isDeduplicated && backups.length > 1 && bytes > freeBytes;
      place.runBytes += bytes;
      for (const [index, backup] of backups.entries())
        if (!backup.protected)
          place.availableBytes += (backup.size ?? 0) * (isDeduplicated && index > 0 ? changedShare : 1);
    }
    space.places.push(place);
  }
  return space;
}

/** Proxmox lists only the size of a guest's root disk. */
function createDiskReader(probe: ClusterProbe): (guest: JobGuest) => Promise<number | null> {
  let clusters: Promise<readonly MonitoredCluster[] | null> | undefined;
  let readCount = 0;
  return async ({ node, kind, vmid }) => {
    readCount += 1;
    const config = readCount > maxConfigReads ? null : await orNull(probe.guestConfig(node, kind, vmid));
    if (config !== null) return backedUpBytes(config.disks.filter(holdsGuestData));
    clusters ??= probe.api.readMonitoredClusters?.();
    const saved = (await clusters)?.find(({ isOwn }) => isOwn)?.saved;
    return backedUpBytes(saved?.guests.get(vmid)?.profile?.disks ?? []);
  };
}

/** Proposes the storage's own retention for a new job, or else one that fits, unless a backup server prunes or denies it. */
export async function proposeForNewJob(
  probe: ClusterProbe,
  space: SpaceFacts,
  node: string,
): Promise<string> {
  if (space.server?.isDenied) return keepAll;
  const inherited =
    (await readRetention(probe.api, { id: '', storage: space.storage, remove: true }, node)) ?? keepAll;
  return inherited !== keepAll || space.server?.hasPruneJob ? inherited : proposeRetention(space.places);
}

/** Returns the space that a retention will need, and the findings that say so. */
export function describeSpace(
  { storage, server, places, isRough, isFull }: SpaceFacts,
  retention: string | null,
): { readonly bytes: number | null; readonly findings: ExplainedFinding[] } {
  const serverFindings = server === null ? [] : [describeServer(server, retention)];
  if (server !== null && retention === keepAll) return { bytes: null, findings: serverFindings };
  if (retention === null || places.length === 0)
    return { bytes: null, findings: [messages.spaceUnknown.finding(), ...serverFindings] };
  const total = (key: 'runBytes' | 'availableBytes'): number =>
    places.reduce((sum, place) => sum + place[key], 0);
  const bytes = estimateBytes(retention, { runBytes: total('runBytes'), isDeduplicated: server !== null });
  const params = {
    storage,
    size: formatBytes(bytes ?? total('runBytes')),
    available: formatBytes(total('availableBytes')),
  };
  const isTooLarge = places.some((place) => (estimateBytes(retention, place) ?? 0) > place.availableBytes);
  return {
    bytes,
    findings: [
      bytes === null ? messages.growth.finding(params) : messages.estimate.finding(params),
      ...(server === null ? [] : [messages.serverEstimate.finding({ share: formatPercent(changedShare) })]),
      ...(isRough ? [messages.roughEstimate.finding()] : []),
      ...(isFull && bytes !== null ? [messages.thinFirst.finding({ storage, retention })] : []),
      ...(isTooLarge ? [messages.tooLarge.finding({ storage })] : []),
      ...serverFindings,
    ],
  };
}

function describeServer(
  { hasPruneJob, isDenied }: ServerPruning,
  retention: string | null,
): ExplainedFinding {
  if (hasPruneJob && retention === keepAll) return messages.serverPrunes.finding();
  if (isDenied) return messages.serverDenies.finding();
  return retention === keepAll ? messages.serverMustPrune.finding() : messages.serverSpace.finding();
}
