import assert from 'node:assert/strict';
import type { ApplyJob } from '../../../../src/aggregator/plugin/changes/branchChanges.ts';
import { MergeWatcher } from '../../../../src/aggregator/plugin/changes/mergeWatcher.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const lost = {
  op: 'delete',
  status: 'failed',
  message: 'Deleted VM ChangeDiff does not contain a Proxmox VMID.',
};
const job = (id: number, state: string, results: ApplyJob['per_vm_results']): ApplyJob => ({
  id,
  state,
  run_uuid: `run-${id}`,
  user: null,
  branch_id: 7,
  branch_name: 'cleanup',
  per_vm_results: results,
});

function watching(earlier: ApplyJob[] = []) {
  const clock = new FakeClock();
  const state = { jobs: [...earlier] as ApplyJob[] | null, filed: [] as string[], reads: 0 };
  const readJobs = async (): Promise<ApplyJob[]> => {
    state.reads += 1;
    return state.jobs ?? Promise.reject(new Error('NetBox is down'));
  };
  const deletions = ['a', 'b'].map((name) => ({
    name,
    createRequest: async () => void state.filed.push(name),
  }));
  new MergeWatcher({ clock, logger: nullLogger, readJobs }).watch(7, deletions, earlier);
  return { clock, state };
}

describe('the watcher of a branch with deletions', () => {
  it('files, once, only the deletions that the plugin permitted and then lost', async () => {
    const { clock, state } = watching();
    for (const jobs of [null, [job(1, 'running', {})]]) {
      state.jobs = jobs;
      await clock.advance(60_000);
    }
    assert.deepEqual(state.filed, []);
    state.jobs = [
      job(1, 'partial', { a: lost, b: { op: 'delete', status: 'skipped', message: 'permission denied' } }),
    ];
    await clock.advance(60_000);
    assert.deepEqual(state.filed, ['a']);
  });

  it('ignores an earlier merge of the branch, and stops when no merge follows', async () => {
    const { clock, state } = watching([job(1, 'failed', { a: lost })]);
    await clock.advance(11 * 60_000);
    const { reads } = state;
    await clock.advance(60_000);
    assert.deepEqual([state.filed, state.reads], [[], reads]);
  });
});
