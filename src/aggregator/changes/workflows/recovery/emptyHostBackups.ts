import type { Clock } from '../../../../base/clock.ts';
import { minuteMs } from '../../../../base/units.ts';
import { waitWithTimeout } from '../../../../base/waitWithTimeout.ts';
import { attachedPrefix } from '../../../../domain/backups/attachCommand.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../../pve/api/reader.ts';
import { backupReadTimeoutMs } from '../../../collect/backups/backupListing.ts';
import type { FleetCollector } from '../../../collect/collector.ts';
import { hasCompleted, lifecycleTaskTypes } from '../../../collect/tasks/lifecycleTasks.ts';

const maxAgeMs = 5 * minuteMs;
const timeoutMs = 4_000;
const maxDeletions = 500;

interface Sources {
  readonly clock: Clock;
  readonly collector: Pick<FleetCollector, 'records' | 'apiClient' | 'readers'>;
}

interface Reading {
  /** The storages at that time. */
  readonly version: string;
  readonly dueAtMs: number;
  vmids: number[] | null;
  done?: Promise<void>;
}

/** Finds the backups that a cluster without guests could recover. It reads nothing for any other cluster. */
export class EmptyHostBackups {
  readonly #sources: Sources;
  readonly #readings = new Map<string, Reading>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Returns their VMIDs within a few seconds; `null` if they could not be listed. */
  async read(key: string): Promise<number[] | null> {
    const { collector, clock } = this.#sources;
    const records = collector.records(key);
    const api = collector.apiClient(key);
    if (records === null || api === null || records.clusters[0]?.freshness.error != null) return null;
    if (records.guests.length > 0) return [];
    // Only a node's own tasks show which of its guests were deleted on purpose.
    if (records.nodes.some(({ online }) => online !== true)) return null;
    const locations = records.storages
      .filter(({ name, content }) => content.includes('backup') && !name.startsWith(attachedPrefix))
      .map(({ name, nodes, unresponsiveNodes }) => ({
        storage: name,
        node: nodes.find((node) => !unresponsiveNodes.includes(node)),
      }));
    const version = JSON.stringify(locations);
    const last = this.#readings.get(key);
    const isCurrent = last?.version === version && clock.now() < last.dueAtMs;
    const reading: Reading = isCurrent ? last : { version, dueAtMs: clock.now() + maxAgeMs, vmids: null };
    this.#readings.set(key, reading);
    reading.done ??= listVmids(
      api,
      locations,
      records.nodes.map(({ name }) => name),
    ).then((vmids) => {
      reading.vmids = vmids;
    });
    await waitWithTimeout(reading.done, clock, timeoutMs);
    // A spare host can share its backup storage with a cluster that still has those guests.
    const inUse = new Set(
      collector.readers.flatMap(
        (other) => collector.records(other.key)?.guests.map(({ vmid }) => vmid) ?? [],
      ),
    );
    return reading.vmids?.filter((vmid) => !inUse.has(vmid)) ?? null;
  }
}

async function listVmids(
  api: PveSource,
  locations: readonly { readonly storage: string; readonly node: string | undefined }[],
  nodes: readonly string[],
): Promise<number[] | null> {
  const lists = await Promise.all(
    locations.map(({ storage, node }) =>
      node === undefined
        ? null
        : orNull(
            pveApi.storageContent.readAll(api, { node, storage, content: 'backup' }, backupReadTimeoutMs),
          ),
    ),
  );
  const backups = lists.flatMap((list) => list ?? []);
  const deletions = backups.length === 0 ? [] : await listDeletions(api, nodes);
  const vmids = new Set(
    backups.flatMap(({ vmid, ctime }) =>
      deletions.some(({ id, starttime }) => id === String(vmid) && (starttime ?? 0) >= (ctime ?? 0))
        ? []
        : (vmid ?? []),
    ),
  );
  return vmids.size === 0 && lists.includes(null) ? null : [...vmids].sort((a, b) => a - b);
}

/** A guest that was deleted on purpose needs no recovery. A reinstalled host has none of these tasks. */
async function listDeletions(api: PveSource, nodes: readonly string[]) {
  const lists = await Promise.all(
    nodes.flatMap((node) =>
      lifecycleTaskTypes('destroy').map((typefilter) =>
        orNull(pveApi.nodeTasks.readAll(api, { node, typefilter, limit: maxDeletions })),
      ),
    ),
  );
  return lists.flatMap((list) => list ?? []).filter((task) => hasCompleted(task, 'destroy'));
}
