import assert from 'node:assert/strict';
import { sql } from 'kysely';
import { auditJournalMessages } from '../../src/aggregator/store/audit/auditJournalMessages.ts';
import { AuditUnavailableError } from '../../src/aggregator/store/audit/auditUnavailableError.ts';
import { StoreChangeRejectedError } from '../../src/aggregator/store/audit/storeChangeRejectedError.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { describeOnEngines } from './support/engines.ts';
import { undoMigrations } from './support/undoMigrations.ts';

describeOnEngines('audit journal', (stores) => {
  const action = {
    actor: 'anna',
    keyId: 'k1',
    action: 'intent_update_qemu',
    target: 'vm:prod/105',
    cluster: 'prod',
  };

  it('shows an action as open until it is completed, then with its result', async () => {
    const { audit, clock } = await stores.fresh();
    const beganSeconds = clock.now() / 1000;
    const entry = await audit.begin({ ...action, details: { cores: 4 } });
    const [open] = (await audit.list({})).entries;
    assert.equal(open?.result, 'open');
    assert.equal(open?.completed_at, null);
    await stores.clock.advance(5_000);
    await audit.complete(entry, {
      result: 'succeeded',
      message: 'done',
      outcome: { upid: 'UPID:pve1:1' },
    });
    const [ended] = (await audit.list({})).entries;
    assert.deepEqual(
      { ...ended, entry_id: '', hash: '' },
      {
        seq: 1,
        entry_id: '',
        at: beganSeconds,
        actor: 'anna',
        key_id: 'k1',
        action: 'intent_update_qemu',
        target: 'vm:prod/105',
        cluster: 'prod',
        result: 'succeeded',
        message: 'done',
        details: { cores: 4 },
        outcome: { upid: 'UPID:pve1:1' },
        completed_at: beganSeconds + 5,
        hash: '',
      },
    );
    await audit.complete(entry, { result: 'failed' });
    assert.equal((await audit.list({})).entries[0]?.result, 'succeeded', 'the first completion wins');
  });

  it('writes a retried event only once', async () => {
    const { audit } = await stores.fresh();
    const closed = { ...action, action: 'console_close', entryId: 'closed-1', result: 'succeeded' } as const;
    for (const _try of [1, 2]) await audit.event(closed);
    await audit.event({ ...closed, entryId: 'closed-2' });
    assert.equal((await audit.list({ action: 'console_close' })).entries.length, 2);
  });

  it('verifies an intact chain and returns its head', async () => {
    const { audit } = await stores.fresh();
    for (let i = 0; i < 5; i += 1) {
      const entry = await audit.begin({ ...action, target: `vm:prod/${i}` });
      await audit.complete(entry, { result: 'succeeded' });
    }
    const verified = await audit.verify();
    assert.deepEqual([verified.intact, verified.rows, verified.head_seq], [true, 10, 10]);
    assert.match(verified.head_hash ?? '', /^[0-9a-f]{64}$/);
  });

  it('rejects updates and deletions', async () => {
    const { audit, db } = await stores.fresh();
    await audit.begin(action);
    await assert.rejects(db.updateTable('audit').set({ actor: 'eve' }).execute(), /never changed/);
    await assert.rejects(db.deleteFrom('audit').execute(), /never changed/);
    assert.equal((await audit.list({})).entries[0]?.actor, 'anna');
  });

  for (const [what, tamper] of [
    ['a changed row', `update audit set actor = 'eve' where seq = 2`],
    ['a changed time', `update audit set at_ms = at_ms + 1 where seq = 2`],
    ['a removed row', `delete from audit where seq = 2`],
    ['exchanged rows', `update audit set seq = case seq when 2 then -3 else -2 end where seq in (2, 3)`],
  ] as const) {
    it(`detects ${what}`, async () => {
      const store = await stores.fresh();
      for (let i = 0; i < 4; i += 1) await store.audit.begin(action);
      const triggers =
        store.dialect === 'sqlite'
          ? ['drop trigger audit_no_update', 'drop trigger audit_no_delete']
          : ['drop trigger audit_no_change on audit'];
      for (const statement of [...triggers, tamper]) await sql.raw(statement).execute(store.db);
      await sql`update audit set seq = -seq where seq < 0`.execute(store.db);
      const verified = await store.audit.verify();
      assert.equal(verified.intact, false);
      assert.equal(verified.broken_at, what === 'a removed row' ? 3 : 2);
      assert.match(verified.message ?? '', messagePattern(auditJournalMessages.intactUpTo, { row: 1 }));
    });
  }

  it('does not fork when two processes write at once', async () => {
    const location = await stores.next();
    const writers = [await stores.open(location), await stores.open(location)];
    await Promise.all(
      Array.from({ length: 60 }, async (_, index) => {
        const { audit } = writers[index % 2]!;
        const entry = await audit.begin({ ...action, target: `vm:prod/${index}` });
        await audit.complete(entry, { result: 'succeeded' });
      }),
    );
    const verified = await writers[0]!.audit.verify();
    assert.deepEqual([verified.intact, verified.rows], [true, 120]);
  });

  it('rejects an action that cannot be journaled', async () => {
    const { audit, db } = await stores.fresh();
    await sql`drop table audit`.execute(db);
    await assert.rejects(audit.begin(action), AuditUnavailableError);
  });

  it("records the result of a store change in that change's transaction", async () => {
    const { audit, db } = await stores.fresh();
    const change = (error: Error | null) =>
      audit.change(action, async (on) => {
        const row = { name: 'colour', value_json: '"red"', updated_at_ms: 1, updated_by: 'anna' };
        await on.insertInto('settings').values(row).execute();
        if (error !== null) throw error;
      });
    await assert.rejects(change(new Error('disk full')), /disk full/);
    await assert.rejects(change(new StoreChangeRejectedError('Not that colour.')), /Not that colour/);
    assert.deepEqual(await db.selectFrom('settings').selectAll().execute(), []);
    await change(null);
    assert.deepEqual(
      (await audit.list({})).entries.map(({ result, message }) => [result, message]),
      [
        ['succeeded', null],
        ['blocked', 'Not that colour.'],
        ['failed', auditJournalMessages.storeRejected()],
      ],
    );
    assert.equal((await audit.verify()).intact, true);
  });

  it('filters by actor, action, target, cluster, result and time, in pages', async () => {
    const { audit, clock } = await stores.fresh();
    const start = clock.now() / 1000;
    for (const [index, actor] of ['anna', 'bert', 'anna', 'anna'].entries()) {
      const entry = await audit.begin({
        ...action,
        actor,
        target: `vm:prod/${index}`,
        cluster: index === 3 ? 'lab' : 'prod',
      });
      await stores.clock.advance(60_000);
      if (index !== 2) await audit.complete(entry, { result: index === 0 ? 'failed' : 'succeeded' });
    }
    await audit.event({ ...action, action: 'intent_apply', result: 'blocked', message: 'writes are off' });
    const targets = async (query: Parameters<typeof audit.list>[0]) =>
      (await audit.list(query)).entries.map((entry) => entry.target);
    assert.deepEqual(await targets({ actor: 'bert' }), ['vm:prod/1']);
    assert.deepEqual(await targets({ cluster: 'lab' }), ['vm:prod/3']);
    assert.deepEqual(await targets({ result: 'open' }), ['vm:prod/2']);
    assert.deepEqual(await targets({ result: 'failed' }), ['vm:prod/0']);
    assert.deepEqual(await targets({ result: 'blocked' }), ['vm:prod/105']);
    assert.deepEqual(await targets({ action: 'intent_apply' }), ['vm:prod/105']);
    assert.deepEqual(await targets({ from: start + 60, to: start + 120 }), ['vm:prod/2', 'vm:prod/1']);
    const first = await audit.list({ actor: 'anna', limit: 2 });
    assert.deepEqual(
      first.entries.map((entry) => entry.target),
      ['vm:prod/105', 'vm:prod/3'],
    );
    const second = await audit.list({ actor: 'anna', limit: 2, before: first.nextBefore ?? assert.fail() });
    assert.deepEqual(
      second.entries.map((entry) => entry.target),
      ['vm:prod/2', 'vm:prod/0'],
    );
    assert.equal(second.nextBefore, null);
  });

  it('lets another process complete an entry', async () => {
    const location = await stores.next();
    const { audit } = await stores.open(location);
    const entryId = await audit.begin(action);
    const other = await stores.open(location);
    await other.audit.complete(entryId, { result: 'outcome_unknown' });
    assert.equal((await audit.list({})).entries[0]?.result, 'outcome_unknown');
    await audit.complete(entryId, { result: 'succeeded' });
    await other.audit.complete('never-announced', { result: 'failed' });
    const { entries } = await audit.list({});
    assert.deepEqual(
      entries.map(({ result }) => result),
      ['outcome_unknown'],
      'the first completion wins',
    );
    assert.equal((await audit.verify()).rows, 2);
  });

  it('lists open entries, and completes each once across processes', async () => {
    const location = await stores.next();
    const processes = [await stores.open(location), await stores.open(location)];
    const { audit, clock } = processes[0]!;
    const entryId = await audit.begin(action);
    await audit.complete(await audit.begin(action), { result: 'succeeded' });
    await stores.clock.advance(60_000);
    const late = await audit.begin(action);
    const openEntries = async (beforeMs: number) =>
      (await audit.listOpenBefore(beforeMs)).map(({ entry_id: id }) => id);
    assert.deepEqual(await openEntries(clock.now()), [entryId]);
    assert.deepEqual(await openEntries(clock.now() + 60_000), [entryId, late]);
    await Promise.all(
      Array.from({ length: 10 }, (_, index) =>
        processes[index % 2]!.audit.complete(entryId, { result: 'outcome_unknown' }),
      ),
    );
    assert.deepEqual(await openEntries(clock.now()), []);
    // Simulates a stale row from a process that predates `audit_open`.
    const { db } = processes[0]!;
    await db.insertInto('audit_open').values({ entry_id: entryId, at_ms: 1 }).execute();
    await audit.complete(entryId, { result: 'failed' });
    assert.deepEqual(await openEntries(clock.now()), []);
    const verified = await audit.verify();
    assert.deepEqual([verified.intact, verified.rows], [true, 5]);
  });

  it('finds entries that were left open before the audit_open migration', async () => {
    const location = await stores.next();
    const before = await stores.open(location);
    const entryId = await before.audit.begin(action);
    await before.audit.complete(await before.audit.begin(action), { result: 'succeeded' });
    await undoMigrations(before, '006');
    const { audit, clock } = await stores.open(location);
    const openEntries = await audit.listOpenBefore(clock.now() + 60_000);
    assert.deepEqual(
      openEntries.map(({ entry_id: id }) => id),
      [entryId],
    );
  });

  it('stores no secrets in any field', async () => {
    const { audit, db } = await stores.fresh(['configured-token-value']);
    const entry = await audit.begin({
      ...action,
      details: { cipassword: 'hunter2', note: 'he typed hunter2', nested: [{ api_key: 'abcdef' }] },
    });
    await audit.complete(entry, {
      result: 'failed',
      message: 'cipassword=other2 and configured-token-value',
    });
    const rows = await db.selectFrom('audit').selectAll().execute();
    assert.doesNotMatch(JSON.stringify(rows), /hunter2|abcdef|other2|configured-token-value/);
  });
});
