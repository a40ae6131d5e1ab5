import assert from 'node:assert/strict';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { socketErrorOf } from '../../../src/http/socketErrors.ts';
import { toHttpFailure } from '../../../src/http/toHttpFailure.ts';

const endpoint = '192.0.2.1:8006';
const failureOf = (code: string) =>
  toHttpFailure(Object.assign(new Error(`connect ${code}`), { code }), endpoint, { mode: 'verified' });

describe('a socket error', () => {
  for (const [systemCode, code] of [
    ['ECONNREFUSED', 'connectionRefused'],
    ['ECONNRESET', 'connectionReset'],
    ['EPIPE', 'connectionReset'],
    ['ENOTFOUND', 'hostNotFound'],
    ['EAI_AGAIN', 'hostNotFound'],
    ['EHOSTUNREACH', 'unreachable'],
    ['ENETUNREACH', 'unreachable'],
    ['ETIMEDOUT', 'timeout'],
  ] as const)
    it(`is described with its address instead of the code ${systemCode}`, () => {
      const failure = failureOf(systemCode);
      assert.equal(failure.code, code);
      assert.ok(failure.message.includes(endpoint) && !failure.message.includes(systemCode), failure.message);
    });

  it("keeps the system's message if it is uncommon", () => {
    assert.match(failureOf('EMFILE').message, /EMFILE/);
  });
});

describe('an unreachable host', () => {
  it('names the Local Network permission only on macOS', () => {
    assert.equal(socketErrorOf('EHOSTUNREACH', 'darwin')?.describe, httpMessages.noRouteOnMacOs);
    assert.equal(socketErrorOf('EHOSTUNREACH', 'linux')?.describe, httpMessages.noRoute);
  });
});
