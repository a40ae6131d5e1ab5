import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { FleetCollector } from '../collector.ts';
import { FleetSignatures } from './fleetTraits.ts';
import { SyncThrottle } from './followPace.ts';
import { GuestWatch } from './guestWatch.ts';
import type { RunRequest } from './netboxRun.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';

/** The options in which a triggered sync differs from a full sync. */
export type FollowingRequest = Pick<RunRequest, 'startedBy'> &
  Partial<Pick<RunRequest, 'subjects' | 'changed'>>;

export interface ChangeFollowerOptions {
  readonly config: Pick<ResolvedNetBox, 'followChanges' | 'followOwnChanges'>;
  readonly collector: FleetCollector;
  readonly clock: Clock;
  /**
   * Starts a sync and returns whether it started.
   *
   * @param isPictureFresh true if the clusters do not need to be polled again
   */
  readonly update: (request: FollowingRequest, isSnapshotFresh: boolean) => boolean;
}

/** If more guests and nodes change at once, a full sync is run instead. */
const maxIncrementalChanges = 50;

/**
 * Delay between a change and the full sync that picks up its side effects and anything that Proxmox's lists do not
 * show.
 */
const wholeAfterMs = 5 * 60_000;

/** Triggers NetBox syncs after changes: an incremental sync right away, and one full sync later. */
export class ChangeFollower implements Disposable {
  readonly #options: ChangeFollowerOptions;
  readonly #signatures = new FleetSignatures();
  readonly #throttle: SyncThrottle;
  readonly #watch: GuestWatch;
  readonly #owned: Disposable[] = [];
  /**
   * Guests and nodes that are not synced yet: those that Proxmox reports as changed, and those that the aggregator
   * changed.
   */
  readonly #changed = new Set<string>();
  readonly #ownChanges = new Set<string>();
  #isWholeDue = false;
  #following: Disposable | null = null;
  #whole: Disposable | null = null;
  #disposed = false;

  constructor(options: ChangeFollowerOptions) {
    this.#options = options;
    this.#throttle = new SyncThrottle(options.clock);
    this.#watch = new GuestWatch({ ...options, onPoll: (guests) => this.#note({ nodes: [], guests }) });
  }

  /** Starts watching the clusters. */
  start(): void {
    const { collector } = this.#options;
    this.#signatures.take(collector.snapshot());
    this.#owned.push(
      collector.watch(),
      collector.onDidChange(({ upserted: { nodes, guests }, removed }) => {
        this.#note({ nodes, guests: guests.map((guest) => this.#watch.latest(guest)) });
        if (this.#signatures.forget(removed)) this.#planWhole();
      }),
    );
    this.#watch.start();
  }

  /** Schedules a sync of guests (`vm:prod/105`) that the aggregator has changed. */
  noteOwnChanges(subjects: readonly string[]): void {
    const { followChanges, followOwnChanges } = this.#options.config;
    // Proxmox's lists show some changes only after ten seconds, but its configurations show them immediately.
    if (!(followChanges || followOwnChanges) || subjects.length === 0) return;
    for (const subject of subjects) this.#ownChanges.add(subject);
    this.#follow();
  }

  /** See {@link SyncThrottle.noteComparison}. */
  noteComparison(tookMs: number): void {
    this.#throttle.noteComparison(tookMs);
  }

  dispose(): void {
    this.#disposed = true;
    this.#following?.dispose();
    this.#whole?.dispose();
    this.#watch.dispose();
    for (const owned of this.#owned) owned.dispose();
  }

  #note(seen: Pick<FleetRecords, 'nodes' | 'guests'>): void {
    const changed = this.#signatures.take(seen);
    for (const subject of changed) this.#changed.add(subject);
    if (changed.length > 0) this.#follow();
  }

  #follow(): void {
    if (this.#following !== null || this.#disposed) return;
    this.#following = this.#options.clock.setTimeout(() => {
      this.#following = null;
      // Changes during a running sync are left for the next one.
      if (!this.#update()) this.#follow();
    }, this.#throttle.waitMs);
  }

  #update(): boolean {
    const { config, collector, update } = this.#options;
    const changed = [...new Set([...this.#changed, ...this.#ownChanges])];
    const isAlone = !this.#isWholeDue && changed.length <= maxIncrementalChanges;
    const isRead = collector
      .snapshot()
      .clusters.every(({ freshness }) => freshness.lastSuccessMs !== null || freshness.error !== null);
    const hasStarted = config.followChanges
      ? update(
          { ...(isAlone ? { changed } : {}), startedBy: 'a change in Proxmox' },
          isRead && this.#ownChanges.size === 0,
        )
      : update({ subjects: changed, startedBy: 'a change by this server' }, false);
    if (!hasStarted) return false;
    this.#changed.clear();
    this.#ownChanges.clear();
    this.#isWholeDue = false;
    if (config.followChanges && isAlone) this.#planWhole();
    return true;
  }

  #planWhole(): void {
    this.#whole ??= this.#options.clock.setTimeout(() => {
      this.#whole = null;
      this.#isWholeDue = true;
      this.#follow();
    }, wholeAfterMs);
  }
}
