import assert from 'node:assert/strict';
import { ServerAlarmState } from '../../../../src/aggregator/alarms/engine/serverAlarmState.ts';
import { channelAlarm } from '../../../../src/aggregator/alarms/notifications/deliveryAlarms.ts';

describe('an alarm about the aggregator', () => {
  it('is acknowledged until the acknowledgment expires', () => {
    const state = new ServerAlarmState();
    const alarm = channelAlarm('chat', { sinceMs: 1, reason: 'down' });
    const note = { by: 'vera', atMs: 2, comment: null, expiresAtMs: 1_000 };
    state.alarmsByComponent.set('notifications', [alarm]);
    state.acknowledgements = [{ alarm: alarm.id, severity: alarm.severity, guests: [], ...note }];
    assert.deepEqual(state.evaluate(999)?.alarms[0]?.acknowledgement, note);
    assert.equal(state.evaluate(1_001)?.alarms[0]?.acknowledgement, null);
  });
});
