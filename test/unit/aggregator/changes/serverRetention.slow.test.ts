import assert from 'node:assert/strict';
import { dayMs, minuteMs } from '../../../../src/base/units.ts';
import type { ReclaimableSpace } from '../../../../src/contract/intent/reclaimableSpace.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { addDailyBackups, previewRetention } from '../../../support/alarmLifecycle/retention.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { deleteBackups } from '../../../support/alarmLifecycle/steps.ts';

describe('retention on a backup server', () => {
  const job = 'nightly';
  let site: Site;
  beforeEach(() => {
    site = new Site({ nodes: 1, guests: 3 });
    site.actualState.backupJobs = [
      {
        id: job,
        storage: 'pbs',
        vmids: [100, 101],
        schedule: '02:00',
        retention: 'keep-all=1',
        nextRunMs: site.clock.now() + dayMs,
      },
    ];
  });
  afterEach(() => site.dispose());

  async function start(...steps: Step[]): Promise<void> {
    await perform(site, [...[100, 101, 102].map((vmid) => deleteBackups(vmid)), ...steps]);
    await site.start();
    await site.run(minuteMs);
    await enableWrites(site);
  }
  const daily = (vmid: number, days: number) => addDailyBackups(vmid, days, { storage: 'pbs' });
  const preview = () => previewRetention(site, { job, retention: 'keep-last=2' });
  const thin = () =>
    site.request<ReclaimableSpace>('GET', '/intent/clusters/sim/storages/pbs/reclaimable?thin=keep-last%3D1');

  it("is previewed beside another owner's group, also for thinning", async () => {
    await start(daily(100, 4), daily(102, 4));
    site.storage('pbs').foreignVmids = [102];
    assert.partialDeepStrictEqual(await preview(), { blocker: null, guests: [{ vmid: 100, removed: 3 }] });
    const { thinned, notes } = await thin();
    assert.partialDeepStrictEqual(thinned, [
      { vmid: 100, removed: 3 },
      { vmid: 102, removed: 0 },
    ]);
    assert.match(notes.join(), /102/);
  });

  it('is refused if the server denies pruning', async () => {
    await start(daily(100, 4));
    site.storage('pbs').deniesPruning = true;
    assert.equal((await preview()).blocker?.code, 'retention_unknown');
    assert.match((await thin()).notes.join(), /Datastore\.Prune/);
  });
});
