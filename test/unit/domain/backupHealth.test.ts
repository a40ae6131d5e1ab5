import assert from 'node:assert/strict';
import { withoutAliases } from '../../../src/aggregator/collect/backups/backupPlaces.ts';
import { type BackupCopy, backupCopySchema } from '../../../src/contract/model/storage/backupCopy.ts';
import { backupHealthOf } from '../../../src/domain/backups/backupHealth.ts';

const copy = (fields: Partial<BackupCopy>): BackupCopy =>
  backupCopySchema.parse({ server: 'pbs', datastore: 'main', verdict: 'usable', usableCount: 1, ...fields });

describe("a guest's copies", () => {
  const healthWith = (...copies: BackupCopy[]) =>
    backupHealthOf({ backup: { state: 'usable', reason: null }, state: 'ok', reason: null, copies });

  it('put it at risk if one is damaged, even behind a disabled storage', () => {
    assert.equal(healthWith(copy({ storage: 'offsite' })), 'ok');
    for (const storage of [null, 'offsite'])
      assert.equal(healthWith(copy({ storage, verdict: 'damaged' })), 'atRisk');
  });

  it('count once if two storages lead to the same datastore', () => {
    const copies = [
      copy({ storage: 'a' }),
      copy({ storage: 'b' }),
      copy({ storage: 'c', datastore: 'other' }),
      copy({ storage: 'd', server: null }),
      copy({ storage: 'e', server: null }),
    ];
    assert.deepEqual(
      withoutAliases(copies.map((entry) => ({ copy: entry, backups: [] }))).map(
        (place) => place.copy.storage,
      ),
      ['a', 'c', 'd', 'e'],
    );
  });
});
