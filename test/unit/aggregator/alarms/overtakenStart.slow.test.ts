import assert from 'node:assert/strict';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  configure,
  minuteMs,
  operate,
  powerOff,
  powerOn,
  restartAggregator,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';

describe('a failed start', () => {
  let site: Site;
  afterEach(() => site.dispose());

  it('is not the cause of an outage after a start that succeeded while the cluster was not polled', async () => {
    site = new Site({});
    const { config } = site.guest(103);
    const alarms = async () => (await site.send('GET', '/fleet/alarms')).body;
    await perform(site, operate(103, 'config', { onboot: 0 }));
    await perform(site, [restartAggregator, wait(minuteMs), operate(103, 'status/stop'), wait(minuteMs)]);
    config.set('hookscript', 'local:snippets/missing.sh');
    await perform(site, [operate(103, 'status/start'), wait(3 * minuteMs)]);
    assert.match(await alarms(), /missing\.sh/);
    config.delete('hookscript');
    await perform(site, [
      [configure({ notifications: { channels: [] } }), wait(10 * minuteMs)],
      [operate(103, 'status/start'), wait(15 * minuteMs)],
      [powerOff(0), wait(minuteMs), powerOn(0), wait(3 * minuteMs), restartAggregator, wait(3 * minuteMs)],
    ]);
    for (let round = 0; round < 6; round++) {
      assert.match(await alarms(), /guestStopped/);
      await site.run(10_000);
    }
    assert.doesNotMatch(await alarms(), /missing\.sh/);
  });
});
