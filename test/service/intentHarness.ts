import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { resolveConfig } from '../../src/aggregator/config/config.ts';
import { parseConfig } from '../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../src/aggregator/serve/access/sameSite.ts';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { type Clock, systemClock } from '../../src/base/clock.ts';
import { type Logger, nullLogger } from '../../src/base/logger.ts';
import type { AccessLevel } from '../../src/contract/config/accessLevels.ts';
import type { AggregatorConfigInput } from '../../src/contract/config/aggregatorConfig.ts';
import { permissions } from '../../src/contract/intent/permissions.ts';
import { enableWritesPhrase } from '../../src/contract/intent/settings.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import type { ClusterSpec } from '../../src/simulator/world/clusterSpec.ts';
import { defaultClusterSpecs } from '../../src/simulator/world/defaultWorld.ts';
import { generateClusterSpecs } from '../../src/simulator/world/generatedClusters.ts';
import { blockFor, pasteBlock } from '../support/pasteBlock.ts';
import { configFor } from './harness.ts';

/** Runs aggregators with a store against the simulator, for service tests that change a cluster. */

export const people = {
  mira: 'mira-key-of-at-least-thirty-two-characters',
  tom: 'tom-key-of-at-least-thirty-two-characters',
} as const;
export type Person = keyof typeof people;

export interface ApiResponse {
  readonly status: number;
  // Loosely typed, because tests check single fields of many different bodies.
  readonly body: Record<string, never> & Record<string, unknown>;
  readonly text: string;
}

/** Aggregators with a store and a simulated cluster, connected over real sockets. */
export interface IntentService {
  readonly simulator: Simulator;
  readonly store: ResolvedStore;
  /** One per process that shares the store. */
  readonly urls: readonly string[];
  readonly opened: readonly OpenedAggregator[];
  request(
    person: Person,
    method: string,
    route: string,
    body?: object,
    process?: number,
  ): Promise<ApiResponse>;
  /** Calls the admin API of the simulated cluster. */
  admin(route: string, body: object, cluster?: string): Promise<void>;
  /** Returns the number of DELETE requests that reached the cluster. */
  deleteRequestCount(): number;
  guest(vmid: number): { readonly status: string; readonly tags: readonly string[] } | undefined;
  stop(): Promise<void>;
}

export interface IntentServiceOptions {
  /** Replaces the default clusters. */
  readonly specs?: readonly ClusterSpec[];
  /** How much faster than real time the clusters run. Default 200. */
  readonly speed?: number;
  /** Default: an SQLite file in a temporary folder. */
  readonly store?: ResolvedStore;
  /** How many aggregators share the store. Default 1. */
  readonly processes?: number;
  /** How far each aggregator's clock is ahead. Default 0. A change to the array applies immediately. */
  readonly clockOffsetsMs?: readonly number[];
  readonly logger?: Logger;
  /** Simulated clusters; `admin` and `guest` are for the first. Default: lab. */
  readonly clusters?: readonly ['lab', ...string[]];
  /** Adds the cluster `rack`: three nodes with Ceph, and one VM on `rack-n01`. */
  readonly hasRack?: boolean;
  /** More clusters beside `rack`. */
  readonly extraSpecs?: readonly ClusterSpec[];
  /** See `SimulatorOptions.past`. */
  readonly hasPast?: boolean;
  /** The NetBox that the aggregators sync to. */
  readonly netbox?: AggregatorConfigInput['netbox'];
  readonly config?: Partial<AggregatorConfigInput>;
  /** Returns a token for some guests, which the aggregator then uses with `onlyMyGuests`. */
  readonly prepareLimitedToken?: (simulator: Simulator) => Promise<string>;
  /** Uses the token that the setup creates for this level. */
  readonly access?: AccessLevel;
  /** The port of the first aggregator. */
  readonly port?: number;
  readonly pollIntervalMs?: number;
  /** Default 5,000. */
  readonly callDeadlineMs?: number;
  /** Interval between polls of a task. Default 10. */
  readonly taskPollMs?: number;
  /** How long a task may be unreachable. */
  readonly taskTimeoutMs?: number;
}

const rack = generateClusterSpecs({ clusterNames: ['rack'], nodes: 3, guests: 1, ha: 0, releases: ['9.2'] });

export async function startIntentService(options: IntentServiceOptions = {}): Promise<IntentService> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-intent-'));
  const store = options.store ?? { kind: 'sqlite', file: path.join(folder, 'store.db') };
  const clusters: readonly string[] = options.clusters ?? ['lab'];
  const simulator = await startSimulator({
    clusters: [...clusters],
    ...(options.hasRack === true
      ? {
          specs: [
            ...defaultClusterSpecs(false).filter(({ name }) => clusters.includes(name)),
            ...rack,
            ...(options.extraSpecs ?? []),
          ],
        }
      : {}),
    ...(options.specs && { specs: [...options.specs] }),
    noActivity: true,
    past: options.hasPast ?? false,
    speed: options.speed ?? 200,
  });
  const token = await options.prepareLimitedToken?.(simulator);
  const limited = token && configFor(simulator.clusters.map((cluster) => ({ ...cluster, token }))).clusters;
  const { access } = options;
  const connected = await Promise.all(
    simulator.clusters.map(async (each) =>
      access === undefined
        ? each
        : { ...each, token: await pasteBlock(simulator, each.name, blockFor(access)) },
    ),
  );
  const config = {
    ...resolveConfig(
      parseConfig(
        configFor(connected, {
          apiKeys: Object.entries(people).map(([actor, key]) => ({
            actor,
            key,
            permissions: [...permissions],
          })),
          callDeadlineMs: options.callDeadlineMs ?? 5_000,
          rateLimitPerMinute: 100_000,
          netbox: options.netbox,
          store: { sqlite: 'replaced below' },
          ...(limited && { clusters: limited.map((cluster) => ({ ...cluster, onlyMyGuests: true })) }),
          ...options.config,
          ...(options.pollIntervalMs === undefined ? {} : { pollIntervalMs: options.pollIntervalMs }),
        }),
      ),
      {},
    ),
    store,
  };
  const opened: OpenedAggregator[] = [];
  const urls: string[] = [];
  for (let index = 0; index < (options.processes ?? 1); index += 1) {
    const item = await openAggregator({
      config,
      clock: clockAhead(() => options.clockOffsetsMs?.[index] ?? 0),
      logger: options.logger ?? nullLogger,
      random: () => 0.5,
      allowedHosts: loopbackHosts,
      taskPollIntervalMs: options.taskPollMs ?? 10,
      ...(options.taskTimeoutMs === undefined ? {} : { taskTimeoutMs: options.taskTimeoutMs }),
    });
    opened.push(item);
    urls.push(await item.app.listen({ host: '127.0.0.1', port: index === 0 ? (options.port ?? 0) : 0 }));
  }
  const [cluster] = simulator.world.clusters.values();
  const log = simulator.requests.get('lab');
  return {
    simulator,
    store,
    urls,
    opened,
    async request(person, method, route, body, process = 0) {
      const reply = await fetch(`${urls[process]}${route}`, {
        method,
        headers: { 'x-proxbox-api-key': people[person] },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      const text = await reply.text();
      return { status: reply.status, text, body: text === '' ? {} : JSON.parse(text) };
    },
    async admin(route, body, cluster = 'lab') {
      const { url, token } = simulator.admin;
      const reply = await fetch(`${url}/clusters/${cluster}${route}`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body: JSON.stringify(body),
      });
      if (!reply.ok) throw new Error(await reply.text());
    },
    deleteRequestCount: () =>
      Object.entries(log?.counts.byPath ?? {})
        .filter(([template]) => template.startsWith('DELETE'))
        .reduce((sum, [, count]) => sum + count, 0),
    guest: (vmid) => cluster?.world.guests.get(vmid),
    async stop() {
      await Promise.all(opened.map((item) => item.dispose()));
      await simulator.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

function clockAhead(offsetMs: () => number): Clock {
  return { ...systemClock, now: () => systemClock.now() + offsetMs() };
}

/** Enables write access globally and for the given clusters. */
export async function enableWrites(
  service: IntentService,
  clusters: readonly string[] = ['lab'],
): Promise<void> {
  const { status, text } = await service.request('mira', 'PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: clusters.map((cluster) => ({ cluster, allow_writes: true })),
  });
  if (status !== 200) throw new Error(text);
}
