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

  it('are silenced only for the named backup server and kind, and only during the silence', () => {
    const state = new ServerAlarmState();
    const alarmOf = (kind: string, server: string) => ({
      ...channelAlarm(server, { sinceMs: 0, reason: 'down' }),
      kind,
      id: `${kind} backupServer:${server}`,
    });
    const note = { by: 'mira', comment: null, atMs: 0, startsAtMs: 100, expiresAtMs: 200 };
    const silence = { id: 'a', node: null, vmid: null, storage: null, ...note };
    state.silences = [
      { ...silence, backupServer: 'pbs', kind: 'datastoreFull' },
      { ...silence, backupServer: 'offsite', kind: null },
    ];
    assert.equal(state.evaluate(0)?.silences?.length, 2);
    state.alarmsByComponent.set('test', [
      alarmOf('datastoreFull', 'pbs'),
      alarmOf('datastoreFull', 'pbs2'),
      alarmOf('datastoreDamaged', 'pbs'),
      alarmOf('datastoreDamaged', 'offsite'),
      channelAlarm('offsite', { sinceMs: 0, reason: 'down' }),
    ]);
    const silencedAt = (nowMs: number) => {
      state.evaluate(nowMs);
      return state.alarms.flatMap(({ acknowledgement }, index) => (acknowledgement?.silenceId ? index : []));
    };
    assert.deepEqual([99, 100, 200].map(silencedAt), [[], [0, 3], []]);
  });
});
