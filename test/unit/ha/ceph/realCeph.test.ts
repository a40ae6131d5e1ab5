import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { cephIoOf } from '../../../../src/ha/ceph/cephIo.ts';
import { pgsPerPool, readCeph } from '../../../support/fakeCeph.ts';

/**
 * A recording of Ceph 16.2.15 with six hosts and monitors on the first three. In each state, the daemons of some hosts
 * were stopped, and a new client wrote one object to every placement group of every pool.
 */
interface Recording {
  readonly osds: string[];
  readonly rules: Record<string, string>;
  readonly pools: Record<string, [rule: string, size: number, minSize: number]>;
  readonly states: {
    readonly name: string;
    readonly down: number[];
    readonly out: number[];
    readonly pgs: Record<string, number>;
    /** By health check and pool: the number of placement groups in the check's details. */
    readonly listedPgs: Record<string, Record<string, number>>;
    /** By stopped hosts: the completed writes of each pool, or `null` if the pool did not exist. */
    readonly written: Record<string, (number | null)[]>;
  }[];
}

const recording: Recording = JSON.parse(readFileSync(new URL('realCeph.json', import.meta.url), 'utf8'));
const pools = Object.entries(recording.pools).map(([name, [rule, size, minSize]]) => ({
  name,
  rule,
  size,
  minSize,
}));

async function replay(): Promise<{ label: string; predicted: string; chance: number; actual: string }[]> {
  const results = [];
  for (const { name, down, out, pgs, listedPgs, written } of recording.states) {
    const details = (counts: Record<string, number>): string[] =>
      pools.flatMap((pool, index) =>
        Array.from({ length: counts[pool.name] ?? 0 }, (_, pg) => `pg ${index + 1}.${pg} is`),
      );
    const ceph = await readCeph({
      nodes: [1, 2, 3, 4, 5, 6].map((index) => `pve${index}`),
      osds: recording.osds,
      rules: recording.rules,
      storages: pools.map((pool) => ({ storage: pool.name, type: 'rbd', pool: pool.name })),
      checks: Object.fromEntries(
        Object.entries(listedPgs).map(([code, counts]) => [code, { details: details(counts) }]),
      ),
      pools,
      down,
      out,
      pgs,
    });
    for (const [hosts, counts] of Object.entries(written))
      for (const storage of ceph.storages) {
        const count = counts[pools.findIndex((pool) => pool.name === storage.name)] ?? null;
        if (count === null) continue;
        const { io, blockChance } = cephIoOf(ceph).afterFailure(storage, new Set(hosts.split(' ')));
        results.push({
          label: `${name}: ${storage.name} without ${hosts}`,
          predicted: blockChance === undefined ? io : 'byChance',
          chance: blockChance ?? 0,
          actual: count === pgsPerPool ? 'continues' : 'blocks',
        });
      }
  }
  return results;
}

describe('predictions against a real Ceph cluster', () => {
  let results: Awaited<ReturnType<typeof replay>>;
  before(async () => {
    results = await replay();
  });
  const labels = (predicted: string, actual: string): string[] =>
    results.filter((row) => row.predicted === predicted && row.actual === actual).map(({ label }) => label);

  it('never promises I/O where writes hung', () => {
    assert.deepEqual(labels('continues', 'blocks'), []);
    assert.equal(labels('continues', 'continues').length, 57);
  });

  it('is certain of a block only where writes hung', () => {
    assert.deepEqual(labels('blocks', 'continues'), []);
    assert.equal(labels('blocks', 'blocks').length, 35);
  });

  it('estimates how often the placement lets writes complete', () => {
    const byChance = results.filter(({ predicted }) => predicted === 'byChance');
    assert.ok(byChance.every(({ chance }) => chance > 0.5));
    assert.deepEqual([labels('byChance', 'continues').length, labels('byChance', 'blocks').length], [2, 22]);
    assert.equal(Math.round(byChance.reduce((sum, { chance }) => sum + 1 - chance, 0)), 2);
  });

  it('is otherwise undecided only during recovery, where some pools blocked and others did not', () => {
    const undecided = results.filter(
      ({ predicted }) => !['continues', 'blocks', 'byChance'].includes(predicted),
    );
    assert.ok(undecided.every(({ label }) => label.startsWith('pve6 is back')));
    assert.deepEqual([labels('unsafe', 'continues').length, labels('unsafe', 'blocks').length], [6, 2]);
  });
});
