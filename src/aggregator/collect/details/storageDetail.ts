import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { LoadTimeframe } from '../../../contract/model/loadTimeframe.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { StorageDetail, ThinPool } from '../../../contract/model/storage/storageDetail.ts';
import { readStorageUsage, readThinPoolLocations, readThinPools } from '../../../pve/clusterRecords.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { toFleetError } from '../toFleetError.ts';
import { detailReadMessages } from './detailReadMessages.ts';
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
  const reachable = records.nodes.filter(
    ({ name, online }) => storage.nodes.includes(name) && online === true,
  );
  // Prefer a node that reports the storage, because other nodes would block on it.
  const node = reachable.find(({ name }) => !storage.unresponsiveNodes.includes(name)) ?? reachable[0];
  const read = async <T>(path: string, parse: (data: unknown) => T | null): Promise<PartResult<T>> => {
    if (node === undefined)
      return {
        value: null,
        error: fleetError('nodeUnreachable', detailReadMessages.storageNodesOffline()),
      };
    try {
      const value = parse(await get(path));
      return { value, error: value === null ? malformedResponse : null };
    } catch (error) {
      return { value: null, error: toFleetError(error, clock.now(), null) };
    }
  };
  const nodePath = `/nodes/${encodeURIComponent(node?.name ?? '')}`;
  const path = `${nodePath}/storage/${encodeURIComponent(storage.name)}`;
  const candidates = records.guests.filter(
    ({ node: guestNode }) => guestNode !== null && storage.nodes.includes(guestNode),
  );
  const [usage, growth, thinPool] = await Promise.all([
    read(`${path}/status`, (data) => readStorageUsage([data])?.[0] ?? null),
    read(`${path}/rrddata?timeframe=${timeframe}&cf=AVERAGE`, readStorageUsage),
    storage.type === 'lvmthin' ? readThinPool(storage.name, nodePath, read) : { value: null, error: null },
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
    growth: (growth.value ?? []).flatMap(({ time, used, total }) =>
      time === null ? [] : [{ timeSeconds: time, usedBytes: used, totalBytes: total }],
    ),
    growthTimeframe: timeframe,
    growthError: growth.error,
    guests: entries.flatMap(({ vmid, disks }) =>
      disks.has(storage.name) ? [{ vmid, sizeBytes: disks.get(storage.name) ?? null }] : [],
    ),
    totalGuests: candidates.length,
    loadedGuests: entries.length,
  };
}

const malformedResponse = fleetError('unexpectedShape', detailReadMessages.malformedResponse());

async function readThinPool(
  name: string,
  nodePath: string,
  read: <T>(path: string, parse: (data: unknown) => T | null) => Promise<PartResult<T>>,
): Promise<PartResult<ThinPool>> {
  const [locations, pools] = await Promise.all([
    read('/storage', readThinPoolLocations),
    read(`${nodePath}/disks/lvmthin`, readThinPools),
  ]);
  const error = locations.error ?? pools.error;
  const location = locations.value?.find(({ storage }) => storage === name);
  const pool = pools.value?.find(({ vg, lv }) => vg === location?.vgname && lv === location.thinpool);
  if (error !== null || pool === undefined) return { value: null, error };
  return {
    value: {
      name: `${pool.vg}/${pool.lv}`,
      usedBytes: pool.used,
      totalBytes: pool.lv_size,
      metadataUsedBytes: pool.metadata_used,
      metadataTotalBytes: pool.metadata_size,
    },
    error: null,
  };
}
