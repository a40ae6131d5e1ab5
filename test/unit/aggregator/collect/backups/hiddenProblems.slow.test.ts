import assert from 'node:assert/strict';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import { minuteMs, operate, restartAggregator, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../../support/alarmSimulation/simulatedCluster.ts';

describe('the backups of a single node', () => {
  let site: Site;
  beforeEach(() => {
    site = new Site({ nodes: 1 });
  });
  afterEach(() => site.dispose());

  async function isGreenAfter(minutes: number): Promise<boolean> {
    await site.run(minutes * minuteMs);
    const { clusters } = await site.request<{ clusters: { health: string }[] }>('GET', '/fleet/summary');
    return clusters[0]?.health === 'ok';
  }

  for (const reader of ['savedConfig', 'guestConfig', 'taskLog'] as const)
    it(`are not green while ${reader} keeps failing, and recover`, async () => {
      site.degrader.current = { reader, mode: 'failed' };
      await site.start();
      assert.equal(await isGreenAfter(5), false);
      site.degrader.current = null;
      assert.equal(await isGreenAfter(65), true);
    });

  it('include a new disk after a manual backup to another storage', async () => {
    const unsaved = () =>
      site.aggregator.collector.records(clusterKey)?.guests.find(({ vmid }) => vmid === 101)?.backup
        ?.unsavedDisks;
    await perform(site, [
      restartAggregator,
      wait(3 * minuteMs),
      operate(101, 'config', { scsi3: 'nas:8' }),
      wait(3 * minuteMs),
    ]);
    assert.deepEqual(unsaved(), ['scsi3']);
    await site.operatorApi.write('POST', '/nodes/sim-n01/vzdump', { vmid: 101, storage: 'local' });
    await site.run(5 * minuteMs);
    assert.equal(unsaved(), undefined);
  });
});
