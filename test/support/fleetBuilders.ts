import * as z from 'zod';
import { Emitter } from '../../src/base/event.ts';
import { type Disposable, toDisposable } from '../../src/base/lifecycle.ts';
import type { FleetConnection } from '../../src/client/connection.ts';
import type { EventsQuery } from '../../src/client/historyClient.ts';
import { type RouteCaller, toRouteRequest } from '../../src/contract/http/routeCall.ts';
import { fleetSchemaVersion } from '../../src/contract/http/version.ts';
import type {
  Cluster,
  HaFencing,
  HaMaster,
  Quorum,
  Section,
  SectionName,
} from '../../src/contract/model/cluster.ts';
import type { ClusterAddresses } from '../../src/contract/model/clusterAddresses.ts';
import {
  emptyRecords,
  type FleetDelta,
  type FleetRecords,
  type FleetSnapshot,
} from '../../src/contract/model/fleet.ts';
import type { FleetError } from '../../src/contract/model/fleetError.ts';
import type { Guest } from '../../src/contract/model/guests/guest.ts';
import type { GuestDetail } from '../../src/contract/model/guests/guestDetail.ts';
import type { GuestLocalResources } from '../../src/contract/model/guests/guestLocalResources.ts';
import type { History, HistoryEntry } from '../../src/contract/model/history.ts';
import type { ClusterNode, Lrm } from '../../src/contract/model/node.ts';
import type { HaGroup, HaResource, HaRule } from '../../src/contract/model/placement.ts';
import { sectionNames } from '../../src/contract/model/sectionNames.ts';
import type { Replica } from '../../src/contract/model/storage/replication.ts';
import type { ReplicationJob } from '../../src/contract/model/storage/replicationJob.ts';
import type { ClusterStorage } from '../../src/contract/model/storage/storage.ts';
import { defaultThresholds } from '../../src/contract/model/usageLevel.ts';
import type { ConnectionState, ServerCapabilities } from '../../src/domain/store/fleetSource.ts';
import { FleetStore } from '../../src/domain/store/fleetStore.ts';

/** Builders for the fleet records that tests use, and a fake connection that serves them. */

/** The time at which built records were loaded. The fake clock starts at the same time. */
export const builtAtMs = Date.UTC(2026, 0, 1);

export function buildQuorum(overrides: Partial<Quorum> = {}): Quorum {
  return {
    state: 'quorate',
    votes: 3,
    expectedVotes: 3,
    neededVotes: 2,
    margin: 1,
    approximate: true,
    device: { state: 'none', votes: null, algorithm: null, host: null, rawState: null },
    respondingNode: 'pve1',
    provenance: {
      quorate: '/cluster/status',
      expectedVotes: '/cluster/config/nodes',
      votes: '/cluster/status',
      device: '/cluster/config/qdevice',
    },
    views: [],
    ...overrides,
  };
}

export function buildMaster(overrides: Partial<HaMaster> = {}): HaMaster {
  return {
    node: 'pve1',
    state: 'active',
    scheduler: 'basic',
    timestampSeconds: builtAtMs / 1000,
    rawStatus: 'pve1 (active, Thu Jan  1 00:00:00 2026)',
    ...overrides,
  };
}

export function buildFencing(overrides: Partial<HaFencing> = {}): HaFencing {
  return {
    state: 'armed',
    resourceMode: null,
    rawStatus: 'armed (CRM watchdog active)',
    sinceMs: null,
    lastArmedMs: overrides.sinceMs ?? null,
    ...overrides,
  };
}

export function buildSection(overrides: Partial<Section> = {}): Section {
  return { state: 'read', readAtMs: builtAtMs, error: null, droppedRows: 0, ...overrides };
}

export interface ClusterOverrides extends Partial<Omit<Cluster, 'freshness' | 'sections' | 'quorum'>> {
  readonly freshness?: Partial<Cluster['freshness']>;
  readonly sections?: Partial<Record<SectionName, Partial<Section>>>;
  readonly quorum?: Partial<Quorum>;
}

/** A cluster of three nodes on Proxmox VE 9 that is quorate, fresh and armed. */
export function buildCluster(key = 'prod', overrides: ClusterOverrides = {}): Cluster {
  const { freshness, sections, quorum, ...rest } = overrides;
  return {
    id: `cluster:${key}`,
    key,
    name: key,
    mode: 'cluster',
    pveVersion: '9.1.4',
    pveMajor: 9,
    configVersion: 3,
    freshness: {
      lastSuccessMs: builtAtMs,
      lastAttemptMs: builtAtMs,
      consecutiveFailures: 0,
      intervalMs: 5_000,
      error: null,
      ...freshness,
    },
    sections: Object.fromEntries(
      sectionNames.map((name) => [
        name,
        buildSection({
          readAtMs: freshness?.lastSuccessMs === undefined ? builtAtMs : freshness.lastSuccessMs,
          ...(name === 'haGroups' && sections?.haGroups === undefined
            ? { state: 'movedToRules' }
            : sections?.[name]),
        }),
      ]),
    ) as Record<SectionName, Section>,
    quorum: buildQuorum(quorum),
    master: buildMaster(),
    fencing: buildFencing(),
    placementModel: 'rules',
    endpoints: [
      {
        endpointId: 1,
        url: 'https://10.0.0.11:8006',
        node: 'pve1',
        state: 'responding',
        tls: 'pinned',
        error: null,
      },
    ],
    duplicateOf: null,
    caFingerprint: null,
    missingReadPrivileges: [],
    missingPrivileges: [],
    failedBackups: [],
    backups: null,
    unexpectedStops: [],
    unexplainedStops: [],
    taskListError: null,
    missedStarts: [],
    ceph: null,
    failedReplications: null,
    delayedReplications: null,
    replicationTargets: [],
    replicationError: null,
    certificateExpiryMs: null,
    certificateNode: null,
    thresholds: defaultThresholds,
    acknowledgements: [],
    silences: [],
    intentionallyOff: [],
    ...rest,
  };
}

export function buildLrm(overrides: Partial<Lrm> = {}): Lrm {
  return {
    state: 'active',
    watchdog: 'active',
    timestampSeconds: builtAtMs / 1000,
    rawStatus: 'pve1 (active, watchdog active, Thu Jan  1 00:00:00 2026)',
    ...overrides,
  };
}

export function buildNode(name = 'pve1', overrides: Partial<ClusterNode> = {}): ClusterNode {
  const cluster = overrides.cluster ?? 'prod';
  return {
    id: `node:${cluster}/${name}`,
    cluster,
    name,
    nodeId: 1,
    ip: '10.0.0.11',
    online: true,
    local: name === 'pve1',
    status: 'online',
    haState: 'online',
    lrm: buildLrm(),
    cpuRatio: 0.34,
    maxCpu: 16,
    memoryBytes: 61 * 2 ** 30,
    maxMemoryBytes: 100 * 2 ** 30,
    diskBytes: null,
    maxDiskBytes: null,
    uptimeSeconds: 86_400,
    votes: 1,
    level: '',
    sslFingerprint: null,
    zfsCacheBytes: null,
    diskHealth: null,
    offlineSinceMs: null,
    lastOnlineMs: null,
    shutdownSinceMs: null,
    storages: null,
    ...overrides,
  };
}

/** A node that has been offline since `offlineSinceMs`. */
export function buildOfflineNode(
  name: string,
  offlineSinceMs: number,
  overrides: Partial<ClusterNode> = {},
): ClusterNode {
  return buildNode(name, {
    online: false,
    status: 'offline',
    haState: 'unknown',
    offlineSinceMs,
    lastOnlineMs: offlineSinceMs - 5_000,
    cpuRatio: null,
    memoryBytes: null,
    ...overrides,
  });
}

export function buildResource(vmid = 101, overrides: Partial<HaResource> = {}): HaResource {
  const cluster = overrides.cluster ?? 'prod';
  const kind = overrides.kind ?? 'vm';
  const sid = `${kind}:${vmid}`;
  return {
    id: `ha:${cluster}/${sid}`,
    cluster,
    sid,
    kind,
    vmid,
    name: `guest-${vmid}`,
    requestState: 'started',
    crmState: 'started',
    state: 'started',
    rawStatus: `${sid} (pve1, started)`,
    node: 'pve1',
    group: null,
    maxRestart: 1,
    maxRelocate: 1,
    failback: true,
    comment: null,
    target: null,
    maintenanceNode: null,
    configured: true,
    stateSinceMs: builtAtMs,
    ...overrides,
  };
}

/** A local storage, or a shared one if `node` is `null`. */
export function buildStorage(name: string, overrides: Partial<ClusterStorage> = {}): ClusterStorage {
  const { cluster = 'prod', node = 'pve1' } = overrides;
  return {
    id: `storage:${cluster}/${name}${node === null ? '' : `@${node}`}`,
    cluster,
    name,
    node,
    nodes: node === null ? ['pve1', 'pve2', 'pve3'] : [node],
    unresponsiveNodes: [],
    type: node === null ? 'rbd' : 'lvmthin',
    content: ['images', 'rootdir'],
    usedRatio: 0.4,
    poolHealth: null,
    metadataRatio: null,
    maxBytes: 2 ** 40,
    ...overrides,
  };
}

export function buildGuest(vmid = 101, overrides: Partial<Guest> = {}): Guest {
  const cluster = overrides.cluster ?? 'prod';
  return {
    id: `guest:${cluster}/${vmid}`,
    cluster,
    vmid,
    kind: 'qemu',
    name: `guest-${vmid}`,
    node: 'pve1',
    status: 'running',
    haManaged: 'managed',
    haState: 'started',
    template: false,
    lock: null,
    tags: [],
    pool: null,
    cpuRatio: 0.05,
    maxCpu: 4,
    memoryBytes: 2 ** 30,
    maxMemoryBytes: 4 * 2 ** 30,
    maxDiskBytes: 32 * 2 ** 30,
    localResources: buildLocalResources(),
    ...overrides,
  };
}

/** The local resources of a guest that has none. */
export function buildLocalResources(overrides: Partial<GuestLocalResources> = {}): GuestLocalResources {
  return {
    readAtMs: builtAtMs,
    storages: [],
    hostDevices: [],
    hostPaths: [],
    replicatedTo: [],
    replicas: [],
    isLinkedClone: false,
    hasSnapshot: false,
    ...overrides,
  };
}

export function buildRule(name = 'db-apart', overrides: Partial<HaRule> = {}): HaRule {
  const cluster = overrides.cluster ?? 'prod';
  return {
    id: `rule:${cluster}/${name}`,
    cluster,
    name,
    kind: 'resourceAffinity',
    rawType: 'resource-affinity',
    affinity: 'negative',
    nodes: [],
    resources: ['vm:101', 'vm:102'],
    strict: true,
    disabled: false,
    comment: null,
    order: 1,
    errors: {},
    fromGroup: null,
    digest: null,
    ...overrides,
  };
}

/** A strict rule that restricts its resources to these nodes, all with the same priority. */
export function buildNodeRule(name: string, nodes: readonly string[], resources: string[]): HaRule {
  return buildRule(name, {
    kind: 'nodeAffinity',
    rawType: 'node-affinity',
    affinity: 'positive',
    nodes: nodes.map((node) => ({ name: node, priority: 0 })),
    resources,
  });
}

export function buildGroup(name = 'db', overrides: Partial<HaGroup> = {}): HaGroup {
  const cluster = overrides.cluster ?? 'prod';
  return {
    id: `group:${cluster}/${name}`,
    cluster,
    name,
    nodes: [
      { name: 'pve1', priority: 2 },
      { name: 'pve2', priority: 1 },
    ],
    restricted: false,
    nofailback: false,
    comment: null,
    digest: null,
    ...overrides,
  };
}

export function buildError(overrides: Partial<FleetError> = {}): FleetError {
  return {
    code: 'timeout',
    message: 'no answer within 5 s',
    httpStatus: null,
    endpoint: '10.0.0.11:8006',
    sinceMs: builtAtMs,
    retryAfterSeconds: null,
    certificate: null,
    expectedFingerprint: null,
    ...overrides,
  };
}

export function buildDetail(overrides: Partial<GuestDetail> = {}): GuestDetail {
  return {
    serverTimeMs: builtAtMs,
    cluster: 'prod',
    vmid: 101,
    guest: buildGuest(101),
    resource: buildResource(101),
    haError: null,
    rules: [],
    config: { name: 'guest-101', cores: '4', memory: '4096', scsi0: 'local-lvm:vm-101-disk-0,size=32G' },
    configError: null,
    pending: [],
    status: {
      status: 'running',
      uptimeSeconds: 3600,
      cpuRatio: 0.05,
      maxCpu: 4,
      memoryBytes: 2 ** 30,
      maxMemoryBytes: 4 * 2 ** 30,
      maxDiskBytes: 32 * 2 ** 30,
    },
    statusError: null,
    snapshots: [],
    snapshotsError: null,
    tasks: [],
    tasksError: null,
    load: [],
    loadTimeframe: 'hour',
    loadError: null,
    ...overrides,
  };
}

/** An event in which a node of `prod` went offline. */
export function buildEvent(overrides: Partial<HistoryEntry> = {}): HistoryEntry {
  const subject = overrides.subject ?? 'node:pve3';
  const atMs = overrides.atMs ?? builtAtMs;
  return {
    id: `prod/${subject}#${atMs}`,
    cluster: 'prod',
    kind: 'node',
    subject,
    vmid: null,
    name: null,
    atMs,
    afterMs: atMs - 5_000,
    endMs: null,
    from: 'online',
    fromNode: 'pve3',
    to: 'offline',
    node: 'pve3',
    detail: null,
    user: null,
    ...overrides,
  };
}

export function buildEvents(events: readonly HistoryEntry[], overrides: Partial<History> = {}): History {
  return {
    serverTimeMs: builtAtMs,
    persistence: 'store',
    retentionDays: 30,
    maxRows: 200_000,
    recordingStarts: [{ cluster: 'prod', sinceMs: builtAtMs - 7 * 86_400_000 }],
    caveat: null,
    events: [...events],
    next: null,
    ...overrides,
  };
}

/** A small healthy cluster: three nodes, two HA resources, three guests of which one is not in HA, one rule. */
export function buildFleet(key = 'prod', overrides: ClusterOverrides = {}): FleetRecords {
  const inCluster = { cluster: key };
  return {
    ...emptyRecords(),
    clusters: [buildCluster(key, overrides)],
    nodes: ['pve1', 'pve2', 'pve3'].map((name) => buildNode(name, inCluster)),
    resources: [buildResource(101, inCluster), buildResource(102, { ...inCluster, node: 'pve2' })],
    guests: [
      buildGuest(101, inCluster),
      buildGuest(102, { ...inCluster, node: 'pve2' }),
      buildGuest(103, { ...inCluster, haManaged: 'notManaged', haState: null }),
    ],
    rules: [buildRule('db-apart', inCluster)],
  };
}

/** Concatenates the lists of several fleets. */
export function joinFleets(...fleets: readonly FleetRecords[]): FleetRecords {
  return {
    clusters: fleets.flatMap(({ clusters }) => clusters),
    nodes: fleets.flatMap(({ nodes }) => nodes),
    groups: fleets.flatMap(({ groups }) => groups),
    rules: fleets.flatMap(({ rules }) => rules),
    resources: fleets.flatMap(({ resources }) => resources),
    storages: fleets.flatMap(({ storages }) => storages),
    guests: fleets.flatMap(({ guests }) => guests),
  };
}

export function buildSnapshot(
  records: Partial<FleetRecords>,
  overrides: Partial<FleetSnapshot> = {},
): FleetSnapshot {
  return {
    ...emptyRecords(),
    ...records,
    schemaVersion: fleetSchemaVersion,
    epoch: 'test',
    seq: 1,
    serverTimeMs: builtAtMs,
    aggregatorVersion: '0.1.0',
    ...overrides,
  };
}

export function buildDelta(
  seq: number,
  upserted: Partial<FleetRecords>,
  removed: string[] = [],
  overrides: Partial<FleetDelta> = {},
): FleetDelta {
  return {
    schemaVersion: fleetSchemaVersion,
    epoch: 'test',
    seq,
    serverTimeMs: builtAtMs,
    upserted: { ...emptyRecords(), ...upserted },
    removed,
    ...overrides,
  };
}

/** A connection whose store and state are set by the test. */
export class FakeConnection implements FleetConnection {
  readonly store = new FleetStore();
  readonly #stateChanged = new Emitter<ConnectionState>();
  readonly onDidChangeState = this.#stateChanged.event;
  capabilities: ServerCapabilities | null = { version: '0.1.0', fleet: true, ha: true };
  state: ConnectionState = { kind: 'live', via: 'stream', intervalMs: 5_000 };
  watchers = 0;
  refreshes = 0;
  detail: () => Promise<GuestDetail> = async () => buildDetail();
  timeline: (query: EventsQuery) => Promise<History> = async () => buildEvents([]);
  /** Returns the response for a path, and throws for an unknown one. */
  responder: (path: string, query: Readonly<Record<string, string>>) => unknown = (path) => {
    throw new Error(`${path} is not there`);
  };
  #seq = 1;

  constructor(records: Partial<FleetRecords> | null = null) {
    if (records !== null) this.setRecords(records);
  }

  /** Replaces all records, like a snapshot at `nowMs` from a server with the same clock. */
  setRecords(records: Partial<FleetRecords>, nowMs = builtAtMs): void {
    this.#seq += 1;
    this.store.applySnapshot(buildSnapshot(records, { seq: this.#seq, serverTimeMs: nowMs }), nowMs);
  }

  /** Changes single records, as a delta. */
  change(upserted: Partial<FleetRecords>, removed: string[] = [], nowMs = builtAtMs): void {
    this.#seq += 1;
    this.store.applyDelta(buildDelta(this.#seq, upserted, removed, { serverTimeMs: nowMs }), nowMs);
  }

  setState(state: ConnectionState): void {
    this.state = state;
    this.#stateChanged.fire(state);
  }

  watch(): Disposable {
    this.watchers += 1;
    return toDisposable(() => {
      this.watchers -= 1;
    });
  }

  reconnect(): void {
    this.refreshes += 1;
  }

  async refresh(): Promise<void> {
    this.refreshes += 1;
  }

  guestDetail(): Promise<GuestDetail> {
    return this.detail();
  }

  read: RouteCaller = async (route, options = {}) => {
    const { path, query } = toRouteRequest(route, options);
    return z.parse<(typeof route)['reply']>(route.reply, this.responder(path, query));
  };

  addresses(): Promise<ClusterAddresses> {
    return Promise.resolve({ nodes: [], ca: null, error: null });
  }

  events(query: EventsQuery): Promise<History> {
    return this.timeline(query);
  }

  exportEvents(): Promise<string> {
    return Promise.resolve('[]');
  }

  dispose(): void {
    this.#stateChanged.dispose();
  }
}

/** The quorum status as one node reports it. */
export function buildQuorumView(
  node: string,
  quorate: boolean,
  atMs: number,
): Cluster['quorum']['views'][number] {
  return { endpoint: node, node, quorate, atMs, error: null };
}

/** An enabled replication job with a completed sync. */
export function buildReplica(target: string, change: Partial<Replica> = {}): Replica {
  return {
    jobId: '101-0',
    target,
    isEnabled: true,
    isReported: true,
    lastSyncMs: builtAtMs - 60_000,
    failCount: 0,
    ...change,
  };
}

/** A healthy job that replicates a guest to pve2. */
export function buildReplicationJob(vmid: number, change: Partial<ReplicationJob> = {}): ReplicationJob {
  return {
    ...buildReplica('pve2'),
    jobId: `${vmid}-0`,
    vmid,
    schedule: null,
    lastAttemptMs: null,
    nextSyncMs: null,
    runningSinceMs: null,
    delay: null,
    targetVolumes: {},
    ...change,
  };
}
