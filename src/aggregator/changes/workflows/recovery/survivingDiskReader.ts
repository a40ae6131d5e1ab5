import type { Clock } from '../../../../base/clock.ts';
import { hourMs, minuteMs } from '../../../../base/units.ts';
import { parseVolumeId } from '../../../../base/volumeId.ts';
import { waitWithTimeout } from '../../../../base/waitWithTimeout.ts';
import type { FleetRecords } from '../../../../contract/model/fleet.ts';
import type { SurvivingDisk } from '../../../../domain/alarms/advisories/survivingDisks.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../../pve/api/reader.ts';
import { hasPrivilege } from '../../../../pve/permissions.ts';
import type { FleetCollector } from '../../../collect/collector.ts';
import type { RecoveredGuest, RecoveryStore } from '../../../store/repositories/recoveryRepository.ts';
import { isStoreFailure } from '../../../store/storeFailure.ts';

const maxAgeMs = minuteMs;
/** How long storages without such a disk are not listed again. */
const cleanAgeMs = hourMs;
const timeoutMs = 4_000;

interface Sources {
  readonly clock: Clock;
  readonly collector: Pick<FleetCollector, 'records' | 'apiClient'>;
  readonly recoveries: Pick<RecoveryStore, 'listGuests'> | undefined;
}

interface Reading {
  dueAtMs: number;
  disks: SurvivingDisk[] | null;
  /** The guests and the storages that had no such disk. */
  clean?: { readonly version: string; readonly untilMs: number };
  done?: Promise<void>;
}

/** Finds the disks that recovered guests have left under their former VMIDs. It lists no storage of any other cluster. */
export class SurvivingDiskReader {
  readonly #sources: Sources;
  readonly #readings = new Map<string, Reading>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Returns within a few seconds; `null` if a storage could not be listed. */
  async read(key: string): Promise<SurvivingDisk[] | null> {
    const { collector, clock } = this.#sources;
    const records = collector.records(key);
    const api = collector.apiClient(key);
    if (records === null || api === null || records.clusters[0]?.freshness.error != null) return null;
    const reading = this.#readings.get(key) ?? { dueAtMs: 0, disks: [] };
    this.#readings.set(key, reading);
    if (clock.now() >= reading.dueAtMs) {
      reading.dueAtMs = clock.now() + maxAgeMs;
      reading.done = this.#update(reading, key, api, records);
    }
    if (reading.done !== undefined) await waitWithTimeout(reading.done, clock, timeoutMs);
    return reading.disks;
  }

  async #update(reading: Reading, key: string, api: PveSource, records: FleetRecords): Promise<void> {
    const { recoveries, clock } = this.#sources;
    const recovered = await recoveries?.listGuests(key).catch((error: unknown) => {
      // It has its own alarm.
      if (!isStoreFailure(error)) throw error;
    });
    if (recovered === undefined) return;
    const moved = recovered.filter(
      ({ recovery, vmid, newVmid, hasVanished }) =>
        recovery.source === recovery.target && hasVanished && newVmid !== vmid,
    );
    const nodes = new Set(moved.map(({ node }) => node));
    const locations = records.storages
      .filter(({ content }) => content.includes('images'))
      .flatMap(({ name: storage, nodes: all, unresponsiveNodes }) => {
        const node = all.find((name) => nodes.has(name));
        return node === undefined ? [] : { storage, node, isActive: !unresponsiveNodes.includes(node) };
      });
    const version = JSON.stringify([moved.length, locations]);
    if (reading.clean?.version === version && clock.now() < reading.clean.untilMs) return;
    if (locations.length > 0 && reading.disks?.length === 0) reading.disks = null;
    const lists = await Promise.all(
      locations.map(({ storage, node, isActive }) =>
        isActive ? orNull(pveApi.storageContent.readAll(api, { node, storage, content: 'images' })) : null,
      ),
    );
    const disks = lists.flatMap((list) => list ?? []).flatMap(({ volid }) => toDisk(moved, volid));
    const isUnknown = disks.length === 0 && (lists.includes(null) || !(await seesDisksOf(api, moved)));
    reading.disks = isUnknown ? null : disks;
    if (reading.disks?.length === 0) reading.clean = { version, untilMs: clock.now() + cleanAgeMs };
  }
}

/** Proxmox silently omits the disks that the token may not use. */
async function seesDisksOf(api: PveSource, moved: readonly RecoveredGuest[]): Promise<boolean> {
  const permissions = moved.length === 0 ? null : await orNull(pveApi.permissions.read(api));
  return moved.every(
    ({ vmid }) => permissions && hasPrivilege(permissions, `/vms/${vmid}`, 'VM.Config.Disk'),
  );
}

function toDisk(moved: readonly RecoveredGuest[], volid: string): SurvivingDisk[] {
  const vmid = parseVolumeId(volid)?.owner;
  const guest = /-disk-\d+/.test(volid) ? moved.find((row) => row.vmid === vmid) : undefined;
  return guest === undefined ? [] : [{ volume: volid, vmid: guest.newVmid, formerVmid: guest.vmid }];
}
