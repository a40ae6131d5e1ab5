import assert from 'node:assert/strict';
import { readPveList } from '../../../src/pve/clusterLists.ts';
import type { PveResources } from '../../../src/pve/clusterResources.ts';

const guest = (vmid: number, change: object = {}) => ({
  type: 'qemu',
  id: `qemu/${vmid}`,
  vmid,
  node: 'pve1',
  name: `vm${vmid}`,
  status: 'running',
  cpu: 0.25,
  uptime: 100,
  ...change,
});
const node = { type: 'node', id: 'node/pve1', node: 'pve1', status: 'online', uptime: 5 };

const readResources = (rows: readonly unknown[], before?: PveResources): PveResources => {
  const list = readPveList('resources', rows, before);
  assert.ok(list !== null);
  return list.parsed;
};

describe('a Proxmox list response', () => {
  it('keeps the raw rows beside the parsed ones and counts invalid rows', () => {
    const rows = [guest(100, { 'cgroup-mode': 2 }), null, { type: 'qemu', vmid: 'x' }, 7];
    const list = readPveList('resources', rows);
    assert.deepEqual(list?.rows, [rows[0], rows[2]]);
    assert.equal(list?.malformed, 2);
    const { guests, untypedCount } = list?.parsed ?? readResources([]);
    assert.deepEqual([guests.rows.map(({ vmid }) => vmid), guests.dropped, untypedCount], [[100], 1, 2]);
  });

  it('is rejected in the wrong format, and a single object becomes a list of one', () => {
    assert.equal(readPveList('status', { name: 'pve1' }), null);
    assert.equal(readPveList('version', []), null);
    assert.equal(readPveList('version', { version: '9.1.4' })?.parsed.rows[0]?.version, '9.1.4');
  });

  it('reuses unchanged row objects regardless of their order', () => {
    const first = readResources([guest(100), guest(101), guest(102), node]);
    const [a, b, c] = first.guests.rows;
    // Only unused fields changed.
    const same = readResources([guest(100, { uptime: 105 }), guest(101), guest(102), node], first);
    assert.equal(same.guests, first.guests);
    assert.equal(same.nodes, first.nodes);
    assert.equal(readResources([guest(102), node, guest(100), guest(101)], same).guests, first.guests);
    const next = readResources([guest(102), guest(100, { status: 'stopped' }), guest(101), node], same);
    assert.notEqual(next.guests, first.guests);
    assert.notEqual(next.guests.rows[0], a);
    assert.equal(next.guests.rows[0]?.status, 'stopped');
    assert.deepEqual(next.guests.rows.slice(1), [b, c]);
    assert.equal(next.guests.rows[2], c);
  });

  it("reuses a guest's row while its load stays within two steps", () => {
    const load = (cpu: number, mem: number) => [guest(100, { cpu, mem, maxmem: 1000 }), node];
    const first = readResources(load(0.2512, 503));
    assert.deepEqual([first.guests.rows[0]?.cpu, first.guests.rows[0]?.mem], [0.25, 500]);
    const same = readResources(load(0.2688, 519), first);
    assert.equal(same.guests, first.guests);
    const next = readResources(load(0.2701, 519), same);
    assert.deepEqual([next.guests.rows[0]?.cpu, next.guests.rows[0]?.mem], [0.27, 500]);
    assert.equal(readResources(load(0, 509), next).guests.rows[0]?.cpu, 0);
  });

  it('keeps the previous order when rows are added or removed, and keeps duplicate keys', () => {
    const first = readResources([guest(100), guest(101), guest(102), node]);
    const next = readResources([guest(103), guest(102), guest(100), node], first);
    const numbersOf = ({ guests }: PveResources) => guests.rows.map(({ vmid }) => vmid);
    assert.deepEqual(numbersOf(next), [100, 102, 103]);
    assert.equal(next.guests.rows[1], first.guests.rows[2]);
    const twice = readResources([guest(102), guest(103), guest(102, { node: 'pve2' }), node], next);
    assert.deepEqual(numbersOf(twice), [102, 103, 102]);
    assert.deepEqual(twice.guests.rows[2]?.node, 'pve2');
  });

  it('has the same content as a fresh parse after any sequence of responses', () => {
    let seed = 11;
    const upTo = (limit: number): number => {
      seed = (seed * 16_807) % 2_147_483_647;
      return seed % limit;
    };
    let sent = Array.from({ length: 12 }, (_, index) => guest(100 + index));
    let known = readResources(sent);
    for (let step = 0; step < 500; step += 1) {
      const turn = upTo(8);
      if (turn === 0) sent = sent.filter((_, index) => index !== upTo(sent.length));
      if (turn === 1) sent = [...sent, guest(100 + upTo(40))];
      if (turn === 2)
        sent = sent.map((row) => (upTo(4) === 0 ? guest(row.vmid, { name: `n${upTo(3)}` }) : row));
      sent = sent
        .map((row) => [upTo(1_000), row] as const)
        .sort(([a], [b]) => a - b)
        .map(([, row]) => row);
      const before = known.guests.rows;
      known = readResources(sent, known);
      const texts = (rows: readonly object[]): string[] => rows.map((row) => JSON.stringify(row)).sort();
      assert.deepEqual(texts(known.guests.rows), texts(readResources(sent).guests.rows), `step ${step}`);
      if (turn > 2 && new Set(sent.map(({ vmid }) => vmid)).size === sent.length)
        assert.equal(known.guests.rows, before, `nothing changed in step ${step}`);
    }
  });
});
