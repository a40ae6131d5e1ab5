import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { plainText } from '../../../base/text.ts';
import type { RecentChange } from '../../../contract/model/alarms/alarmEvidence.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveAptTransaction } from '../../../pve/aptHistory.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { AlarmStore } from '../../store/records/alarmStore.ts';
import { aptChanges } from './aptChanges.ts';

/**
 * Finds out when the kernel and the packages of each node have changed. It compares the versions over time, because APT's
 * history omits the running kernel and what `dpkg` installs directly, and older nodes do not report it.
 */

export interface NodeVersionsOptions {
  readonly collector: Pick<FleetCollector, 'readers' | 'records' | 'apiClient'>;
  readonly store: Pick<AlarmStore, 'nodeVersions' | 'saveNodeVersions'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const savedSchema = z.object({
  readAtMs: z.number(),
  kernel: z.string(),
  packages: z.record(z.string(), z.string()),
  changes: z.array(
    z.object({
      type: z.enum(['kernel', 'package']),
      name: z.string(),
      before: z.string(),
      after: z.string(),
      atMs: z.number(),
      afterMs: z.number().nullable(),
    }),
  ),
});
type Saved = z.infer<typeof savedSchema>;

/** Listing the packages loads APT's cache, so a healthy node is read rarely, and a short session reads none. */
const intervalMs = 6 * 3_600_000;
const retryMs = 3_600_000;
const firstDelayMs = 30_000;
/** Spreads the nodes of all clusters over time. */
const pauseMs = 30_000;
const nodesPerPause = 3;
/** The alarms of one failure share a read. */
const sharedMs = 20_000;
const timeoutMs = 20_000;
const maxChanges = 200;
const maxTransactions = 20;

export class NodeVersions {
  readonly #options: NodeVersionsOptions;
  /** The last read of each node. Times are monotonic. */
  readonly #reads = new Map<
    string,
    { readonly atMs: number; dueMs: number; readonly saved: Promise<Saved | null> }
  >();
  readonly #histories = new Map<string, Promise<readonly PveAptTransaction[]>>();
  #nextMs: number | null = null;

  constructor(options: NodeVersionsOptions) {
    this.#options = options;
  }

  /** Reads the next nodes that are due. Call it while the fleet is polled. */
  updateInBackground(): void {
    const { collector, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#nextMs ??= nowMs + firstDelayMs;
    if (nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + pauseMs;
    for (const { key } of collector.readers) {
      const { clusters = [], nodes = [] } = collector.records(key) ?? {};
      if (clusters[0]?.freshness.error !== null || clusters[0].onlyMyGuests) continue;
      const due = nodes.filter(
        ({ name, online }) => online === true && nowMs >= (this.#reads.get(`${key}/${name}`)?.dueMs ?? 0),
      );
      for (const { name } of due.slice(0, nodesPerPause)) void this.#read(key, name);
      if (due.length > 0) return;
    }
  }

  /**
   * Reads a node now, and returns its changes, newest first. Never rejects.
   *
   * @param offsetMs how far the node's clock is ahead.
   */
  async changesOf(cluster: string, node: string, offsetMs: number): Promise<RecentChange[]> {
    const last = this.#reads.get(`${cluster}/${node}`);
    const isRecent = last !== undefined && this.#options.clock.monotonicMs() - last.atMs < sharedMs;
    const [saved, transactions] = await Promise.all([
      isRecent ? last.saved : this.#read(cluster, node),
      this.#readHistory(cluster, node),
    ]);
    const logged = aptChanges(transactions, new Set(Object.keys(saved?.packages ?? {})), offsetMs);
    const observed = (saved?.changes ?? [])
      .filter(({ name, after }) => !logged.some((change) => change.name === name && change.after === after))
      .map((change) => ({ ...change, user: null }));
    return [...observed, ...logged].sort((a, b) => b.atMs - a.atMs);
  }

  /** Concurrent callers share a request. Returns nothing if the history cannot be read. */
  #readHistory(cluster: string, node: string): Promise<readonly PveAptTransaction[]> {
    const key = `${cluster}/${node}`;
    const api = this.#options.collector.apiClient(cluster);
    if (api === null) return Promise.resolve([]);
    const history =
      this.#histories.get(key) ??
      orNull(pveApi.aptHistory.read(api, { node, limit: maxTransactions }, timeoutMs))
        .then((listing) => listing?.rows ?? [])
        .finally(() => this.#histories.delete(key));
    this.#histories.set(key, history);
    return history;
  }

  #read(cluster: string, node: string): Promise<Saved | null> {
    const { clock, logger } = this.#options;
    const atMs = clock.monotonicMs();
    const saved = this.#compare(cluster, node).catch((error: unknown) => {
      logger.debug('could not record the versions of a node', { cluster, node, error });
      read.dueMs = atMs + retryMs;
      return null;
    });
    const read = { atMs, dueMs: atMs + intervalMs, saved };
    this.#reads.set(`${cluster}/${node}`, read);
    return saved;
  }

  async #compare(cluster: string, node: string): Promise<Saved | null> {
    const { collector, store, clock } = this.#options;
    const api = collector.apiClient(cluster);
    if (api === null) return null;
    const [status, rows] = await Promise.all([
      pveApi.nodeStatus.read(api, { node }),
      orNull(pveApi.packages.readAll(api, { node }, timeoutMs)),
    ]);
    const readAtMs = clock.now();
    const last = savedSchema.safeParse(await store.nodeVersions(cluster, node)).data;
    const kernel = plainText(status.kversion?.split(' ')[1] ?? last?.kernel ?? '', 100);
    const installed = (rows ?? []).flatMap(({ Package: name, OldVersion: version }) =>
      version === null ? [] : [[plainText(name, 100), plainText(version, 100)] as const],
    );
    const changes: Saved['changes'] = [];
    if (last?.kernel && last.kernel !== kernel) {
      const bootMs = readAtMs - (status.uptime ?? 0) * 1000;
      changes.push({
        type: 'kernel',
        name: 'kernel',
        before: last.kernel,
        after: kernel,
        atMs: bootMs,
        afterMs: null,
      });
    }
    const known = new Map(Object.entries(last?.packages ?? {}));
    for (const [name, after] of installed) {
      const before = known.get(name) ?? after;
      if (before !== after)
        changes.push({
          type: 'package',
          name,
          before,
          after,
          atMs: readAtMs,
          afterMs: last?.readAtMs ?? null,
        });
    }
    const saved = {
      readAtMs: rows === null ? (last?.readAtMs ?? readAtMs) : readAtMs,
      kernel,
      packages: Object.fromEntries(installed.length > 0 ? installed : known),
      changes: [...changes, ...(last?.changes ?? [])].slice(0, maxChanges),
    };
    await store.saveNodeVersions(cluster, node, JSON.stringify(saved));
    return saved;
  }
}
