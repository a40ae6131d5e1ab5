import assert from 'node:assert/strict';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  minuteMs,
  powerOff,
  restartAggregator,
  setGuest,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../../support/alarmSimulation/simulatedCluster.ts';

describe('a template on a failed node', () => {
  let site: Site;
  afterEach(() => site.dispose());

  it('stays out of the backup totals after Proxmox has dropped its statistics, also after a restart', async () => {
    site = new Site({ guests: 6 });
    const vmids = site.guestsOn(site.node(2).name).map(({ vmid }) => vmid);
    const total = () => {
      const counts = site.aggregator.collector.records(clusterKey)?.clusters[0]?.backups?.healthCounts;
      return Object.values(counts ?? {}).reduce((sum, count) => sum + count, 0);
    };
    await perform(
      site,
      vmids.map((vmid) => setGuest(vmid, { template: true })),
    );
    for (const step of [restartAggregator, [powerOff(2), wait(6 * minuteMs)], restartAggregator]) {
      await perform(site, [step, wait(minuteMs)]);
      assert.equal(total(), 6 - vmids.length);
    }
  }).timeout(30_000);
});
