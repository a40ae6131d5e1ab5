import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { type ZfsPool, zfsPoolSchema } from '../../../contract/model/storage/diskHealth.ts';
import { hasDeviceProblem, zfsPoolCondition } from '../../../contract/model/storage/zfsPoolCondition.ts';
import { diskUsageRatio } from '../../../contract/model/usageLevel.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { parseZfsPoolDetails, ZfsPoolRow } from '../../../pve/nodeDisks.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { toFleetError } from '../toFleetError.ts';

/** How often the errors of a pool are read while it has no problem. */
const detailsIntervalMs = 10 * 60_000;
/** It is short because it delays the pool's alarm, and `zpool status` can hang. */
const detailsTimeoutMs = 5_000;
/** How long a vanished pool without storages is reported. Nothing shows whether it was destroyed on purpose. */
const maxMissingMs = 7 * 86_400_000;

/** The pools of each node when it was last read, and whether a storage has ever used them. */
export const savedPoolsSchema = z.record(
  z.string(),
  z.array(z.object({ pool: zfsPoolSchema, wasUsed: z.boolean() })),
);

/** Returns what is stored in a pool, or `null` if the storages are not known. */
export type PoolContents = (
  pool: string,
  listed: readonly ZfsPoolRow[],
) => Pick<ZfsPool, 'storages' | 'isSystemPool'> | null;

/** Reads the ZFS pools of nodes. A problem lasts until a response shows that it is over. */
export class ZfsPoolReader {
  /** Must be saved across restarts. */
  saved: z.infer<typeof savedPoolsSchema> = {};
  readonly #get: ClusterApiClient['get'];
  readonly #clock: Clock;
  /** When the details of each `node/pool` were read, on the monotonic clock. */
  readonly #detailsReadAtMs = new Map<string, number>();

  constructor(get: ClusterApiClient['get'], clock: Clock) {
    this.#get = get;
    this.#clock = clock;
  }

  /** Makes the next read include the devices of every pool. */
  invalidate(): void {
    this.#detailsReadAtMs.clear();
  }

  /** Rejects with `HttpFailure` if the pools cannot be listed. */
  async read(node: string, contentsOf: PoolContents): Promise<ZfsPool[]> {
    const rows = await pveApi.zfsPools.readAll(this.#get, { node }).catch(ignoreMissingZfs);
    const before = new Map(this.saved[node]?.map((entry) => [entry.pool.name, entry]));
    const pools = await Promise.all(
      rows.map(async (row): Promise<ZfsPool> => {
        const last = before.get(row.name)?.pool;
        return {
          ...(await this.#readState(node, row, last)),
          ...spaceOf(row, last),
          storages: last?.storages ?? [],
          ...contentsOf(row.name, rows),
        };
      }),
    );
    for (const [name, { pool, wasUsed }] of before) {
      if (rows.some((row) => row.name === name) || !hasProblem(pool)) continue;
      const { storages } = contentsOf(name, [...rows, { name, health: '', size: null, free: null }]) ?? pool;
      const { missingSinceMs = this.#clock.now() } = pool;
      const isRetired =
        storages.length === 0 && (wasUsed || this.#clock.now() - missingSinceMs > maxMissingMs);
      if (!isRetired) pools.push({ name, health: 'UNAVAIL', storages, missingSinceMs });
    }
    const entries = pools.map((pool) => ({
      pool,
      wasUsed: pool.storages.length > 0 || before.get(pool.name)?.wasUsed === true,
    }));
    this.saved = { ...this.saved, [node]: entries };
    return pools;
  }

  async #readState(node: string, { name, health }: ZfsPoolRow, last: ZfsPool | undefined): Promise<ZfsPool> {
    const key = `${node}/${name}`;
    const ageMs = this.#clock.monotonicMs() - (this.#detailsReadAtMs.get(key) ?? Number.NEGATIVE_INFINITY);
    if (
      last?.health === health &&
      !hasProblem(last) &&
      last.detailsError === undefined &&
      ageMs < detailsIntervalMs
    )
      return last;
    this.#detailsReadAtMs.set(key, this.#clock.monotonicMs());
    const listed: ZfsPool = { name, health, storages: [] };
    const hadFailure = last !== undefined && hasDeviceProblem(last);
    const { failedMembers, missingSinceMs: _, ...rest } = { ...last, ...listed };
    // A failed disk may have been replaced since the last read, but for an online pool it is the only sign of a problem.
    const kept =
      failedMembers && !hasDeviceProblem(listed) && last?.health === health
        ? { ...rest, failedMembers }
        : rest;
    try {
      const details = await pveApi.zfsPool.read(this.#get, { node, pool: name }, detailsTimeoutMs);
      const incomplete = { ...kept, detailsError: collectMessages.unexpectedFormat() };
      if (!details.hasDevices) return { ...incomplete, ...details.errors };
      return withDetails(details.errors === null ? incomplete : listed, details, hadFailure);
    } catch (error) {
      return { ...kept, detailsError: toFleetError(error, this.#clock.now(), null).message };
    }
  }
}

function hasProblem(pool: ZfsPool): boolean {
  return hasDeviceProblem(pool) || pool.dataErrors !== undefined || pool.errorDevices !== undefined;
}

function withDetails(
  pool: ZfsPool,
  details: ReturnType<typeof parseZfsPoolDetails>,
  hadFailure: boolean,
): ZfsPool {
  const { failedDevices, activeSpares, errors, redundancy, resilverPercent } = details;
  const condition = zfsPoolCondition(pool.health);
  const failedMembers = condition === 'online' ? [...failedDevices, ...activeSpares] : failedDevices;
  // The errors of a failed device are part of its failure, unless the pool's state is unknown and raises no alarm.
  const errorDevices = (errors?.errorDevices ?? []).filter(
    (device) => condition === 'unknown' || !failedDevices.some(({ name }) => name === device),
  );
  const result: ZfsPool = { ...pool };
  if (errors?.dataErrors !== undefined) result.dataErrors = errors.dataErrors;
  if (errorDevices.length > 0) result.errorDevices = errorDevices;
  if (failedMembers.length > 0) result.failedMembers = failedMembers;
  if (details.isScrubbing) result.isScrubbing = true;
  if (details.isRedundancyReduced) result.isRedundancyReduced = true;
  if (details.isRedundancyExceeded) result.isRedundancyExceeded = true;
  // A device that is being resilvered is listed as online, so the devices do not show the redundancy.
  if (resilverPercent === null) result.redundancy = redundancy;
  else result.resilverPercent = resilverPercent;
  if (resilverPercent !== null && hadFailure) result.isRecovering = true;
  return result;
}

function spaceOf(
  { size, free }: ZfsPoolRow,
  last: ZfsPool | undefined,
): Pick<ZfsPool, 'usedRatio' | 'freeBytes'> {
  if (size && free !== null)
    return { usedRatio: diskUsageRatio(size - free, size) ?? 0, freeBytes: Number(free.toPrecision(3)) };
  return last?.usedRatio === undefined ? {} : { usedRatio: last.usedRatio, freeBytes: last.freeBytes };
}

/** Proxmox responds with an error if the ZFS tools are not installed, which means that there are no pools. */
function ignoreMissingZfs(error: unknown): [] {
  if (error instanceof Error && error.message.includes('zfsutils-linux not installed')) return [];
  throw error;
}
