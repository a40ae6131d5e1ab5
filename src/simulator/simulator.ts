import { randomBytes, randomUUID } from 'node:crypto';
import { type Clock, systemClock } from '../base/clock.ts';
import type { AdminCluster } from './admin/adminRoute.ts';
import { AdminServer } from './admin.ts';
import { AccessControl } from './auth.ts';
import { startBackupServers } from './backupServer/attachBackupServers.ts';
import type { BackupServerListener } from './backupServer/backupServerListener.ts';
import { type Certificate, createCa, createNodeCertificate } from './certificate.ts';
import { pveproxyIdleTimeoutMs } from './connections.ts';
import { FaultRegistry } from './faults/fault.ts';
import { limitedPermissions } from './limitedToken.ts';
import { RequestLog } from './requestLog.ts';
import type { ScenarioId } from './scenario/scenario.ts';
import { ScenarioRunner } from './scenario/scenarioRunner.ts';
import { type ClusterServices, NodeListener } from './server.ts';
import type { ClusterSpec } from './world/clusterSpec.ts';
import { withoutFaults } from './world/defaultWorld/withoutFaults.ts';
import { defaultClusterSpecs } from './world/defaultWorld.ts';
import { generateClusterSpecs } from './world/generatedClusters.ts';
import type { SimCluster, SimNode } from './world/model.ts';
import type { ReleaseName } from './world/release.ts';
import { withPast } from './world/withPast.ts';
import { World } from './world/world.ts';

/** Starts simulated Proxmox clusters with their HTTP listeners. */

/** Name of the API token every cluster starts with. */
const tokenId = 'root@pam!console';
const userName = 'root@pam';
const loopback = '127.0.0.1';
const pveproxyUnauthorizedDelayMs = 3000;

/** Options for the simulator. All have defaults. */
export interface SimulatorOptions {
  /**
   * The port of the first cluster's first listener. The other listeners use the following ports. With 0, all listeners
   * use free ports.
   */
  readonly port?: number;
  /**
   * The port of the admin listener. Defaults to the next port after those of the clusters, or a free one if `port` is
   * 0.
   */
  readonly adminPort?: number;
  /**
   * The host name or address to listen on, instead of 127.0.0.1. It is added to the node certificates. The admin
   * listener stays on loopback.
   */
  readonly host?: string;
  /**
   * Gives every node its own loopback address, which it reports and listens on, so that all nodes of a cluster use
   * the same port. Requires Linux and overrides `host`.
   */
  readonly perNodeAddresses?: boolean;
  /**
   * The number of clusters, or their names. Default clusters are used if there are enough of them or the names match,
   * and no size is set. Otherwise the clusters are generated.
   */
  readonly clusters?: number | readonly string[];
  /**
   * Nodes per generated cluster. Setting `nodes`, `guests` or `ha` replaces the default clusters with generated ones.
   */
  readonly nodes?: number;
  /** Guests per generated cluster. */
  readonly guests?: number;
  /** HA resources per generated cluster. */
  readonly ha?: number;
  /** Proxmox versions, assigned to the generated clusters in turn. */
  readonly releases?: readonly ReleaseName[];
  /** Explicit cluster specifications, which replace the default and generated clusters. */
  readonly specs?: readonly ClusterSpec[];
  /** Adds guests whose names test a client's escaping. */
  readonly hostileNames?: boolean;
  /** The delay of every response. */
  readonly latencyMs?: number;
  /** The delay of 401 responses. Defaults to 3000, like pveproxy. */
  readonly unauthorizedDelayMs?: number;
  readonly seed?: number;
  /** Divides the duration of tasks and HA timers: fencing takes 60s / speed. */
  readonly speed?: number;
  /** Removes the clusters' deliberate faults, such as an invalid HA rule and backup warnings. */
  readonly healthy?: boolean;
  /** Applies {@link withPast} to every cluster, and limits its token to the roles in the manual. */
  readonly past?: boolean;
  /** Also starts the backup server of the clusters, and an off-site one. */
  readonly backupServers?: boolean;
  /** Disables spontaneous migrations. */
  readonly noActivity?: boolean;
  /** A scenario to start immediately, on the largest suitable cluster. */
  readonly scenario?: ScenarioId;
  /** Plain HTTP instead of HTTPS. */
  readonly http?: boolean;
  /** API listeners per cluster, each acting as a different node. Defaults to one, or to all nodes with `perNodeAddresses`. */
  readonly listenersPerCluster?: number;
  readonly clock?: Clock;
}

/** One API listener. */
export interface SimulatedEndpoint {
  readonly url: string;
  readonly node: string;
  /** SHA-256 of its certificate in colon form; null over plain HTTP. */
  readonly fingerprint: string | null;
}

/** How to reach one cluster. */
export interface SimulatedCluster {
  readonly name: string;
  /** Base URL of the first listener, without `/api2/json`. */
  readonly url: string;
  /** Full text after `PVEAPIToken=`. */
  readonly token: string;
  readonly fingerprint: string | null;
  readonly endpoints: readonly SimulatedEndpoint[];
  /** PEM of the authority that signed the certificates of its nodes; null over plain HTTP. */
  readonly authority: string | null;
  /** For `POST /access/ticket`. */
  readonly username: string;
  readonly password: string;
  /** Point release. */
  readonly version: ReleaseName;
  readonly nodes: readonly string[];
}

/** A running simulation. */
export interface Simulator {
  readonly clusters: readonly SimulatedCluster[];
  readonly backupServers: readonly BackupServerListener[];
  readonly admin: { readonly url: string; readonly token: string };
  /** The simulated state, for tests that inspect or change it without HTTP. */
  readonly world: World;
  /** Requests so far, by cluster name. */
  readonly requests: ReadonlyMap<string, RequestLog>;
  /** Active faults by cluster name. Call {@link updateListeners} after setting `down`. */
  readonly faults: ReadonlyMap<string, FaultRegistry>;
  /** Resolves once every listener is open or closed according to power and faults. */
  updateListeners(): Promise<void>;
  /** Stops the simulator immediately and drops open connections. */
  close(): Promise<void>;
}

/** Starts the simulated clusters, and resolves when all of them are listening. */
export async function startSimulator(options: SimulatorOptions = {}): Promise<Simulator> {
  const clock = options.clock ?? systemClock;
  const world = new World({
    specs: specsFor(options),
    clock,
    seed: options.seed ?? 1,
    speed: options.speed ?? 1,
    noActivity: options.noActivity ?? false,
  });
  const clusterServices = new Map<
    string,
    AdminCluster & { readonly token: string; readonly password: string }
  >();
  const listeners: NodeListener[] = [];
  const backupServers: BackupServerListener[] = [];
  const updateListeners = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.update()));
  };
  const adminToken = randomBytes(24).toString('base64url');
  const scenario = new ScenarioRunner(world);
  const admin = new AdminServer({
    world,
    clusters: clusterServices,
    scenario,
    token: adminToken,
    updateListeners,
  });
  try {
    for (const [name, cluster] of world.clusters) {
      const access = new AccessControl(cluster.world.standalone ? null : name);
      const password = randomBytes(12).toString('base64url');
      access.setPassword(userName, password);
      const token = access.setToken(tokenId, options.past === true ? limitedPermissions() : null);
      const services: ClusterServices = {
        cluster,
        access,
        faults: new FaultRegistry(),
        requests: new RequestLog(),
        clock,
        latencyMs: options.latencyMs ?? 0,
        unauthorizedDelayMs: options.unauthorizedDelayMs ?? pveproxyUnauthorizedDelayMs,
        idleMs: pveproxyIdleTimeoutMs,
      };
      const count = options.listenersPerCluster ?? (options.perNodeAddresses === true ? undefined : 1);
      const nodes = [...cluster.world.nodes.values()].slice(0, count);
      const certificates = await issueCertificates(
        cluster.world,
        options.http === true ? [] : nodes,
        options.host,
      );
      const clusterListeners: NodeListener[] = [];
      for (const [index, node] of nodes.entries()) {
        const certificate = certificates.get(node.name) ?? null;
        const host = options.perNodeAddresses === true ? node.ip : (options.host ?? loopback);
        clusterListeners.push(new NodeListener(index, node, host, certificate, services));
      }
      clusterServices.set(name, { ...services, listeners: clusterListeners, token, password });
      listeners.push(...clusterListeners);
    }
    if (options.backupServers === true) {
      const clusters = [...world.clusters.values()].map((cluster) => cluster.world);
      backupServers.push(...(await startBackupServers(clusters, clock, options.http !== true)));
    }
    await listen([...clusterServices.values()], admin, options);
    if (options.scenario !== undefined) scenario.start(options.scenario);
    world.onDidChange = () => {
      scenario.step();
      // A listener whose port was taken meanwhile stays closed and is tried again with the next step.
      updateListeners().catch(() => undefined);
    };
    return {
      clusters: [...clusterServices].map(([name, { listeners: clusterListeners, token, password }]) => {
        const { world: cluster } = world.cluster(name);
        const endpoints = clusterListeners.map((listener) => ({
          url: listener.url,
          node: listener.node.name,
          fingerprint: listener.fingerprint,
        }));
        return {
          name,
          url: endpoints[0]?.url ?? '',
          token,
          fingerprint: endpoints[0]?.fingerprint ?? null,
          endpoints,
          authority: cluster.caCertificatePem === '' ? null : cluster.caCertificatePem,
          username: userName,
          password,
          version: cluster.release.name,
          nodes: [...cluster.nodes.keys()],
        };
      }),
      backupServers,
      admin: { url: admin.url, token: adminToken },
      world,
      requests: new Map([...clusterServices].map(([name, entry]) => [name, entry.requests])),
      faults: new Map([...clusterServices].map(([name, entry]) => [name, entry.faults])),
      updateListeners,
      async close() {
        world.dispose();
        await Promise.all([
          admin.close(),
          ...[...listeners, ...backupServers].map((listener) => listener.close()),
        ]);
      },
    };
  } catch (error) {
    world.dispose();
    await Promise.allSettled([
      admin.close(),
      ...[...listeners, ...backupServers].map((listener) => listener.close()),
    ]);
    throw error;
  }
}

/**
 * Issues node certificates signed by the cluster's CA. Nodes without a listener get only a fingerprint, because key
 * generation would dominate the startup of a large fleet.
 */
async function issueCertificates(
  cluster: SimCluster,
  listeningNodes: readonly SimNode[],
  host: string | undefined,
): Promise<ReadonlyMap<string, Certificate>> {
  for (const node of cluster.nodes.values())
    node.fingerprint = randomBytes(32).toString('hex').toUpperCase().match(/../g)?.join(':') ?? '';
  if (listeningNodes.length === 0) return new Map();
  const authority = await createCa(randomUUID());
  cluster.caCertificatePem = authority.cert;
  const created = listeningNodes.map(async (node): Promise<[string, Certificate]> => {
    const hosts = host === undefined ? [node.ip] : [node.ip, host];
    const certificate = await createNodeCertificate(authority, node.name, hosts);
    node.certificate = certificate.cert;
    node.fingerprint = certificate.fingerprint;
    return [node.name, certificate];
  });
  return new Map(await Promise.all(created));
}

/** Opens each cluster's first listener, then the admin listener, then the remaining ones. */
async function listen(
  clusterServices: readonly { readonly listeners: readonly NodeListener[] }[],
  admin: AdminServer,
  options: SimulatorOptions,
): Promise<void> {
  const first = options.port ?? 0;
  let next = first;
  const nextPort = (): number => (first === 0 ? 0 : next++);
  for (const { listeners } of clusterServices) await listeners[0]?.start(nextPort());
  await admin.start(options.adminPort ?? nextPort());
  for (const { listeners } of clusterServices) {
    const sharedPort = options.perNodeAddresses === true ? listeners[0]?.port : undefined;
    for (const listener of listeners.slice(1)) await listener.start(sharedPort ?? nextPort());
  }
}

function specsFor(options: SimulatorOptions): readonly ClusterSpec[] {
  const selected = selectSpecs(options).map((spec) => (options.past === true ? withPast(spec) : spec));
  const specs = options.healthy === true ? selected.map(withoutFaults) : selected;
  return options.perNodeAddresses === true ? specs.map(withLoopbackAddresses) : specs;
}

/** Assigns each node a loopback address of the form `127.<1 and up>.<cluster>.<node>`. */
function withLoopbackAddresses(spec: ClusterSpec, index: number): ClusterSpec {
  const network = `127.${1 + Math.floor(index / 250)}.${index % 250}`;
  return {
    ...spec,
    nodes: spec.nodes.map((node, position) => ({ ...node, ip: `${network}.${position + 1}` })),
  };
}

function selectSpecs(options: SimulatorOptions): readonly ClusterSpec[] {
  if (options.specs !== undefined) return options.specs;
  const { clusters } = options;
  const hasCustomSize =
    options.nodes !== undefined || options.guests !== undefined || options.ha !== undefined;
  const defaults = defaultClusterSpecs(options.hostileNames ?? false);
  if (!hasCustomSize) {
    if (clusters === undefined) return defaults;
    if (typeof clusters === 'number' && clusters <= defaults.length) return defaults.slice(0, clusters);
    if (
      typeof clusters === 'object' &&
      clusters.every((name) => defaults.some((spec) => spec.name === name))
    ) {
      return defaults.filter((spec) => clusters.includes(spec.name));
    }
  }
  const count = typeof clusters === 'number' ? clusters : 1;
  const clusterNames =
    typeof clusters === 'object'
      ? clusters
      : Array.from({ length: count }, (_, position) => `cluster-${String(position + 1).padStart(2, '0')}`);
  const guests = options.guests ?? 20;
  return generateClusterSpecs({
    clusterNames,
    nodes: options.nodes ?? 3,
    guests,
    ha: Math.min(options.ha ?? 5, guests),
    releases: options.releases ?? ['9.2', '8.4'],
  });
}
