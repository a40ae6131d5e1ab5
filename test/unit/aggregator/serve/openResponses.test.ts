import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { PassThrough } from 'node:stream';
import { OpenResponses } from '../../../../src/aggregator/serve/stream/openResponses.ts';

describe('revoking a key', () => {
  for (const [title, keyId, method, headersSent, isAborted] of [
    ['aborts its stream', 'revoked', 'GET', true, true],
    ['aborts its stream that is still opening', 'revoked', 'GET', false, true],
    ['lets its write respond', 'revoked', 'DELETE', false, false],
    ['keeps the stream of another key', 'valid', 'GET', true, false],
  ] as const)
    it(title, () => {
      const responses = new OpenResponses();
      const response = Object.assign(new PassThrough(), { req: { method }, headersSent });
      responses.add(response as unknown as ServerResponse, keyId);
      responses.abortResponsesOfKey('revoked');
      assert.equal(response.destroyed, isAborted);
    });
});
