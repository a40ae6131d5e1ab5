import assert from 'node:assert/strict';
import { sqliteRisk } from '../../../src/aggregator/store/sqliteRisk.ts';

describe('the warning about SQLite', () => {
  it('is given only for the versions that lack the fix for concurrent checkpoints', () => {
    const affected = ['3.44.5', '3.49.1', '3.50.4', '3.51.2'];
    const versions = [...affected, '3.44.6', '3.50.7', '3.51.3', '3.51.10', '3.53.1', undefined];
    assert.deepEqual(
      versions.filter((sqlite) => sqliteRisk({ node: '22.20.0', sqlite }) !== null),
      affected,
    );
  });
});
