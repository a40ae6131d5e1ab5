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
    readonly acknowledgements: Pick<Store['acknowledgements'], 'list'>;
    readonly silences: Pick<Store['silences'], 'listSilences' | 'listMarks'>;
    readonly dismissals: Pick<Store['dismissals'], 'list'>;
  } | null;
  readonly clusters: readonly ConfiguredCluster[];
  readonly collector: Pick<FleetCollector, 'readers' | 'setSuppressions' | 'onDidChange'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The minimum time between reloads from the store, which pick up other aggregators' changes. */
const reloadIntervalMs = 2_000;
/** The same for dismissals, which are not urgent. */
const dismissalIntervalMs = 30_000;

/** Publishes acknowledgments, silences and marks in the cluster records, where the alarm rules and clients read them. */
export class SuppressionPublisher implements Disposable {
  readonly #publishEmitter = new Emitter<Suppressions>();
  /** Fires with the suppressions of the alarms about the aggregator and backup servers, which belong to no cluster record. */
  readonly onDidPublishServerSuppressions = this.#publishEmitter.event;
  readonly #options: SuppressionPublisherOptions;
  readonly #subscription: Disposable;
  #configured: readonly ConfiguredCluster[];
  #acknowledgements: ReadonlyMap<string | null, readonly SharedAcknowledgement[]> = new Map();
  #silences: ReadonlyMap<string | null, readonly Silence[]> = new Map();
  #marks: ReadonlyMap<string | null, readonly IntentionallyOffMark[]> = new Map();
  #dismissals: ReadonlyMap<string | null, readonly Dismissal[]> = new Map();
  #dismissalsReadMs = Number.NEGATIVE_INFINITY;
  /** The acknowledgments that have ended but may still be stored, as `<cluster> <time> <alarm>`. */
  readonly #withdrawn = new Set<string>();
  #reloadedMs = Number.NEGATIVE_INFINITY;
  #lastReload: Promise<void> = Promise.resolve();
  #pendingReloads = 0;
  #isDisposed = false;

  constructor(options: SuppressionPublisherOptions) {
    this.#options = options;
    this.#configured = options.clusters;
    // Reload on record changes instead of on a timer, so that the store is read only while clusters are being polled.
    this.#subscription = options.collector.onDidChange(() => this.#reloadIfDue());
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
  reload({ withDismissals = true } = {}): Promise<void> {
    this.#reloadedMs = this.#options.clock.monotonicMs();
    if (withDismissals) this.#dismissalsReadMs = this.#reloadedMs;
    this.#pendingReloads += 1;
    this.#lastReload = this.#lastReload
      .catch(() => undefined)
      .then(() => this.#read(withDismissals))
      .finally(() => {
        this.#pendingReloads -= 1;
        this.#publish();
      });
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
    this.#publishEmitter.dispose();
  }

  async #read(withDismissals: boolean): Promise<void> {
    const { store, clock } = this.#options;
    if (store === null || this.#isDisposed) return;
    this.#acknowledgements = await store.acknowledgements.list(clock.now() - retentionMs);
    this.#silences = await store.silences.listSilences();
    this.#marks = await store.silences.listMarks();
    if (withDismissals) this.#dismissals = await store.dismissals.list(clock.now());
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

  #reloadIfDue(): void {
    const { clock, logger } = this.#options;
    if (this.#pendingReloads > 0 || clock.monotonicMs() - this.#reloadedMs < reloadIntervalMs) return;
    const withDismissals = clock.monotonicMs() - this.#dismissalsReadMs >= dismissalIntervalMs;
    this.reload({ withDismissals }).catch((error: unknown) =>
      logger.warn('could not read the silences', { error }),
    );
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
