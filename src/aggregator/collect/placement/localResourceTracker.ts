import type { Clock } from '../../../base/clock.ts';
import { internJson } from '../../../base/interner.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { emptyRecords, type FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { mappingKindOf } from '../../../contract/model/nodeCapabilities.ts';
import { nodesAtRisk } from '../../../contract/model/storage/storageRisk.ts';
import { defaultThresholds } from '../../../contract/model/usageLevel.ts';
import { cephIoOf } from '../../../ha/ceph/cephIo.ts';
import { type ConfiguredLocalResources, parseLocalResources } from '../../../pve/localResources.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import { reuseIfEqual } from '../model/diff.ts';
import type { KnownLocalResources } from '../model/localResourceRecords.ts';
import type { ReplicationSubject } from '../replication/replicationSubject.ts';
import type { Subject, SubjectInputs } from '../subject.ts';
import { CapabilityTracker } from './capabilityTracker.ts';
import type { PlacementArchive } from './placementArchive.ts';

/** Tracks which storages, devices and networks guests need, and which ones each node provides. */

const refreshAfterMs = 30 * 60_000;

/** How often values are stored while reading continues. Each write visits all guests and waits for the disk. */
const saveIntervalMs = 60_000;
/** How long to batch node capability results before storing them. */
const saveDelayMs = 1_000;

/**
 * The maximum data age for a prediction that a user requests. It is short because most changes start no Proxmox task
 * and so go undetected. Configurations are reloaded only for a small number of guests.
 */
const requestMaxAgeMs = 30_000;
const maxGuestsToReread = 64;

type ReplicaSource = Pick<ReplicationSubject, 'replicas' | 'ensure'>;

export interface LocalResourceEvents {
  /** The local resources of guests have changed. */
  readonly onGuestsChanged: () => void;
  /** Data for the node or cluster records has changed as well. */
  readonly onRecordsChanged: () => void;
}

/**
 * Tracks the inputs of the placement check: the requirements of guests, their replicas, and the capabilities of nodes.
 * It covers HA guests, and other guests while a storage alarm may affect them.
 */
export class LocalResourceTracker implements Subject {
  readonly capabilities: CapabilityTracker;
  readonly #configs: GuestConfigView<ConfiguredLocalResources>;
  readonly #cache: GuestConfigCache;
  readonly #replication: ReplicaSource;
  readonly #clock: Clock;
  readonly #events: LocalResourceEvents;
  #records: FleetRecords = emptyRecords();
  #haGuests: readonly Guest[] = [];
  #onlineNodes: ReadonlySet<string> = new Set();
  #isReadable = false;
  #isEnabled = false;
  /** `null` without a store, and until the stored values have been loaded. */
  #archive: PlacementArchive | null = null;
  #archiveLoad: Promise<void> = Promise.resolve();
  #isRestored = false;
  #hasUnsavedValues = false;
  #saveTimer: Disposable | null = null;
  #savedAtMs = Number.NEGATIVE_INFINITY;
  #trackAllUntilMs = Number.NEGATIVE_INFINITY;

  constructor(cache: GuestConfigCache, replication: ReplicaSource, events: LocalResourceEvents) {
    this.#cache = cache;
    this.#replication = replication;
    this.#clock = cache.clock;
    this.#events = events;
    this.capabilities = new CapabilityTracker(cache.get, cache.clock, () => {
      this.#hasUnsavedValues = true;
      this.#saveTimer ??= cache.clock.setTimeout(() => this.#save(), saveDelayMs);
      events.onRecordsChanged();
    });
    this.#configs = cache.backgroundView({
      refreshAfterMs,
      onDidChange: () => {
        this.#save();
        this.#readCapabilities();
        events.onGuestsChanged();
      },
      derive: (config, { kind, vmid }) => {
        const resources = parseLocalResources(kind, config, vmid);
        if (resources === null) return null;
        this.#requireMappings(resources);
        this.#hasUnsavedValues = true;
        return reuseIfEqual(this.#configs.entries.get(vmid)?.value, internJson(resources));
      },
    });
  }

  get known(): KnownLocalResources {
    return {
      entries: this.#configs.entries,
      progress: this.progress,
      capabilities: this.capabilities.known,
      replicas: this.#replication.replicas,
    };
  }

  /** How many HA guests have been read, or `undefined` if none is waiting for its first read. */
  get progress(): KnownLocalResources['progress'] {
    const waiting = this.#configs.urgentCount;
    const total = this.#haGuests.length;
    return waiting === 0 || !this.#isEnabled ? undefined : { loaded: total - waiting, total };
  }

  /** Starts from the values in an archive, and keeps it up to date. */
  useArchive(archive: PlacementArchive): void {
    this.#archiveLoad = archive.load().then(() => {
      this.#archive = archive;
      this.update(this.#records);
    });
  }

  /** Starts or stops polling nodes. Configurations are refreshed while the cache is enabled. */
  setEnabled(isEnabled: boolean): void {
    this.#isEnabled = isEnabled;
    this.#readCapabilities();
  }

  /** Whether stored values are waiting for the first list of guests. */
  get hasValuesToRestore(): boolean {
    return this.#archive !== null && !this.#isRestored;
  }

  /** Selects the guests to track from the cluster's latest records. */
  update(records: FleetRecords): void {
    const { clusters, nodes, guests, storages } = records;
    const onlineNodes = new Set(nodes.filter((node) => node.online === true).map(({ name }) => name));
    const isReadable = clusters[0]?.freshness.error === null && onlineNodes.size > 0;
    this.#records = records;
    this.#onlineNodes = onlineNodes;
    this.#isReadable = isReadable;
    const thresholds = clusters[0]?.thresholds ?? defaultThresholds;
    const atRisk = new Set(storages.flatMap((storage) => nodesAtRisk(storage, thresholds)));
    for (const { name, diskHealth } of records.nodes)
      if (
        diskHealth?.zfsPools?.some(
          (pool) => pool.dataErrors ?? pool.errorDevices ?? pool.failedMembers ?? pool.isRecovering,
        )
      )
        atRisk.add(name);
    const ceph = clusters[0]?.ceph ?? null;
    if (
      this.#clock.monotonicMs() < this.#trackAllUntilMs ||
      clusters[0]?.checks?.disabledStorages?.some(({ holdsDisks }) => holdsDisks) ||
      (ceph && cephIoOf(ceph).putsGuestsAtRisk(onlineNodes))
    )
      for (const node of onlineNodes) atRisk.add(node);
    const withoutStorage = new Set(
      storages.flatMap(({ node, unresponsiveNodes }) => (node === null ? [] : unresponsiveNodes)),
    );
    const servers = new Set(
      clusters[0]?.checks?.servedStorages?.flatMap(({ vmid, users }) => (users.length > 0 ? vmid : [])),
    );
    const { unexpectedStops = [], failedStarts = [] } = clusters[0] ?? {};
    const down = new Set([...unexpectedStops, ...failedStarts].map(({ vmid }) => vmid));
    const tracked = guests.filter((guest) => isTracked(guest, atRisk, withoutStorage, down, servers));
    this.#haGuests = tracked.filter(({ haManaged }) => haManaged === 'managed');
    this.#restore();
    this.#configs.setGuests(tracked, { onlineNodes, isReadable }, this.#unloadedHaGuests());
    this.#readCapabilities();
    if (this.#clock.monotonicMs() - this.#savedAtMs >= saveIntervalMs) this.#save();
  }

  /** Tracks all running guests for a while, because a prediction has found that their storage would block. */
  trackRunningGuests(records: FleetRecords): void {
    this.#trackAllUntilMs = this.#clock.monotonicMs() + refreshAfterMs;
    this.update(records);
  }

  /** Schedules these guests to be read again, because their configurations may have changed. */
  invalidateGuests(vmids: Iterable<number>): void {
    this.#configs.invalidate(vmids);
  }

  /**
   * Reads what a prediction about these guests needs, if it is missing or stale. Resolves when every read has succeeded
   * or failed, or when the timeout expires. Responses that arrive later are still cached.
   */
  async ensure(vmids: Iterable<number>, timeoutMs: number): Promise<void> {
    const guests = [...vmids];
    const isOld = (vmid: number): boolean =>
      this.#cache.wasJustConfigured(vmid) ||
      this.#clock.now() - (this.#configs.entries.get(vmid)?.readAtMs ?? Number.POSITIVE_INFINITY) >
        requestMaxAgeMs;
    if (guests.length <= maxGuestsToReread) this.#configs.invalidate(guests.filter(isOld));
    const readNodes = async (): Promise<void> =>
      this.#needsCapabilities ? this.capabilities.ensure(this.#records, requestMaxAgeMs) : undefined;
    const readReplicas = (): Promise<void> => this.#replication.ensure(requestMaxAgeMs);
    // The configurations determine which mappings and volumes are needed.
    const reads = [
      this.#configs.ensure(guests, timeoutMs).then(() => Promise.all([readNodes(), readReplicas()])),
      readNodes(),
      readReplicas(),
    ];
    await waitWithTimeout(Promise.all([...reads, this.#archiveLoad]), this.#clock, timeoutMs);
  }

  afterRound(records: FleetRecords): void {
    this.update(records);
  }

  inputs(): SubjectInputs {
    return { localResources: this.known };
  }

  dispose(): void {
    this.#saveTimer?.dispose();
    this.capabilities.dispose();
    this.#archive = null;
  }

  get #needsCapabilities(): boolean {
    return this.#isReadable && this.#haGuests.length > 0;
  }

  #readCapabilities(): void {
    if (this.#isEnabled && this.#needsCapabilities) this.capabilities.poll(this.#records);
  }

  #requireMappings({ hostDevices }: ConfiguredLocalResources): void {
    for (const { key, mapping } of hostDevices)
      if (mapping !== null) this.capabilities.requireMappings(mappingKindOf(key));
  }

  /** Running guests come first, because the failure tolerance depends on them. */
  #unloadedHaGuests(): number[] {
    return this.#haGuests
      .filter(({ vmid, node }) => !this.#configs.entries.has(vmid) && this.#onlineNodes.has(node ?? ''))
      .sort((a, b) => Number(a.status === 'stopped') - Number(b.status === 'stopped'))
      .map(({ vmid }) => vmid);
  }

  #restore(): void {
    if (this.#isRestored || this.#archive === null || this.#haGuests.length === 0) return;
    this.#isRestored = true;
    const hadUnsavedValues = this.#hasUnsavedValues;
    const { guests, nodes } = this.#archive.takeRestoredValues(
      this.#haGuests,
      this.#records.nodes.map(({ name }) => name),
    );
    this.#configs.restore(guests);
    for (const { value } of guests.values()) this.#requireMappings(value);
    for (const [node, capabilities] of nodes) this.capabilities.restore(node, capabilities);
    this.#hasUnsavedValues = hadUnsavedValues;
    if (guests.size > 0) this.#events.onRecordsChanged();
  }

  #save(): void {
    this.#saveTimer?.dispose();
    this.#saveTimer = null;
    if (!this.#isRestored || !this.#hasUnsavedValues) return;
    this.#hasUnsavedValues = false;
    this.#savedAtMs = this.#clock.monotonicMs();
    void this.#archive?.save(this.#haGuests, this.#configs.entries, this.capabilities.known.byNode);
  }
}

/** @param atRisk nodes with a storage that is nearly full or unavailable. */
function isTracked(
  guest: Guest,
  atRisk: ReadonlySet<string>,
  withoutStorage: ReadonlySet<string>,
  down: ReadonlySet<number>,
  servers: ReadonlySet<number>,
): guest is Guest & GuestLocation {
  if (guest.kind === 'unknown' || guest.node === null) return false;
  return (
    guest.haManaged === 'managed' ||
    guest.status === 'io-error' ||
    // Whether it can leave its node decides whether other guests keep their storage.
    servers.has(guest.vmid) ||
    // Stopped guests also decide whether an unavailable storage is in use, and a full one may have stopped them.
    (atRisk.has(guest.node) &&
      (guest.status === 'running' || withoutStorage.has(guest.node) || down.has(guest.vmid)))
  );
}
