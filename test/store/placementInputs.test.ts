import assert from 'node:assert/strict';
import { describeOnEngines } from './support/engines.ts';
import { startWriteServer } from './support/writeServer.ts';

describeOnEngines('the stored inputs of the placement check', (stores) => {
  it('are replaced, deleted and expired for each cluster separately', async () => {
    const { opened } = await startWriteServer(await stores.next(), stores.clock);
    try {
      assert.ok(opened.writeServices);
      const { placement } = opened.writeServices.store;
      const nowMs = stores.clock.now();
      const row = (vmid: number, value: unknown, readAtMs = nowMs) => ({
        subject: `guest/${vmid}`,
        readAtMs,
        value,
      });
      await placement.save(
        'a',
        Array.from({ length: 300 }, (_, vmid) => row(vmid, { vmid })),
        [],
      );
      await placement.save('b', [row(1, 'kept'), row(2, 'old', nowMs - 10)], []);
      const removed = Array.from({ length: 299 }, (_, index) => `guest/${index + 1}`);
      await placement.save('a', [row(0, ['new'])], removed);
      assert.deepEqual(await placement.load('a', nowMs), [row(0, ['new'])]);
      assert.deepEqual(await placement.load('b', 0), [row(1, 'kept')]);
    } finally {
      await opened.dispose();
    }
  });
});
