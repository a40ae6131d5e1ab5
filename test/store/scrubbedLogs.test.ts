import assert from 'node:assert/strict';
import { sql } from 'kysely';
import { testNotification } from '../../src/aggregator/alarms/notifications/testNotification.ts';
import type { Store } from '../../src/aggregator/store/store.ts';
import { alarmEvidenceSchema } from '../../src/contract/model/alarms/alarmEvidence.ts';
import { evidenceLines } from '../../src/domain/alarms/evidence/evidenceText.ts';
import { secret } from '../support/secretCommands.ts';
import { describeOnEngines } from './support/engines.ts';

const [event] = testNotification('ops', 1_000).events;

/** Returns evidence whose commands have these arguments. `rest` is the second line of one message. */
function evidenceWith(args: string, rest: string) {
  const lines = [
    `CRON[1]: (root) CMD (mysqldump ${args})`,
    `sudo[2]: mira : USER=root ; COMMAND=/bin/sh ${args}`,
    rest,
    'kernel: Machine Check Exception',
  ].map((text) => ({ atMs: 5_000, count: 3, text }));
  const error = `command 'zfs ${args}' failed: exit code 1`;
  const subject = {
    label: 'pve1',
    node: 'pve1',
    atMs: 5_000,
    logs: [{ period: 'event', untilMs: 5_000, lines, note: { code: 'flooded', text: 'Too many lines.' } }],
    failures: [{ title: 'Backup', atMs: 5_000, error, lines: [`ERROR: ${error}`] }],
    namedSettings: [],
    changes: [],
  };
  return alarmEvidenceSchema.parse({ readAtMs: 6_000, subjects: [subject], gaps: [] });
}
const old = evidenceWith(`-p${secret}`, `echo ${secret}`);
const filtered = evidenceWith('[redacted]', '[redacted]');

const failure = (args: string) => `command 'zfs ${args}' failed: exit code 1`;

describeOnEngines('the migration of stored logs', (stores) => {
  /** Fills a store, and opens it again as one that has not had this migration. */
  async function upgrade(fill: (store: Store) => Promise<void>): Promise<Store> {
    const location = await stores.next();
    const store = await stores.open(location);
    await fill(store);
    await store.db.schema.alterTable('notification_channels').dropColumn('preferred_owner').execute();
    await sql`delete from kysely_migration where name >= '045ScrubbedLogs'`.execute(store.db);
    return stores.open(location);
  }

  for (const [title, evidence] of [
    ['removes the command lines from evidence', old],
    ['keeps evidence without command lines', filtered],
  ] as const) {
    it(`${title} in the history`, async () => {
      const { db } = await upgrade(async ({ alarms }) => {
        await alarms.open(event.incident.alarm, 1_000);
        const [{ row } = assert.fail()] = await alarms.listOpen();
        await alarms.saveEvidence(row, { basis: 'a', evidence });
      });
      const row = await db.selectFrom('alarm_occurrences').selectAll().executeTakeFirstOrThrow();
      assert.deepEqual(JSON.parse(row.evidence_json ?? '').evidence, filtered);
    });

    it(`${title} in the outbox`, async () => {
      const { db } = await upgrade(async ({ outbox }) => {
        await outbox.claim('ops', 'a');
        const entry = { seq: 1, messageId: null, event: { ...event, evidence: evidenceLines(evidence) } };
        await outbox.save('ops', 'a', { incidents: new Map(), outbox: new Map([[1, entry]]), failure: null });
      });
      const row = await db.selectFrom('notification_outbox').selectAll().executeTakeFirstOrThrow();
      assert.deepEqual(JSON.parse(row.entry_json).event.evidence, evidenceLines(filtered));
    });
  }

  it('scrubs the result of every task, and keeps its reason', async () => {
    const results = [
      ['qmstart', failure(`-p${secret}`), failure('[redacted]')],
      ['download', `cannot get https://a.example/${secret}`, 'cannot get https://a.example/[redacted]'],
      ['vzdump', `hook: passphrase: [redacted] ${secret}`, 'hook: passphrase: [redacted]'],
      ['vzdump', 'invalid token: expired', 'invalid token: expired'],
    ] as const;
    const tasks = Array.from({ length: 130 }, () => results).flat();
    const { db } = await upgrade(async (store) => {
      const rows = tasks.map(([type, status], seq) => ({
        cluster: 'lab',
        lane: `task:UPID:pve1:1:2:3:${type}::root@pam:`,
        seq,
        kind: 'task' as const,
        at_ms: 1_000,
        to_state: status,
      }));
      await store.db.insertInto('timeline_events').values(rows).execute();
    });
    const rows = await db.selectFrom('timeline_events').select('to_state').orderBy('seq').execute();
    assert.deepEqual(
      rows.map((row) => row.to_state),
      tasks.map(([, , scrubbed]) => scrubbed),
    );
  });

  it('scrubs saved state, and leaves a damaged document as it is', async () => {
    const stateWith = (args: string) => JSON.stringify({ failedTasks: [{ status: failure(args) }] });
    const { db } = await upgrade(async (store) => {
      const rows = [stateWith(secret), '{"a'].map((value_json, index) => ({
        subject: String(index),
        read_at_ms: 1,
        value_json,
      }));
      await store.db.insertInto('backup_inventories').values(rows).execute();
    });
    const rows = await db.selectFrom('backup_inventories').select('value_json').orderBy('subject').execute();
    assert.deepEqual(
      rows.map((row) => row.value_json),
      [stateWith('[redacted]'), '{"a'],
    );
  });

  it("redacts the notes in a request's copy of its guest", async () => {
    const snapshotWith = (value: string) =>
      JSON.stringify({ config: { description: `PSK: ${value}`, cores: '2' } });
    const { db } = await upgrade(async (store) => {
      await sql`insert into deletion_requests
        (cluster, vmid, node, kind, state, requested_by, created_at_ms, updated_at_ms, expires_at_ms, snapshot_json)
        values ('lab', 100, 'pve1', 'qemu', 'pending', 'mira', 1, 1, 2, ${snapshotWith(secret)})`.execute(
        store.db,
      );
    });
    const rows = await db.selectFrom('deletion_requests').select('snapshot_json').execute();
    assert.deepEqual(rows, [{ snapshot_json: snapshotWith('[redacted]') }]);
  });

  it('keeps the journal valid, and lists its entries without command lines', async () => {
    let before: unknown;
    const { audit } = await upgrade(async (store) => {
      const message = failure(`-p${secret}`);
      await store.audit.event({
        actor: 'mira',
        action: 'start',
        result: 'failed',
        message,
        outcome: { message },
      });
      before = await store.audit.verify();
    });
    assert.deepEqual(await audit.verify(), before);
    const message = failure('[redacted]');
    assert.partialDeepStrictEqual((await audit.list({})).entries, [{ message, outcome: { message } }]);
  });
});
