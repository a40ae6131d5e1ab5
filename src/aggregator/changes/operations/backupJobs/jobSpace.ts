import { formatBytes } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { keepAll } from '../../../../contract/operate/retention.ts';
import type { JobSpace } from '../../../../domain/backups/proposeRetention.ts';
import { estimateBytes, proposeRetention } from '../../../../domain/backups/proposeRetention.ts';
import { defaultStorage } from '../../../../domain/model/systemDisk.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { backupKindOf, backupReadTimeoutMs } from '../../../collect/backups/backupListing.ts';
import { readRetention } from '../../guards/backups/jobRetention.ts';
import { listMembers } from '../../guards/backups/jobRules.ts';
import type { ClusterProbe } from '../../probe/clusterProbe.ts';
import { retentionMessages as messages } from './retentionMessages.ts';

/** Estimates the space of a job's backups. Functions reject with `HttpFailure`. */

export interface SpaceFacts {
  readonly storage: string;
  readonly isBackupServer: boolean;
  /** One for each node of a local storage. Empty if a size is unknown. */
  readonly places: readonly JobSpace[];
  /** Whether the size of a disk stands in for a backup. */
  readonly isRough: boolean;
}

/** Measures each guest by its newest backup on the job's storage, or else by its root disk. */
export async function readJobSpace(probe: ClusterProbe, job: BackupJobRecord): Promise<SpaceFacts> {
  const storage = job.storage ?? defaultStorage;
  const facts = await probe.facts();
  const rows = facts.storages.filter((row) => row.storage === storage);
  const shared = rows.find((row) => row.shared && row.available);
  const space = {
    storage,
    isBackupServer: rows[0]?.type === 'pbs',
    places: [] as JobSpace[],
    isRough: false,
  };
  if (space.isBackupServer) return space;
  for (const [node, guests] of groupBy(
    await listMembers(probe, job),
    (guest) => shared?.node ?? guest.node,
  )) {
    const freeBytes = rows.find((row) => row.node === node)?.freeBytes;
    if (freeBytes == null) return { ...space, places: [] };
    const volumes = await orNull(
      pveApi.storageContent.readAll(probe.api, { node, storage, content: 'backup' }, backupReadTimeoutMs),
    );
    const byGuest = groupBy(volumes ?? [], (volume) => `${backupKindOf(volume)}/${volume.vmid}`);
    const place = { runBytes: 0, availableBytes: freeBytes };
    for (const { kind, vmid } of guests) {
      const backups =
        byGuest.get(`${kind}/${vmid}`)?.toSorted((a, b) => (b.ctime ?? 0) - (a.ctime ?? 0)) ?? [];
      const bytes = backups[0]?.size || facts.guests.get(vmid)?.diskBytes;
      if (bytes == null) return { ...space, places: [] };
      space.isRough ||= !backups[0]?.size;
      place.runBytes += bytes;
      for (const backup of backups) if (!backup.protected) place.availableBytes += backup.size ?? 0;
    }
    space.places.push(place);
  }
  return space;
}

/** Proposes the storage's own retention for a new job. A backup server without one may prune by itself, or deny pruning. */
export async function proposeForNewJob(
  probe: ClusterProbe,
  space: SpaceFacts,
  node: string,
): Promise<string> {
  const inherited = (await readRetention(probe.api, { id: '', storage: space.storage }, node)) ?? keepAll;
  return inherited !== keepAll || space.isBackupServer ? inherited : proposeRetention(space.places);
}

/** Returns the space that a retention will need, and the sentences that say so. */
export function describeSpace(
  { storage, isBackupServer, places, isRough }: SpaceFacts,
  retention: string | null,
): { readonly bytes: number | null; readonly notes: string[] } {
  if (isBackupServer)
    return {
      bytes: null,
      notes: [retention === keepAll ? messages.serverMustPrune() : messages.serverSpace()],
    };
  if (retention === null || places.length === 0) return { bytes: null, notes: [messages.spaceUnknown()] };
  const total = (key: keyof JobSpace): number => places.reduce((sum, place) => sum + place[key], 0);
  const bytes = estimateBytes(retention, total('runBytes'));
  const params = {
    storage,
    size: formatBytes(bytes ?? total('runBytes')),
    available: formatBytes(total('availableBytes')),
  };
  const isTooLarge = places.some(
    (place) => (estimateBytes(retention, place.runBytes) ?? 0) > place.availableBytes,
  );
  return {
    bytes,
    notes: [
      bytes === null ? messages.growth(params) : messages.estimate(params),
      ...(isRough ? [messages.roughEstimate()] : []),
      ...(isTooLarge ? [messages.tooLarge({ storage })] : []),
    ],
  };
}
