import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { sql } from 'kysely';
import { DeliveryError } from '../../../src/aggregator/alarms/notifications/channels/channel.ts';
import { type ResolvedConfig, resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { openStore } from '../../../src/aggregator/store/openStore.ts';
import type { IncidentEvent } from '../../../src/aggregator/store/records/incident.ts';
import type { Store } from '../../../src/aggregator/store/store.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { apiKeyHeader } from '../../../src/contract/http/routeDefinition.ts';
import type { SimBackupServer } from '../../../src/simulator/backupServer/simBackupServer.ts';
import { stopGuest } from '../../../src/simulator/world/guestJobs.ts';
import { inProcessBackupServer } from '../alarmSimulation/inProcessBackupServer.ts';
import type { Interceptor } from '../alarmSimulation/inProcessEndpoint.ts';
import { clusterKey, SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';
import { backupServerPrefix, Degrader, type ReaderName, readerOf } from '../degradedResponses/degrader.ts';
import { type SiteOptions, toClusterOptions } from './siteOptions.ts';

export const pollIntervalMs = 10_000;
export const jumpMs = 5_000;
/** The part of each jump in which timers fire on time, so that batched evaluations finish. */
const batchWindowMs = 300;
const tokenOf = ({ tokenId }: SimulatedCluster): string => `${tokenId}=00000000-0000-4000-8000-000000000000`;
const spareOrigin = 'https://spare:8006';

/** The channel whose messages the checks read. It gets every severity. */
export const recordedChannel = {
  name: 'recorded',
  type: 'webhook',
  url: 'https://receiver.invalid',
  minSeverity: 'info',
} as const;

/** An empty store. Copying it is faster than migrating a new one. */
let emptyStore: Buffer | undefined;

async function createStore(file: string, options: Parameters<typeof openStore>[1]): Promise<void> {
  if (emptyStore === undefined) await (await openStore({ kind: 'sqlite', file }, options)).close();
  emptyStore ??= readFileSync(file);
  writeFileSync(file, emptyStore);
}

type ResponseEdits = Map<ReaderName, (data: unknown, path: string) => unknown>;

/** A simulated cluster and its backup servers, watched by a whole aggregator with a store, on one fake clock. */
export class Site extends SimulatedCluster {
  readonly degrader: Degrader;
  /** Changes responses, for the states that the simulator does not model. */
  readonly responseEdits: ResponseEdits;
  /** The backup servers that exist, whether or not they are configured. */
  readonly backupServers: SimBackupServer[] = [];
  /** The events that {@link recordedChannel} has received. */
  readonly sent: IncidentEvent[] = [];
  /** The number of messages that contained those events. */
  messageCount = 0;
  /** The key that requests use by default. */
  apiKey = 'key-of-the-alarm-scenarios-0123456789';
  /** The names of the channels whose receivers are down, or `heartbeat`. */
  readonly failingReceivers = new Set<string>();
  readonly folder = mkdtempSync(path.join(tmpdir(), 'proxbox-site-'));
  /** The configuration file. A change applies at the next start or reload. */
  readonly config: AggregatorConfigInput;
  /** Called for each new aggregator, before time passes. */
  onDidStart: () => unknown = () => undefined;
  /** Whether new aggregators load changes on first use, as in a bundle. */
  loadsOnDemand = false;
  isServer = false;
  /** Called for each message that {@link recordedChannel} receives. */
  onDidReceive: (events: readonly IncidentEvent[]) => void = () => undefined;
  /** Creates the random numbers of a new aggregator. */
  createRandom = (): (() => number) => this.random.fork('aggregator').next;
  #spare: SimulatedCluster | null = null;
  readonly #intercept: Interceptor;
  #aggregator: OpenedAggregator | null = null;

  constructor(options: SiteOptions = {}) {
    const degrader = new Degrader();
    const edits: ResponseEdits = new Map();
    const intercept: Interceptor = (target, respond) =>
      degrader.intercept(target, async () => {
        const reader = edits.size === 0 ? undefined : readerOf(target);
        const edit = reader && edits.get(reader);
        return edit === undefined ? respond() : edit(await respond(), target);
      });
    super({ ...toClusterOptions(options), intercept });
    this.degrader = degrader;
    this.responseEdits = edits;
    this.#intercept = intercept;
    this.config = {
      clusters: [
        {
          name: clusterKey,
          endpoints: this.endpoints.map(({ endpoint }) => ({
            url: `https://${endpoint}`,
            token: tokenOf(this),
          })),
        },
      ],
      apiKeys: [
        {
          key: this.apiKey,
          roles: ['operator', 'job_manager', 'storage_manager', 'approver'],
          permissions: ['admin'],
        },
      ],
      store: { sqlite: path.join(this.folder, 'store.sqlite') },
      notifications: { channels: [recordedChannel] },
      pollIntervalMs,
    };
  }

  get aggregator(): OpenedAggregator {
    return this.#aggregator ?? assert.fail('the aggregator is stopped');
  }

  get store(): Store {
    return this.aggregator.writeServices?.store ?? assert.fail('no store');
  }

  /** A second cluster, which {@link addSpare} creates. */
  get spare(): SimulatedCluster {
    return this.#spare ?? assert.fail('no second cluster');
  }

  /** Adds a cluster, by default a single node with stopped copies of the first two guests. The recorded channel does not cover it. */
  addSpare(options?: SiteOptions): void {
    this.#spare = new SimulatedCluster({
      ...toClusterOptions(options ?? { nodes: 1, guests: 2 }),
      clock: this.clock,
      name: 'spare',
    });
    for (const guest of options ? [] : this.#spare.guests) {
      stopGuest(guest);
      guest.config.set('meta', this.guest(guest.vmid).config.get('meta') ?? '');
    }
    this.config.clusters.push({
      name: 'spare',
      endpoints: [{ url: spareOrigin, token: tokenOf(this.#spare) }],
    });
    this.config.notifications = { channels: [{ ...recordedChannel, clusters: [clusterKey] }] };
  }

  /** Starts the aggregator. One that is running is stopped first, so that only its store remains. */
  async start(whileStopped?: () => void): Promise<void> {
    await this.stop();
    whileStopped?.();
    const file = this.config.store?.sqlite ?? assert.fail('no store');
    if (!existsSync(file)) await createStore(file, { clock: this.clock, logger: this.logger, secrets: [] });
    this.#aggregator = await this.openAggregator();
    await sql`pragma synchronous = off`.execute(this.store.db);
    await this.onDidStart();
  }

  /** Opens an aggregator on the site's store. The caller disposes of it. */
  openAggregator(): Promise<OpenedAggregator> {
    const dispose = () => undefined;
    return openAggregator({
      config: this.#resolveConfig(),
      clock: this.clock,
      logger: this.logger,
      random: this.createRandom(),
      allowedHosts: null,
      isServer: this.isServer,
      loadsOnDemand: this.loadsOnDemand,
      clients: {
        pve: ({ origin }) =>
          origin === spareOrigin
            ? (this.spare.endpoints[0] ?? assert.fail(origin))
            : (this.endpoints.find(({ endpoint }) => origin.endsWith(endpoint)) ?? assert.fail(origin)),
        pbs: ({ origin }) => this.#connectBackupServer(new URL(origin).hostname),
      },
      receivers: {
        openChannel: ({ name }) => ({ send: ({ events }) => this.#receive(name, events), dispose }),
        heartbeatReceiver: { request: () => this.#receive('heartbeat', []), dispose },
      },
    });
  }

  /** Changes the configuration, and reloads it. */
  async configure(changes: Partial<AggregatorConfigInput>): Promise<void> {
    Object.assign(this.config, changes);
    await this.waitFor(this.aggregator.reload(this.#resolveConfig()));
  }

  /** Reads everything again that a user can refresh. */
  async refresh(): Promise<void> {
    await this.waitFor(this.aggregator.collector.refresh(undefined, true));
  }

  /** Calls a route of the aggregator. */
  async send(
    method: 'GET' | 'POST' | 'PATCH' | 'DELETE',
    url: string,
    payload?: object,
    key = this.apiKey,
  ): Promise<{ readonly statusCode: number; readonly body: string }> {
    const { app } = this.aggregator;
    await app.ready();
    return this.waitFor(
      app.inject({ method, url, headers: { [apiKeyHeader]: key }, ...(payload && { payload }) }),
    );
  }

  /** Calls a route that must succeed. */
  async request<Body>(...call: Parameters<Site['send']>): Promise<Body> {
    const reply = await this.send(...call);
    assert.ok(reply.statusCode < 300, reply.body);
    return JSON.parse(reply.body || 'null');
  }

  /** Advances time in jumps, as on a busy machine. Idle timers would otherwise take most of the CPU time. */
  override async run(durationMs: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += jumpMs) {
      this.clock.sleep(jumpMs - batchWindowMs);
      await this.clock.advance(batchWindowMs);
    }
  }

  /** Lets time pass until work has finished. */
  async waitFor<T>(work: Promise<T>, limitMs = 120_000): Promise<T> {
    const outcome = Promise.allSettled([work]);
    for (let waitedMs = 0; waitedMs < limitMs; waitedMs += 250) {
      await this.clock.advance(250);
      if ((await Promise.race([outcome, null])) !== null) return work;
    }
    return assert.fail('the work did not finish');
  }

  override async dispose(): Promise<void> {
    await this.stop();
    await this.#spare?.dispose();
    await super.dispose();
    rmSync(this.folder, { recursive: true });
  }

  /** Stops the aggregator. */
  async stop(): Promise<void> {
    const aggregator = this.#aggregator;
    this.#aggregator = null;
    if (aggregator !== null) await this.waitFor(aggregator.dispose());
  }

  #resolveConfig(): ResolvedConfig {
    return resolveConfig(parseConfig(this.config), {});
  }

  #connectBackupServer(host: string) {
    const server = this.backupServers.find((candidate) => candidate.host === host) ?? assert.fail(host);
    const client = inProcessBackupServer(server).connect();
    return {
      ...client,
      get: (target: string) =>
        this.#intercept(backupServerPrefix + target, () => {
          server.beforeRequest();
          return client.get(target);
        }),
    };
  }

  async #receive(name: string, events: readonly IncidentEvent[]): Promise<void> {
    if (this.failingReceivers.has(name)) throw new DeliveryError('temporary', 'Connection refused');
    if (name !== recordedChannel.name) return;
    this.sent.push(...events);
    this.messageCount += 1;
    this.onDidReceive(events);
  }
}
