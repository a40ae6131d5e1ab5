import assert from 'node:assert/strict';
import { describeOnEngines } from './support/engines.ts';
import { startWriteServer } from './support/writeServer.ts';

describeOnEngines('the stored rolling updates', (stores) => {
  it('allow one unfinished run per cluster, and one writer per version', async () => {
    const { opened } = await startWriteServer(await stores.next(), stores.clock);
    try {
      const { rolling } = opened.writeServices?.store ?? assert.fail();
      const nowMs = stores.clock.now();
      const state_json = '{"nodes":[]}';
      const create = (run_uuid: string, cluster: string) =>
        rolling.create({ run_uuid, cluster, request_hash: '', state_json, created_at_ms: nowMs });
      assert.deepEqual(
        [await create('1', 'a'), await create('2', 'a'), await create('1', 'b')],
        [true, false, false],
      );
      const created = (await rolling.find('1')) ?? assert.fail();
      assert.equal(await rolling.takeOver(created, state_json, 'first', nowMs, nowMs + 30_000), true);
      assert.equal(await rolling.update(created, state_json, null), null);
      const owned = (await rolling.find('1')) ?? assert.fail();
      assert.equal(await rolling.takeOver(owned, state_json, 'second', nowMs, nowMs + 30_000), false);
      assert.equal((await rolling.update(owned, state_json, nowMs))?.version, 2);
      assert.equal(await create('2', 'a'), true);
      const listed = (clusters: string[] | null) => rolling.list({ clusters, isActive: true, limit: 5 });
      assert.deepEqual(
        [(await listed(null)).map(({ run_uuid }) => run_uuid), await listed(['b'])],
        [['2'], []],
      );
    } finally {
      await opened.dispose();
    }
  });
});
