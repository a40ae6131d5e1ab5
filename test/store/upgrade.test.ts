import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { sql } from 'kysely';
import { findPostgres } from '../../scripts/lib/postgres.mjs';
import { openStore } from '../../src/aggregator/store/openStore.ts';
import { schemaStateOf } from '../../src/aggregator/store/schema/migrations.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { checkStore } from '../../src/cli/check/checkStore.ts';
import { runCommand } from '../support/runCommand.ts';
import { describeOnEngines } from './support/engines.ts';
import { undoMigrations } from './support/undoMigrations.ts';

describeOnEngines('migrating a store', (stores) => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-upgrade-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Opens an old store twice, and returns the state of its schema. */
  const upgrade = async (backups: string) => {
    const location = await stores.next();
    const old = await stores.open(location);
    await undoMigrations(old, '006');
    const file = path.join(folder, 'config.json');
    const store = location.kind === 'sqlite' ? { sqlite: location.file } : { postgres: location.url };
    writeFileSync(file, JSON.stringify({ clusters: [], store }));
    const environment = {
      PATH: `${findPostgres()}:${process.env.PATH}`,
      PROXBOX_UPGRADE_BACKUP_DIR: backups,
    };
    for (let count = 0; count < 2; count++) await runCommand(['keys', 'list', '--config', file], environment);
    return schemaStateOf(old.db, location.kind);
  };

  it('keeps one backup with the old schema', async () => {
    const backups = path.join(folder, 'backups');
    assert.equal(await upgrade(backups), 'current');
    const [name = '', ...others] = readdirSync(backups);
    const file = path.join(backups, name);
    const content = name.endsWith('.db')
      ? readFileSync(file)
      : execFileSync(`${findPostgres()}/pg_restore`, ['--file=-', file]);
    assert.deepEqual(
      [content.includes('005StepSources'), content.includes('006OpenEntries'), others],
      [true, false, []],
    );
  });

  it('does not happen if the backup fails', async () => {
    assert.equal(await upgrade(path.join(folder, 'config.json', 'backups')), 'older');
  });

  for (const hadStrictApprovals of [true, false])
    it(`leaves self-approval as it was ${hadStrictApprovals ? 'with' : 'without'} approvals.strict`, async () => {
      const location = await stores.next();
      const old = await stores.open(location);
      const allow = { intent_apply_authorization_self_approve_allowed: true };
      await old.settings.change(allow, { actor: 'ada', keyId: null });
      await undoMigrations(old, '006');
      await (
        await openStore(location, {
          clock: stores.clock,
          logger: nullLogger,
          secrets: [],
          hadStrictApprovals,
        })
      ).close();
      const settings = await (await stores.open(location)).settings.read();
      assert.equal(settings.intent_apply_authorization_self_approve_allowed, !hadStrictApprovals);
    });

  it("keeps the issuer of an approver's key, and voids only an approval that was not read from NetBox", async () => {
    const location = await stores.next();
    const old = await stores.open(location);
    for (const [vmid, authorizer] of [
      [101, 'tom'],
      [102, 'netbox - approved there'],
    ] as const) {
      const times = { created_at_ms: 1, updated_at_ms: 1, expires_at_ms: 2 };
      const guest = { cluster: 'lab', vmid, node: 'pve1', kind: 'qemu', snapshot_json: '{}' } as const;
      const approval = { state: 'approved', authorizer, approved_material: 'reviewed' } as const;
      const { id } = await old.db
        .insertInto('deletion_requests')
        .values({ action: 'destroy', requested_by: 'mira', ...guest, ...approval, ...times })
        .returning('id')
        .executeTakeFirstOrThrow();
      await old.db
        .insertInto('deletion_history')
        .values({
          request_id: id,
          seq: 1,
          at_ms: 1,
          from_state: 'pending',
          to_state: 'approved',
          key_made_by: 'ada',
        })
        .execute();
    }
    await undoMigrations(old, '006');
    const { db } = await stores.open(location);
    assert.partialDeepStrictEqual(
      await db.selectFrom('deletion_requests').selectAll().orderBy('vmid').execute(),
      [{ approver_issuers_json: '["ada"]', approved_material: 'reviewed' }, { approved_material: null }],
    );
  });

  if (stores.engine === 'PostgreSQL')
    it('fails with the cause, as does the check, if the user may not create tables', async () => {
      const role = `limited_${process.pid}`;
      await sql`create role ${sql.id(role)}`.execute((await stores.fresh()).db);
      const empty = await stores.next();
      assert.ok(empty.kind === 'postgres');
      const store = {
        ...empty,
        url: `${empty.url}${empty.url.includes('?') ? '&' : '?'}options=-crole%3D${role}`,
      };
      assert.equal((await checkStore({ store: empty })).result.state, 'warning');
      assert.equal((await checkStore({ store })).result.state, 'failed');
      await assert.rejects(stores.open(store), /permission denied for schema/);
    });
});
