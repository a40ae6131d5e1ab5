import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { Ceph } from '../../../contract/model/storage/ceph.ts';
import {
  buildCeph,
  type CephFailure,
  type CephInput,
  type CephPart,
  crushHostOf,
  findNodeByHost,
  isCephStorage,
} from '../model/cephRecord.ts';
import type { Subject, SubjectInputs } from '../subject.ts';
import { CephReads } from './cephReads.ts';
import { type CephGet, CephRequests } from './cephRequests.ts';

/** Polls the state of a cluster's Ceph, independently of the polling rounds. */

/** How long a poll may take before its results so far are published. */
const publishDelayMs = 1_000;

/** A prediction uses a status of at most this age. */
const predictionMaxAgeMs = 3_000;

/** The fields of a cluster's records that determine whether and where Ceph is read. */
export interface ObservedRecords {
  readonly clusters: readonly (Partial<Pick<Cluster, 'missingReadPrivileges' | 'unlisted'>> & {
    readonly sections: { readonly status: Pick<Cluster['sections']['status'], 'state' | 'error'> };
  })[];
  readonly nodes: readonly Pick<ClusterNode, 'name' | 'ip' | 'online' | 'local'>[];
  readonly storages: CephInput['storages'];
}

export interface CephPollerOptions {
  readonly get: CephGet;
  readonly clock: Clock;
  readonly changed: () => void;
  /** Looks for a planned cause before a new degradation is published. It must not reject. */
  readonly willDegrade?: () => Promise<void>;
  /** Whether to read Ceph even if no storage uses it. */
  readonly shouldPollWithoutStorage?: boolean;
}

/**
 * Reads the state of Ceph in parallel with the polling rounds, which never wait for it. No requests are sent for a
 * cluster without Ceph storage, unless the credential may lack the privilege to see that storage.
 */
export class CephPoller implements Subject {
  readonly #clock: Clock;
  readonly #changed: () => void;
  readonly #willDegrade: CephPollerOptions['willDegrade'];
  readonly #shouldPollWithoutStorage: boolean;
  readonly #requests: CephRequests;
  readonly #reads: CephReads;
  readonly #timers = new Set<Disposable>();
  #record: Ceph | null = null;
  #storages: CephInput['storages'] = [];
  #nodes: CephInput['nodes'] = [];
  #isNeeded = false;
  #isReadable = false;
  /** Set while the credential may not read the cluster status. Ceph is not polled then. */
  #permissionFailure: CephFailure | null = null;
  #isOverdue = false;
  #isDisposed = false;
  /** Changes when a node joins or leaves, or another endpoint takes over. */
  #membership = '';
  #requestedAtMs = Number.NEGATIVE_INFINITY;

  constructor({ get, clock, changed, willDegrade, shouldPollWithoutStorage = false }: CephPollerOptions) {
    this.#shouldPollWithoutStorage = shouldPollWithoutStorage;
    this.#clock = clock;
    this.#changed = changed;
    this.#willDegrade = willDegrade;
    this.#requests = new CephRequests(get, clock);
    this.#reads = new CephReads(this.#requests, clock);
  }

  /** `null` if the cluster does not use Ceph. The object stays the same until its content changes. */
  get record(): Ceph | null {
    return this.#record;
  }

  /**
   * Takes the cluster's latest records, and updates {@link record} if its Ceph storages or the credential's access have
   * changed.
   *
   * @param source identifies the endpoint that requests go to.
   */
  observe({ clusters: [cluster], nodes, storages }: ObservedRecords, source: string): void {
    const cephStorages = new Map(
      storages.filter(isCephStorage).map(({ name, type, content }) => [name, { name, type, content }]),
    );
    // A storage that is hidden, or listed without its type, still uses Ceph.
    for (const known of this.#storages) {
      const isUntyped = storages.some(({ name, type }) => name === known.name && type === null);
      if (isUntyped || cluster?.unlisted?.storages.includes(known.name)) cephStorages.set(known.name, known);
    }
    const wasNeeded = this.#isNeeded;
    this.#isNeeded =
      this.#shouldPollWithoutStorage ||
      cephStorages.size > 0 ||
      cluster?.missingReadPrivileges?.some(({ part }) => part === 'storages') === true;
    if (!this.#isNeeded && !wasNeeded) return;
    const online = nodes
      .filter((node) => node.online === true)
      .sort((a, b) => Number(b.local === true) - Number(a.local === true))
      .map(({ name }) => name);
    this.#isReadable = online.length > 0 && cluster?.sections.status.state === 'read';
    const error = cluster?.sections.status.error;
    const wasDenied = this.#permissionFailure !== null;
    this.#permissionFailure =
      error?.code === 'forbidden' ? { kind: 'forbidden', error: error.message } : null;
    this.#nodes = nodes;
    this.#requests.setNodes(online);
    const membership = [source, ...[...online].sort()].join(' ');
    if (membership !== this.#membership) {
      this.#membership = membership;
      this.#requests.reset();
      this.#reads.invalidate('status', 'osds', 'pools');
    }
    const current = [...cephStorages.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const isAccessUnchanged = wasDenied === (this.#permissionFailure !== null);
    if (wasNeeded === this.#isNeeded && isAccessUnchanged && deepEqual(current, this.#storages)) return;
    this.#storages = current;
    this.invalidate();
    this.#rebuild();
  }

  /** Marks all Ceph data for reloading, because the user may have just changed it. */
  invalidate(): void {
    this.#requests.reset();
    this.#reads.invalidateAll();
  }

  /** Reads what is due. Resolves when the results are published. Never rejects. */
  async poll(): Promise<void> {
    if (!this.#isNeeded || !this.#isReadable || this.#isDisposed) return;
    const reads = this.#reads;
    if (
      !reads.isDue('status') &&
      !reads.isDue('storages') &&
      !this.#detailParts().some((part) => reads.isDue(part))
    )
      return;
    const timer = this.#clock.setTimeout(() => {
      this.#isOverdue = true;
      this.#publish();
    }, publishDelayMs);
    this.#timers.add(timer);
    await Promise.all([reads.readIfDue('storages'), reads.readIfDue('status')]);
    if (reads.history.degradedSinceMs !== undefined && this.#record?.degradedSinceMs === undefined)
      await this.#willDegrade?.();
    // One at a time, because each occupies one of the few workers of the Proxmox API.
    for (const part of this.#detailParts()) if (!this.#isDisposed) await reads.readIfDue(part);
    if (this.#detailParts().includes('osdHosts') && !this.#isDisposed) await reads.readIfDue('osdHosts');
    timer.dispose();
    this.#timers.delete(timer);
    this.#publish();
  }

  /** Like {@link poll}, but also reloads the status if it is too old for a prediction. */
  pollForPrediction(): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const reads = this.#reads;
    if (nowMs - this.#requestedAtMs > predictionMaxAgeMs && this.#record?.state === 'read') {
      this.#requestedAtMs = nowMs;
      if (!reads.isDue('status')) reads.invalidate('status');
    }
    return this.poll();
  }

  afterRound(): void {
    void this.poll();
  }

  inputs(): SubjectInputs {
    return { ceph: this.record };
  }

  dispose(): void {
    this.#isDisposed = true;
    for (const timer of this.#timers) timer.dispose();
  }

  /** Returns the parts that are needed besides the status and the storages. */
  #detailParts(): CephPart[] {
    const { values, failures } = this.#reads;
    // Proxmox lists the monitors even while they have no quorum, which may explain the failure.
    if (failures.status !== undefined) return failures.status.kind === 'timeout' ? ['monitors'] : [];
    if (values.status === undefined) return [];
    const usesCephFs = this.#storages.some(({ type }) => type === 'cephfs');
    const hasRenamedHost = values.osds?.some((osd) => findNodeByHost(this.#nodes, crushHostOf(osd)) === null);
    return [
      ...(['pools', 'crush', 'monitors'] as const),
      ...(usesCephFs ? (['filesystems', 'metadataServers'] as const) : []),
      // The OSD list is read after the others, because its request hangs when no Ceph manager is running.
      'osds',
      ...(hasRenamedHost === true ? (['osdHosts'] as const) : []),
    ];
  }

  #publish(): void {
    if (!this.#isDisposed && this.#rebuild()) this.#changed();
  }

  /** Returns whether the record has changed. */
  #rebuild(): boolean {
    const { values, failures, isOsdListStale, isStatusOutdated } = this.#reads;
    const isUsed = this.#isNeeded && (this.#storages.length > 0 || values.status !== undefined);
    const record = isUsed
      ? {
          ...this.#reads.history,
          ...buildCeph({
            values,
            failures:
              this.#permissionFailure === null ? failures : { ...failures, status: this.#permissionFailure },
            isOsdListStale,
            isStatusOutdated,
            isOverdue: this.#isOverdue,
            storages: this.#storages,
            nodes: this.#nodes,
          }),
        }
      : null;
    if (deepEqual(record, this.#record)) return false;
    this.#record = record;
    return true;
  }
}
