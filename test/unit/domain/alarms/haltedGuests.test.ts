import assert from 'node:assert/strict';
import { buildGuest, buildResource } from '../../../support/fleetBuilders.ts';
import { fleet, openAlarmFixture } from './support.ts';

describe('a VM in a run state in which it does not execute', () => {
  for (const [status, lock, atOnce, later] of [
    ['guest-panicked', null, true, true],
    ['guest-panicked', 'backup', true, true],
    ['postmigrate', null, false, true],
    ['shutdown', null, false, true],
    ['postmigrate', 'migrate', false, false],
    ['shutdown', 'backup', false, false],
  ] as const)
    for (const haManaged of ['managed', 'notManaged'] as const)
      it(`is ${later ? '' : 'not '}halted in ${status} with lock ${lock} (${haManaged})`, async () => {
        const resources = haManaged === 'managed' ? [buildResource(105)] : [];
        const fixture = await openAlarmFixture({
          ...fleet(),
          resources,
          guests: [buildGuest(105, { haManaged })],
        });
        const kinds = () =>
          fixture
            .alarms()
            .flatMap(({ kind, tone, guests }) => (tone !== 'warn' && guests.length > 0 ? kind : []));
        await fixture.change({}, { guests: [buildGuest(105, { haManaged, status, lock })] });
        assert.deepEqual(kinds(), atOnce ? ['guestHalted'] : []);
        await fixture.clock.advance(25_000);
        await fixture.change({}, {});
        assert.deepEqual(kinds(), later ? ['guestHalted'] : []);
        fixture.close();
      });
});
