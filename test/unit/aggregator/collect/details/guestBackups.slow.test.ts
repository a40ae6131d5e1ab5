import assert from 'node:assert/strict';
import { guestBackupsSchema } from '../../../../../src/contract/model/guests/guestFacts.ts';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import { minuteMs, powerOff, runBackups, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../../support/alarmSimulation/simulatedCluster.ts';
import { parseResponse } from '../../../../support/parseResponse.ts';

describe("a guest's backups", () => {
  it('count a backup that ended just before the node failed', async () => {
    const site = new Site();
    try {
      await site.start();
      await site.run(minuteMs);
      const backupMs = Math.floor(site.clock.now() / 1000) * 1000;
      await perform(site, [runBackups(), powerOff(1), wait(minuteMs)]);
      const body = await site.request('GET', `/fleet/clusters/${clusterKey}/guests/101/backups`);
      assert.equal(parseResponse(guestBackupsSchema, body).coverage?.usableMs, backupMs);
    } finally {
      await site.dispose();
    }
  });
});
