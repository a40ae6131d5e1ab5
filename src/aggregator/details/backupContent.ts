import type { Clock } from '../../base/clock.ts';
import type { GuestBackupStorage } from '../../contract/model/backupCoverage.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import { readBackups } from '../../pve/clusterRecords.ts';
import { canSeeBackups, type PvePermissions } from '../../pve/permissions.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { backupMessages } from '../collect/backups/backupMessages.ts';
import { KeyedPoller } from '../collect/keyedPoller.ts';

/** Proxmox waits this long for a backup server. */
const deadlineMs = 120_000;

/** A list is cached for this long or for ten times its read duration, whichever is longer. */
const minCacheMs = 15_000;
const cacheFactor = 10;

/** The backups of one guest in one list. */
interface GuestContent {
  readonly count: number;
  readonly newestMs: number | null;
  readonly verification: GuestBackupStorage['verification'];
}

interface ContentList {
  readonly guests: ReadonlyMap<number, GuestContent>;
  readonly durationMs: number;
}

/** Lists the backups on a cluster's storages, on demand. A shared storage is listed once, and a local one per node. */
export class BackupContent {
  /** Keyed by `node/storage`. */
  readonly #lists: KeyedPoller<ContentList>;
  /** The keys of each storage. A key is `null` for a node that cannot list it. */
  #keys: ReadonlyMap<string, readonly (string | null)[]> = new Map();

  constructor(get: ClusterApiClient['get'], clock: Clock) {
    this.#lists = new KeyedPoller({
      clock,
      changed: () => undefined,
      intervalMs: ({ durationMs }) => Math.max(minCacheMs, cacheFactor * durationMs),
      maxRetryMs: 60_000,
      read: async (key) => {
        const [node = '', storage = ''] = key.split('/').map(encodeURIComponent);
        const startedMs = clock.monotonicMs();
        const guests = toGuestContent(
          await get(`/nodes/${node}/storage/${storage}/content?content=backup`, deadlineMs),
        );
        return guests && { guests, durationMs: clock.monotonicMs() - startedMs };
      },
    });
  }

  /** The names of the storages that can hold backups. */
  get storages(): string[] {
    return [...this.#keys.keys()];
  }

  /** Reads the lists that are not current. Never rejects. */
  read({ nodes, storages }: FleetRecords): Promise<void> {
    const online = new Set(nodes.flatMap(({ name, online: isOnline }) => (isOnline === true ? [name] : [])));
    const keys = new Map<string, (string | null)[]>();
    for (const { name, content, nodes: candidates, silentNodes } of storages) {
      if (!content.includes('backup')) continue;
      const node = candidates.find((candidate) => online.has(candidate) && !silentNodes.includes(candidate));
      keys.set(name, [...(keys.get(name) ?? []), node === undefined ? null : `${node}/${name}`]);
    }
    this.#keys = keys;
    return this.#lists.readDue([...keys.values()].flat().flatMap((key) => key ?? []));
  }

  /** Returns what a storage lists for a guest. `lastSuccessMs` is the time of the newest listed backup. */
  guestBackups(storage: string, vmid: number, permissions: PvePermissions | null): GuestBackupStorage {
    const keys = this.#keys.get(storage) ?? [null];
    const found = keys.flatMap((key) =>
      key === null ? [] : (this.#lists.value(key)?.guests.get(vmid) ?? []),
    );
    const [newest] = found.sort((a, b) => (b.newestMs ?? 0) - (a.newestMs ?? 0));
    const listed = {
      storage,
      lastSuccessMs: newest?.newestMs ?? null,
      verification: newest?.verification ?? null,
    };
    if (found.length === 0 && permissions !== null && !canSeeBackups(permissions, storage, vmid))
      return {
        ...listed,
        content: 'notVisible',
        reason: backupMessages.contentHidden({ storage }),
        count: null,
      };
    const reason =
      keys.map((key) => this.#problemOf(key, storage)).find((problem) => problem !== null) ??
      (found.length === 0 && permissions === null ? backupMessages.privilegesUnknown({ storage }) : null);
    if (reason !== null) return { ...listed, content: 'unknown', reason, count: null };
    return { ...listed, content: 'listed', reason, count: found.reduce((sum, { count }) => sum + count, 0) };
  }

  #problemOf(key: string | null, storage: string): string | null {
    if (key === null) return backupMessages.storageUnavailable({ storage });
    const reading = this.#lists.reading(key);
    if (reading === undefined) return backupMessages.contentNotRead({ storage });
    return reading.error && backupMessages.contentUnreadable({ storage, reason: reading.error });
  }
}

function toGuestContent(data: unknown): Map<number, GuestContent> | null {
  const backups = readBackups(data);
  if (backups === null) return null;
  const guests = new Map<number, GuestContent>();
  for (const { vmid, ctime, format, verification } of backups.toSorted(
    (a, b) => (a.ctime ?? 0) - (b.ctime ?? 0),
  )) {
    const state = verification?.state ?? null;
    const unverified = format?.startsWith('pbs-') === true ? 'notVerified' : null;
    guests.set(vmid, {
      count: (guests.get(vmid)?.count ?? 0) + 1,
      newestMs: ctime === null ? null : ctime * 1000,
      verification: state === null ? unverified : state === 'ok' || state === 'failed' ? state : 'unknown',
    });
  }
  return guests;
}
