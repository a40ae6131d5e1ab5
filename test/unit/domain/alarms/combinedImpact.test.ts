import assert from 'node:assert/strict';
import { type Alarm, alarmTextFields } from '../../../../src/domain/alarms/alarm.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { combinedImpact, mergeLeadingAlarms } from '../../../../src/domain/alarms/alarmText.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { buildNode } from '../../../support/fleetBuilders.ts';
import { openAlarmFixture } from './support.ts';

const { guestsDown } = alarmMessages;
const { guestsUnreachable, offline } = nodeAlarmMessages;

describe('the combined impact of offline nodes', () => {
  let nodeLost: Alarm;
  before(async () => {
    const fixture = await openAlarmFixture();
    await fixture.change({}, { nodes: [buildNode('pve3', { online: false })] });
    const alarm = fixture.alarms().find(({ kind }) => kind === 'nodeLost');
    fixture.close();
    assert.ok(alarm);
    nodeLost = alarm;
  });

  const withGuests = (count: number, impact: typeof guestsDown | typeof guestsUnreachable): Alarm => ({
    ...nodeLost,
    ...alarmTextFields(offline, impact.message({ count })),
    guests: nodeLost.guests.slice(0, count),
  });

  it('calls the guests unreachable if all of them may still be running', () => {
    const alarms = [
      withGuests(0, guestsDown),
      withGuests(1, guestsUnreachable),
      withGuests(2, guestsUnreachable),
    ];
    assert.deepEqual(
      mergeLeadingAlarms(alarms)?.alarm.impactMessage,
      guestsUnreachable.message({ count: 3 }),
    );
  });

  it('calls the guests down if those of one node are down', () => {
    const alarms = [withGuests(1, guestsUnreachable), withGuests(2, guestsDown)];
    assert.deepEqual(combinedImpact(alarms), guestsDown.message({ count: 3 }));
  });

  it('is absent if no node has guests', () => {
    assert.equal(combinedImpact([withGuests(0, guestsDown), withGuests(0, guestsDown)]), null);
  });
});
