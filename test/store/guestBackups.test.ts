import assert from 'node:assert/strict';
import type { Kysely } from 'kysely';
import { guestBackups } from '../../src/aggregator/store/schema/migrations/039GuestBackups.ts';
import { describeOnEngines } from './support/engines.ts';

describeOnEngines("the row with a guest's backups", (stores) => {
  it('keeps one part when the other is removed, and is deleted with the last one', async () => {
    const { backupInventories: rows, db } = await stores.fresh();
    for (const cluster of ['lab', 'prod'])
      for (const part of ['record', 'inspection'] as const)
        await rows.saveGuests(cluster, part, new Map([[101, [part]]]));
    await rows.saveGuests('lab', 'record', new Map([[101, null]]));
    assert.deepEqual([...(await rows.loadGuests('lab', 'record'))], []);
    assert.deepEqual([...(await rows.loadGuests('lab', 'inspection'))], [[101, '["inspection"]']]);
    await rows.saveGuests('lab', 'inspection', new Map([[101, null]]));
    assert.deepEqual(await db.selectFrom('guest_backups').select('cluster').execute(), [{ cluster: 'prod' }]);
  });

  it('is created from the lists of an earlier version, even if one of them is damaged', async () => {
    const { backupInventories: rows, db } = await stores.fresh();
    const record = '{"vmid":101,"name":"web"}';
    const inspection = '{"vmid":101,"signature":"a"}';
    await db.schema.dropTable('guest_backups').execute();
    await rows.save('cluster:lab', 5, `{"storages":[],"guests":[${record},null]}`);
    await rows.save('inspections:lab', 5, `[${inspection}]`);
    await rows.save('cluster:prod', 5, '{"gue');
    await rows.save('server:pbs', 5, '{"guests":[]}');
    await guestBackups(db as unknown as Kysely<unknown>);
    assert.deepEqual(await db.selectFrom('guest_backups').selectAll().execute(), [
      { cluster: 'lab', vmid: 101, record_json: record, inspection_json: inspection },
    ]);
    assert.deepEqual(await rows.load('cluster:lab'), { readAtMs: 5, value: { storages: [], guestCount: 2 } });
    assert.deepEqual((await rows.load('server:pbs'))?.value, { guests: [] });
  });
});
