import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { RawRow } from '../../../pve/values.ts';
import { type Measure, unmeasured } from '../polling/cpuMeter.ts';
import { guestConfigMessages } from './guestConfigMessages.ts';
import { createSharedReadSchedule, GuestConfigView, type SharedReadSchedule } from './guestConfigView.ts';
import type { GuestLocation } from './guestQueue.ts';
import { GuestReadThrottle } from './guestReadThrottle.ts';

/** Fetches and caches the guest configurations of one cluster. */

export interface GuestConfigCacheOptions {
  /** Sends a GET request and returns `data`. A failure does not trigger endpoint failover. */
  readonly get: (path: string) => Promise<unknown>;
  /** Like `get`, but the request never waits for others. It is used while a user is waiting. */
  readonly getImmediately?: (path: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly random: () => number;
  /** Limits background reads across all clusters. */
  readonly throttle?: GuestReadThrottle;
  /** Counts the processing of each configuration. */
  readonly measure?: Measure;
  /** Receives every configuration that a view reads. */
  readonly onDidRead?: (guest: GuestLocation, config: RawRow, includesPending: boolean) => void;
}

/** How long a task that changes a snapshot or a setting is assumed to last. */
const writeTaskMs = 120_000;
const configPath = /\/(?:qemu|lxc)\/(\d+)\/config$/;
const snapshotPath = /\/(?:qemu|lxc)\/(\d+)\/snapshot(?:$|[/?])/;

/** Describes the value that a view caches for each guest. */
export interface ViewDefinition<T> {
  /** Derives the value from a configuration. Returns `null` if the configuration is malformed. */
  readonly derive: (config: unknown, guest: GuestLocation) => T | null | Promise<T | null>;
  /** Whether to ignore pending changes. By default they are included, because they apply when the guest next starts. */
  readonly currentOnly?: boolean;
  readonly refreshAfterMs: number | ((value: T) => number);
  /** Called after a batch of values was updated. */
  readonly onDidChange?: () => void;
}

/**
 * Fetches and caches the guest configurations of one cluster. Each consumer gets a view that selects the guests it needs and
 * stores only a derived value, because the raw configurations of a large fleet would use too much memory. Writes never use this
 * cache: they read the live configuration.
 */
export class GuestConfigCache implements Disposable {
  readonly get: GuestConfigCacheOptions['get'];
  readonly getImmediately: GuestConfigCacheOptions['get'];
  readonly clock: Clock;
  /** How often a user has refreshed the cluster. What was read on demand before that is due again. */
  refreshCount = 0;
  readonly #onDidRead: GuestConfigCacheOptions['onDidRead'];
  readonly #measure: Measure;
  readonly #random: () => number;
  readonly #throttle: GuestReadThrottle;
  /** When this process last changed the snapshots or the settings of a guest, on the monotonic clock. */
  readonly #guestWrites = new Map<number, number>();
  readonly #configWrites = new Map<number, number>();
  readonly #schedule = createSharedReadSchedule();
  readonly #backgroundViews: Pick<GuestConfigView<unknown>, 'setEnabled' | 'dispose'>[] = [];

  constructor({
    get,
    getImmediately = get,
    clock,
    random,
    onDidRead,
    measure = unmeasured,
    throttle = new GuestReadThrottle(),
  }: GuestConfigCacheOptions) {
    this.get = get;
    this.getImmediately = getImmediately;
    this.clock = clock;
    this.#random = random;
    this.#measure = measure;
    this.#onDidRead = onDidRead;
    this.#throttle = throttle;
  }

  /** Adds a view that is refreshed while the cache is enabled, and disposed of with the cache. */
  backgroundView<T>(definition: ViewDefinition<T>): GuestConfigView<T> {
    const view = this.#createView(definition, this.get, this.#throttle, this.#schedule);
    this.#backgroundViews.push(view);
    return view;
  }

  /** Creates a view for a waiting user, with its own throttle. The caller enables it and disposes of it. */
  onDemandView<T>(definition: ViewDefinition<T>, throttle: GuestReadThrottle): GuestConfigView<T> {
    return this.#createView(definition, this.getImmediately, throttle, createSharedReadSchedule());
  }

  /** Records a write call to Proxmox. Returns the VMID whose settings it may have changed. */
  recordWrite(path: string): number | null {
    const vmid = (snapshotPath.exec(path) ?? configPath.exec(path))?.[1];
    if (vmid !== undefined) this.#guestWrites.set(Number(vmid), this.clock.monotonicMs());
    const configured = configPath.exec(path)?.[1];
    if (configured === undefined) return null;
    this.#configWrites.set(Number(configured), this.clock.monotonicMs());
    return Number(configured);
  }

  /** Returns the guests whose snapshots or settings may have changed since the last call, because of this process's own calls. */
  takeChangedGuests(): number[] {
    return this.#takeWrites(this.#guestWrites);
  }

  /** Like {@link takeChangedGuests}, for their settings alone. */
  takeChangedConfigs(): number[] {
    return this.#takeWrites(this.#configWrites);
  }

  /** Whether a task of this process may have changed a guest's settings since they were last read. */
  wasJustConfigured(vmid: number): boolean {
    return (
      this.clock.monotonicMs() - (this.#configWrites.get(vmid) ?? Number.NEGATIVE_INFINITY) <= writeTaskMs
    );
  }

  #takeWrites(writes: Map<number, number>): number[] {
    const vmids = [...writes.keys()];
    for (const [vmid, atMs] of writes) if (this.clock.monotonicMs() - atMs > writeTaskMs) writes.delete(vmid);
    return vmids;
  }

  /** Starts or stops refreshing the background views. */
  setEnabled(isEnabled: boolean): void {
    for (const view of this.#backgroundViews) view.setEnabled(isEnabled);
  }

  dispose(): void {
    for (const view of this.#backgroundViews) view.dispose();
  }

  #createView<T>(
    definition: ViewDefinition<T>,
    get: GuestConfigCacheOptions['get'],
    throttle: GuestReadThrottle,
    schedule: SharedReadSchedule,
  ): GuestConfigView<T> {
    const { derive, currentOnly = false, refreshAfterMs, onDidChange = () => undefined } = definition;
    const view = new GuestConfigView<T>({
      clock: this.clock,
      random: this.#random,
      schedule,
      refreshAfterMs,
      onDidChange,
      read: async (guest) => {
        const config = await pveApi.guestConfig.read(get, { ...guest, current: currentOnly ? 1 : undefined });
        const value = await this.#measure(() => {
          this.#onDidRead?.(guest, config, !currentOnly);
          return derive(config, guest);
        });
        if (value === null) throw new HttpFailure('unexpectedShape', '', guestConfigMessages.malformed());
        return value;
      },
    });
    view.throttle = throttle;
    return view;
  }
}
