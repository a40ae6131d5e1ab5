import assert from 'node:assert/strict';
import { apiErrorMessages } from '../../../../src/aggregator/serve/apiErrorMessages.ts';
import { JsonError, parseUntrustedJson } from '../../../../src/aggregator/serve/parseUntrustedJson.ts';
import { assertLinearTime } from '../../../support/linearTime.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { startTestServer } from './harness.ts';

function faultOf(text: string): JsonError {
  try {
    parseUntrustedJson(text);
  } catch (error) {
    assert.ok(error instanceof JsonError, String(error));
    return error;
  }
  return assert.fail(`was accepted: ${text.slice(0, 80)}`);
}

describe('untrusted JSON', () => {
  it('is parsed like JSON.parse', () => {
    for (const text of [
      '{"a":[1,{"b":"x,\\"{[,"},null],"c":{"a":1}}',
      '[]',
      '"a"',
      ' {"a" : "\\\\"} ',
      '[[1],[1]]',
    ])
      assert.deepEqual(parseUntrustedJson(text), JSON.parse(text));
  });

  it('is rejected with the name and position of a duplicate key', () => {
    const twice = faultOf('{\n "diffs": [{"op":"update"},\n  {"op":"update", "\\u006fp" : "delete"}]}');
    assert.deepEqual([twice.code, twice.path], ['json_duplicate_key', ['diffs', 1, 'op']]);
    assert.equal(twice.message, apiErrorMessages.duplicateJsonKey({ key: 'op', line: 3, column: 19 }));
  });

  it('is rejected if it is nested too deeply, even when unterminated', () => {
    for (const text of ['['.repeat(1_900_000) + ']'.repeat(1_900_000), '{"a":'.repeat(10_000)])
      assert.equal(faultOf(text).code, 'json_too_deep');
    assert.doesNotThrow(() => parseUntrustedJson('['.repeat(100) + ']'.repeat(100)));
  });

  it('is checked in linear time, even when invalid', () => {
    const texts: Readonly<Record<string, (size: number) => string>> = {
      keys: (size) => `{${Array.from({ length: size / 10 }, (_, index) => `"k${index}":1`).join()}}`,
      slashes: (size) => `"${'\\'.repeat(size)}`,
      quotes: (size) => '"\\"'.repeat(size / 3),
      commas: (size) => `[${','.repeat(size)}`,
    };
    for (const [what, make] of Object.entries(texts))
      assertLinearTime(what, (size) => {
        try {
          parseUntrustedJson(make(size));
        } catch {
          // Most of these inputs are invalid JSON.
        }
      });
  });
});

describe('a request', () => {
  it('with a duplicate key gets a 422 that names the key', async () => {
    const { status, body } = await startTestServer().request('/fleet/what-if', {
      method: 'POST',
      payload: '{"cluster":"lab","nodes":["pve1"],"nodes":["pve2"]}',
    });
    assert.equal(status, 422);
    const [issue] = (body as { detail: { loc: unknown; msg: string }[] }).detail;
    assert.deepEqual(issue?.loc, ['body', 'nodes']);
    assert.match(issue.msg, messagePattern(apiErrorMessages.duplicateJsonKey, { key: 'nodes' }));
  });

  it("is rejected unread if it exceeds its route's size limit", async () => {
    const reply = await startTestServer().request('/fleet/what-if', {
      method: 'POST',
      payload: ' '.repeat(300_000),
    });
    assert.equal(reply.status, 413);
  });

  it('with HEAD works as a health check, but only on public routes', async () => {
    const { aggregator } = startTestServer();
    const url = await aggregator.app.listen({ host: '127.0.0.1', port: 0 });
    const reply = await fetch(`${url}/health`, { method: 'HEAD' });
    assert.deepEqual([reply.status, await reply.text()], [200, '']);
    assert.equal((await fetch(`${url}/version`, { method: 'HEAD' })).status, 401);
    await aggregator.dispose();
  });
});
