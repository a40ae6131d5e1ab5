import assert from 'node:assert/strict';
import { buildRecords } from '../../../../../src/aggregator/collect/model/buildRecords.ts';
import {
  applyRound,
  emptyParts,
  type RoundResults,
} from '../../../../../src/aggregator/collect/model/clusterParts.ts';
import { diffRecords } from '../../../../../src/aggregator/collect/model/diff.ts';
import type { CachedLocalResources } from '../../../../../src/aggregator/collect/model/localResourceRecords.ts';
import {
  emptyMetadata,
  type RecordInputs,
} from '../../../../../src/aggregator/collect/model/recordInputs.ts';
import { emptyRecords, type FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import { fleetListNames } from '../../../../../src/contract/model/fleetLists.ts';
import type { Replica } from '../../../../../src/contract/model/storage/replication.ts';
import { type ParsedLists, type PveListName, readPveList } from '../../../../../src/pve/clusterLists.ts';
import { createRandom, type Random } from '../../../../../src/simulator/world/random.ts';
import { buildReplica } from '../../../../support/fleetBuilders.ts';

type Row = Record<string, unknown>;

/** The Proxmox lists of a small cluster that changes randomly between rounds. */
class World {
  readonly lists: Partial<Record<PveListName, Row[]>>;
  readonly localResources = new Map<number, CachedLocalResources>();
  replicas: ReadonlyMap<number, readonly Replica[]> | null = null;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
    const vmids = Array.from({ length: 12 }, (_, index) => 100 + index);
    for (const vmid of vmids.slice(0, 8)) this.#readLocalResources(vmid);
    this.lists = {
      status: [
        { type: 'cluster', name: 'prod', quorate: 1, nodes: 2, version: 3 },
        { type: 'node', name: 'pve1', online: 1, local: 1, ip: '10.0.0.1' },
        { type: 'node', name: 'pve2', online: 1, ip: '10.0.0.2' },
      ],
      resources: [
        { type: 'node', node: 'pve1', status: 'online', cpu: 0.5 },
        { type: 'storage', storage: 'nas', node: 'pve1', shared: 1, status: 'available' },
        ...vmids.map((vmid) => this.#guest(vmid)),
      ],
      haStatus: [
        { id: 'quorum', type: 'quorum', node: 'pve1', status: 'OK', quorate: 1 },
        ...vmids.filter((vmid) => vmid % 3 === 0).map((vmid) => this.#service(vmid)),
      ],
      haResources: vmids.filter((vmid) => vmid % 3 === 0).map((vmid) => ({ sid: `vm:${vmid}`, type: 'vm' })),
      haGroups: [{ group: 'g', nodes: 'pve1', nofailback: 0 }],
    };
  }

  /** Picks a random choice, which may be `undefined` for a missing field. */
  readonly #pick = <T>(choices: readonly T[]): T => choices[this.#random.between(0, choices.length - 1)] as T;

  #guest(vmid: number): Row {
    const { next } = this.#random;
    const pick = this.#pick;
    return {
      type: vmid % 4 === 0 ? 'lxc' : 'qemu',
      vmid,
      name: `guest-${vmid}`,
      node: pick(['pve1', 'pve2']),
      status: 'running',
      cpu: next(),
      mem: 4e9 * next(),
      maxmem: 8e9,
      maxcpu: 2,
      tags: pick([undefined, '', 'a', 'a;b', 'b a']),
      ...(vmid % 3 === 0 ? { hastate: 'started' } : {}),
    };
  }

  #service(vmid: number): Row {
    const sid = `vm:${vmid}`;
    return { id: `service:${sid}`, type: 'service', sid, node: 'pve1', state: 'started', group: 'g' };
  }

  #readLocalResources(vmid: number): void {
    const storages = [{ name: 'nas', use: 'disk', markedShared: this.#random.next() < 0.5 } as const];
    const value = { storages, hostDevices: [], hostPaths: [], isLinkedClone: false, hasSnapshot: false };
    this.localResources.set(vmid, { value, readAtMs: this.#random.between(1, 9) });
  }

  /** Applies one random change. */
  change(): void {
    const { next, shuffle, between } = this.#random;
    const pick = this.#pick;
    const { resources = [], haStatus = [], haResources = [], haGroups = [] } = this.lists;
    const guest = pick(resources.filter(({ type }) => type === 'qemu' || type === 'lxc'));
    const changes: (() => void)[] = [
      () => Object.assign(guest, { cpu: next(), mem: 8e9 * next() }),
      () => Object.assign(guest, { tags: pick(['', 'a', 'a;b', ';']), pool: pick([undefined, 'p']) }),
      () =>
        Object.assign(guest, {
          status: pick(['running', 'stopped', 'unknown']),
          name: pick(['x', undefined]),
        }),
      () => Object.assign(guest, { template: pick([0, 1]), lock: pick(['backup', undefined]), maxdisk: 5 }),
      () => Object.assign(guest, { hastate: pick(['started', 'error', undefined]) }),
      () => Object.assign(guest, { node: pick(['pve1', 'pve2']), type: pick(['qemu', 'lxc']) }),
      () => resources.splice(resources.indexOf(guest), 1),
      () => resources.push(this.#guest(between(100, 130))),
      () => resources.splice(0, resources.length, ...shuffle(resources)),
      () => Object.assign(pick(resources.filter(({ type }) => type === 'storage')), { shared: pick([0, 1]) }),
      () =>
        Object.assign(pick(haStatus), {
          state: pick(['started', 'error', 'fence']),
          group: pick(['g', 'h']),
        }),
      () => haStatus.push(this.#service(between(100, 130))),
      () => haStatus.length > 2 && haStatus.pop(),
      () => haResources.length > 1 && haResources.pop(),
      () =>
        Object.assign(pick(haResources), { state: pick(['started', 'stopped', undefined]), comment: 'c' }),
      () => Object.assign(pick(haGroups), { nofailback: pick([0, 1]) }),
      () => this.#readLocalResources(Number(guest.vmid)),
      () => this.localResources.delete(Number(guest.vmid)),
      () => {
        this.replicas = new Map([[Number(guest.vmid), [buildReplica('pve2')]]]);
      },
      // A malformed row.
      () => haResources.push({}),
    ];
    pick(changes)();
  }
}

/** Returns a copy whose objects cannot be reused, but which keeps the values that carry over on purpose. */
function withoutReusableObjects(records: FleetRecords): FleetRecords {
  const copy = structuredClone(records);
  return { ...copy, guests: copy.guests.map((guest) => ({ ...guest, maxDiskBytes: -1 })) };
}

/** Returns the IDs of the records that differ. */
function changesBetween(before: FleetRecords, after: FleetRecords): string[] {
  return fleetListNames.flatMap((name) => {
    const old = new Map<string, unknown>(before[name].map((record) => [record.id, record]));
    return after[name].flatMap((record) => {
      try {
        assert.deepEqual(old.get(record.id), record);
        return [];
      } catch {
        return [record.id];
      }
    });
  });
}

describe('reused records', () => {
  it('equal rebuilt records, and the delta contains exactly the differences', () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const random = createRandom(seed);
      const world = new World(random);
      const known: { [Name in PveListName]?: ParsedLists[Name] } = {};
      let parts = emptyParts;
      let records = emptyRecords();
      for (let round = 1; round <= 30; round += 1) {
        const results: Record<string, unknown> = {};
        for (const name of ['status', 'resources', 'haStatus', 'haResources', 'haGroups'] as const) {
          const list = readPveList(name, structuredClone(world.lists[name]), known[name]);
          assert.ok(list);
          Object.assign(known, { [name]: list.parsed });
          results[name] = list;
        }
        parts = applyRound(parts, results as RoundResults, round);
        const context: RecordInputs = {
          key: 'prod',
          nowMs: round,
          pveVersion: '9.2',
          views: [],
          endpoints: [],
          freshness: {
            lastSuccessMs: 1,
            lastAttemptMs: 1,
            consecutiveFailures: 0,
            intervalMs: 1,
            error: null,
          },
          duplicateOf: null,
          metadata: emptyMetadata,
          localResources: { entries: world.localResources, replicas: world.replicas },
        };
        const rebuilt = buildRecords(parts, context, withoutReusableObjects(records));
        const next = buildRecords(parts, context, records);
        assert.deepEqual(next, rebuilt, `seed ${seed}, round ${round}`);
        const { upserted } = diffRecords(records, next) ?? { upserted: emptyRecords() };
        const announced = fleetListNames.flatMap((name) => upserted[name].map(({ id }) => id));
        assert.deepEqual(announced.sort(), changesBetween(records, next).sort());
        records = next;
        for (let count = random.between(0, 2); count > 0; count -= 1) world.change();
      }
    }
  });

  it('are the same objects if nothing changed', () => {
    const world = new World(createRandom(1));
    const read = (before?: ParsedLists['resources']) =>
      readPveList('resources', world.lists.resources, before);
    const first = read();
    assert.ok(first);
    const context = {
      key: 'prod',
      localResources: { entries: new Map(), replicas: null },
      metadata: emptyMetadata,
      endpoints: [],
      views: [],
    } as never;
    const build = (list: typeof first, known: FleetRecords): FleetRecords =>
      buildRecords(applyRound(emptyParts, { resources: list }, 1), context, known);
    const before = build(first, emptyRecords());
    const again = read(first.parsed);
    assert.ok(again);
    const after = build(again, before);
    assert.ok(
      after.guests.length > 0 && after.guests.every((guest, index) => guest === before.guests[index]),
    );
    assert.equal(after.resources, before.resources);
  });
});
