import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { rootDir } from '../../../scripts/lib/base.mjs';
import { selectFiles } from '../../../scripts/lib/testFiles.ts';
import { selectTests, testRuns } from '../../../scripts/lib/testRuns.mjs';

describe('the test runs', () => {
  it('never change a real cluster unless its suite is named', () => {
    for (const args of [[], ['quick'], ['safety'], ['landing'], ['all']])
      assert.ok(!selectTests(args).suites.includes('pve'));
    assert.deepEqual(selectTests(['pve']).suites, ['pve']);
  });

  it('run a named suite whole, unless it follows a shorter run', () => {
    assert.deepEqual(selectTests(['browser', '--grep', 'unit']), {
      run: 'all',
      suites: ['browser'],
      components: ['browser', 'other-browsers'],
      mochaArgs: ['--grep', 'unit'],
    });
    assert.deepEqual(selectTests(['landing', 'browser']), {
      run: 'landing',
      suites: ['browser'],
      components: ['browser'],
      mochaArgs: [],
    });
  });

  it('omit only files that exist', () => {
    const files = selectFiles('test', 'all');
    assert.deepEqual(
      testRuns.landing.omittedFiles.filter((file) => !files.includes(file)),
      [],
    );
  });

  const filesOf = (run: 'safety' | 'landing', rotation = 0): string[] =>
    testRuns[run].suites.flatMap((suite) => selectFiles(`test/${suite}`, run, rotation));
  const landings = [40, 41, 42, 43, 44, 45].map((rotation) => filesOf('landing', rotation));

  it('reach every file that is not omitted in six consecutive landings, but not in one', () => {
    const { suites, omittedFiles } = testRuns.landing;
    const files = suites
      .flatMap((suite) => selectFiles(`test/${suite}`, 'all'))
      .filter((file) => !omittedFiles.includes(file));
    assert.deepEqual(new Set(landings.flat()), new Set(files));
    for (const landing of landings) assert.ok(landing.length < files.length);
  });

  it('name only files that exist', () => {
    const alternatives = testRuns.landing.slowFiles.flatMap((glob) => {
      const [, start = glob, names = '', end = ''] = /^(.*)\{(.*)\}(.*)$/.exec(glob) ?? [];
      return names.split(',').map((name) => start + name + end);
    });
    assert.deepEqual(
      alternatives.filter((glob) => globSync(glob, { cwd: rootDir }).length === 0),
      [],
    );
  });

  it('keep the scenarios, audits and stores in `safety`, which is a part of `landing`', () => {
    const safety = filesOf('safety');
    const landing = filesOf('landing');
    const required = /refusals\/|alarms\/lifecycle|crashPoints|writeAudit|ownersYear|released\.test|roles\./i;
    assert.deepEqual(
      landing.filter((file) => required.test(file) && !safety.includes(file)),
      [],
    );
    assert.deepEqual(
      safety.filter((file) => !landing.includes(file)),
      [],
    );
  });

  const guards = {
    'the alarm scenarios': /alarms\/lifecycle/,
    'the crash points': /crashPoints/i,
    'the write audit': /writeAudit/,
    'the loss test': /hardwareLoss/,
    'the migrations': /^test\/released\/(?!installed|globalGit)/,
    'the main features in the editor': /(?:host|e2e)\/(?:extension|tree|status|intent|storedSecrets)\./,
  };
  for (const [name, pattern] of Object.entries(guards))
    it(`keep ${name} in every landing`, () => {
      const matching = (files: string[]): string[] => files.filter((file) => pattern.test(file)).sort();
      const expected = matching(selectFiles('test', 'all'));
      assert.notDeepEqual(expected, []);
      for (const landing of landings) assert.deepEqual(matching(landing), expected);
    });
});
