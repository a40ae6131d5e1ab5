import { hourMs } from '../../../base/units.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { LostMount } from '../../../contract/model/storage/storageNeeds.ts';
import { defaultStorage, fillsSystemDisk } from '../../../domain/model/systemDisk.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveStorageRow } from '../../../pve/clusterResources.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

/** The size of a file system at one time, in bytes. */
interface Sample {
  readonly time: number | null;
  readonly total: number | null;
  readonly used: number | null;
}

/** A day has fine steps, and a month finds a loss from before the aggregator's start. */
const timeframes = ['day', 'month'] as const;
const intervalMs = 24 * hourMs;
/** The size of a ZFS dataset varies, and the two measurements are seconds apart. */
const sizeTolerances = { same: 0.01, other: 0.05 };

/**
 * Finds the directory storages that were on another file system, and are now on the system disk. Without `is_mountpoint`,
 * Proxmox keeps such a storage active. Its history shows the former size.
 */
export class LostMountCheck implements BackgroundCheck {
  /** An entry stays until the storage is on another file system again, or is removed. */
  lost: LostMount[] = [];
  /** The rows of the resource list. Unlike the record of a shared storage, they have the size on each node. */
  rows: readonly PveStorageRow[] = [];
  readonly #options: CheckOptions;
  readonly #poller: KeyedPoller<true>;
  /** The nodes whose `local` is on the system disk, so that its history is that of the system disk. */
  #nodesWithLocal = new Set<string>();

  constructor(options: CheckOptions) {
    this.#options = options;
    this.#poller = new KeyedPoller({
      clock: options.clock,
      read: (key) => this.#read(key),
      intervalMs: () => intervalMs,
    });
  }

  update({ records }: CheckInput): Promise<void> {
    const located = this.rows
      .filter(({ type }) => type === 'dir' || type === 'btrfs')
      .map((row) => ({ ...row, place: placeOf(row, records) }));
    const mounted = new Set(located.filter(({ place }) => place === 'elsewhere').map(keyOf));
    for (const key of mounted) this.#poller.invalidate(key);
    const lost = this.lost.filter(
      (mount) => !mounted.has(keyOf(mount)) && mayExist(mount, this.rows, records),
    );
    if (lost.length < this.lost.length) {
      this.lost = lost;
      this.#options.changed();
    }
    const onSystemDisk = located.filter(({ place }) => place === 'systemDisk');
    this.#nodesWithLocal = new Set(
      onSystemDisk.flatMap(({ storage, node }) => (storage === defaultStorage ? node : [])),
    );
    const known = new Set(lost.map(keyOf));
    const keys = onSystemDisk.filter(({ storage }) => storage !== defaultStorage).map(keyOf);
    return this.#poller.readDue(keys.filter((key) => !known.has(key)));
  }

  /** Returns none, because a failed read neither ends nor hides a known loss. */
  gaps(): CheckGap[] {
    return [];
  }

  async #read(key: string): Promise<true> {
    const { get, changed } = this.#options;
    const [node = '', storage = ''] = key.split('/');
    for (const timeframe of timeframes) {
      const { rows } = await pveApi.storageLoad.read(get, { node, storage, timeframe, cf: 'AVERAGE' });
      const formerBytes = findFormerSize(rows, await this.#readSystemDisk(node, timeframe));
      if (formerBytes === null) continue;
      const path = (await orNull(pveApi.storages.readAll(get)))?.find(({ name }) => name === storage)?.path;
      const mount = { storage, node, formerBytes, ...(path != null && { path }) };
      this.lost = [...this.lost.filter((other) => keyOf(other) !== key), mount];
      changed();
      break;
    }
    return true;
  }

  async #readSystemDisk(node: string, timeframe: (typeof timeframes)[number]): Promise<readonly Sample[]> {
    const { get } = this.#options;
    const query = { node, timeframe, cf: 'AVERAGE' } as const;
    if (this.#nodesWithLocal.has(node))
      return (await pveApi.storageLoad.read(get, { ...query, storage: defaultStorage })).rows;
    const { rows } = await pveApi.nodeLoad.read(get, query);
    return rows.map(({ time, roottotal = null, rootused = null }) => ({
      time,
      total: roottotal,
      used: rootused,
    }));
  }
}

/**
 * Returns the last size that a directory had on another file system, or `null` if it has always been on the system disk.
 * Comparing samples of the same time rules out a system disk that was resized, and comparing their free space rules out
 * another dataset of its ZFS pool.
 */
export function findFormerSize(storage: readonly Sample[], systemDisk: readonly Sample[]): number | null {
  const byTime = new Map(systemDisk.map((sample) => [sample.time, sample]));
  const sizes = storage.flatMap(({ time, total, used }) => {
    const root = byTime.get(time);
    if (!total || used === null || !root?.total || root.used === null) return [];
    const { other } = sizeTolerances;
    return differs(total, root.total, other) && differs(total - used, root.total - root.used, other)
      ? total
      : [];
  });
  // The last of them can be an average of both file systems.
  return sizes.length < 2 ? null : Math.round(sizes.at(-2) ?? 0);
}

function placeOf(
  row: PveStorageRow,
  { nodes, storages }: FleetRecords,
): 'systemDisk' | 'elsewhere' | 'unknown' {
  const node = nodes.find(({ name }) => name === row.node);
  const record = storages.find(
    ({ name, node: own }) => name === row.storage && (own ?? row.node) === row.node,
  );
  const { maxBytes, usedRatio } = row;
  if (node?.online !== true || !node.maxDiskBytes || !record || row.status !== 'available' || !maxBytes)
    return 'unknown';
  if (differs(maxBytes, node.maxDiskBytes, sizeTolerances.other)) return 'elsewhere';
  const hasSameSize = !differs(maxBytes, node.maxDiskBytes, sizeTolerances.same);
  return hasSameSize && fillsSystemDisk({ ...record, maxBytes, usedRatio }, node) ? 'systemDisk' : 'unknown';
}

/** The list omits a storage that is disabled or hidden, and may lack the rows of an offline node. */
function mayExist(
  { storage, node }: LostMount,
  rows: readonly PveStorageRow[],
  { clusters: [cluster], nodes }: FleetRecords,
): boolean {
  return (
    rows.some((row) => row.storage === storage && row.node === node) ||
    nodes.some(({ name, online }) => name === node && online !== true) ||
    cluster?.sections.resources.droppedRows !== 0 ||
    cluster.unlisted?.storages.includes(storage) === true ||
    cluster.checks?.disabledStorages?.some(({ name }) => name === storage) === true
  );
}

function differs(a: number, b: number, tolerance: number): boolean {
  return Math.abs(a - b) > tolerance * Math.max(a, b);
}

function keyOf({ node, storage }: Pick<LostMount, 'node' | 'storage'>): string {
  return `${node}/${storage}`;
}
