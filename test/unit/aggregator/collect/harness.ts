import { ClusterCollector, type RoundResult } from '../../../../src/aggregator/collect/clusterCollector.ts';
import { PveClusterReader } from '../../../../src/aggregator/collect/endpoints/clusterReader.ts';
import { EndpointSet } from '../../../../src/aggregator/collect/endpoints/endpointSet.ts';
import type { Cluster, Section, SectionName } from '../../../../src/contract/model/cluster.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { type PveEndpoint, sendDestroy } from '../../../../src/pve/pveClient.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

/** A fake Proxmox API and helpers for the collector tests. */

/** Response data, an error, or a promise that the test settles. */
type FakeResponse = unknown;

export const never = new Promise<never>(() => undefined);

/** Returns the responses of a healthy three-node cluster by path. Tests may modify the result. */
export function healthyLists(name = 'c1', members: readonly string[] = ['n1', 'n2', 'n3']) {
  const nowSeconds = Math.floor(new FakeClock().now() / 1000);
  return {
    '/version': { version: '9.2.1' } as FakeResponse,
    '/cluster/status': [
      { type: 'cluster', id: 'cluster', name, nodes: members.length, version: 5, quorate: 1 },
      ...members.map((node, index) => ({
        type: 'node',
        id: `node/${node}`,
        name: node,
        nodeid: index + 1,
        ip: `10.0.0.${index + 1}`,
        local: index === 0 ? 1 : 0,
        online: 1,
        level: '',
      })),
    ] as FakeResponse,
    '/cluster/resources': [
      ...members.map((node) => ({
        type: 'node',
        id: `node/${node}`,
        node,
        status: 'online',
        hastate: 'online',
      })),
      {
        type: 'qemu',
        id: 'qemu/100',
        vmid: 100,
        node: members[0],
        status: 'running',
        name: 'a',
        hastate: 'started',
      },
      { type: 'qemu', id: 'qemu/101', vmid: 101, node: members[0], status: 'running', name: 'b' },
    ] as FakeResponse,
    '/cluster/ha/status/current': [
      { id: 'quorum', type: 'quorum', node: members[0], status: 'OK', quorate: 1 },
      {
        id: 'master',
        type: 'master',
        node: members[0],
        status: `${members[0]} (active, Thu Jan  1 00:00:00 2026)`,
        timestamp: nowSeconds,
      },
      { id: 'fencing', type: 'fencing', status: 'armed', 'armed-state': 'armed' },
      ...members.map((node) => ({
        id: `lrm:${node}`,
        type: 'lrm',
        node,
        status: `${node} (active, Thu Jan  1 00:00:00 2026)`,
        timestamp: nowSeconds,
      })),
      {
        id: 'service:vm:100',
        type: 'service',
        sid: 'vm:100',
        node: members[0],
        state: 'started',
        crm_state: 'started',
        request_state: 'started',
        status: `vm:100 (${members[0]}, started)`,
      },
    ] as FakeResponse,
    '/cluster/ha/resources': [{ sid: 'vm:100', type: 'vm', state: 'started', digest: 'x' }] as FakeResponse,
    '/cluster/ha/groups': new HttpFailure(
      'httpError',
      'n1:8006',
      'cannot index groups: ha groups have been migrated to rules',
      { httpStatus: 500 },
    ) as FakeResponse,
    '/cluster/ha/rules': [
      { rule: 'r1', type: 'node-affinity', nodes: members[0], resources: 'vm:100', strict: 1 },
    ] as FakeResponse,
    '/cluster/config/nodes': members.map((node, index) => ({
      node,
      nodeid: String(index + 1),
      quorum_votes: '1',
    })) as FakeResponse,
    '/cluster/config/qdevice': {} as FakeResponse,
    '/cluster/ha/status/manager_status': {} as FakeResponse,
    '/nodes': members.map((node) => ({ node, status: 'online' })) as FakeResponse,
    '/cluster/tasks': [] as FakeResponse,
  };
}

export type ListPath = keyof ReturnType<typeof healthyLists>;

/** One address of a cluster. It responds with the contents of `lists`. */
export class FakeProxmox implements PveEndpoint {
  readonly endpoint: string;
  readonly calls: string[] = [];
  lists: ReturnType<typeof healthyLists>;
  /** While set, every request fails with this error. */
  forcedError: HttpFailure | null = null;

  constructor(lists = healthyLists(), endpoint = 'n1:8006') {
    this.lists = lists;
    this.endpoint = endpoint;
  }

  async get(path: string): Promise<unknown> {
    this.calls.push(path);
    if (this.forcedError !== null) throw this.forcedError;
    const response = await this.lists[path as ListPath];
    if (response instanceof Error) throw response;
    return response;
  }

  write(): Promise<unknown> {
    return Promise.reject(new Error('the collector must not write'));
  }

  openUpload(): Promise<never> {
    return Promise.reject(new Error('uploads need a socket'));
  }

  openConsole(): Promise<never> {
    return Promise.reject(new Error('the collector must not open consoles'));
  }

  [sendDestroy](): Promise<unknown> {
    return Promise.reject(new Error('the collector must not destroy guests'));
  }

  dispose(): void {
    // There is no socket to close.
  }
}

export function createReader(
  endpoints: readonly FakeProxmox[],
  clock = new FakeClock(),
  key = 'x',
  canLockAccount = false,
): PveClusterReader {
  const addresses = endpoints.map((_, index) => ({
    endpointId: index + 1,
    host: `h${index + 1}`,
    port: 8006,
  }));
  const endpointConfigs = endpoints.map((reader, index) => ({
    endpointId: index + 1,
    url: `https://h${index + 1}:8006`,
    tls: 'verified' as const,
    canLockAccount,
    reader,
  }));
  const endpointSet = new EndpointSet(endpointConfigs, clock);
  return new PveClusterReader({ key, addresses, endpoints: endpointSet, clock, requestTimeoutMs: 5_000 });
}

/** A cluster collector whose rounds the test runs manually. */
export class CollectedCluster {
  readonly clock = new FakeClock();
  readonly proxmox: FakeProxmox;
  readonly collector: ClusterCollector;

  constructor(...endpoints: readonly FakeProxmox[]) {
    const all = endpoints.length === 0 ? [new FakeProxmox()] : endpoints;
    this.proxmox = all[0] as FakeProxmox;
    this.collector = new ClusterCollector(createReader(all, this.clock), this.clock, () => 2_000);
  }

  get lists(): ReturnType<typeof healthyLists> {
    return this.proxmox.lists;
  }

  /** Advances the clock by two seconds and runs one round. */
  async round(): Promise<RoundResult> {
    await this.clock.advance(2_000);
    return this.collector.round();
  }

  get records(): FleetRecords {
    return this.collector.records;
  }

  get cluster(): Cluster {
    const [cluster] = this.records.clusters;
    if (cluster === undefined) throw new Error('the collector has no cluster record');
    return cluster;
  }

  section(name: SectionName): Section {
    return this.cluster.sections[name];
  }
}

/** Casts a list to mutable rows. */
export function rowsOf(list: unknown): Record<string, unknown>[] {
  return list as Record<string, unknown>[];
}

export function failure(
  code: ConstructorParameters<typeof HttpFailure>[0],
  message = 'simulated failure',
  httpStatus?: number,
): HttpFailure {
  return new HttpFailure(code, 'n1:8006', message, httpStatus === undefined ? {} : { httpStatus });
}
