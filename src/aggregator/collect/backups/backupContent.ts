import type { Clock } from '../../../base/clock.ts';
import { internJson } from '../../../base/interner.ts';
import { minuteMs } from '../../../base/units.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { GuestBackupStorage } from '../../../contract/model/storage/backupCoverage.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { orNull } from '../../../http/orNull.ts';
import { holdsPrivilege } from '../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { canSeeBackups, type PvePermissions } from '../../../pve/permissions.ts';
import type { PveVolume } from '../../../pve/storageRecords.ts';
import type { PveRows } from '../../../pve/values.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import type { BackupListing } from './backupListing.ts';
import { compactBackups, listingsByVmid, withStorageSettings } from './backupListing.ts';
import { backupMessages } from './backupMessages.ts';
import { isUnfinished } from './judgeBackups.ts';
import { listSyncedCopies } from './listSyncedCopies.ts';
import type { StraySeries } from './ownership.ts';
import { findSeries } from './seriesIndex.ts';
import type { ServerBackups, SyncedListing } from './serverBackups.ts';

/** Lists the backups on the storages of a cluster's backup jobs, to detect removed backups. */

/** The timeout for listing a storage. It matches Proxmox's own timeout for a backup server. */
const listTimeoutMs = 120_000;

/** A list is cached for the longest of these: a minimum, a multiple of its read duration, and a time per row. */
const minCacheMs = 15_000;
const cacheFactor = 10;
const cachePerRowMs = 2;

/** How often a list is read in the background: normally, after a first failure, and while a backup is newer than it. */
const backgroundIntervalsMs = { current: 30 * minuteMs, failed: 5 * minuteMs, outdated: 30_000 };

/** The maximum age of a list. After that, the content of its storage is reported as unknown. */
const maxAgeMs = 60 * minuteMs;
/** How long a storage is listed guest by guest after its complete list has timed out. */
const perGuestPeriodMs = 24 * 60 * minuteMs;

/**
 * Whether a storage has any backup of a guest that was backed up to it. `outdated`: the cached list has none, but was
 * read before the backup ended. `hidden`: the credential may not list the guest's backups. `superseded`: the cached
 * list has a corrupt backup, but was read before a newer one ended.
 */
export type BackupPresence = 'present' | 'superseded' | 'missing' | 'outdated' | 'hidden' | 'unknown';

interface ContentList {
  readonly guests: ReadonlyMap<number, BackupListing>;
  readonly hasAllRows: boolean;
  readonly deniedVmids: ReadonlySet<number>;
  readonly durationMs: number;
  readonly rowCount: number;
  /** When the list was requested, in epoch milliseconds. */
  readonly requestedAtMs: number;
  /** The guests that were requested one by one; `null` if the whole storage was listed. */
  readonly vmids: ReadonlySet<number> | null;
  /** Whether the list would contain a guest's backups. Proxmox silently omits those that the credential may not see. */
  readonly covers: (vmid: number) => boolean;
  /** Whether the credential is known to have lacked the privileges for a guest when the list was read. */
  readonly isHidden: (vmid: number) => boolean;
}

/** What one list of a storage says about one guest. */
interface GuestList {
  readonly listing: BackupListing | undefined;
  readonly listedAtMs: number;
  /** The list's `node/storage` key, or `null` if no node can list it. It is missing if a backup server has listed it. */
  readonly key?: string | null;
}

type ListState = Pick<GuestBackupStorage, 'content' | 'reason'>;

const listed: ListState = { content: 'listed', reason: null };

/** Lists the backups on a cluster's storages. A shared storage is listed once, and a local one per node. */
export class BackupContent {
  /** A monitored backup server replaces a storage's own list, which costs the server a read of every snapshot. */
  servers: ServerBackups | null = null;
  /** Returns the backups that a guest has under its former VMIDs. */
  formerSeriesOf: (vmid: number) => readonly StraySeries[] = () => [];
  /** Keyed by `node/storage`. */
  readonly #lists: KeyedPoller<ContentList>;
  /** The `node/storage` keys to read, by storage name. `null` marks a location that no online node can list. */
  #keys: ReadonlyMap<string, readonly (string | null)[]> = new Map();
  /** The keys of the other nodes of a directory that is marked as shared. Proxmox does not check that it is. */
  readonly #comparedKeys = new Map<string, readonly string[]>();
  /** When each key was last requested in the background, on the monotonic clock. */
  readonly #polledAtMs = new Map<string, number>();
  /** When the complete list of each key last timed out, on the monotonic clock. */
  readonly #timedOutAtMs = new Map<string, number>();
  #guests: FleetRecords['guests'] = [];
  readonly #clock: Clock;

  constructor(get: ClusterApiClient['get'], clock: Clock, changed: () => void = () => undefined) {
    this.#clock = clock;
    this.#lists = new KeyedPoller<ContentList>({
      clock,
      changed,
      intervalMs: ({ durationMs, rowCount }) =>
        Math.max(minCacheMs, cacheFactor * durationMs, cachePerRowMs * rowCount),
      maxRetryMs: 60_000,
      read: async (key) => {
        const [node = '', storage = ''] = key.split('/');
        const startedMs = clock.monotonicMs();
        const requestedAtMs = clock.now();
        const { rows, dropped, vmids } = await this.#list(get, key);
        const durationMs = clock.monotonicMs() - startedMs;
        const hasAllRows = dropped === 0;
        // Read the privileges again, because the cached ones can be minutes old.
        const permissions = await orNull(pveApi.permissions.read(get));
        const guests = listingsByVmid(
          await withStorageSettings(get, { node, storage, volumes: compactBackups(rows) }),
        );
        const deniedVmids = await findDeniedVmids(get, storage, this.#lists.value(key), guests);
        const isHidden = (vmid: number): boolean =>
          deniedVmids.has(vmid) || (permissions !== null && !canSeeBackups(permissions, storage, vmid));
        const covers = (vmid: number): boolean =>
          hasAllRows && vmids?.has(vmid) !== false && permissions !== null && !isHidden(vmid);

        return {
          guests,
          hasAllRows,
          durationMs,
          rowCount: rows.length,
          requestedAtMs,
          vmids,
          covers,
          isHidden,
          deniedVmids,
        };
      },
    });
  }

  /** The names of the storages that can hold backups. */
  get storages(): string[] {
    return [...this.#keys.keys()];
  }

  /** The lists that have become too old to count. */
  get expiredKeys(): (string | null)[] {
    return [...this.#keys.values()].flat().filter((key) => key !== null && this.#isExpired(key));
  }

  /** The error of a list that keeps failing although its storage is available; `null` if there is none. */
  get failure(): string | null {
    const failing = [...this.#keys].flatMap(([storage, keys]) =>
      keys
        .map((key) => this.#lists.resultOf(key ?? ''))
        .filter((result) => result?.isFailing && this.#needsOwnList(storage)),
    );
    return failing[0]?.error ?? null;
  }

  /** Whether a storage can be listed, but the first attempt has not ended. */
  awaitsFirstList(storage: string): boolean {
    const isUnread = (key: string | null): boolean => key !== null && this.#lists.resultOf(key) === undefined;
    return this.#keys.get(storage)?.some(isUnread) === true && this.#needsOwnList(storage);
  }

  /** Reads the lists that are not current. Never rejects. */
  read(records: FleetRecords): Promise<void> {
    this.selectNodes(records);
    const keys = [...this.#keys].flatMap(([storage, ofStorage]) =>
      this.#needsOwnList(storage) ? [...ofStorage, ...this.#comparedKeysOf(storage)] : [],
    );
    return this.#lists.readDue(keys.flatMap((key) => key ?? []));
  }

  /**
   * Reads the lists that are due in the background. Never rejects.
   *
   * @param storages maps each storage name to whether its cached list is known to be outdated.
   */
  poll(storages: ReadonlyMap<string, boolean>): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const due = [...storages].flatMap(([storage, isOutdated]) =>
      [...(this.#keys.get(storage) ?? []), ...this.#comparedKeysOf(storage)].flatMap((key) => {
        if (key === null || !this.#needsOwnList(storage)) return [];
        const state = this.#lists.resultOf(key)?.error ? 'failed' : isOutdated ? 'outdated' : 'current';
        const ageMs = nowMs - (this.#polledAtMs.get(key) ?? Number.NEGATIVE_INFINITY);
        const backoff = 2 ** Math.max(0, this.#lists.failureCount(key) - 1);
        return ageMs >= Math.min(maxAgeMs, backgroundIntervalsMs[state] * backoff) ? key : [];
      }),
    );
    for (const key of due) this.#polledAtMs.set(key, nowMs);
    return this.#lists.readDue(due);
  }

  /** Invalidates all cached lists, so that the next poll reads them again. */
  invalidate(): void {
    this.#polledAtMs.clear();
    this.#lists.invalidate();
  }

  /** Selects the nodes that list each storage. */
  selectNodes({ nodes, storages, guests }: FleetRecords): void {
    this.#guests = guests;
    const online = new Set(nodes.flatMap(({ name, online: isOnline }) => (isOnline === true ? [name] : [])));
    const keys = new Map<string, (string | null)[]>();
    this.#comparedKeys.clear();
    for (const { name, type, content, nodes: candidates, unresponsiveNodes } of storages) {
      if (!content.includes('backup')) continue;
      const readers = candidates.filter(
        (candidate) => online.has(candidate) && !unresponsiveNodes.includes(candidate),
      );
      const readable = readers.map((node) => `${node}/${name}`);
      const all = candidates.map((node) => `${node}/${name}`);
      const isDirectory = type === 'dir' || type === 'btrfs';
      if (isDirectory && this.#haveSeparateFiles(all)) {
        keys.set(
          name,
          all.map((key) => (readable.includes(key) ? key : null)),
        );
        continue;
      }
      if (isDirectory) this.#comparedKeys.set(name, readable.slice(1));
      keys.set(name, [...(keys.get(name) ?? []), readable[0] ?? null]);
    }
    this.#keys = keys;
  }

  /**
   * Returns whether a storage has a backup of a guest, according to the last lists that could be read.
   *
   * @param backedUpAtMs when the guest's last backup to the storage had ended, or `null` if its task is still running.
   */
  checkPresence(storage: string, vmid: number, backedUpAtMs: number | null): BackupPresence {
    const lists = this.#guestLists(storage, vmid);
    if (
      lists.some(
        ({ listing, listedAtMs }) =>
          listing?.volumes.some(({ verification }) => verification?.state === 'failed') &&
          listedAtMs <= (backedUpAtMs ?? 0),
      )
    )
      return 'superseded';
    if (lists.some(({ listing }) => listing?.volumes.some((volume) => !isUnfinished(volume))))
      return 'present';
    const isComplete = ({ key }: GuestList): boolean =>
      key === undefined || (key !== null && this.#lists.value(key)?.covers(vmid) === true);
    if (backedUpAtMs === null || !lists.every(isComplete)) return 'unknown';
    const isCompared = this.#comparedKeysOf(storage).every(
      (key) =>
        this.#lists.resultOf(key)?.error || (this.#lists.value(key)?.requestedAtMs ?? 0) > backedUpAtMs,
    );
    return isCompared && lists.every(({ listedAtMs }) => listedAtMs > backedUpAtMs) ? 'missing' : 'outdated';
  }

  /** Whether a list of a guest's backups on a storage was requested before this time. */
  isListedBefore(storage: string, vmid: number, timeMs: number): boolean {
    return this.#guestLists(storage, vmid).some(
      ({ listing, listedAtMs }) => listing !== undefined && listedAtMs <= timeMs,
    );
  }

  /** Returns the cached lists that have a backup with a guest's VMID or from before it changed, and a node that can read it. */
  listingsOf(vmid: number): BackupListing[] {
    return this.storages
      .flatMap((storage) => this.#listsWithFormer(storage, vmid))
      .flatMap(({ listing }) => (listing === undefined || listing.node === '' ? [] : listing));
  }

  /** Returns a guest's synced copies, with those of the backups under its former VMIDs. */
  copiesOf(vmid: number): SyncedListing[] | undefined {
    const { servers } = this;
    return servers ? listSyncedCopies(servers, vmid, this.formerSeriesOf(vmid)) : undefined;
  }

  /** Returns the VMIDs that have backups on a storage. */
  vmidsOn(storage: string): Set<number> {
    const own = this.#keys
      .get(storage)
      ?.flatMap((key) => [...(this.#lists.value(key ?? '')?.guests.keys() ?? [])]);
    return new Set([...(own ?? []), ...(this.servers?.vmidsOn(storage) ?? [])]);
  }

  /** Returns the readable backups that are named after a VMID, whichever guests they belong to. */
  listingsUnder(storage: string, vmid: number): BackupListing[] {
    return this.#guestLists(storage, vmid).flatMap(({ listing }) => (listing?.node ? listing : []));
  }

  /** Returns the last known backups of a guest on a storage, with one list per node if it is local. */
  lastKnownLists(storage: string, vmid: number): { listing: BackupListing; staleReason: string | null }[] {
    const known = this.#listsWithFormer(storage, vmid).flatMap(({ listing, key }) =>
      listing === undefined ? [] : { listing, staleReason: this.#findListProblem(key, storage, vmid) },
    );
    if (known.some(({ staleReason }) => staleReason === null)) return known;
    const onServer = this.servers?.listingOf(storage, vmid);
    return onServer?.staleReason && onServer.listing.volumes.length > 0 ? [onServer] : known;
  }

  /** Whether several nodes have their own files on a storage, even if it is marked as shared. */
  isListedPerNode(storage: string): boolean {
    return (this.#keys.get(storage)?.length ?? 0) > 1;
  }

  #comparedKeysOf(storage: string): readonly string[] {
    return this.#comparedKeys.get(storage) ?? [];
  }

  /** Whether one node lists backups, and another one listed none of them at the same time or later. */
  #haveSeparateFiles(keys: readonly string[]): boolean {
    const lists = keys.flatMap((key) => this.#lists.value(key) ?? []).filter(({ hasAllRows }) => hasAllRows);
    const sharesFile = (list: ContentList, other: ContentList): boolean =>
      [...list.guests].some(([vmid, { volumes }]) =>
        other.guests.get(vmid)?.volumes.some(({ volid }) => volumes.some((own) => own.volid === volid)),
      );
    return lists.some(
      (list) =>
        list.guests.size > 0 &&
        lists.some(
          (other) => other.requestedAtMs > list.requestedAtMs - minCacheMs && !sharesFile(list, other),
        ),
    );
  }

  #needsOwnList(storage: string): boolean {
    const { servers } = this;
    return servers === null || !this.#guests.every(({ vmid }) => servers.covers(storage, vmid));
  }

  #listsWithFormer(storage: string, vmid: number): GuestList[] {
    const lists = this.#guestLists(storage, vmid);
    const series = this.formerSeriesOf(vmid);
    if (series.length === 0) return lists;
    const former = [...new Set(series.map((each) => each.vmid))].map((other) =>
      this.#guestLists(storage, other),
    );
    return lists.map((list, index) => {
      const listings = former.flatMap((others) => others[index]?.listing ?? []);
      const added = listings.flatMap(({ volumes }) => volumes.filter((volume) => findSeries(series, volume)));
      const base = list.listing ?? listings[0];
      if (base === undefined || added.length === 0) return list;
      return { ...list, listing: { ...base, volumes: [...added, ...(list.listing?.volumes ?? [])] } };
    });
  }

  #guestLists(storage: string, vmid: number): GuestList[] {
    const keys = this.#keys.get(storage) ?? [null];
    const onServer = this.servers?.covers(storage, vmid) ? this.servers.listingOf(storage, vmid) : null;
    if (onServer != null) {
      const { listing, listedAtMs } = onServer;
      const node = keys[0]?.split('/')[0] ?? '';
      const found = listing.volumes.length === 0 ? undefined : { ...listing, node };
      return [{ listing: found, listedAtMs }];
    }
    return keys.map((key) => {
      const list = key === null ? null : this.#lists.value(key);
      const listing = list?.guests.get(vmid);
      return {
        listing: listing && (this.servers?.correct(listing, vmid) ?? listing),
        listedAtMs: list?.requestedAtMs ?? 0,
        key,
      };
    });
  }

  /** Returns whether a storage's list of a guest's backups is current and complete, or else why it is not. */
  listState(storage: string, vmid: number, permissions: PvePermissions | null): ListState {
    const lists = this.#guestLists(storage, vmid);
    const mayBeHidden =
      lists.every(({ listing }) => listing === undefined) && this.servers?.covers(storage, vmid) !== true;
    if (mayBeHidden && permissions !== null && !canSeeBackups(permissions, storage, vmid))
      return internJson({ content: 'notVisible', reason: backupMessages.contentHidden({ storage }) });
    const reason =
      lists.reduce<string | null>(
        (found, { key }) => found ?? this.#findListProblem(key, storage, vmid),
        null,
      ) ?? (mayBeHidden && permissions === null ? backupMessages.privilegesUnknown({ storage }) : null);
    return reason === null ? listed : internJson({ content: 'unknown', reason });
  }

  /**
   * Lists a storage, guest by guest if it is too slow. pveproxy abandons a call after 30s while one of the node's three
   * workers stays busy, and a backup server can list one guest without reading the others.
   */
  async #list(
    get: ClusterApiClient['get'],
    key: string,
  ): Promise<PveRows<PveVolume> & { vmids: ContentList['vmids'] }> {
    const [node = '', storage = ''] = key.split('/');
    const read = (vmid?: number) =>
      pveApi.storageContent.read(get, { node, storage, content: 'backup', vmid }, listTimeoutMs);
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - (this.#timedOutAtMs.get(key) ?? Number.NEGATIVE_INFINITY) >= perGuestPeriodMs) {
      try {
        return { ...(await read()), vmids: null };
      } catch (error) {
        if (!(error instanceof HttpFailure && (error.code === 'timeout' || error.httpStatus === 596)))
          throw error;
        this.#timedOutAtMs.set(key, nowMs);
      }
    }
    const vmids = new Set(this.#guests.map(({ vmid }) => vmid));
    const lists: PveRows<PveVolume>[] = [];
    for (const vmid of vmids) lists.push(await read(vmid));
    return {
      rows: lists.flatMap(({ rows }) => rows),
      dropped: lists.reduce((sum, { dropped }) => sum + dropped, 0),
      vmids,
    };
  }

  #isExpired(key: string): boolean {
    const list = this.#lists.value(key);
    return (
      list !== null &&
      this.#clock.now() - list.requestedAtMs > Math.max(maxAgeMs, 2 * cacheFactor * list.durationMs)
    );
  }

  /** Returns why a list is not current for a guest, or `null` if it is. */
  #findListProblem(key: GuestList['key'], storage: string, vmid: number): string | null {
    if (key === undefined) return null;
    if (key === null) return backupMessages.storageUnavailable({ storage });
    const result = this.#lists.resultOf(key);
    if (result === undefined) return backupMessages.contentNotLoaded({ storage });
    if (result.error !== null) return backupMessages.contentUnreadable({ storage, reason: result.error });
    if (result.value?.hasAllRows === false)
      return backupMessages.contentUnreadable({ storage, reason: collectMessages.unexpectedFormat() });
    // The privileges may have been granted since the list was read.
    const wasHidden = result.value?.isHidden(vmid) === true && !result.value.guests.has(vmid);
    return this.#isExpired(key) || wasHidden || result.value?.vmids?.has(vmid) === false
      ? backupMessages.contentNotLoaded({ storage })
      : null;
  }
}

/** Returns the guests whose backups have left a list, and that the credential cannot be confirmed to have access to. */
async function findDeniedVmids(
  get: PveGet,
  storage: string,
  previous: ContentList | null,
  current: ContentList['guests'],
): Promise<Set<number>> {
  const vanished = [...(previous?.guests.keys() ?? []), ...(previous?.deniedVmids ?? [])].filter(
    (vmid) => !current.has(vmid),
  );
  const denied = new Set<number>();
  if (vanished.length === 0 || (await holdsPrivilege(get, `/storage/${storage}`, 'Datastore.Allocate')))
    return denied;
  for (const vmid of vanished)
    if (!(await holdsPrivilege(get, `/vms/${vmid}`, 'VM.Backup'))) denied.add(vmid);
  return denied;
}
