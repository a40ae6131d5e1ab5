import assert from 'node:assert/strict';
import { permissions } from '../../src/contract/intent/permissions.ts';
import { emptyResumeColumns } from './support/emptyResumeColumns.ts';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, startWriteServer, tomKey, viewerKey, type WriteServer } from './support/writeServer.ts';

const annKey = 'ann-key-of-at-least-thirty-two-characters';

describeOnEngines('canceling a run', (stores) => {
  let server: WriteServer;
  beforeEach(async () => {
    server = await startWriteServer(await stores.next(), stores.clock, {
      apiKeys: [
        { key: miraKey, actor: 'mira', permissions: ['view', 'intent_update_vm'] },
        { key: annKey, actor: 'ann', permissions: permissions.filter((one) => one !== 'admin') },
        { key: tomKey, actor: 'tom', permissions: ['view', 'admin'] },
        { key: viewerKey, actor: 'vera', permissions: ['view'] },
      ],
    });
    const { runs, clock } = server.opened.writeServices!.store;
    await runs.create(
      {
        run_uuid: 'r-1',
        request_hash: 'x',
        cluster: 'lab',
        actor: 'mira',
        plan_hash: null,
        state: 'running',
        overall: null,
        cancel_requested: 0,
        is_paused: 0,
        ...emptyResumeColumns,
        created_at_ms: clock.now(),
        ended_at_ms: null,
        lease_owner: 'another process',
        lease_expires_at_ms: clock.now() + 60_000,
        audit_entry_id: null,
      },
      [],
      { name: 'plan_summary', data_json: '{}' },
    );
  });
  afterEach(() => server.opened.dispose());

  it('is allowed for its actor and for administrators, and is journaled', async () => {
    const cancel = (key: string) => server.request(key, 'POST', '/intent/runs/r-1/cancel');
    for (const key of [viewerKey, annKey]) {
      const refused = await cancel(key);
      assert.deepEqual([refused.status, refused.body.reason], [403, 'permission_missing']);
    }
    const { runs } = server.opened.writeServices!.store;
    assert.equal((await runs.find('r-1'))?.run.cancel_requested, 0);
    for (const key of [miraKey, tomKey]) assert.equal((await cancel(key)).status, 200);
    assert.equal((await runs.find('r-1'))?.run.cancel_requested, 1);
    const { entries } = (await server.request(viewerKey, 'GET', '/audit?action=intent_run_cancel')).body as {
      entries: { actor: string; result: string }[];
    };
    assert.deepEqual(
      entries.map(({ actor, result }) => [actor, result]),
      [
        ['tom', 'succeeded'],
        ['mira', 'succeeded'],
      ],
    );
  });
});
