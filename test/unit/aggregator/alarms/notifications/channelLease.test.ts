import assert from 'node:assert/strict';
import { ChannelLease } from '../../../../../src/aggregator/alarms/notifications/channelLease.ts';
import { leaseMs, transientOutboxStore } from '../../../../../src/aggregator/store/records/outboxStore.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

describe('the lease of a channel', () => {
  it('keeps the failure after a takeover until the store reports that it has ended', async () => {
    const clock = new FakeClock();
    const failure = { sinceMs: clock.now(), reason: 'refused' };
    let isTakenOver = false;
    const lease = new ChannelLease({
      channel: 'ops',
      owner: 'first',
      store: {
        ...transientOutboxStore,
        claim: async () =>
          isTakenOver ? null : { incidents: [], outbox: [], handledOutages: [], failure, savedAtMs: null },
        save: async () => !isTakenOver,
      },
      clock,
      logger: nullLogger,
      clusters: () => [],
      outages: { unhandled: () => [], stored: [] },
      onAcquired: () => undefined,
    });
    lease.start();
    await clock.advance(leaseMs);
    assert.notEqual(lease.ledger, null);

    isTakenOver = true;
    await lease.save();
    assert.deepEqual([lease.ledger, lease.failure], [null, failure]);

    await clock.advance(leaseMs);
    assert.equal(lease.failure, null);
    await lease.dispose();
  });
});
