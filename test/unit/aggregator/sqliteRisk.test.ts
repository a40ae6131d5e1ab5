import assert from 'node:assert/strict';
import { sqliteRisk } from '../../../src/aggregator/store/sqliteRisk.ts';
import { storeMessages } from '../../../src/aggregator/store/storeMessages.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';

describe('the warning about SQLite', () => {
  it('is given only for the versions that lack the fix for concurrent checkpoints', () => {
    const affected = ['3.44.5', '3.49.1', '3.50.4', '3.51.2'];
    const versions = [...affected, '3.44.6', '3.50.7', '3.51.3', '3.51.10', '3.53.1', undefined];
    assert.deepEqual(
      versions.filter((sqlite) => sqliteRisk({ node: '22.20.0', sqlite }) !== null),
      affected,
    );
  });

  for (const [sqlite, isAffected] of [
    ['3.50.4', true],
    ['3.51.3', false],
  ] as const)
    it(`is ${isAffected ? '' : 'not '}logged at the start with version ${sqlite}`, async () => {
      const actual = process.versions.sqlite;
      const site = new Site({ nodes: 1, guests: 0 });
      const warnings: string[] = [];
      Object.assign(site.logger, { warn: (text: string) => warnings.push(text) });
      Object.defineProperty(process.versions, 'sqlite', { value: sqlite });
      try {
        await site.start();
      } finally {
        Object.defineProperty(process.versions, 'sqlite', { value: actual });
        await site.dispose();
      }
      const warning = storeMessages.sqliteCanCorrupt({ sqlite, node: process.versions.node });
      assert.equal(warnings.includes(warning), isAffected);
    });
});
