import assert from 'node:assert/strict';
import { writeJournal } from '../../src/simulator/world/journal.ts';
import type { ReleaseName } from '../../src/simulator/world/release.ts';
import { SimulatedCluster } from '../support/alarmSimulation/simulatedCluster.ts';

/** The expected responses are those of Proxmox VE 9.2.11 with version 1.4.0 of its journal reader. */
describe("a simulated node's journal", () => {
  let cluster: SimulatedCluster;
  afterEach(() => cluster.dispose());

  /** Logs five lines, one in each second from `start`. */
  async function open(release: ReleaseName = '9.2') {
    cluster = new SimulatedCluster({ release, ha: 0 });
    const node = cluster.node(1);
    await cluster.run(5_000);
    const start = Math.floor(cluster.clock.now() / 1000);
    const line = (index: number) => ({ atMs: (start + index) * 1000 + 900, text: `probe[1]: line ${index}` });
    writeJournal(node, [0, 1, 2, 3, 4].map(line));
    await cluster.run(10_000);
    const read = async (query: string): Promise<string[]> => {
      const rows = (await cluster.operatorApi.get(`/nodes/${node.name}/journal?${query}`)) as string[];
      return rows.map((row) => (row.startsWith('s=') ? 'cursor' : row.replace(/^.*?: /, '')));
    };
    return { node, start, read };
  }

  it('returns the last entries before `until`, which is exclusive', async () => {
    const { start, read } = await open();
    assert.deepEqual(await read(`until=${start + 3}&lastentries=2`), [
      'cursor',
      'line 1',
      'line 2',
      'cursor',
    ]);
    assert.deepEqual(await read(`since=${start + 2}&until=${start + 3}`), ['cursor', 'line 2', 'cursor']);
  });

  it('returns one cursor for a time before its first entry', async () => {
    assert.deepEqual(await (await open()).read('until=1000&lastentries=2'), ['cursor']);
  });

  it('has a broken body if `since` is combined with `lastentries`, or is after the last entry', async () => {
    const { start, read } = await open();
    await assert.rejects(read(`since=${start}&lastentries=2`), { code: 'invalidJson' });
    await assert.rejects(read(`since=${start + 9_999}`), { code: 'invalidJson' });
  });

  it('returns everything for `lastentries=0`, but never its first entry for any other count', async () => {
    const { read } = await open();
    assert.equal((await read('lastentries=0')).length, (await read('lastentries=100000')).length + 1);
  });

  it('keeps earlier boots, and marks the end of one even if no later entry is selected', async () => {
    const { node, read } = await open();
    cluster.command((behavior, nowMs) => behavior.setNodePower(node.name, false, nowMs));
    await cluster.run(60_000);
    const until = Math.floor(cluster.clock.now() / 1000);
    cluster.command((behavior, nowMs) => behavior.setNodePower(node.name, true, nowMs));
    await cluster.run(90_000);
    assert.deepEqual(await read(`until=${until}&lastentries=1`), [
      'cursor',
      'line 4',
      '-- Reboot --',
      'cursor',
    ]);
  });

  it('rejects `priority` before Proxmox VE 9.2', async () => {
    await assert.rejects((await open('8.4')).read('lastentries=1&priority=0..4'), { httpStatus: 400 });
  });
});
