import assert from 'node:assert/strict';
import { partFrames } from '../../../src/aggregator/serve/stream/frames.ts';
import { EventStreamParser } from '../../../src/client/eventStream.ts';
import { emptyRecords, type FleetRecords, fleetPartSchema } from '../../../src/contract/model/fleet.ts';
import { fleetListNames } from '../../../src/contract/model/fleetLists.ts';
import { FleetStore } from '../../../src/domain/store/fleetStore.ts';
import { createRandom } from '../../../src/simulator/world/random.ts';
import {
  buildCluster,
  buildDelta,
  buildGuest,
  buildNode,
  buildResource,
  buildSnapshot,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { parseResponse } from '../../support/parseResponse.ts';

const position = { epoch: 'run', seq: 1 };

/** Builds a cluster in which every other guest is an HA resource. */
function clusterRecords(key: string, vmids: readonly number[], status = 'running'): FleetRecords {
  const own = { cluster: key };
  return {
    ...emptyRecords(),
    clusters: [buildCluster(key)],
    nodes: [buildNode('pve1', { ...own, id: `node:${key}/pve1` })],
    guests: vmids.map((vmid) => buildGuest(vmid, { ...own, id: `guest:${key}/${vmid}`, status })),
    resources: vmids
      .filter((vmid) => vmid % 2 === 0)
      .map((vmid) => buildResource(vmid, { ...own, id: `ha:${key}/vm:${vmid}` })),
  };
}

function joined(recordSets: Iterable<FleetRecords>): FleetRecords {
  const all = emptyRecords();
  for (const records of recordSets)
    for (const name of fleetListNames) (all[name] as unknown[]).push(...records[name]);
  return all;
}

function contents(store: FleetStore): unknown {
  return fleetListNames.map((name) => [...store.list(name)].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the parts of a cluster as a client parses them from the stream. */
function partsOf(key: string, records: FleetRecords) {
  const parts: ReturnType<typeof fleetPartSchema.parse>[] = [];
  const parser = new EventStreamParser(({ data }) =>
    parts.push(parseResponse(fleetPartSchema, JSON.parse(data))),
  );
  for (const frame of partFrames(position, key, records)) parser.push(frame.toString());
  return parts;
}

const range = (from: number, count: number): number[] => Array.from({ length: count }, (_, at) => from + at);

describe('a snapshot that is sent cluster by cluster', () => {
  it('produces the same data as a single snapshot, with any previous data and concurrent deltas', () => {
    for (let seed = 1; seed <= 15; seed += 1) {
      const { between } = createRandom(seed);
      const random = (below: number): number => between(0, below - 1);
      const store = new FleetStore();
      const before = ['a', 'b', 'c'].map((key) => clusterRecords(key, range(100 + random(5), random(300))));
      if (seed % 3 > 0)
        store.applySnapshot(buildSnapshot(joined(before), { epoch: 'run', seq: 0 }), builtAtMs);
      const keys = ['b', 'c', 'd'];
      const now = new Map(keys.map((key) => [key, clusterRecords(key, range(100 + random(5), random(500)))]));
      let seq = 1;
      const head = buildSnapshot(joined(now.values()), { epoch: 'run', seq });
      store.beginParts(head, builtAtMs);
      for (const key of keys) {
        // Before each cluster is sent, a random one changes, whether or not it was already sent.
        const changed = keys[random(keys.length)] ?? 'b';
        const gone = now.get(changed)?.guests.at(-1);
        const added = clusterRecords(changed, [900 + random(9)], 'stopped');
        const known = now.get(changed) as FleetRecords;
        const isKept = ({ id }: { readonly id: string }): boolean =>
          id !== gone?.id && ![...added.guests, ...added.resources].some((record) => record.id === id);
        now.set(changed, {
          ...known,
          guests: [...known.guests.filter(isKept), ...added.guests],
          resources: [...known.resources.filter(isKept), ...added.resources],
        });
        seq += 1;
        const upserted = { guests: added.guests, resources: added.resources };
        const removed = gone === undefined || added.guests[0]?.id === gone.id ? [] : [gone.id];
        const isNext = store.applyDelta(buildDelta(seq, upserted, removed, { epoch: 'run' }), builtAtMs);
        assert.equal(isNext, true);
        for (const part of partsOf(key, now.get(key) as FleetRecords)) {
          assert.equal(store.isComplete, false);
          store.applyPart(part);
        }
      }
      assert.equal(store.isComplete, true);
      const whole = new FleetStore();
      whole.applySnapshot(buildSnapshot(joined(now.values())), builtAtMs);
      assert.deepEqual(contents(store), contents(whole), `seed ${seed}`);
    }
  });

  it('shows a cluster only once all of its parts have arrived', () => {
    const store = new FleetStore();
    const records = clusterRecords('a', range(100, 450));
    store.beginParts(buildSnapshot(records), builtAtMs);
    const parts = partsOf('a', records);
    assert.ok(parts.length > 2);
    for (const part of parts) {
      assert.deepEqual([store.missingClusterCount > 0, store.list('clusters').size], [true, 0]);
      store.applyPart(part);
    }
    assert.deepEqual([store.missingClusterCount > 0, store.list('clusters').size], [false, 1]);
  });

  it('stops waiting for a removed cluster and drops its records', () => {
    const store = new FleetStore();
    const all = joined([clusterRecords('a', range(100, 3)), clusterRecords('b', range(200, 3))]);
    store.applySnapshot(buildSnapshot(all, { epoch: 'run', seq: 0 }), builtAtMs);
    store.beginParts(buildSnapshot(all, { epoch: 'run', seq: 1 }), builtAtMs);
    for (const part of partsOf('a', clusterRecords('a', range(100, 3)))) store.applyPart(part);
    assert.equal(store.isComplete, false);
    store.applyDelta(buildDelta(2, {}, ['cluster:b', 'guest:b/200'], { epoch: 'run' }), builtAtMs);
    assert.equal(store.isComplete, true);
    assert.deepEqual(
      [store.list('clusters').size, store.list('nodes').size, store.list('guests').size],
      [1, 1, 3],
    );
  });

  it('keeps the records of a cluster that a restarted server has not polled yet', () => {
    const store = new FleetStore();
    const records = clusterRecords('a', range(100, 10));
    store.applySnapshot(buildSnapshot(records, { epoch: 'first' }), builtAtMs);
    const unread = buildCluster('a', { freshness: { lastSuccessMs: null } });
    store.beginParts(buildSnapshot({ clusters: [unread] }, { epoch: 'run' }), builtAtMs);
    for (const part of partsOf('a', { ...emptyRecords(), clusters: [unread] })) store.applyPart(part);
    assert.deepEqual([store.isComplete, store.list('guests').size], [true, 10]);
    store.applyDelta(
      buildDelta(2, { clusters: records.clusters, guests: records.guests.slice(1) }, [], { epoch: 'run' }),
      builtAtMs,
    );
    assert.equal(store.list('guests').size, 9);
  });
});
