import assert from 'node:assert/strict';
import { perform } from '../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import {
  editRows,
  enterMaintenance,
  minuteMs,
  restartAggregator,
  wait,
} from '../../support/alarmLifecycle/steps.ts';

describe('the metrics of HA', () => {
  it('name only the node in maintenance and the resource in error', async () => {
    const site = new Site({ ha: 2 });
    try {
      const fail = editRows('haStatus', ({ sid }) =>
        sid === 'vm:101' ? { state: 'error', crm_state: 'error' } : {},
      );
      await perform(site, [enterMaintenance(2), fail, wait(minuteMs), restartAggregator, wait(30_000)]);
      const { body } = await site.send('GET', '/metrics');
      const series = body.matchAll(
        /^proxbox_(?:node_maintenance|ha_resource_mismatch)\{.*(?:node|sid)="(.+?)".* 1$/gm,
      );
      assert.deepEqual(
        [...series].map(([, name]) => name),
        [site.node(2).name, 'vm:101'],
      );
    } finally {
      await site.dispose();
    }
  });
});
