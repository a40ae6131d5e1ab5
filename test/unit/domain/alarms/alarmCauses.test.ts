import assert from 'node:assert/strict';
import type { Alarm } from '../../../../src/domain/alarms/alarm.ts';
import { groupByCause, worstOf } from '../../../../src/domain/alarms/alarmCauses.ts';

const alarm = (id: string, fields: Partial<Alarm> = {}): Alarm =>
  ({ id, kind: 'storageUnavailable', tone: 'warn', acknowledged: null, sinceMs: null, ...fields }) as Alarm;
const silenced = { acknowledged: { by: 'mira', atMs: 0, comment: null, expiresAtMs: null } };
const rows = (...alarms: Alarm[]) =>
  groupByCause(alarms).map(({ alarm: { id }, effects }) => [id, ...effects.map((effect) => effect.id)]);

describe('the rows of alarms with known causes', () => {
  const guest = alarm('guest', { kind: 'guestStopped', tone: 'fail', explainedBy: 'pool' });

  it('takes the place and the severity of the worst effect', () => {
    const alarms = [guest, alarm('other'), alarm('pool')];
    assert.deepEqual(rows(...alarms), [['pool', 'guest'], ['other']]);
    assert.equal(worstOf(groupByCause(alarms)[0] ?? assert.fail()), guest);
  });

  it('follows a chain to its first cause', () => {
    assert.deepEqual(rows(guest, alarm('pool', { explainedBy: 'nas' }), alarm('nas')), [
      ['nas', 'guest', 'pool'],
    ]);
  });

  it('gives an effect its own row if only its cause is silenced', () => {
    assert.deepEqual(rows(guest, alarm('pool', silenced)), [['guest'], ['pool']]);
    assert.deepEqual(rows({ ...guest, ...silenced }, alarm('pool', silenced)), [['pool', 'guest']]);
  });

  it('loses no alarm whose cause is filtered out, or explained by it', () => {
    assert.deepEqual(rows(guest), [['guest']]);
    assert.deepEqual(rows(guest, alarm('pool', { explainedBy: 'guest' })), [['guest'], ['pool']]);
  });
});
