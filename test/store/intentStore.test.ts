import assert from 'node:assert/strict';
import { sql } from 'kysely';
import { removeExpiredRuns } from '../../src/aggregator/changes/execution/runs/runRetention.ts';
import type { RunItemRecord, RunRecord } from '../../src/aggregator/store/repositories/runRepository.ts';
import { storeMessages } from '../../src/aggregator/store/storeMessages.ts';
import { firstStep, request } from './support/approvalRequestRecords.ts';
import { emptyResumeColumns } from './support/emptyResumeColumns.ts';
import { describeOnEngines } from './support/engines.ts';
import { undoMigrations } from './support/undoMigrations.ts';

const day = 24 * 3600_000;

function run(fields: Partial<RunRecord> = {}): RunRecord {
  return {
    run_uuid: 'r-1',
    request_hash: 'x',
    cluster: 'prod',
    actor: 'anna',
    plan_hash: null,
    state: 'running',
    overall: null,
    cancel_requested: 0,
    is_paused: 0,
    ...emptyResumeColumns,
    created_at_ms: 1_000,
    ended_at_ms: null,
    lease_owner: 'one',
    lease_expires_at_ms: 5_000,
    audit_entry_id: 'entry-1',
    ...fields,
  };
}

const item: RunItemRecord = {
  run_uuid: 'r-1',
  item_index: 0,
  netbox_id: null,
  op: 'update',
  kind: 'qemu',
  vmid: 105,
  name: 'db-01',
  node: 'pve1',
  status: 'queued',
  reason: null,
  message: null,
  outcome: null,
  upid: null,
  deletion_request_id: null,
  progress: null,
  started_at_ms: null,
  ended_at_ms: null,
  audit_entry_id: 'entry-2',
  options_json: null,
  sent_json: null,
  dependencies_json: null,
};

/** Returns the first run of a store as the repository reads it. */
function stored(created: RunRecord, only: RunItemRecord): object {
  return { run: { ...created, id: 1, version: 0 }, items: [only] };
}

/** Identifies the run under a lease owner. */
const owned = (owner: string) => ({ run_uuid: 'r-1', lease_owner: owner });

const planned = { name: 'plan_summary', data_json: '{}' } as const;
const done = { name: 'done', data_json: '{}' } as const;

describeOnEngines('the plan, run and approval repositories', (stores) => {
  it('return records as they were written', async () => {
    const location = await stores.next();
    const { plans, runs, approvalRequests } = await stores.open(location);
    const plan = {
      plan_hash: 'h',
      diffs_hash: 'd',
      cluster: 'prod',
      actor: 'anna',
      seen_json: '["a","b"]',
      created_at_ms: 10 * day,
      expires_at_ms: 10 * day + 1,
    };
    await plans.save(plan);
    await runs.create(run(), [item], planned);
    const filed = await approvalRequests.create(request(), firstStep);
    const again = await stores.open(location);
    assert.deepEqual(await again.plans.find('h'), plan);
    assert.deepEqual(await again.runs.find('r-1'), stored(run(), item));
    assert.deepEqual(await again.approvalRequests.find(filed!.id), filed);
    const step = { request_id: filed!.id, seq: 1, at_ms: 1, from_state: null, to_state: 'pending' };
    assert.deepEqual(await again.approvalRequests.history(filed!.id), [{ ...firstStep, ...step }]);
    assert.equal(await again.plans.find('other'), undefined);
    assert.equal(await again.runs.find('other'), null);
    assert.equal(await again.approvalRequests.find(99), null);
  });

  it('let one step at a time claim the migration of a guest, until it ends', async () => {
    const { runs } = await stores.fresh();
    const steps = [0, 1].map((item_index) => ({ ...item, item_index }));
    await runs.create(run(), steps, planned);
    const holders = await Promise.all(steps.map((step) => runs.claimMigration('prod', 100, step)));
    const [winner, ...others] = holders.filter((holder) => holder !== null);
    assert.ok(winner);
    assert.deepEqual(others, []);
    const loser = { ...item, item_index: 1 - winner.item_index };
    assert.equal(await runs.claimMigration('lab', 100, loser), null);
    await runs.saveItem(run(), { ...winner, ended_at_ms: 5 }, planned);
    assert.equal(await runs.claimMigration('prod', 100, loser), null);
  });

  it('pause a run only when it was inactive for too long', async () => {
    const { runs } = await stores.fresh();
    await runs.create(run({ key_id: 'key-1', active_at_ms: 10 * day }), [item], planned);
    const reasonAfter = async (sinceMs: number) => {
      await runs.pauseIfInactive('r-1', sinceMs, 'too long');
      return (await runs.find('r-1'))?.run.pause_reason;
    };
    assert.deepEqual([await reasonAfter(10 * day), await reasonAfter(10 * day + 1)], [null, 'too long']);
  });

  it('keep runs through the migration that added journal entries', async () => {
    const location = await stores.next();
    const before = await stores.open(location);
    await before.runs.create(run(), [item], planned);
    await undoMigrations(before, '004');
    const after = await stores.open(location);
    const without = { audit_entry_id: null };
    assert.deepEqual(await after.runs.find('r-1'), stored(run(without), { ...item, ...without }));
  });

  it('renew a repeated plan, and delete an expired plan only after a day and 100 newer plans', async () => {
    const { plans } = await stores.fresh();
    const plan = {
      plan_hash: 'old',
      diffs_hash: 'd',
      cluster: 'prod',
      actor: 'anna',
      seen_json: '[]',
      created_at_ms: 0,
      expires_at_ms: 1,
    };
    await plans.save(plan);
    await plans.save({ ...plan, expires_at_ms: 2 });
    assert.equal((await plans.find('old'))?.expires_at_ms, 2);
    const saveAt = (name: string, atMs: number) =>
      plans.save({ ...plan, plan_hash: name, created_at_ms: atMs, expires_at_ms: atMs + 1 });
    await saveAt('by a clock that is ahead', 40 * day);
    assert.notEqual(await plans.find('old'), undefined);
    for (let count = 1; count <= 100; count += 1) await saveAt(`of the same day ${count}`, day / 2 + count);
    assert.notEqual(await plans.find('old'), undefined);
    await saveAt('new', 2 * day);
    assert.equal(await plans.find('old'), undefined);
    assert.notEqual(await plans.find('new'), undefined);
  });

  it('create a run once under concurrent attempts', async () => {
    const location = await stores.next();
    const processes = [await stores.open(location), await stores.open(location)];
    const created = await Promise.all(
      Array.from({ length: 10 }, (_, index) => processes[index % 2]!.runs.create(run(), [item], planned)),
    );
    assert.equal(created.filter(Boolean).length, 1);
    assert.equal((await processes[0]!.runs.find('r-1'))?.items.length, 1);
  });

  it('let only the owner write to a run, and one process take it over after the lease expires', async () => {
    const location = await stores.next();
    const one = await stores.open(location);
    const two = await stores.open(location);
    await one.runs.create(run(), [item], planned);
    const event = { name: 'apply_progress' as const, data_json: '{}' };
    const running = { ...item, status: 'running' as const };
    assert.equal(await two.runs.saveItem(owned('two'), running, event), false);
    assert.equal(await one.runs.saveItem(owned('one'), running, event), true);
    assert.equal(await one.runs.change(owned('one'), { lease_expires_at_ms: 6_000 }), true);
    assert.deepEqual(await two.runs.listAbandoned(5_999), []);
    assert.equal(await two.runs.takeOver('r-1', 'two', 5_999, 9_000), false);
    assert.deepEqual(await two.runs.listAbandoned(6_000), ['r-1']);
    const taken = await Promise.all(
      ['two', 'three', 'four'].map((owner) => two.runs.takeOver('r-1', owner, 6_000, 9_000)),
    );
    assert.equal(taken.filter(Boolean).length, 1);
    assert.equal(await one.runs.saveItem(owned('one'), running, event), false);
    const over = { state: 'done', overall: 'failed', ended_at_ms: 7_000 } as const;
    assert.equal(await one.runs.change(owned('one'), over, done), false);
    const { run: now } = (await one.runs.find('r-1'))!;
    assert.equal(await two.runs.change(now, over, done), true);
    const { run: ended } = (await one.runs.find('r-1'))!;
    assert.deepEqual([ended.state, ended.overall, ended.ended_at_ms], ['done', 'failed', 7_000]);
    assert.deepEqual(await two.runs.listAbandoned(99_000), []);
    const events = (await two.runs.events('r-1', 0)).map(({ name }) => name);
    assert.deepEqual(events, ['plan_summary', 'apply_progress', 'done'], 'rejected writes add no events');
  });

  it('never overwrite a finished item', async () => {
    const { runs } = await stores.fresh();
    await runs.create(run(), [item], planned);
    const event = { name: 'apply_progress' as const, data_json: '{}' };
    const ended = { ...item, status: 'succeeded' as const, ended_at_ms: 2_000 };
    assert.equal(await runs.saveItem(owned('one'), ended, event), true);
    assert.equal(await runs.saveItem(owned('one'), { ...ended, status: 'outcome_unknown' }, event), false);
    assert.equal((await runs.find('r-1'))?.items[0]?.status, 'succeeded');
    assert.equal((await runs.events('r-1', 1)).length, 1);
  });

  it("number a run's events consecutively across processes", async () => {
    const location = await stores.next();
    const processes = [await stores.open(location), await stores.open(location)];
    await processes[0]!.runs.create(run(), [item], planned);
    const saved = await Promise.all(
      Array.from({ length: 12 }, (_, index) =>
        processes[index % 2]!.runs.saveItem(
          owned('one'),
          { ...item, progress: index },
          {
            name: 'apply_progress',
            data_json: `{"n":${index}}`,
          },
        ),
      ),
    );
    assert.ok(saved.every(Boolean));
    const all = await processes[1]!.runs.events('r-1', 0);
    assert.deepEqual(
      all.map(({ seq }) => seq),
      Array.from({ length: 13 }, (_, index) => index + 1),
    );
    assert.deepEqual(
      (await processes[0]!.runs.events('r-1', 11)).map(({ seq }) => seq),
      [12, 13],
    );
  });

  it('list runs newest first, page by page', async () => {
    const { runs } = await stores.fresh();
    for (const [index, cluster] of ['prod', 'lab', 'prod'].entries())
      await runs.create(
        run({ run_uuid: `r-${index}`, cluster, created_at_ms: 1 }),
        [{ ...item, run_uuid: `r-${index}` }],
        planned,
      );
    const uuids = async (filter: Parameters<typeof runs.list>[0]): Promise<string[]> =>
      (await runs.list(filter)).runs.map(({ run: { run_uuid: uuid } }) => uuid);
    assert.deepEqual(await uuids({ limit: 2 }), ['r-2', 'r-1']);
    const { nextBefore } = await runs.list({ limit: 2 });
    assert.ok(nextBefore !== null);
    assert.deepEqual(await uuids({ limit: 2, before: nextBefore }), ['r-0'], 'begun in the same millisecond');
    assert.equal((await runs.list({ limit: 2, before: nextBefore })).nextBefore, null);
    assert.deepEqual(await uuids({ limit: 9, cluster: 'prod' }), ['r-2', 'r-0']);
  });

  it('allow at most one open deletion request per guest', async () => {
    const location = await stores.next();
    const processes = [await stores.open(location), await stores.open(location)];
    const filed = await Promise.all(
      Array.from({ length: 10 }, (_, index) =>
        processes[index % 2]!.approvalRequests.create(request(), firstStep),
      ),
    );
    const won = filed.filter((record) => record !== null);
    assert.equal(won.length, 1);
    const { approvalRequests } = processes[0]!;
    assert.equal((await approvalRequests.findOpen('prod', 105))?.id, won[0]!.id);
    assert.notEqual(await approvalRequests.create(request({ vmid: 106 }), firstStep), null);
    assert.notEqual(await approvalRequests.create(request({ cluster: 'lab' }), firstStep), null);
    await approvalRequests.change(won[0]!, { state: 'rejected' });
    assert.equal(await approvalRequests.findOpen('prod', 105), null);
    assert.notEqual(await approvalRequests.create(request(), firstStep), null);
  });

  it('let exactly one process claim a deletion request', async () => {
    const location = await stores.next();
    const processes = [await stores.open(location), await stores.open(location)];
    const seen = (await processes[0]!.approvalRequests.create(request({ state: 'approved' }), firstStep))!;
    const taken = await Promise.all(
      Array.from({ length: 20 }, (_, index) =>
        processes[index % 2]!.approvalRequests.change(
          seen,
          { state: 'executing', lease_owner: `p${index}`, lease_expires_at_ms: 99 },
          { ...firstStep, actor: `p${index}` },
        ),
      ),
    );
    const winner = taken.filter((record) => record !== null);
    assert.equal(winner.length, 1);
    assert.equal(winner[0]!.version, seen.version + 1);
    assert.deepEqual(await processes[1]!.approvalRequests.find(seen.id), winner[0]);
    assert.deepEqual(
      (await processes[0]!.approvalRequests.history(seen.id)).map(({ actor }) => actor),
      ['anna', winner[0]!.lease_owner],
    );
  });

  it('still list a request whose recorded guest state is unreadable', async () => {
    const { approvalRequests, db } = await stores.fresh();
    for (const vmid of [401, 402, 403]) await approvalRequests.create(request({ vmid }), firstStep);
    await sql`update deletion_requests set snapshot_json = '{"vmid":' where vmid = 401`.execute(db);
    await sql`update deletion_requests set snapshot_json = '{"vmid":"many"}' where vmid = 402`.execute(db);
    const listed = await approvalRequests.list({ limit: 9 });
    assert.deepEqual(listed.map(({ vmid }) => vmid).sort(), [401, 402, 403]);
    const [bad] = listed.filter(({ vmid }) => vmid === 401);
    assert.deepEqual([bad?.snapshot.config, bad?.snapshot.identity], [{}, null]);
    assert.equal(bad?.snapshot.ha[0]?.message, storeMessages.unreadableGuestRecord());
    assert.notEqual(await approvalRequests.change(bad!, { state: 'rejected' }), null);
  });

  it('list closed requests whose guest may still be tagged', async () => {
    const { approvalRequests } = await stores.fresh();
    for (const [index, tagged] of ([1, null, 0] as const).entries())
      await approvalRequests.create(request({ vmid: 200 + index, state: 'rejected', tagged }), firstStep);
    await approvalRequests.create(request({ vmid: 203, state: 'failed', tagged: 1 }), firstStep);
    await approvalRequests.create(request({ vmid: 300, state: 'pending', tagged: 1 }), firstStep);
    assert.deepEqual((await approvalRequests.listTagged()).map(({ vmid }) => vmid).sort(), [200, 201, 203]);
  });

  it('list expired and abandoned requests', async () => {
    const { approvalRequests } = await stores.fresh();
    const pending = (await approvalRequests.create(request({ expires_at_ms: 10 }), firstStep))!;
    const running = (await approvalRequests.create(
      request({ vmid: 106, state: 'executing', lease_owner: 'gone', lease_expires_at_ms: 20 }),
      firstStep,
    ))!;
    const approved = (await approvalRequests.create(
      request({ vmid: 107, state: 'approved', expires_at_ms: 10 }),
      firstStep,
    ))!;
    const ids = (records: readonly { id: number }[]): number[] => records.map(({ id }) => id);
    assert.deepEqual(ids(await approvalRequests.expired(9)), []);
    assert.deepEqual(ids(await approvalRequests.expired(10)).sort(), [pending.id, approved.id]);
    await approvalRequests.change(approved, { state: 'rejected' });
    assert.deepEqual(ids(await approvalRequests.abandoned(19)), []);
    assert.deepEqual(ids(await approvalRequests.abandoned(20)), [running.id]);
    assert.deepEqual(ids(await approvalRequests.list({ limit: 5, states: ['executing'] })), [running.id]);
    assert.deepEqual(ids(await approvalRequests.list({ limit: 1 })), [approved.id]);
    assert.deepEqual(ids(await approvalRequests.list({ limit: 5, beforeId: running.id })), [pending.id]);
  });
});

describeOnEngines('the retention of runs', (stores) => {
  const all = ['old', 'recent', 'unfinished', 'rolling', 'unjournaled'];
  const remaining = async (retentionDays: number | undefined, clusterTimeMs: number | null) => {
    const { clock } = stores;
    const { runs, db } = await stores.fresh();
    const old = { state: 'done', ended_at_ms: 2_000 } as const;
    const fields = [
      old,
      { ...old, ended_at_ms: clock.now() - 29 * day },
      {},
      { ...old, cluster: 'lab' },
      { ...old, audit_entry_id: 'open' },
    ];
    for (const [index, run_uuid] of all.entries())
      await runs.create(run({ run_uuid, ...fields[index] }), [{ ...item, run_uuid }], planned);
    await db.insertInto('audit_open').values({ entry_id: 'open', at_ms: 0 }).execute();
    await db
      .insertInto('rolling_updates')
      .values({
        run_uuid: 'u',
        cluster: 'lab',
        request_hash: '',
        state_json: '{}',
        version: 0,
        lease_expires_at_ms: 0,
        created_at_ms: 0,
      })
      .execute();
    await removeExpiredRuns({ runs, retentionDays, clock, readClusterTime: async () => clusterTimeMs });
    return (await Promise.all(all.map((id) => runs.find(id)))).flatMap((found) => found?.run.run_uuid ?? []);
  };

  it('removes only expired runs that nothing needs', async () => {
    assert.deepEqual(await remaining(30, stores.clock.now() + 100 * day), all.slice(1));
  });

  it('removes nothing unless it is configured', async () => {
    assert.deepEqual(await remaining(undefined, stores.clock.now()), all);
  });

  it("removes nothing unless a cluster's clock agrees", async () => {
    for (const timeMs of [null, day]) assert.deepEqual(await remaining(30, timeMs), all);
  });
});
