import type { Clock } from '../../../base/clock.ts';
import { Emitter } from '../../../base/event.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import type { IntentionallyOffConfig } from '../../../contract/config/clusterConfig.ts';
import type {
  Dismissal,
  IntentionallyOffMark,
  SharedAcknowledgement,
  Silence,
  Suppressions,
} from '../../../contract/model/alarms/acknowledgement.ts';
import { hasExpired } from '../../../contract/model/alarms/suppressionScope.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { StoreChanges } from '../../store/changes/storeChanges.ts';
import { StoreReader, untilChanged } from '../../store/changes/storeReader.ts';
import type { Store } from '../../store/store.ts';
import { retentionMs, trimToLimits } from './acknowledgementLimits.ts';
import { withCurrentWindow } from './silenceWindow.ts';

/** Publishes acknowledgments, silences and "intentionally off" marks in the cluster records. */

/** The part of a cluster's configuration that marks nodes and storages. */
interface ConfiguredCluster {
  readonly name: string;
  readonly intentionallyOff?: IntentionallyOffConfig;
}

export interface SuppressionPublisherOptions {
  /** Without a store, only the marks from the configuration are published. */
  readonly store: {
    readonly changes?: StoreChanges;
    readonly acknowledgements: Pick<Store['acknowledgements'], 'list'>;
    readonly silences: Pick<Store['silences'], 'listSilences' | 'listMarks'>;
    readonly dismissals: Pick<Store['dismissals'], 'list'>;
  } | null;
  readonly clusters: readonly ConfiguredCluster[];
  readonly collector: Pick<FleetCollector, 'readers' | 'setSuppressions' | 'onDidChange'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const tables = ['acknowledgements', 'silences', 'off_marks', 'attention_dismissals'] as const;

/** The minimum time between reloads that pick up other aggregators' changes, and between checks of what has expired. */
const intervalMs = 2_000;

/** Publishes acknowledgments, silences and marks in the cluster records, where the alarm rules and clients read them. */
export class SuppressionPublisher implements Disposable {
  readonly #publishEmitter = new Emitter<Suppressions>();
  /** Fires with the suppressions of the alarms about the aggregator and backup servers, which belong to no cluster record. */
  readonly onDidPublishServerSuppressions = this.#publishEmitter.event;
  readonly #options: SuppressionPublisherOptions;
  readonly #subscription: Disposable;
  readonly #reader: StoreReader;
  #configured: readonly ConfiguredCluster[];
  #acknowledgements: ReadonlyMap<string | null, readonly SharedAcknowledgement[]> = new Map();
  #silences: ReadonlyMap<string | null, readonly Silence[]> = new Map();
  #marks: ReadonlyMap<string | null, readonly IntentionallyOffMark[]> = new Map();
  #dismissals: ReadonlyMap<string | null, readonly Dismissal[]> = new Map();
  /** The acknowledgments that have ended but may still be stored, as `<cluster> <time> <alarm>`. */
  readonly #withdrawn = new Set<string>();
  #checkedMs = Number.NEGATIVE_INFINITY;
  #lastReload: Promise<void> = Promise.resolve();
  #isFailing = false;
  #isDisposed = false;

  constructor(options: SuppressionPublisherOptions) {
    this.#options = options;
    this.#configured = options.clusters;
    const { store, collector, clock, logger } = options;
    const read = (): Promise<number> =>
      this.reload().then(
        () => untilChanged,
        (error: unknown) => {
          if (!this.#isFailing) logger.warn('could not read the silences', { error });
          this.#isFailing = true;
          return 0;
        },
      );
    this.#reader = new StoreReader({ changes: store?.changes, tables, clock, intervalMs, read });
    if (store !== null) this.#reader.invalidate();
    this.#subscription = collector.onDidChange(() => this.#checkExpiry());
  }

  /** Returns a cluster's active suppressions, as of the last reload. `null` selects the aggregator itself. */
  forCluster(cluster: string | null): Suppressions {
    const nowMs = this.#options.clock.now();
    const current = <Item extends Pick<Silence, 'expiresAtMs'>>(items: readonly Item[] = []): Item[] =>
      items.filter((item) => !hasExpired(item, nowMs));
    const configured = configuredMarks(this.#configured.find(({ name }) => name === cluster));
    const isConfigured = ({ type, name }: IntentionallyOffMark): boolean =>
      configured.some((mark) => mark.type === type && mark.name === name);
    const acknowledgements = current(this.#acknowledgements.get(cluster)).filter(
      (item) => !this.#withdrawn.has(acknowledgementKey(cluster, item)),
    );
    const dismissals = this.#dismissals.get(cluster)?.filter(({ untilMs }) => untilMs > nowMs) ?? [];
    return {
      ...(dismissals.length > 0 && { dismissals }),
      acknowledgements: [...trimToLimits(acknowledgements)],
      silences: current(this.#silences.get(cluster)).flatMap(
        (silence) => withCurrentWindow(silence, nowMs) ?? [],
      ),
      intentionallyOff: [
        ...configured,
        ...current(this.#marks.get(cluster)).filter((mark) => !isConfigured(mark)),
      ],
    };
  }

  /** Reads the store and publishes the result. Reloads run in sequence, so an older result never replaces a newer one. */
  reload(): Promise<void> {
    this.#lastReload = this.#lastReload
      .catch(() => undefined)
      .then(() => this.#read())
      .finally(() => this.#publish());
    return this.#lastReload;
  }

  /** Replaces the marks from the configuration. */
  setConfiguredClusters(clusters: readonly ConfiguredCluster[]): void {
    this.#configured = clusters;
    this.#publish();
  }

  /** Stops publishing an acknowledgment immediately, so that it covers no new alarm while it is being deleted. */
  withdraw(cluster: string | null, acknowledgement: SharedAcknowledgement): void {
    this.#withdrawn.add(acknowledgementKey(cluster, acknowledgement));
    this.#publishFor(cluster);
  }

  /** Returns the stored acknowledgments of all clusters, including withdrawn and expired ones. */
  get storedAcknowledgements(): ReadonlyMap<string | null, readonly SharedAcknowledgement[]> {
    return this.#acknowledgements;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#subscription.dispose();
    this.#reader.dispose();
    this.#publishEmitter.dispose();
  }

  async #read(): Promise<void> {
    const { store, clock } = this.#options;
    if (store === null || this.#isDisposed) return;
    this.#acknowledgements = await store.acknowledgements.list(clock.now() - retentionMs);
    this.#silences = await store.silences.listSilences();
    this.#marks = await store.silences.listMarks();
    this.#dismissals = await store.dismissals.list(clock.now());
    this.#isFailing = false;
    const stored = new Set(
      [...this.#acknowledgements].flatMap(([cluster, items]) =>
        items.map((item) => acknowledgementKey(cluster, item)),
      ),
    );
    for (const key of this.#withdrawn) if (!stored.has(key)) this.#withdrawn.delete(key);
  }

  #publish(): void {
    if (this.#isDisposed) return;
    for (const { key } of this.#options.collector.readers) this.#publishFor(key);
    this.#publishFor(null);
  }

  #publishFor(cluster: string | null): void {
    const suppressions = this.forCluster(cluster);
    if (cluster === null) this.#publishEmitter.fire(suppressions);
    else this.#options.collector.setSuppressions(cluster, suppressions);
  }

  /** Publishes again, because suppressions start and expire with the time, and clusters can be added. */
  #checkExpiry(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#checkedMs < intervalMs) return;
    this.#checkedMs = nowMs;
    // The collector is still publishing its change.
    queueMicrotask(() => this.#publish());
  }
}

/** Returns a unique key for an acknowledgment, from its cluster, timestamp and alarm. */
export function acknowledgementKey(cluster: string | null, { alarm, atMs }: SharedAcknowledgement): string {
  return `${cluster ?? ''} ${atMs} ${alarm}`;
}

function configuredMarks(cluster: ConfiguredCluster | undefined): IntentionallyOffMark[] {
  const { nodes = [], storages = [] } = cluster?.intentionallyOff ?? {};
  const toMarks = (type: IntentionallyOffMark['type'], names: readonly string[]): IntentionallyOffMark[] =>
    [...new Set(names)].map((name) => ({
      type,
      name,
      by: null,
      atMs: null,
      comment: null,
      expiresAtMs: null,
    }));
  return [...toMarks('node', nodes), ...toMarks('storage', storages)];
}
