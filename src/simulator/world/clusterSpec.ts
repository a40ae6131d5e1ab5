import { gib, hourMs } from '../../base/units.ts';
import type { JobResult } from '../../ha/haRecords.ts';
import { addPastRun, createBackupJobs } from './backupJobs.ts';
import { buildCeph, type CephSpec } from './ceph.ts';
import { buildGuest, type GuestSpec } from './guestSpec.ts';
import { newUid } from './ha/uid.ts';
import { refreshNode } from './load.ts';
import {
  guestOfSid,
  type HaGroup,
  type HaRule,
  moveGuest,
  type SimCluster,
  type SimNode,
  sidOf,
  timingsFor,
} from './model.ts';
import { buildPackages, type UpdateState } from './packages.ts';
import { logPastChanges, type PastChange } from './pastChanges.ts';
import { hashText, type Random } from './random.ts';
import { type ReleaseName, releaseOf } from './release.ts';
import { seedReplicas } from './replication.ts';
import { addFiles, buildStorage, initializeUsage, type StorageSpec } from './storageSpec.ts';
import { TaskStore } from './tasks.ts';
import { VolumeStore } from './volumes.ts';

/** Builds a simulated cluster from its description. */

/** Description of one node to build. */
export interface NodeSpec {
  readonly name: string;
  readonly ip: string;
  readonly cores?: number;
  readonly memoryGib?: number;
  readonly cpuModel?: string;
  readonly votes?: number;
  /** Supports Wake-on-LAN. */
  readonly wakeOnLan?: boolean;
  /** Has an Arm CPU. */
  readonly arm?: boolean;
  /** The release of its packages, in a cluster that is partly upgraded. Default: that of the cluster. */
  readonly release?: ReleaseName;
  /** Default: `minor`. */
  readonly updates?: UpdateState;
}

/** Description of one cluster to build. */
export interface ClusterSpec {
  readonly name: string;
  readonly release: ReleaseName;
  readonly standalone?: boolean;
  readonly position?: SimCluster['position'];
  readonly configVersion?: number;
  readonly utcOffsetMinutes?: number;
  readonly scheduler?: SimCluster['scheduler'];
  readonly rebalances?: boolean;
  readonly shutdownPolicy?: SimCluster['shutdownPolicy'];
  readonly tagColors?: SimCluster['tagColors'];
  readonly pastChanges?: readonly PastChange[];
  readonly nodeVlans?: SimCluster['nodeVlans'];
  readonly vnets?: SimCluster['vnets'];
  /** The initial HA master. Defaults to the first node. */
  readonly master?: string;
  readonly nodes: readonly NodeSpec[];
  readonly guests: readonly GuestSpec[];
  readonly pools?: Readonly<Record<string, string>>;
  readonly storages: readonly StorageSpec[];
  readonly replications?: readonly { readonly guest: number; readonly target: string }[];
  /** Default: true. */
  readonly hasBackupJob?: boolean;
  /** Whether the past runs of the backup job ended without warnings. */
  readonly hasCleanBackups?: boolean;
  readonly ceph?: CephSpec;
  readonly groups?: readonly HaGroup[];
  readonly rules?: readonly HaRule[];
}

/** Builds a cluster that has been running for a while, with its HA stack settled. */
export function buildCluster(spec: ClusterSpec, random: Random, nowMs: number, speed: number): SimCluster {
  const nodes = new Map<string, SimNode>();
  for (const [index, nodeSpec] of spec.nodes.entries()) {
    nodes.set(nodeSpec.name, buildNode(spec, nodeSpec, index, random, nowMs, speed));
  }
  const storages = spec.storages.map((storage) => buildStorage(storage, spec.nodes, random));
  const cluster: SimCluster = {
    name: spec.name,
    release: releaseOf(spec.release),
    standalone: spec.standalone === true,
    position: spec.position ?? 0,
    configVersion: spec.configVersion ?? spec.nodes.length,
    utcOffsetMinutes: spec.utcOffsetMinutes ?? 0,
    caCertificatePem: '',
    scheduler: spec.scheduler ?? 'basic',
    rebalances: spec.rebalances ?? false,
    shutdownPolicy: spec.shutdownPolicy ?? 'conditional',
    formerVmids: new Set(),
    tagColors: spec.tagColors ?? {},
    nodeVlans: spec.nodeVlans ?? [],
    bridgeNodes: new Map(),
    vnets: new Map(spec.vnets),
    deviceMappings: new Map(),
    timings: timingsFor(speed),
    nodes,
    guests: new Map(),
    guestsByNode: new Map(spec.nodes.map((node) => [node.name, new Set()])),
    storages,
    volumes: new VolumeStore(storages),
    ceph: buildCeph(spec.ceph ?? {}, storages, [...nodes.keys()]),
    pools: new Map(Object.entries(spec.pools ?? {})),
    replications: (spec.replications ?? []).map((job) => ({
      ...job,
      lastSync: Math.floor(nowMs / 1000),
      failCount: 0,
    })),
    // The job last ran nine hours ago, on the minute.
    backupJobs:
      spec.hasBackupJob === false
        ? []
        : createBackupJobs(storages, Math.floor(nowMs / 60_000) * 60_000 - 9 * hourMs),
    tasks: new TaskStore(random.fork('tasks')),
    store: {
      managerStatus: null,
      lrmStatus: new Map(),
      resources: new Map(),
      groups: new Map((spec.groups ?? []).map((group) => [group.group, group])),
      rules: new Map((spec.rules ?? []).map((rule) => [rule.rule, rule])),
      guestNodes: new Map(),
      crmCommands: [],
    },
    qdevice: 'none',
    quorate: true,
    revision: 1,
  };
  for (const guestSpec of spec.guests) {
    const guest = buildGuest(guestSpec, cluster, random, nowMs);
    cluster.guests.set(guest.vmid, guest);
    moveGuest(cluster, guest, guestSpec.node);
    if (guestSpec.ha !== undefined)
      cluster.store.resources.set(sidOf(guest), { sid: sidOf(guest), ...guestSpec.ha });
  }
  addFiles(cluster, spec.storages, nowMs);
  initializeUsage(cluster);
  seedReplicas(cluster);
  for (const node of nodes.values()) refreshNode(node, cluster.guestsByNode.get(node.name) ?? [], nowMs);
  initializeHa(cluster, spec.master ?? spec.nodes[0]?.name ?? '', random, nowMs);
  addPastTasks(cluster, random, nowMs, spec);
  logPastChanges(cluster, spec.pastChanges ?? [], nowMs);
  return cluster;
}

function buildNode(
  spec: ClusterSpec,
  node: NodeSpec,
  index: number,
  random: Random,
  nowMs: number,
  speed: number,
): SimNode {
  return {
    name: node.name,
    nodeId: spec.standalone === true ? 0 : index + 1,
    ip: node.ip,
    isArm: node.arm === true,
    wakeOnLanMac: node.wakeOnLan === true ? `BC:24:12:00:00:${String(index + 1).padStart(2, '0')}` : null,
    votes: node.votes ?? 1,
    cores: node.cores ?? 16,
    memoryBytes: (node.memoryGib ?? 64) * gib,
    rootBytes: 100_861_726_720,
    cpuModel: node.cpuModel ?? 'AMD EPYC 7313P 16-Core Processor',
    loadSeed: hashText(`${spec.name}/${node.name}`),
    power: 'on',
    isolated: false,
    member: true,
    lostAtMs: null,
    outOfMemoryAtMs: null,
    bootedAtMs: nowMs - random.between(40, 2400) * hourMs,
    readyAtMs: 0,
    frozenStore: null,
    cpu: 0,
    usedMemoryBytes: 0,
    usedRootBytes: 0,
    diskFaults: {},
    packages: buildPackages(releaseOf(node.release ?? spec.release), node.updates ?? 'minor'),
    nextStatsAtMs: nowMs + ((index * 1300) % 10_000) / speed,
    certificate: '',
    fingerprint: '',
  };
}

/** Puts the HA stack into its steady state. */
function initializeHa(cluster: SimCluster, master: string, random: Random, nowMs: number): void {
  const { store } = cluster;
  if (store.resources.size === 0) return;
  const seconds = Math.floor(nowMs / 1000);
  const busyNodes = new Set<string>();
  store.managerStatus = {
    master_node: master,
    timestamp: seconds,
    node_status: Object.fromEntries([...cluster.nodes.keys()].map((name) => [name, 'online' as const])),
    service_status: {},
  };
  const results = new Map<string, Map<string, JobResult>>();
  for (const [sid, resource] of store.resources) {
    const guest = guestOfSid(cluster, sid);
    if (guest === undefined || resource.state === 'ignored') continue;
    const node = store.guestNodes.get(guest.vmid) ?? master;
    const uid = newUid(random);
    if (resource.state === 'stopped' || resource.state === 'disabled') {
      store.managerStatus.service_status[sid] = { state: 'stopped', node, uid };
      continue;
    }
    store.managerStatus.service_status[sid] = { state: 'started', node, uid, running: 1 };
    busyNodes.add(node);
    const nodeResults = results.get(node) ?? new Map();
    results.set(node, nodeResults.set(uid, { sid, state: 'started', exit_code: 0 }));
  }
  for (const node of cluster.nodes.values()) {
    store.lrmStatus.set(node.name, {
      state: busyNodes.has(node.name) ? 'active' : 'wait_for_agent_lock',
      mode: 'active',
      timestamp: seconds - Math.floor(((node.nodeId % 8) * cluster.timings.secondMs) / 1000),
      results: results.get(node.name) ?? new Map(),
    });
  }
}

/** Adds a typical day of past tasks: backups, updates and a guest start. */
function addPastTasks(cluster: SimCluster, random: Random, nowMs: number, spec: ClusterSpec): void {
  const warningRatio = spec.hasCleanBackups === true ? 0 : 0.3;
  const skippedVmids = spec.guests.flatMap(({ vmid, isNew }) => (isNew === true ? vmid : []));
  for (const node of cluster.nodes.values()) {
    const guests = [...(cluster.guestsByNode.get(node.name) ?? [])]
      .filter((guest) => !guest.template)
      .slice(0, 6);
    const pastTasks: [type: string, id: string, ageHours: number, seconds: number][] = [
      ['aptupdate', '', 20, 7],
      ['vzdump', '', 9, 0],
      ...guests.map((guest, index): [string, string, number, number] => [
        guest.type === 'qemu' ? 'qmstart' : 'vzstart',
        String(guest.vmid),
        8 - index,
        3,
      ]),
    ];
    for (const [type, id, ageHours, seconds] of pastTasks) {
      const startMs = nowMs - ageHours * hourMs - random.between(0, 1800) * 1000;
      const startedGuest = guests.find(({ vmid }) => String(vmid) === id);
      if (startedGuest?.startedAtMs != null) startedGuest.startedAtMs = startMs;
      if (type !== 'vzdump')
        cluster.tasks.finish(cluster.tasks.start(node.name, type, id, startMs), startMs + seconds * 1000);
      else
        addPastRun(cluster, node.name, {
          skippedVmids,
          ...(random.next() < warningRatio && { warning: 'EFI disk without the 2023 certificates' }),
        });
    }
  }
}
