import { CephPoller } from '../../src/aggregator/collect/ceph/cephPoller.ts';
import { emptyRecords, type FleetRecords } from '../../src/contract/model/fleet.ts';
import type { Ceph } from '../../src/contract/model/storage/ceph.ts';
import { HttpFailure } from '../../src/http/httpFailure.ts';
import { FakeClock } from './fakeClock.ts';
import { buildCluster, buildNode, buildStorage } from './fleetBuilders.ts';

/** Proxmox's Ceph routes for a described layout, and a poller that reads them. */

export interface FakePool {
  readonly name: string;
  readonly rule?: string;
  readonly size?: number;
  readonly minSize?: number;
  readonly pgCount?: number;
  readonly application?: string;
}

export interface FakeCheck {
  readonly severity?: string;
  readonly message?: string;
  readonly muted?: boolean;
  readonly details?: readonly string[];
}

/** By default: three nodes with a monitor and an OSD each, and a clean pool `vms` behind the storage `ceph`. */
export interface FakeLayout {
  readonly nodes?: readonly string[];
  readonly offline?: readonly string[];
  readonly monitors?: readonly string[];
  readonly quorum?: readonly string[];
  /** Each OSD as `rack host class`. Its index is its ID. */
  readonly osds?: readonly string[];
  readonly down?: readonly number[];
  readonly out?: readonly number[];
  /** The steps of further rules, separated by semicolons. */
  readonly rules?: Readonly<Record<string, string>>;
  /** A pool's ID is its index plus 1. */
  readonly pools?: readonly FakePool[];
  readonly pgs?: Readonly<Record<string, number>>;
  readonly checks?: Readonly<Record<string, FakeCheck>>;
  readonly hasManager?: boolean;
  /** The rows of `/storage`. */
  readonly storages?: readonly Readonly<Record<string, string>>[];
  /** Replaces the response to paths that end with a key. An `Error` is thrown, and a promise is awaited. */
  readonly responses?: Readonly<Record<string, unknown>>;
}

export const pgsPerPool = 32;
const threeNodes = ['pve1', 'pve2', 'pve3'];
const defaultStorages = [{ storage: 'ceph', type: 'rbd', pool: 'vms' }];

/** Returns the error for a response with this status. */
export function httpError(httpStatus: number, message: string): HttpFailure {
  return new HttpFailure(httpStatus === 403 ? 'forbidden' : 'httpError', 'pve1:8006', message, {
    httpStatus,
  });
}

/** Returns Proxmox's responses for a layout, by the end of their paths. */
export function responsesOf(layout: FakeLayout): Record<string, unknown> {
  const { nodes = threeNodes, monitors = threeNodes, down = [], out = [], checks = {} } = layout;
  const { osds = nodes.map((node) => `rack1 ${node} ssd`), pools = [{ name: 'vms' }] } = layout;
  const rows = osds.map((text, id) => {
    const [rack = '', host = '', device_class] = text.split(' ');
    const state = { status: down.includes(id) ? 'down' : 'up', in: out.includes(id) ? 0 : 1 };
    return { rack, host, osd: { id, name: `osd.${id}`, type: 'osd', device_class, ...state } };
  });
  const buckets = (type: 'rack' | 'host', members: typeof rows): unknown[] =>
    [...new Set(members.map((row) => row[type]))].map((name) => {
      const bucketRows = members.filter((row) => row[type] === name);
      return {
        id: -1,
        type,
        name,
        children: type === 'rack' ? buckets('host', bucketRows) : bucketRows.map(({ osd }) => osd),
      };
    });
  const rules = { replicated_rule: 'take default; chooseleaf firstn 0 type host; emit', ...layout.rules };
  const severities = Object.values(checks).map(({ severity = 'HEALTH_WARN' }) => severity);
  return {
    '/ceph/status': {
      health: {
        status: severities.sort()[0] ?? 'HEALTH_OK',
        checks: Object.fromEntries(
          Object.entries(checks).map(
            ([code, { severity = 'HEALTH_WARN', message = code, muted, details }]) => [
              code,
              { severity, muted, summary: { message }, detail: details?.map((line) => ({ message: line })) },
            ],
          ),
        ),
      },
      quorum_names: layout.quorum ?? monitors,
      monmap: { mons: monitors.map((name, index) => ({ name, addr: `10.9.0.${index + 1}:6789/0` })) },
      mgrmap: { available: layout.hasManager ?? true },
      osdmap: {
        num_osds: osds.length,
        num_up_osds: osds.length - down.length,
        num_in_osds: osds.length - out.length,
      },
      pgmap: {
        pgs_by_state: Object.entries(layout.pgs ?? { 'active+clean': pools.length * pgsPerPool }).map(
          ([state_name, count]) => ({ state_name, count }),
        ),
      },
    },
    '/ceph/osd': {
      root: { children: [{ id: -1, name: 'default', type: 'root', children: buckets('rack', rows) }] },
    },
    '/ceph/mon': monitors.map((name) => ({ name, host: name })),
    '/ceph/pool': pools.map(
      (
        { name, rule = 'replicated_rule', size = 3, minSize = 2, pgCount = pgsPerPool, application = 'rbd' },
        index,
      ) => ({
        pool: index + 1,
        pool_name: name,
        type: rule.startsWith('ec') ? 'erasure' : 'replicated',
        size,
        min_size: minSize,
        pg_num: pgCount,
        crush_rule_name: rule,
        application_metadata: { [application]: {} },
      }),
    ),
    '/ceph/crush': Object.entries(rules)
      .map(([name, steps]) => `rule ${name} {\n\tid 0\n\tstep ${steps.replaceAll('; ', '\n\tstep ')}\n}\n`)
      .join(''),
    '/storage': layout.storages ?? defaultStorages,
  };
}

/** A {@link CephPoller} on a fake clock. Assign `layout` to change the cluster. */
export class FakeCeph {
  readonly clock = new FakeClock();
  readonly requests: string[] = [];
  readonly poller = new CephPoller({
    clock: this.clock,
    get: (path) => this.#get(path),
    changed: () => undefined,
  });
  layout: FakeLayout;
  cluster = buildCluster();

  constructor(layout: FakeLayout = {}) {
    this.layout = layout;
  }

  get record(): Ceph {
    const { record } = this.poller;
    if (record === null) throw new Error('the cluster has no Ceph record');
    return record;
  }

  /** Does what a polling round does, and resolves when the reads that it starts have ended. */
  round(): Promise<void> {
    this.poller.observe(this.#records(), 'endpoint');
    return this.poller.poll();
  }

  /** Runs a round every five seconds. */
  async run(seconds: number): Promise<void> {
    for (let elapsed = 0; elapsed < seconds; elapsed += 5) {
      void this.round();
      await this.clock.advance(5_000);
    }
  }

  #records(): FleetRecords {
    const { nodes = threeNodes, offline = [], storages = defaultStorages } = this.layout;
    return {
      ...emptyRecords(),
      clusters: [this.cluster],
      nodes: nodes.map((name) => buildNode(name, { online: !offline.includes(name) })),
      storages: storages.map(({ storage = '', type = null }) =>
        buildStorage(storage, { node: null, type, content: [type === 'cephfs' ? 'iso' : 'images'] }),
      ),
    };
  }

  async #get(path: string): Promise<unknown> {
    this.requests.push(path);
    const responses = [
      ...Object.entries(this.layout.responses ?? {}),
      ...Object.entries(responsesOf(this.layout)),
    ];
    const response =
      responses.find(([suffix]) => path.endsWith(suffix))?.[1] ?? httpError(501, 'not implemented');
    if (response instanceof Error) throw response;
    return response;
  }
}

/** Returns the record that the aggregator builds for a layout. */
export async function readCeph(layout: FakeLayout = {}): Promise<Ceph> {
  const ceph = new FakeCeph(layout);
  await ceph.round();
  return ceph.record;
}
