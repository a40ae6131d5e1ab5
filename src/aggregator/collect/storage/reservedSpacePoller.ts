import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { readStorageStatus } from '../placement/nodeReads.ts';
import { KeyedPoller, type KeyedPollerOptions } from '../polling/keyedPoller.ts';

const intervalMs = 30 * 60_000;

/** For these storage types, Proxmox's size is the sum of the used and the available space. */
const typesWithoutReserve: ReadonlySet<string | null> = new Set(['zfspool', 'zfs', 'lvm', 'lvmthin', 'rbd']);

/**
 * Polls how much unused space of each storage is not available. The resource list lacks Proxmox's `avail`. The reserve
 * hardly changes, so subtracting it keeps the free space current with few requests.
 */
export class ReservedSpacePoller {
  readonly #poller: KeyedPoller<number>;
  /** Where each storage is read, by its ID. */
  readonly #locations = new Map<string, { readonly node: string; readonly name: string }>();

  constructor(get: PveGet, options: Pick<KeyedPollerOptions<number>, 'clock' | 'changed'>) {
    this.#poller = new KeyedPoller({
      ...options,
      intervalMs: () => intervalMs,
      maxRetryMs: intervalMs,
      read: async (id) => {
        const location = this.#locations.get(id);
        const { total, used, avail } =
          (location && (await readStorageStatus(get, location.node, location.name))) ?? {};
        return !total || used == null || avail == null ? null : Math.max(0, total - used - avail);
      },
    });
  }

  /** Returns the reserved bytes of the storages that are read on a node, by name. */
  readOn(node: string): Map<string, number> {
    const locations = [...this.#locations].filter(([, location]) => location.node === node);
    return new Map(locations.map(([id, { name }]) => [name, this.#poller.value(id) ?? 0]));
  }

  /** Reads the storages that are due. Never rejects. */
  readDue(storages: readonly ClusterStorage[], onlineNodes: readonly string[]): Promise<void> {
    const readableIds: string[] = [];
    for (const { id, name, type, nodes, unresponsiveNodes, maxBytes } of storages) {
      if (!maxBytes || typesWithoutReserve.has(type)) continue;
      const node = nodes.find((other) => onlineNodes.includes(other) && !unresponsiveNodes.includes(other));
      if (node === undefined) continue;
      this.#locations.set(id, { node, name });
      readableIds.push(id);
    }
    return this.#poller.readDue(readableIds);
  }

  /** Marks all storages for reloading. */
  invalidate(): void {
    this.#poller.invalidate();
  }
}
