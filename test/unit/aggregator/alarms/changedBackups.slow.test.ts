import assert from 'node:assert/strict';
import { PlannedVmids } from '../../../../src/aggregator/changes/checks/restore/plannedVmids.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  minuteMs,
  restartAggregator,
  runBackups,
  setDiskBackup,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../support/alarmSimulation/simulatedCluster.ts';

describe('the backups of a running site', function () {
  this.timeout(120_000);
  let site: Site;
  beforeEach(() => {
    site = new Site({ nodes: 1, guests: 2 });
  });
  afterEach(() => site.dispose());

  const olderVerdicts = async () => {
    const { collector } = site.aggregator;
    const guest = collector.records(clusterKey)?.guests.find(({ vmid }) => vmid === 101) ?? assert.fail();
    const tracker = collector.backups(clusterKey) ?? assert.fail();
    const backups = await site.waitFor(tracker.judge(guest, tracker.reader.content.listingsOf(101)));
    return [...new Set(backups.slice(1).map(({ verdict }) => verdict))];
  };

  it('stay usable if they were made before the only disk was excluded', async () => {
    await perform(site, [
      runBackups(),
      wait(minuteMs),
      runBackups(),
      setDiskBackup(101, 'scsi0', false),
      restartAggregator,
      wait(2 * minuteMs),
    ]);
    assert.deepEqual(await olderVerdicts(), ['usable']);
    await perform(site, [runBackups(), restartAggregator, wait(2 * minuteMs)]);
    assert.deepEqual(await olderVerdicts(), ['usable']);
  });

  it('are tested under different VMIDs by two aggregators with one store', async () => {
    await site.start();
    const take = () =>
      new PlannedVmids(site.clock, site.store.leases).take(
        clusterKey,
        new ClusterProbe(site.operatorApi),
        new Set(),
      );
    assert.equal(new Set(await site.waitFor(Promise.all([take(), take()]))).size, 2);
  });
});
