import assert from 'node:assert/strict';
import { importsOf, importViolations } from '../../../scripts/lib/importRules.ts';

const violations = (sources: Record<string, string>): number =>
  importViolations(Object.entries(sources).flatMap(([file, source]) => importsOf(file, source))).length;

describe('the import rules', () => {
  it('allow the aggregator and the UI to import the domain', () => {
    const source = "import { a } from '../../domain/alarms/alarm.ts';";
    assert.equal(violations({ 'src/aggregator/serve/a.ts': source, 'src/ui/tree/a.ts': source }), 0);
  });

  for (const [form, source] of [
    ['static', "import { a } from '../../ui/tree/a.ts';"],
    ['type-only', "import type { A } from '../../ui/tree/a.ts';"],
    ['dynamic', "await import(\n'../../ui/tree/a.ts');"],
    ['re-exporting', "export * from '../../ui/tree/a.ts';"],
  ] as const)
    it(`reject a ${form} import of a higher layer`, () => {
      assert.equal(violations({ 'src/domain/model/a.ts': source }), 1);
    });

  it('keep the checks of a change independent of its workflows', () => {
    assert.equal(violations({ 'src/aggregator/changes/checks/a.ts': "import '../facts/a.ts';" }), 0);
    assert.equal(violations({ 'src/aggregator/changes/checks/a.ts': "import '../workflows/a.ts';" }), 1);
    assert.equal(violations({ 'src/aggregator/changes/checks/a.ts': "import '../unlisted/a.ts';" }), 1);
  });

  it("keep the collector's mechanisms independent of its subjects", () => {
    assert.equal(violations({ 'src/aggregator/collect/nodes/a.ts': "import '../rounds/a.ts';" }), 0);
    assert.equal(violations({ 'src/aggregator/collect/rounds/a.ts': "import '../nodes/a.ts';" }), 1);
    assert.equal(violations({ 'src/aggregator/collect/a.ts': "import './unlisted/a.ts';" }), 1);
  });

  it('reject test code in the product', () => {
    assert.equal(violations({ 'src/ha/a.ts': "import { a } from '../../test/support/a.ts';" }), 1);
  });

  it('keep the editor API and the database in their folders', () => {
    assert.equal(violations({ 'src/ui/a.ts': "import * as vscode from 'vscode';" }), 1);
    assert.equal(violations({ 'src/aggregator/plugin/a.ts': "import { a } from 'kysely/migration';" }), 1);
    assert.equal(violations({ 'src/aggregator/store/a.ts': "import { a } from 'kysely';" }), 0);
  });

  it('reject a cycle through three folders, although no file is in a cycle', () => {
    const chain = {
      'src/ui/a/one.ts': "import '../b/two.ts';",
      'src/ui/b/three.ts': "import '../c/four.ts';",
    };
    assert.equal(violations(chain), 0);
    assert.equal(violations({ ...chain, 'src/ui/c/five.ts': "import '../a/six.ts';" }), 1);
  });
});
