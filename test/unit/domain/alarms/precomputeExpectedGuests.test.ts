import assert from 'node:assert/strict';
import { precomputeExpectedGuests } from '../../../../src/domain/prediction/precomputeExpectedGuests.ts';
import { buildError, buildGuest, joinFleets } from '../../../support/fleetBuilders.ts';
import { buildGuestFleet } from '../../../support/guestFleet.ts';
import { onlyConnection, openModel } from '../../ui/support.ts';

describe('precomputing the expected guests', () => {
  it('lets the alarms of an unreachable server list the current guests without reading each of them', async () => {
    const fixture = openModel({ c: joinFleets(buildGuestFleet('lab', 9), buildGuestFleet('prod', 9)) });
    const { model, clock } = fixture;
    const precomputation = precomputeExpectedGuests(model, clock);
    await clock.advance(1_000);
    onlyConnection(fixture).change({ guests: [buildGuest(500)] });
    await clock.advance(1_000);
    onlyConnection(fixture).setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    const readGuest = model.guest.bind(model);
    let reads = 0;
    model.guest = (id) => {
      reads += 1;
      return readGuest(id);
    };
    assert.deepEqual(
      model.alarms.all().map(({ guests }) => guests.length),
      [10, 9],
    );
    assert.equal(reads, 0);
    precomputation.dispose();
  });
});
