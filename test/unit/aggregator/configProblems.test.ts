import assert from 'node:assert/strict';
import { ConfigError, parseConfigText } from '../../../src/aggregator/config/parseConfig.ts';
import { configFileMessages } from '../../../src/contract/config/configFileMessages.ts';
import { intentValidationMessages } from '../../../src/contract/intent/intentValidationMessages.ts';
import { pastedTextMessages } from '../../../src/contract/source/pastedTextMessages.ts';

const valid = `clusters:
  - name: lab
    endpoints:
      - url: https://pve1.example:8006
        tokenEnv: LAB_TOKEN
        verifyTls: true
apiKeys:
  - keyEnv: KEY
    actor: ops
    label: Night\u00a0shift # pasted:\u00a0here
    permissions: [view]
pollIntervalMs: 5000
`;

function problemsOf(text: string): readonly string[] {
  try {
    parseConfigText(text);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

describe('the problems of a configuration file', () => {
  it('do not include special characters inside values and comments', () => {
    assert.deepEqual(problemsOf(valid), []);
  });

  for (const [from, to, line, column, problem] of [
    ['name: ', 'name:\u00a0', 2, 10, pastedTextMessages.noBreakSpace({ codePoint: 'U+00A0' })],
    ['    endpoints', '\u2003   endpoints', 3, 1, pastedTextMessages.specialSpace({ codePoint: 'U+2003' })],
    ['5000', '5000\u202f', 12, 21, pastedTextMessages.noBreakSpace({ codePoint: 'U+202F' })],
    ['lab', 'l\u200bab', 2, 12, pastedTextMessages.zeroWidth({ codePoint: 'U+200B' })],
    ['lab', '\u201clab\u201d', 2, 11, pastedTextMessages.curlyQuote({ codePoint: 'U+201C' })],
    ['- name', '\u2013 name', 2, 3, pastedTextMessages.dash({ codePoint: 'U+2013' })],
    ['clusters', '// lab\nclusters', 1, 1, pastedTextMessages.slashComment()],
    ['clusters', '```yaml\nclusters', 1, 1, pastedTextMessages.codeFence({ fence: '```' })],
  ] as const)
    it(`name only the pasted character in ${JSON.stringify(to)}`, () => {
      assert.deepEqual(problemsOf(valid.replace(from, to)), [
        configFileMessages.atPosition({ line, column, problem }),
      ]);
    });

  for (const [from, to, path, problem] of [
    ['5000', '"5000"', 'pollIntervalMs', configFileMessages.quotedNumber()],
    ['5000', '5s', 'pollIntervalMs', configFileMessages.expectedNumber()],
    ['5000', '5', 'pollIntervalMs', configFileMessages.tooSmall({ limit: 500 })],
    ['true', 'yes', 'clusters[0].endpoints[0].verifyTls', configFileMessages.expectedBoolean()],
    ['lab', '2024', 'clusters[0].name', configFileMessages.unquotedText()],
    ['[view]', '{ view: 1 }', 'apiKeys[0].permissions', configFileMessages.expectedList()],
    ['ops', 'ops.', 'apiKeys[0].actor', intentValidationMessages.invalidActorStartOrEnd()],
    ['ops', 'ops/1', 'apiKeys[0].actor', intentValidationMessages.invalidActor()],
  ] as const)
    it(`name the rule that ${to} breaks in ${path}`, () => {
      assert.deepEqual(problemsOf(valid.replace(from, to)), [`${path}: ${problem}`]);
    });
});
