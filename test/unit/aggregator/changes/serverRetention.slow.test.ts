import assert from 'node:assert/strict';
import { dayMs, minuteMs } from '../../../../src/base/units.ts';
import type { Attention } from '../../../../src/contract/alarms/attentionRoutes.ts';
import type { ReclaimableSpace } from '../../../../src/contract/intent/reclaimableSpace.ts';
import { addBackupServers, onMain } from '../../../support/alarmLifecycle/backupServerSteps.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { addDailyBackups, previewRetention } from '../../../support/alarmLifecycle/retention.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { deleteBackups, fill } from '../../../support/alarmLifecycle/steps.ts';
import { administer } from '../../../support/refusals/storageSteps.ts';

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
    await start(daily(102, 4));
    const backUp = administer((admin) => admin.backUp(100, { storage: 'pbs' }));
    await perform(site, [backUp, backUp, backUp, backUp]);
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

  const pruneJob = (fields: object): Step[] => [
    addBackupServers,
    onMain((_server, own) => Object.assign(own, fields)),
  ];
  const keepWeekly: Step = ({ actualState: { volumes } }) => {
    for (const [index, volume] of volumes.listByStorage('sim-n01', 'pbs').entries())
      if (index > 14 && index % 7 !== 0) volumes.free(volume);
  };
  for (const [title, steps, isReported] of [
    ['with a prune job', [daily(100, 60), ...pruneJob({})], false],
    ['with a disabled prune job', pruneJob({ isDisabled: true }), true],
    ['with a prune job without rules', pruneJob({ prune: {} }), true],
    ['that prunes another namespace', pruneJob({ prune: { ns: 'other', 'keep-last': 1 } }), true],
    ['that is not monitored and has every backup', [daily(100, 60)], true],
    ['that is not monitored and has a month of backups', [daily(100, 30)], false],
    ['that is not monitored and has thinned backups', [daily(100, 60), keepWeekly], false],
  ] as const)
    it(`is ${isReported ? '' : 'not '}reported as missing on a filling server ${title}`, async () => {
      await start(...steps, fill('pbs', 0.97));
      const { items } = await site.request<Attention>('GET', '/fleet/attention');
      assert.equal(
        items.some(({ kind }) => kind === 'jobKeepsAll'),
        isReported,
      );
    });

  const setStorage =
    (fields: object): Step =>
    () =>
      void Object.assign(site.storage('pbs'), fields);
  for (const [title, steps, isProposed] of [
    ['is empty and not monitored', [], true],
    ['has a prune job', pruneJob({}), false],
    ['has a prune job without rules', pruneJob({ prune: {} }), true],
    ['denies pruning', [daily(100, 1), setStorage({ deniesPruning: true })], false],
    [
      "shows another owner's group",
      [daily(100, 1), daily(101, 1), setStorage({ foreignVmids: [100] })],
      true,
    ],
  ] as const)
    it(`is ${isProposed ? '' : 'not '}proposed and estimated if the server ${title}`, async () => {
      delete site.storage('pbs').configuration['prune-backups'];
      await start(...steps);
      const {
        retention,
        estimated_bytes: bytes,
        blocker,
      } = await previewRetention(site, { create: { storage: 'pbs', schedule: '03:00' }, vmids: [102] });
      assert.deepEqual([retention !== 'keep-all=1', bytes !== null, blocker], [isProposed, isProposed, null]);
    });
});
