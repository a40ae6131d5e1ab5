import assert from 'node:assert/strict';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  migrate,
  minuteMs,
  powerOff,
  restartAggregator,
  runBackups,
  setBackupJob,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';

describe('backups on a local storage while a node is offline', () => {
  let site: Site;
  beforeEach(() => {
    site = new Site({ guests: 3 });
  });
  afterEach(() => site.dispose());

  it('are unknown only for the guests whose latest backup is on that node', async () => {
    await perform(site, [
      [setBackupJob({ storage: 'local' }), runBackups()],
      [migrate(102, 1), runBackups(), migrate(102, 2)],
      [restartAggregator, wait(minuteMs), powerOff(1), wait(minuteMs)],
    ]);
    const { guests } = site.aggregator.collector.snapshot();
    assert.deepEqual(Object.fromEntries(guests.map(({ vmid, backup }) => [vmid, backup?.health])), {
      100: 'ok',
      101: 'unknown',
      102: 'unknown',
    });
  });
});
