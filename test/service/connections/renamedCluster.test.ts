import assert from 'node:assert/strict';
import { eventually, serviceKey } from '../harness.ts';
import {
  startRollingUpdate,
  startWaitingRollingUpdate,
  waitForRollingState,
} from '../maintenance/waitingRollingUpdate.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe('a renamed cluster', () => {
  let service: TwoClusterService;
  beforeEach(async () => {
    service = await startTwoClusters();
  });
  afterEach(() => service.stop());

  const change = (cluster: string, settings: object) =>
    service.request(serviceKey, 'PATCH', '/intent/settings', { endpoints: [{ cluster, ...settings }] });
  const warnings = () =>
    service.opened.alarms
      .all()
      .filter(({ kind }) => kind === 'clusterRenamed')
      .map(({ id }) => id)
      .sort();

  it('is not listed as unwatched, unlike a cluster that has moved to another aggregator', async () => {
    const clusters = service.config.clusters?.flatMap((cluster) =>
      cluster.name === 'ours' ? { ...cluster, name: 'renamed' } : [],
    );
    await service.restart({ clusters });
    const read = async () =>
      (await service.request(serviceKey, 'GET', '/fleet/summary')).json().unwatchedClusters;
    assert.deepEqual(await eventually(read, (names) => !String(names).includes('ours')), ['zebra']);
  });

  for (const how of ['reload', 'restart'] as const)
    it(`warns about its guards after a ${how}, and refuses a second rolling update`, async () => {
      await change('ours', { protection: 'protected' });
      await startWaitingRollingUpdate(service, 'one');
      const clusters = service.config.clusters?.map((cluster) =>
        cluster.name === 'ours' ? { ...cluster, name: 'renamed' } : cluster,
      );
      await service[how]({ clusters });
      assert.deepEqual(
        await eventually(
          async () => warnings(),
          (ids) => ids.length > 0,
        ),
        ['clusterRenamed protection:ours', 'clusterRenamed run:one'],
      );
      await change('renamed', { allow_writes: true, protection: 'guarded' });
      const second = await startRollingUpdate(service, 'two', 'renamed', 'ours-n03');
      assert.equal(second.json().reason, 'rolling_update_active', second.text);

      await service.request(serviceKey, 'POST', '/rolling-updates/one/cancel');
      await waitForRollingState(service, 'one', 'cancelled');
      await service.reload({ clusters });
      await eventually(
        async () => warnings(),
        (ids) => ids.length === 0,
      );
    });
});
