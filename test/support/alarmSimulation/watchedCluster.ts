import { AlarmEngine } from '../../../src/aggregator/alarms/engine/alarmEngine.ts';
import { createFleetPolling } from '../../../src/aggregator/alarms/notifications/fleetPolling.ts';
import type { Notice } from '../../../src/aggregator/alarms/notifications/noticeKinds.ts';
import { NotificationService } from '../../../src/aggregator/alarms/notifications/notificationService.ts';
import type { IntentCluster } from '../../../src/aggregator/changes/clusterAccess.ts';
import { PveClusterReader } from '../../../src/aggregator/collect/endpoints/clusterReader.ts';
import { EndpointSet } from '../../../src/aggregator/collect/endpoints/endpointSet.ts';
import {
  createFleetCollector,
  type MutableFleetCollector,
} from '../../../src/aggregator/collect/fleetCollector.ts';
import {
  type HistoryRecorder,
  recordHistory,
} from '../../../src/aggregator/collect/history/historyRecorder.ts';
import { createMemoryHistory } from '../../../src/aggregator/collect/history/memoryHistory.ts';
import type { Notification } from '../../../src/aggregator/store/records/incident.ts';
import { transientOutboxStore } from '../../../src/aggregator/store/records/outboxStore.ts';
import { delay } from '../../../src/base/clock.ts';
import { type Logger, nullLogger } from '../../../src/base/logger.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { PveParams } from '../../../src/pve/pveClient.ts';
import { AccessControl, type TokenPermission } from '../../../src/simulator/auth.ts';
import { FaultRegistry } from '../../../src/simulator/faults/fault.ts';
import { limitedPermissions } from '../../../src/simulator/limitedToken.ts';
import { NodeApi } from '../../../src/simulator/nodeApi.ts';
import type { WorldBehavior } from '../../../src/simulator/world/behavior.ts';
import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import { generateClusterSpecs } from '../../../src/simulator/world/generatedClusters.ts';
import type { SimCluster, SimGuest } from '../../../src/simulator/world/model.ts';
import { createRandom, type Random } from '../../../src/simulator/world/random.ts';
import type { ReleaseName } from '../../../src/simulator/world/release.ts';
import { diskOwnerVmid, withPast } from '../../../src/simulator/world/withPast.ts';
import { type LiveCluster, World } from '../../../src/simulator/world/world.ts';
import { FakeClock } from '../fakeClock.ts';
import { InProcessEndpoint, type Interceptor } from './inProcessEndpoint.ts';

/** How the aggregator reaches the cluster: at every node, at the first node only, or through a load balancer. */
export type Addressing = 'everyNode' | 'firstNode' | 'loadBalancer';

export interface WatchedClusterOptions {
  readonly seed?: number;
  readonly nodes?: number;
  readonly guests?: number;
  /** How many of the guests HA manages. */
  readonly ha?: number;
  readonly release?: ReleaseName;
  readonly addressing?: Addressing;
  /** Default: 5,000. */
  readonly pollIntervalMs?: number;
  /** Divides the simulator's delays. */
  readonly speed?: number;
  /** The privileges of the aggregator's token. Default: all. */
  readonly permissions?: readonly TokenPermission[];
  /** Leaves the cluster unread until {@link WatchedCluster.startNotifying}, as if the aggregator were stopped. */
  readonly startsIdle?: boolean;
  readonly intercept?: Interceptor;
  /** Applies {@link withPast}. By default, the token then has limited roles and cannot see the VM that only owns a disk. */
  readonly hasPast?: boolean;
  /** Changes the generated cluster before it is built. */
  readonly customize?: (spec: ClusterSpec) => ClusterSpec;
}

const clusterKey = 'sim';
const tokenId = 'root@pam!test';
const tokenSecret = 'secret-of-the-test';

const backupStorage = {
  storage: 'backups',
  type: 'nfs',
  content: 'backup',
  shared: true,
  totalGib: 900_000,
  configuration: {},
} as const;

/** A simulated cluster with the aggregator's collector, timeline and alarm engine, all on one fake clock. */
export class WatchedCluster {
  readonly clock = new FakeClock();
  readonly faults = new FaultRegistry();
  readonly random: Random;
  readonly collector: MutableFleetCollector;
  readonly history: HistoryRecorder;
  readonly engine: AlarmEngine;
  /** The names of the nodes. */
  readonly nodes: readonly string[];
  /** The paths of all requests so far. */
  readonly requests: string[] = [];
  /** The errors that the aggregator has logged. */
  readonly errors: unknown[] = [];
  readonly logger: Logger = { ...nullLogger, error: (...entry) => this.errors.push(entry) };
  /** The messages that a channel with the default settings has received, once {@link startNotifying} was called. */
  readonly notifications: Notification[] = [];
  #notifier: NotificationService | null = null;
  readonly #pollIntervalMs: number;
  readonly #world: World;
  readonly #access: AccessControl;
  readonly #reader: PveClusterReader;
  /** An operator's own access to the cluster, which the aggregator does not see. */
  readonly operatorApi: InProcessEndpoint;

  constructor(options: WatchedClusterOptions = {}) {
    const { seed = 1, nodes = 3, guests = 9, ha = 3, release = '9.2', addressing = 'everyNode' } = options;
    const { clock, logger } = this;
    const { pollIntervalMs = 5_000 } = options;
    this.#pollIntervalMs = pollIntervalMs;
    this.random = createRandom(seed).fork('test');
    const specs = generateClusterSpecs({
      clusterNames: [clusterKey],
      nodes,
      guests,
      ha,
      releases: [release],
    });
    this.#world = new World({
      specs: specs
        .map((spec) => ({ ...spec, storages: [...spec.storages, backupStorage] }))
        .map(options.customize ?? ((spec) => spec))
        .map((spec) => (options.hasPast ? withPast(spec) : spec)),
      clock,
      seed,
      speed: options.speed ?? 1,
      noActivity: true,
    });
    const cluster = this.#world.cluster(clusterKey);
    this.nodes = [...cluster.world.nodes.keys()];
    const access = new AccessControl(cluster.world.standalone ? null : clusterKey);
    this.#access = access;
    const defaultPermissions = options.hasPast
      ? limitedPermissions(this.guests.map(({ vmid }) => vmid))
      : null;
    const token = access.setToken(tokenId, options.permissions ?? defaultPermissions, tokenSecret);
    const operatorToken = access.setToken('root@pam!operator');
    const apis = [...cluster.world.nodes.values()].map(
      (node) => new NodeApi(node, { cluster, access, clock }),
    );
    const routing = this.random.fork('routing');
    const endpointFor = (backends: readonly NodeApi[], faults: FaultRegistry, index = 0): InProcessEndpoint =>
      new InProcessEndpoint({
        endpoint: `host${index}:8006`,
        route: () => routing.shuffle(backends).find(({ node }) => node.power === 'on'),
        token: faults === this.faults ? token : operatorToken,
        faults,
        wait: (delayMs) => delay(clock, delayMs),
        intercept: options.intercept,
        onRequest: (path) => this.requests.push(path),
      });
    const backends = {
      everyNode: apis.map((api) => [api]),
      firstNode: [apis.slice(0, 1)],
      loadBalancer: [apis],
    }[addressing];
    this.operatorApi = endpointFor(apis, new FaultRegistry());
    this.#reader = createReader(
      backends.map((group, index) => endpointFor(group, this.faults, index)),
      clock,
    );
    const reader = this.#reader;
    const collector = createFleetCollector({
      readers: [reader],
      clock,
      logger,
      random: this.random.fork('polling').next,
      pollIntervalMs,
    });
    this.collector = collector;
    const readTasks = async () => {
      const result = await reader.read('tasks');
      collector.recordTasks(clusterKey, result);
      return result;
    };
    this.history = recordHistory({
      collector,
      clusters: [{ key: clusterKey, readTasks }],
      store: createMemoryHistory(10_000, clock),
      config: { retentionDays: 30, maxRows: 10_000, readAlways: options.startsIdle !== true },
      clock,
      readClusterTime: async () => null,
      logger,
    });
    this.engine = new AlarmEngine({ collector, clock, logger, maxAgeMs: pollIntervalMs, waitMs: 1_000 });
    if (options.startsIdle !== true) collector.watch({ guestConfigs: true });
  }

  /** Adds a notification channel with the default settings. */
  async startNotifying(listNotices = async (): Promise<readonly Notice[]> => []): Promise<void> {
    const { clock, logger } = this;
    this.#notifier = new NotificationService({
      alarms: this.engine,
      polling: createFleetPolling(this.collector, this.engine, clock, () => this.#pollIntervalMs),
      store: transientOutboxStore,
      listNotices,
      clock,
      logger,
      random: this.random.fork('notifier').next,
      openChannel: () => ({
        send: async (notification) => void this.notifications.push(notification),
        dispose: () => undefined,
      }),
    });
    const target = { url: 'http://receiver.invalid', token: null, verifyTls: true, caFile: null };
    await this.#notifier.update({
      channels: [{ name: 'test', type: 'webhook', minSeverity: 'warning', clusters: null, target }],
      heartbeat: null,
    });
  }

  /** The true state of the cluster. */
  get actualState(): SimCluster {
    return this.#world.cluster(clusterKey).world;
  }

  /** The simulated cluster with its tasks and writes. */
  get live(): LiveCluster {
    return this.#world.cluster(clusterKey);
  }

  /** The cluster as the services that change it see it. */
  get intentCluster(): IntentCluster {
    const { endpoints } = this.#reader;
    return {
      key: clusterKey,
      endpointIds: [1],
      users: [tokenId],
      api: endpoints.changeClient,
      deleteClient: endpoints,
    };
  }

  /** The id of the cluster in the engine's model. */
  get clusterId(): string {
    return this.engine.clusterId(clusterKey);
  }

  /** The true state of the guests, without the VM that only owns a disk and must never start. */
  get guests(): SimGuest[] {
    return [...this.actualState.guests.values()].filter(({ vmid }) => vmid !== diskOwnerVmid);
  }

  /** Returns those of {@link guests} that are on a node now. */
  guestsOn(node: string): SimGuest[] {
    return [...(this.actualState.guestsByNode.get(node) ?? [])].filter(({ vmid }) => vmid !== diskOwnerVmid);
  }

  /** Returns the current alarms, or those of one kind. */
  alarms(kind?: string): FleetAlarm[] {
    return this.engine.all().filter((alarm) => (kind ?? alarm.kind) === alarm.kind);
  }

  /** Replaces the privileges of the aggregator's token. `null` grants all. */
  setPermissions(permissions: readonly TokenPermission[] | null): void {
    this.#access.setToken(tokenId, permissions, tokenSecret);
  }

  /** Changes the simulated cluster. */
  command(run: (behavior: WorldBehavior, nowMs: number) => void): void {
    this.#world.command(clusterKey, run);
  }

  /** Sends a write, through the aggregator or as an operator who uses Proxmox directly. */
  post(sender: 'aggregator' | 'operator', path: string, params: PveParams = {}): Promise<unknown> {
    return (sender === 'aggregator' ? this.#reader.endpoints : this.operatorApi).write('POST', path, params);
  }

  /** Advances time in steps of five seconds, and calls `observe` after each. */
  async run(durationMs: number, observe?: () => void): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 5_000) {
      await this.clock.advance(5_000);
      observe?.();
    }
  }

  async dispose(): Promise<void> {
    await this.#notifier?.dispose();
    this.engine.dispose();
    await this.history.dispose();
    this.collector.dispose();
    this.#world.dispose();
  }
}

function createReader(endpoints: readonly InProcessEndpoint[], clock: FakeClock): PveClusterReader {
  const configs = endpoints.map((reader, index) => ({
    endpointId: index + 1,
    url: `https://${reader.endpoint}`,
    tls: 'verified' as const,
    canLockAccount: false,
    reader,
  }));
  return new PveClusterReader({
    key: clusterKey,
    addresses: configs.map(({ endpointId }, index) => ({ endpointId, host: `host${index}`, port: 8006 })),
    users: [tokenId],
    endpoints: new EndpointSet(configs, clock),
    clock,
    requestTimeoutMs: 5_000,
  });
}
