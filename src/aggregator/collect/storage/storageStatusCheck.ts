import * as z from 'zod';
import { mayHoldDisks } from '../../../contract/model/storage/storageRisk.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { type PveStorageRow, roundStorageUsage } from '../../../pve/clusterResources.ts';
import type { PveNodeStorage } from '../../../pve/storageRecords.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

/** A storage that its node has reported as inactive, and when it last did, in epoch milliseconds. */
export const inactiveStorageSchema = z.object({ node: z.string(), storage: z.string(), atMs: z.number() });
type InactiveStorage = z.infer<typeof inactiveStorageSchema>;

interface NodeReport {
  /** The inactive storages that the resource list shows as available. */
  readonly inactive: readonly string[];
  /** The active storages that the resource list already showed as unknown before the request. */
  readonly unreported: readonly PveNodeStorage[];
  readonly pauseMs: number;
}

const intervalsMs = {
  withDisks: 60_000,
  withoutDisks: 150_000,
  perNode: 10_000,
  contradicted: 15_000,
  max: 10 * 60_000,
};
/** The request occupies one of the node's three API workers, so a slow one is repeated less often. */
const durationFactor = 10;
/** By then, the resource list has dropped the last usage of an inactive storage. */
const maxAgeMs = 6 * 60_000;
/** How long a busy node may take to report a storage that was just added or enabled. */
const graceMs = 3 * 60_000;

/**
 * Corrects the status of storages in the resource list, which only says whether a node has reported a usage in the
 * last five minutes. A lost mount thus stays `available`, and a new storage looks like a failed one. So does a
 * storage whose plugin pvestatd has not loaded.
 */
export class StorageStatusCheck implements BackgroundCheck {
  inactive: InactiveStorage[] = [];
  readonly #options: CheckOptions;
  readonly #poller: KeyedPoller<NodeReport>;
  /** Until when each storage of a node counts as new. One that vanishes while it is unavailable is remembered. */
  readonly #newUntilMs = new Map<string, number>();
  #rows: readonly PveStorageRow[] | null = null;
  #nodeCount = 0;

  constructor(options: CheckOptions) {
    this.#options = options;
    this.#poller = new KeyedPoller({
      clock: options.clock,
      changed: () => undefined,
      read: (node) => this.#read(node),
      intervalMs: ({ inactive, pauseMs }, node) =>
        Math.max(pauseMs, inactive.length > 0 ? intervalsMs.contradicted : this.#normalIntervalMs(node)),
    });
  }

  update({ onlineNodes }: CheckInput): Promise<void> {
    const nodes = onlineNodes.filter((node) => this.#mountsOn(node).length > 0);
    this.#nodeCount = nodes.length;
    return this.#poller.readDue(nodes);
  }

  /** Returns none, because the resource list shows the same failures later. */
  gaps(): CheckGap[] {
    return [];
  }

  /** Returns the lists with the status `unknown` for inactive storages, and `new` for those without a first report. */
  apply(parts: ClusterParts): ClusterParts {
    const rows = parts.storages;
    if (rows === null) return parts;
    const { clock } = this.#options;
    if (rows !== this.#rows) this.#observe(rows);
    this.inactive = this.inactive.filter((known) => Math.abs(clock.now() - known.atMs) < maxAgeMs);
    const storages = rows.map((row) => {
      const own = this.#poller.value(row.node)?.unreported.find(({ storage }) => storage === row.storage);
      if (own !== undefined && isUnreportedPlugin(row))
        return { ...row, status: 'available', ...roundStorageUsage(own.used, own.total) };
      if (row.status !== 'available')
        return clock.monotonicMs() < (this.#newUntilMs.get(keyOf(row)) ?? 0)
          ? { ...row, status: 'new' }
          : row;
      return this.#isInactive(row) ? { ...row, status: 'unknown', usedRatio: null, maxBytes: null } : row;
    });
    return storages.every((row, index) => row === rows[index]) ? parts : { ...parts, storages };
  }

  #mountsOn(node: string): PveStorageRow[] {
    return this.#rows?.filter((row) => row.node === node && mayBeMount(row)) ?? [];
  }

  #normalIntervalMs(node: string): number {
    const holdsDisks = this.#mountsOn(node).some(({ content }) =>
      mayHoldDisks({ content: content?.split(',') ?? [] }),
    );
    return Math.max(
      holdsDisks ? intervalsMs.withDisks : intervalsMs.withoutDisks,
      this.#nodeCount * intervalsMs.perNode,
    );
  }

  #isInactive({ node, storage }: Pick<PveStorageRow, 'node' | 'storage'>): boolean {
    return this.inactive.some((known) => known.node === node && known.storage === storage);
  }

  #observe(rows: readonly PveStorageRow[]): void {
    const before = new Set(this.#rows?.map(keyOf));
    for (const row of rows) {
      const key = keyOf(row);
      const isNew = before.size > 0 && !before.has(key);
      if (row.status === 'available') this.#newUntilMs.delete(key);
      else if (!this.#newUntilMs.has(key))
        this.#newUntilMs.set(key, isNew ? this.#options.clock.monotonicMs() + graceMs : 0);
    }
    this.#rows = rows;
    this.inactive = this.inactive.filter((known) => !this.#newUntilMs.has(keyOf(known)));
  }

  async #read(node: string): Promise<NodeReport> {
    const { get, clock, changed } = this.#options;
    const startedMs = clock.monotonicMs();
    const plugins = this.#mountsOn(node).filter(isUnreportedPlugin);
    const rows = await orNull(pveApi.nodeStorages.readAll(get, { node }));
    const pauseMs = Math.min(intervalsMs.max, durationFactor * (clock.monotonicMs() - startedMs));
    const namesWith = (active: boolean): string[] =>
      rows?.flatMap((row) => (row.active === active ? row.storage : [])) ?? [];
    const inactive = namesWith(false).filter((storage) =>
      this.#rows?.some((row) => row.node === node && row.storage === storage && row.status === 'available'),
    );
    // A single check of a network storage often fails under load.
    const confirmed = inactive.filter((storage) => this.#poller.value(node)?.inactive.includes(storage));
    const decided = [...confirmed, ...namesWith(true)];
    const kept = this.inactive.filter((known) => known.node !== node || !decided.includes(known.storage));
    if (confirmed.length + plugins.length > 0 || kept.length < this.inactive.length) changed();
    this.inactive = [...kept, ...confirmed.map((storage) => ({ node, storage, atMs: clock.now() }))];
    const unreported =
      rows?.filter((row) => row.active && plugins.some(({ storage }) => storage === row.storage)) ?? [];
    return { inactive, unreported, pauseMs: confirmed.length < inactive.length ? 0 : pauseMs };
  }
}

/** Pools, Ceph and backup servers have checks of their own, and `local` is on the system disk. */
function mayBeMount({ storage, type }: PveStorageRow): boolean {
  return storage !== 'local' && !['zfspool', 'lvmthin', 'rbd', 'cephfs', 'pbs'].includes(type ?? '');
}

/** A built-in type that is listed as unknown has failed for five minutes, which one good check does not disprove. */
function isUnreportedPlugin({ status, type }: PveStorageRow): boolean {
  return (
    status !== 'available' &&
    !/^(?:dir|btrfs|nfs|cifs|glusterfs|lvm|iscsi|iscsidirect|nvmeof|zfs|esxi)$/.test(type ?? 'dir')
  );
}

function keyOf({ node, storage }: Pick<PveStorageRow, 'node' | 'storage'>): string {
  return `${node}/${storage}`;
}
