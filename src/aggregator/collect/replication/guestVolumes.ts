import * as z from 'zod';
import { volumesOf } from '../../../base/guestDisk.ts';
import { storageOfVolume } from '../../../base/volumeId.ts';
import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import type { RawRow } from '../../../pve/values.ts';

/** Tracks the local volumes of guests, from configurations that were read for any purpose. */

const localVolumeSchema = z.object({
  id: z.string(),
  isAttached: z.boolean(),
  isReplicated: z.boolean(),
  /** The period in which it was added. Absent if it was in the first configuration that was read. */
  added: z.object({ afterMs: z.number(), beforeMs: z.number() }).optional(),
});
export type LocalVolume = z.infer<typeof localVolumeSchema>;

export const savedVolumesSchema = z.array(
  z.object({ vmid: z.number(), volumes: z.array(localVolumeSchema) }),
);
type SavedVolumes = z.infer<typeof savedVolumesSchema>;

interface Entry {
  readonly volumes: LocalVolume[];
  /** Also holds former volumes, because a pending disk is in only some reads. */
  readonly seen: readonly LocalVolume[];
  readonly readAtMs: number;
}

const noVolumes: Entry = { volumes: [], seen: [], readAtMs: 0 };

/** The volumes that each guest owns on storages that are not shared. */
export class GuestVolumes {
  readonly #entries = new Map<number, Entry>();

  /** Returns `undefined` until the guest's configuration has been read. */
  of(vmid: number): readonly LocalVolume[] | undefined {
    return this.#entries.get(vmid)?.volumes;
  }

  /** Processes a configuration, unless it is incomplete. */
  record(vmid: number, config: RawRow, isShared: (storage: string) => boolean, nowMs: number): void {
    if (!('digest' in config) || config.lock === 'create' || config.lock === 'clone') return;
    const before = this.#entries.get(vmid);
    const volumes = volumesOf(config)
      .filter(
        ({ owner, role, storage, isMarkedShared }) =>
          owner === vmid && role !== 'cloudInit' && !isMarkedShared && !isShared(storage),
      )
      .map(({ volume: id, role, isReplicated }): LocalVolume => {
        const known = before?.seen.find((other) => other.id === id && other.isReplicated === isReplicated);
        const added = known ? known.added : before && { afterMs: before.readAtMs, beforeMs: nowMs };
        return { id, isAttached: role !== 'unused', isReplicated, ...(added && { added }) };
      })
      .sort((a, b) => (a.id < b.id ? -1 : 1));
    const former = before?.seen.filter(({ id }) => !volumes.some((volume) => volume.id === id)) ?? [];
    this.#entries.set(
      vmid,
      volumes.length === 0 ? noVolumes : { volumes, seen: [...volumes, ...former], readAtMs: nowMs },
    );
  }

  /** Drops deleted guests, because their VMIDs can be used again. */
  retain(exists: (vmid: number) => boolean): void {
    for (const vmid of this.#entries.keys()) if (!exists(vmid)) this.#entries.delete(vmid);
  }

  /** Returns the volumes of these guests for saving. A configuration cannot be read while its node is offline. */
  save(vmids: readonly number[]): SavedVolumes {
    return vmids.flatMap((vmid) => {
      const entry = this.#entries.get(vmid);
      return entry === undefined ? [] : { vmid, volumes: entry.volumes };
    });
  }

  restore(saved: SavedVolumes): void {
    for (const { vmid, volumes } of saved)
      if (!this.#entries.has(vmid)) this.#entries.set(vmid, { volumes, seen: volumes, readAtMs: 0 });
  }
}

/** Adds the volumes that a job's target lacks. Where the target cannot be listed, their age decides. */
export function withMissingVolumes(
  job: ReplicationJob,
  volumes: readonly LocalVolume[] = [],
): ReplicationJob {
  const { targetVolumes, lastSyncMs } = job;
  const isOnTarget = ({ id, added }: LocalVolume): boolean | null => {
    const listed = targetVolumes[storageOfVolume(id)];
    if (listed?.includes(id) === false) return false;
    if (added === undefined || lastSyncMs === null || lastSyncMs >= added.beforeMs) return true;
    // A volume is listed as soon as its first transfer starts.
    if (listed != null) return job.runningSinceMs === null ? true : null;
    return lastSyncMs < added.afterMs ? false : null;
  };
  const idsWhere = (result: false | null): string[] =>
    volumes.flatMap((volume) =>
      volume.isAttached && volume.isReplicated && isOnTarget(volume) === result ? volume.id : [],
    );
  const missingVolumes = idsWhere(false);
  const unconfirmedVolumes = idsWhere(null);
  return {
    ...job,
    ...(missingVolumes.length > 0 && { missingVolumes }),
    ...(unconfirmedVolumes.length > 0 && { unconfirmedVolumes }),
  };
}
