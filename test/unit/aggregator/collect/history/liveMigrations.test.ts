import assert from 'node:assert/strict';
import { createMemoryHistory } from '../../../../../src/aggregator/collect/history/memoryHistory.ts';
import { readHistory } from '../../../../../src/aggregator/collect/history/readHistory.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

describe('a live migration in the history', () => {
  const clock = new FakeClock();
  const task = (type: string, node: string, startSeconds: number, endSeconds: number, status = 'OK') => ({
    upid: `UPID:${node}:1:1:${startSeconds}:${type}:100:root@pam:`,
    type,
    node,
    status,
    vmid: 100,
    user: 'root@pam',
    startMs: clock.now() + startSeconds * 1000,
    endMs: clock.now() + endSeconds * 1000,
  });
  async function list(tasks: ReturnType<typeof task>[], node?: string) {
    const store = createMemoryHistory(100, clock);
    await store.saveTasks('prod', tasks);
    const { events } = await readHistory(
      { store, journal: null, findActors: async () => new Map() },
      { clusters: null, node },
    );
    return events.map((event) => [event.detail, event.node, event.targetNode].join(' ').trim());
  }
  const start = task('qmstart', 'pve2', 1, 3);

  it('is one entry with both nodes, whether it succeeds or fails', async () => {
    assert.deepEqual(await list([task('qmigrate', 'pve1', 0, 9), start]), ['qmigrate pve1 pve2']);
    const failed = [
      task('qmigrate', 'pve1', 0, 9, 'migration problems'),
      start,
      task('qmstop', 'pve2', 9, 9),
    ];
    assert.deepEqual(await list(failed), ['qmigrate pve1 pve2']);
  });

  it('is not shown as a start on its target', async () => {
    assert.deepEqual(await list([task('qmigrate', 'pve1', 0, 9), start], 'pve2'), []);
  });

  it('hides no start after an offline migration or a failure of the source', async () => {
    for (const migration of [
      task('qmigrate', 'pve1', 0, 1),
      task('qmigrate', 'pve1', 0, 600, 'unexpected status'),
    ])
      assert.deepEqual(await list([migration, start]), ['qmstart pve2', 'qmigrate pve1']);
  });
});
