import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { LoadTimeframe } from '../../../contract/model/loadTimeframe.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { StorageDetail, StoragePoint, ThinPool } from '../../../contract/model/storage/storageDetail.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import type { GuestAddressIndex } from './guestAddressIndex.ts';

/** Reads the usage, history and guests of one storage on demand. */

/** How long to wait for guest configurations. Late ones appear in the next response. */
const guestsTimeoutMs = 2_000;

interface PartResult<T> {
  readonly value: T | null;
  readonly error: FleetError | null;
}

/**
 * Reads a storage's usage and history, its thin pool, and the guests with disks on it. Each part can fail
 * independently.
 */
export async function readStorageDetail(
  { get }: ClusterApiClient,
  records: FleetRecords,
  index: GuestAddressIndex,
  request: { readonly storage: ClusterStorage; readonly timeframe: LoadTimeframe },
  clock: Clock,
): Promise<StorageDetail> {
  const { storage, timeframe } = request;
  const node = nodeForStorage(records, storage);
  const read = async <T>(request: (node: string) => Promise<T>): Promise<PartResult<T>> => {
    if (node === undefined)
      return {
        value: null,
        error: fleetError('nodeUnreachable', detailReadMessages.storageNodesOffline()),
      };
    try {
      return { value: await request(node), error: null };
    } catch (error) {
      return { value: null, error: toFleetError(error, clock.now(), null) };
    }
  };

  const candidates = records.guests.filter(
    ({ node: guestNode }) => guestNode !== null && storage.nodes.includes(guestNode),
  );
  const [usage, growth, thinPool] = await Promise.all([
    read((node) => pveApi.storageStatus.read(get, { node, storage: storage.name })),
    read((node) => readStorageHistory(get, node, storage.name, timeframe)),
    storage.type === 'lvmthin'
      ? read((node) => readThinPool(get, node, storage.name))
      : { value: null, error: null },
    index.waitUntilIdle(guestsTimeoutMs),
  ]);
  const entries = candidates.flatMap(({ vmid }) => {
    const entry = index.entries.get(vmid);
    return entry === undefined ? [] : [{ vmid, disks: entry.value.disks }];
  });
  return {
    serverTimeMs: clock.now(),
    storage,
    usedBytes: usage.value?.used ?? null,
    totalBytes: usage.value?.total ?? null,
    statusError: usage.error,
    thinPool: thinPool.value,
    thinPoolError: thinPool.error,
    growth: growth.value ?? [],
    growthTimeframe: timeframe,
    growthError: growth.error,
    guests: entries.flatMap(({ vmid, disks }) =>
      disks.has(storage.name) ? [{ vmid, sizeBytes: disks.get(storage.name) ?? null }] : [],
    ),
    totalGuests: candidates.length,
    loadedGuests: entries.length,
  };
}

/** Returns an online node of a storage. It prefers one that reports the storage, because others would block on it. */
export function nodeForStorage({ nodes }: FleetRecords, storage: ClusterStorage): string | undefined {
  const reachable = nodes.filter(({ name, online }) => storage.nodes.includes(name) && online === true);
  return (reachable.find(({ name }) => !storage.unresponsiveNodes.includes(name)) ?? reachable[0])?.name;
}

/** Reads a storage's usage over time, oldest first. */
export async function readStorageHistory(
  get: PveGet,
  node: string,
  storage: string,
  timeframe: LoadTimeframe,
  cf: 'AVERAGE' | 'MAX' = 'AVERAGE',
): Promise<StoragePoint[]> {
  const { rows } = await pveApi.storageLoad.read(get, { node, storage, timeframe, cf });
  return rows.flatMap(({ time, used, total }) =>
    time === null ? [] : [{ timeSeconds: time, usedBytes: used, totalBytes: total }],
  );
}

async function readThinPool(get: PveGet, node: string, storage: string): Promise<ThinPool | null> {
  const [storages, pools] = await Promise.all([
    pveApi.storages.read(get),
    pveApi.thinPools.read(get, { node }),
  ]);
  const config = storages.rows.find(({ name }) => name === storage);
  const pool = pools.rows.find(({ vg, lv }) => vg === config?.vgname && lv === config.thinpool);
  if (pool === undefined) return null;
  return {
    name: `${pool.vg}/${pool.lv}`,
    usedBytes: pool.used,
    totalBytes: pool.lv_size,
    metadataUsedBytes: pool.metadata_used,
    metadataTotalBytes: pool.metadata_size,
  };
}
