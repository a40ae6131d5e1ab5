import assert from 'node:assert/strict';
import { findExceededLimit } from '../../../src/contract/source/yamlLimits.ts';

describe('the limit on the items of a YAML text', () => {
  for (const [style, text, count] of [
    ['a block list', '- a\n- b\n- c\n', 3],
    ['a flow list', '[a, b, c]', 3],
    ['a block map', 'a: 1\nb: 2\n', 2],
    ['JSON', '{"a": 1, "b": [1, 2]}', 4],
    ['nested collections', '- a: [1, 2]\n  b: {c: 1}\n', 6],
    ['texts and comments that look like items', 'a: |\n  - 1\n  - 2\n# - 3\nb: "[1, 2]"\n', 2],
  ] as const)
    it(`counts ${style}`, () => {
      const exceeded = (items: number) => findExceededLimit(text, { depth: 10, keys: 10, items })?.limit;
      assert.deepEqual([exceeded(count), exceeded(count - 1)], [undefined, 'items']);
    });
});
