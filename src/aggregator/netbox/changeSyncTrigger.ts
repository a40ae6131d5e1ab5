import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { FleetCollector } from '../collect/collector.ts';
import type { RunRequest } from './netboxRun.ts';
import { netboxSyncMessages } from './netboxSyncMessages.ts';
import { GuestPoller } from './read/guestPoller.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';
import { subjectOfGuest, subjectOfNode } from './subjects.ts';
import { SyncThrottle } from './syncThrottle.ts';

/** Triggers NetBox syncs when guests or nodes change in Proxmox. */

/** The request options that a change-triggered sync overrides. */
export type TriggeredRequest = Pick<RunRequest, 'startedBy'> &
  Partial<Pick<RunRequest, 'subjects' | 'changed'>>;

export interface ChangeSyncTriggerOptions {
  readonly config: Pick<ResolvedNetBox, 'followChanges' | 'followOwnChanges'>;
  readonly collector: FleetCollector;
  readonly clock: Clock;
  /**
   * Starts a sync and returns whether it started.
   *
   * @param isSnapshotFresh true if the clusters do not need to be polled again
   */
  readonly startSync: (request: TriggeredRequest, isSnapshotFresh: boolean) => Promise<boolean>;
}

/** If more guests and nodes change at once, a full sync is run instead. */
const maxIncrementalChanges = 50;

/**
 * Delay between a change and the full sync that picks up its side effects and anything that Proxmox's lists do not
 * show.
 */
const fullSyncDelayMs = 5 * 60_000;

/** Triggers NetBox syncs after changes: an incremental sync right away, and one full sync later. */
export class ChangeSyncTrigger implements Disposable {
  readonly #options: ChangeSyncTriggerOptions;
  readonly #signatures = new FleetSignatures();
  readonly #throttle: SyncThrottle;
  readonly #guestPoller: GuestPoller;
  readonly #subscriptions: Disposable[] = [];
  /**
   * Guests and nodes that are not synced yet: those that Proxmox reports as changed, and those that the aggregator
   * changed.
   */
  readonly #changed = new Set<string>();
  readonly #changedByAggregator = new Set<string>();
  #isFullSyncDue = false;
  #syncTimer: Disposable | null = null;
  #fullSyncTimer: Disposable | null = null;
  #disposed = false;

  constructor(options: ChangeSyncTriggerOptions) {
    this.#options = options;
    this.#throttle = new SyncThrottle(options.clock);
    this.#guestPoller = new GuestPoller({
      ...options,
      onPoll: (guests) => this.#recordChanges({ nodes: [], guests }),
    });
  }

  /** Starts watching the clusters. */
  start(): void {
    const { collector } = this.#options;
    this.#signatures.update(collector.snapshot());
    this.#subscriptions.push(
      collector.watch(),
      collector.onDidChange(({ upserted: { nodes, guests }, removed }) => {
        this.#recordChanges({ nodes, guests: guests.map((guest) => this.#guestPoller.latest(guest)) });
        if (this.#signatures.remove(removed)) this.#scheduleFullSync();
      }),
    );
    this.#guestPoller.start();
  }

  /** Schedules a sync of guests (`vm:prod/105`) that the aggregator has changed. */
  recordOwnChanges(subjects: readonly string[]): void {
    const { followChanges, followOwnChanges } = this.#options.config;
    // Sync now instead of waiting for Proxmox's lists, which can lag ten seconds behind the configurations.
    if (!(followChanges || followOwnChanges) || subjects.length === 0) return;
    for (const subject of subjects) this.#changedByAggregator.add(subject);
    this.#scheduleSync();
  }

  /** See {@link SyncThrottle.recordComparison}. */
  recordComparison(durationMs: number): void {
    this.#throttle.recordComparison(durationMs);
  }

  dispose(): void {
    this.#disposed = true;
    this.#syncTimer?.dispose();
    this.#fullSyncTimer?.dispose();
    this.#guestPoller.dispose();
    for (const subscription of this.#subscriptions) subscription.dispose();
  }

  #recordChanges(observed: Pick<FleetRecords, 'nodes' | 'guests'>): void {
    const changed = this.#signatures.update(observed);
    for (const subject of changed) this.#changed.add(subject);
    if (changed.length > 0) this.#scheduleSync();
  }

  #scheduleSync(): void {
    if (this.#syncTimer !== null || this.#disposed) return;
    this.#syncTimer = this.#options.clock.setTimeout(() => {
      this.#syncTimer = null;
      void this.#startSync();
    }, this.#throttle.waitMs);
  }

  async #startSync(): Promise<void> {
    const { config, collector, startSync } = this.#options;
    const changed = [...new Set([...this.#changed, ...this.#changedByAggregator])];
    const ownChanges = [...this.#changedByAggregator];
    const wasFullSyncDue = this.#isFullSyncDue;
    const isIncremental = !wasFullSyncDue && changed.length <= maxIncrementalChanges;
    const isPolled = collector
      .snapshot()
      .clusters.every(({ freshness }) => freshness.lastSuccessMs !== null || freshness.error !== null);
    const starting = config.followChanges
      ? startSync(
          { ...(isIncremental ? { changed } : {}), startedBy: netboxSyncMessages.startedByProxmoxChange() },
          isPolled && ownChanges.length === 0,
        )
      : startSync({ subjects: changed, startedBy: netboxSyncMessages.startedByOwnChange() }, false);
    this.#changed.clear();
    this.#changedByAggregator.clear();
    this.#isFullSyncDue = false;
    if (await starting) {
      if (config.followChanges && isIncremental && !this.#disposed) this.#scheduleFullSync();
      return;
    }
    // Changes during a running sync are left for the next one.
    for (const subject of changed) this.#changed.add(subject);
    for (const subject of ownChanges) this.#changedByAggregator.add(subject);
    this.#isFullSyncDue ||= wasFullSyncDue;
    this.#scheduleSync();
  }

  #scheduleFullSync(): void {
    this.#fullSyncTimer ??= this.#options.clock.setTimeout(() => {
      this.#fullSyncTimer = null;
      this.#isFullSyncDue = true;
      this.#scheduleSync();
    }, fullSyncDelayMs);
  }
}

/**
 * Tracks the node and guest values that NetBox stores, so that constantly changing load figures do not trigger a
 * sync.
 */
class FleetSignatures {
  readonly #signatures = new Map<string, string>();

  /** Stores these records, and returns the keys (`vm:prod/105`) of those whose tracked values changed. */
  update({ nodes, guests }: Pick<FleetRecords, 'nodes' | 'guests'>): string[] {
    const changed: string[] = [];
    const record = (id: string, subject: string, values: readonly unknown[]): void => {
      const text = JSON.stringify(values);
      if (this.#signatures.get(id) === text) return;
      this.#signatures.set(id, text);
      changed.push(subject);
    };
    for (const node of nodes) record(node.id, subjectOfNode(node), [node.online, node.ip]);
    for (const guest of guests) {
      const { name, node, status, tags, maxCpu, maxMemoryBytes, maxDiskBytes } = guest;
      record(guest.id, subjectOfGuest(guest), [
        ...[name, node, status, tags],
        ...[maxCpu, maxMemoryBytes, maxDiskBytes],
      ]);
    }
    return changed;
  }

  /** Removes records by ID, and returns whether any of them was tracked. */
  remove(removed: readonly string[]): boolean {
    return removed.filter((id) => this.#signatures.delete(id)).length > 0;
  }
}
