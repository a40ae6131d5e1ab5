import type { Disposable } from '../../../base/lifecycle.ts';
import { type ClusterLimit, canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import type { AlarmUpdates } from '../../alarms/engine/alarmFeed.ts';
import { LimitedCollector, type StreamSource } from './limitedCollector.ts';
import { defaultStreamLimits, StreamHub, type StreamHubOptions } from './streamHub.ts';

/** Provides a filtered fleet stream for each set of clusters that API keys are limited to. */

/** The part of the fleet that is visible to API keys with the same cluster limit. */
export interface FleetView {
  readonly collector: StreamSource;
  readonly hub: StreamHub;
}

interface LimitedView extends FleetView {
  readonly collector: LimitedCollector;
  idleTimer: Disposable | null;
}

/** How long an unused view keeps its deltas for clients that resume. */
const idleMs = 5 * 60_000;

/**
 * Provides one view per distinct cluster limit. Frames are shared only between the clients of one view, so a frame
 * never reaches a key that it was not built for.
 */
export class FleetViews implements Disposable {
  readonly #options: StreamHubOptions;
  readonly #unlimited: FleetView;
  readonly #limited = new Map<string, LimitedView>();

  constructor(options: StreamHubOptions) {
    this.#options = options;
    this.#unlimited = { collector: options.collector, hub: new StreamHub(options) };
  }

  /** Whether the maximum number of streams is open, across all views. */
  get isFull(): boolean {
    const count = this.#hubs().reduce((sum, hub) => sum + hub.streamCount, 0);
    return count >= (this.#options.limits?.maxStreams ?? defaultStreamLimits.maxStreams);
  }

  /** Whether any client is connected. */
  get hasStreams(): boolean {
    return this.#hubs().some((hub) => hub.streamCount > 0);
  }

  /** Returns the view for a key. */
  viewFor({ clusters }: ClusterLimit): FleetView {
    if (clusters === null) return this.#unlimited;
    const id = [...clusters].sort().join('/');
    const view = this.#limited.get(id) ?? this.#createView({ clusters });
    this.#limited.set(id, view);
    this.#removeWhenIdle(id, view);
    return view;
  }

  /** Ends the streams that were opened with a key that is no longer valid. */
  endStreamsOfKey(keyId: string): void {
    for (const hub of this.#hubs()) hub.endStreamsOfKey(keyId);
  }

  dispose(): void {
    this.#unlimited.hub.dispose();
    for (const [id, view] of this.#limited) this.#remove(id, view);
  }

  #createView(limit: ClusterLimit): LimitedView {
    const { clock, logger, limits = {} } = this.#options;
    const collector = new LimitedCollector(this.#options.collector, limit);
    const alarms = this.#options.alarms && limitedAlarms(this.#options.alarms, limit);
    return { collector, hub: new StreamHub({ collector, alarms, clock, logger, limits }), idleTimer: null };
  }

  #hubs(): StreamHub[] {
    return [this.#unlimited, ...this.#limited.values()].map(({ hub }) => hub);
  }

  #removeWhenIdle(id: string, view: LimitedView): void {
    view.idleTimer?.dispose();
    view.idleTimer = this.#options.clock.setTimeout(
      () => (view.hub.streamCount > 0 ? this.#removeWhenIdle(id, view) : this.#remove(id, view)),
      idleMs,
    );
  }

  #remove(id: string, { idleTimer, hub, collector }: LimitedView): void {
    this.#limited.delete(id);
    idleTimer?.dispose();
    hub.dispose();
    collector.dispose();
  }
}

function limitedAlarms(alarms: AlarmUpdates, limit: ClusterLimit): AlarmUpdates {
  return {
    updates: () => alarms.updates().filter(({ cluster }) => canAccessCluster(limit, cluster)),
    onDidUpdate: (listener) =>
      alarms.onDidUpdate((update) => {
        if (canAccessCluster(limit, update.cluster)) listener(update);
      }),
  };
}
