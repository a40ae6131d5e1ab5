import assert from 'node:assert/strict';
import {
  compilePythonPattern,
  testNames,
} from '../../../../src/aggregator/netbox/pluginSettings/namePatterns.ts';

describe("name patterns in Python's syntax", () => {
  for (const [pattern, matching, other] of [
    ['(?i)^web', 'WEB-1', 'a-web'],
    ['\\Adb\\Z', 'db', 'AdbZ'],
    ['(?P<x>[ab])-(?P=x)', 'a-a', 'a-b'],
    ['^a{,2}$', 'aa', 'aaa'],
    ['^cust(?#customers)\\-', 'cust-1', 'custom'],
    ['^[]a]$', 'a', 'b'],
    ['^\\\\A', '\\A', 'A'],
  ] as const)
    it(`matches ${pattern} as Python does`, async () => {
      assert.deepEqual(await testNames(compilePythonPattern(pattern), [matching, other]), [true, false]);
    });

  it('gives up only on the names that take too long', async () => {
    assert.deepEqual(await testNames(/^(a+)+$/, ['aa', `${'a'.repeat(80)}!`, 'b']), [true, null, false]);
  });
});
