import assert from 'node:assert/strict';
import { netboxSyncMessages } from '../../src/aggregator/netbox/netboxSyncMessages.ts';
import { openNetBox } from '../../src/aggregator/netbox/openNetBox.ts';
import { SyncLocks } from '../../src/aggregator/netbox/write/syncLocks.ts';
import type { Store } from '../../src/aggregator/store/store.ts';
import { netboxConfigSchema } from '../../src/contract/config/netboxConfig.ts';
import { startStandIn } from '../support/netbox/netboxUnderTest.ts';
import { describeOnEngines } from './support/engines.ts';

const url = 'https://netbox.example.net';
const leaseLost = { message: netboxSyncMessages.leaseLost() };

describeOnEngines('the lease of a NetBox sync', (stores) => {
  let store: Store;
  let first: SyncLocks;
  let second: SyncLocks;
  let isFirstCutOff: boolean;
  let lastClaim: Promise<boolean>;

  beforeEach(async () => {
    store = await stores.fresh();
    isFirstCutOff = false;
    const claim: Store['leases']['claim'] = (...args) => {
      if (isFirstCutOff) return Promise.reject(new Error('connection lost'));
      lastClaim = store.leases.claim(...args);
      return lastClaim;
    };
    first = new SyncLocks({ ...store.leases, claim }, stores.clock);
    second = new SyncLocks(store.leases, stores.clock);
  });
  afterEach(() => Promise.all([first.dispose(), second.dispose()]));

  it('excludes other syncs under any address until it is released', async () => {
    assert.ok(await first.tryAcquire(url));
    for (let step = 0; step < 20; step += 1) {
      await stores.clock.advance(10_000);
      await lastClaim;
      assert.equal(await second.tryAcquire('http://localhost:8000'), null);
    }
    assert.equal(await first.tryAcquire(url), null);
    await first.dispose();
    assert.ok(await second.tryAcquire(url));
  });

  it('allows writes during a short store outage, but not shortly before it expires', async () => {
    const lock = (await first.tryAcquire(url)) ?? assert.fail();
    isFirstCutOff = true;
    await stores.clock.advance(20_000);
    await lock.confirm();
    await stores.clock.advance(20_000);
    await assert.rejects(lock.confirm(), leaseLost);
  });

  it('stays lost after another sync has run in between', async () => {
    const lock = (await first.tryAcquire(url)) ?? assert.fail();
    isFirstCutOff = true;
    await stores.clock.advance(61_000);
    await ((await second.tryAcquire(url)) ?? assert.fail()).release();
    isFirstCutOff = false;
    await assert.rejects(lock.confirm(), leaseLost);
  });

  it('stops the next write to NetBox after a takeover', async () => {
    const netbox = await startStandIn();
    const { token } = netbox;
    const client = openNetBox(
      { ...netboxConfigSchema.parse({ url: netbox.url, token }), token },
      () => new Uint8Array(),
    );
    const addTag = (name: string) => client.send('POST', '/extras/tags/', [{ name, slug: name }]);
    try {
      client.useLock((await first.tryAcquire(url)) ?? assert.fail());
      await addTag('before');
      await store.db.updateTable('leases').set({ lease_owner: 'other' }).execute();
      await assert.rejects(addTag('after'), leaseLost);
      assert.deepEqual(
        (await netbox.all('/extras/tags/')).map(({ name }) => name),
        ['before'],
      );
    } finally {
      client.dispose();
      await netbox.stop();
    }
  });
});
