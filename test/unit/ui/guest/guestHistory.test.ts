import assert from 'node:assert/strict';
import { ClientError, fleetError } from '../../../../src/client/clientError.ts';
import { GuestHistory } from '../../../../src/ui/guest/guestHistory.ts';
import { historyPageMessages } from '../../../../src/ui/history/historyPageMessages.ts';
import { buildFleet } from '../../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from '../support.ts';

describe("a guest's Timeline tab", () => {
  it('reports a failure to load instead of an uneventful period', async () => {
    const fixture = openModel({ c0: buildFleet() });
    const { model, clock } = fixture;
    onlyConnection(fixture).timeline = () => Promise.reject(new ClientError(fleetError('unsupported', '')));
    const services = { model, clock, run: async () => {}, copy: async () => {} };
    const timeline = new GuestHistory(services, 'cluster:c0.prod', 101, () => {});
    timeline.setVisible(true);
    await clock.advance(250);
    const blocks = timeline.blocks(clock.now());
    assert.equal(blocks[0]?.id, 'timeline:c0');
    assert.ok(!JSON.stringify(blocks).includes(historyPageMessages.noEvents()));
    timeline.dispose();
  });
});
