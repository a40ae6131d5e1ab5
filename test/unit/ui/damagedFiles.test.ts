import assert from 'node:assert/strict';
import { pastedTextMessages } from '../../../src/contract/source/pastedTextMessages.ts';
import { sourceMessages } from '../../../src/contract/source/sourceMessages.ts';
import { parseSource } from '../../../src/contract/source/sourceTree.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { parsePlanFile } from '../../../src/ui/recovery/planFile.ts';

const pairs = (length: number) => Array.from({ length }, (_, index) => `k${index}: 1`);
const indented = (length: number) =>
  Array.from({ length }, (_, index) => `${' '.repeat(index)}a:`).join('\n');
const tooDeep = sourceMessages.tooDeep({ max: 100 });
const tooManyKeys = sourceMessages.tooManyKeys({ max: 10_000 });

describe('a document or a recovery plan', () => {
  for (const [damage, text, message] of [
    ['a code fence', '```yaml\nsource: a\ntarget: b\n```', pastedTextMessages.codeFence({ fence: '```' })],
    [
      'a no-break space',
      'source:\u00a0a\ntarget: b',
      pastedTextMessages.noBreakSpace({ codePoint: 'U+00A0' }),
    ],
    ['a comment with slashes', '// plan\n{ "source": "a" }', pastedTextMessages.slashComment()],
    ['60,000 keys', pairs(60_000).join('\n'), tooManyKeys],
    ['10,001 keys in braces', `{${pairs(10_001).join()}}`, tooManyKeys],
    ['nested brackets', '['.repeat(100_000), tooDeep],
    ['nested lists', '- '.repeat(100_000), tooDeep],
    ['101 levels of indentation', indented(101), tooDeep],
  ] as const)
    it(`is refused with the cause if it has ${damage}`, () => {
      const errors = parsePlanFile('plan.yaml', text);
      assert.ok(Array.isArray(errors));
      assert.deepEqual(
        [errors[0]?.message, parseIntent(text, 'yaml').findings[0]?.message],
        [message, message],
      );
    });

  it('may reach the limits, and have longer lists', () => {
    for (const text of [`${pairs(10_000).join('\n')}\n# end\n`, indented(100), `[${pairs(11_000).join()}]`])
      assert.deepEqual(parseSource(text, 'yaml').errors, []);
  });
});
