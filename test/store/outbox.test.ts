import assert from 'node:assert/strict';
import { testNotification } from '../../src/aggregator/alarms/notifications/testNotification.ts';
import { leaseMs, maxMissedOutageAgeMs } from '../../src/aggregator/store/records/outboxStore.ts';
import { describeOnEngines } from './support/engines.ts';

const [event] = testNotification('ops', 1_000).events;
const { incident } = event;
const entry = (seq: number) => ({ seq, event, messageId: null });
const failure = { sinceMs: 5, reason: 'down' };
const changes = {
  incidents: new Map([[incident.key, incident]]),
  outbox: new Map([10, 9].map((seq) => [seq, entry(seq)])),
  failure,
};

describeOnEngines('the outbox', (stores) => {
  it('gives a channel to exactly one of several processes', async () => {
    const location = await stores.next();
    const opened = [await stores.open(location), await stores.open(location), await stores.open(location)];
    const states = await Promise.all(opened.map(({ outbox }, index) => outbox.claim('ops', `owner${index}`)));
    assert.equal(states.filter((state) => state !== null).length, 1);
  });

  it('passes the state on when the lease expires, and rejects later writes of the old sender', async () => {
    const { outbox } = await stores.fresh();
    await outbox.claim('ops', 'a');
    for (const _ of ['first', 'repeated']) assert.equal(await outbox.save('ops', 'a', changes), true);
    assert.deepEqual(
      [await outbox.claim('ops', 'b'), (await outbox.readSender('ops')).failure],
      [null, failure],
    );
    await stores.clock.advance(leaseMs);
    const state = await outbox.claim('ops', 'b');
    assert.deepEqual(
      [state?.incidents, state?.outbox, state?.failure],
      [[incident], [entry(9), entry(10)], failure],
    );
    const deletion = {
      incidents: new Map([[incident.key, null]]),
      outbox: new Map([[9, null]]),
      failure: null,
    };
    assert.equal(await outbox.save('ops', 'a', deletion), false);
    assert.equal((await outbox.claim('ops', 'b'))?.outbox.length, 2);
    await outbox.save('ops', 'b', deletion);
    await outbox.release('ops', 'b');
    const last = await outbox.claim('ops', 'a');
    assert.deepEqual([last?.incidents, last?.outbox, last?.failure], [[], [entry(10)], null]);
  });

  it('keeps the latest missed outage of an alarm for a limited time', async () => {
    const { outbox, clock } = await stores.fresh();
    const outages = [1, 2].map((firstReadMs) => ({
      alarm: incident.alarm,
      firstReadMs,
      lastReadMs: clock.now(),
      hasEnded: true,
    }));
    await outbox.reportMissedOutages('ops', outages);
    assert.deepEqual(await outbox.readMissedOutages('ops'), outages.slice(1));
    assert.deepEqual(await outbox.readMissedOutages('other'), []);
    await outbox.reportMissedOutages(
      'ops',
      outages.map((outage) => ({ ...outage, lastReadMs: clock.now() - maxMissedOutageAgeMs - 1 })),
    );
    assert.deepEqual(await outbox.readMissedOutages('ops'), []);
  });

  it('counts all outages as handled until the last write of a sender that did not record them', async () => {
    const { outbox } = await stores.fresh();
    await outbox.claim('ops', 'a');
    await outbox.save('ops', 'a', changes);
    const { handledOutages, savedAtMs } = await outbox.readSender('ops');
    assert.deepEqual(handledOutages, [{ cluster: null, node: null, untilMs: savedAtMs }]);
  });

  it('deletes only channels that are neither configured nor held', async () => {
    const { outbox, clock } = await stores.fresh();
    const names = ['configured', 'held', 'removed'];
    for (const name of names) {
      await outbox.claim(name, 'a');
      await outbox.save(name, 'a', changes);
      if (name !== 'held') await outbox.release(name, 'a');
    }
    await outbox.deleteUnused(clock.now() + 1, ['configured']);
    const sizes = [];
    for (const name of names) sizes.push((await outbox.claim(name, 'a'))?.outbox.length);
    assert.deepEqual(sizes, [2, 2, 0]);
  });
});
