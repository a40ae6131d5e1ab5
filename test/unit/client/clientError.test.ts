import assert from 'node:assert/strict';
import { errorFromResponse } from '../../../src/client/clientError.ts';
import { clientMessages } from '../../../src/client/clientMessages.ts';
import type { FleetError } from '../../../src/contract/model/fleetError.ts';
import { connectionErrorMessages } from '../../../src/domain/text/connectionErrorMessages.ts';
import { formatFleetError } from '../../../src/domain/text/errorText.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { startTestServer } from '../aggregator/serve/harness.ts';

function failureOf(status: number, body: unknown, headers: Record<string, string> = {}): FleetError {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const reply = { status, headers, contentType: 'application/json', body: text };
  const failure = errorFromResponse(reply, 'api:8800');
  assert.ok(failure !== null, 'it is a failure');
  return failure;
}

/** The response of proxbox-api when Proxmox rejects an endpoint's token. */
function forwardedError(status: number) {
  return {
    message: 'Could not return Proxmox Sessions',
    detail: {
      reason: 'proxmox_session_acquisition_failed',
      error_type: 'ResourceException',
      upstream_status: status,
    },
    python_exception: 'ResourceException',
  };
}

describe('an HTTP error status', () => {
  it("is attributed to the server's own key and routes only if the detail is a string", () => {
    for (const [status, code] of [
      [401, 'unauthorized'],
      [403, 'forbidden'],
      [404, 'unsupported'],
    ] as const) {
      assert.equal(failureOf(status, { detail: 'Invalid API key. 4 attempts remaining.' }).code, code);
      const failure = failureOf(status, forwardedError(status));
      assert.equal(failure.code, 'httpError');
      assert.equal(
        failure.message,
        `Could not return Proxmox Sessions ${clientMessages.upstreamReason({ reason: 'proxmox session acquisition failed', status })}`,
      );
    }
  });

  it('is not taken for a missing route if the server does not know the cluster', () => {
    const body = { message: 'Unknown cluster', detail: null, python_exception: null };
    assert.equal(failureOf(404, body).code, 'httpError');
  });

  it('is attributed to the key if a proxy sends HTML or an empty body', () => {
    for (const body of ['', '<html>401</html>', 'null', '[]', '{"detail":[]}'])
      assert.equal(failureOf(401, body).code, 'unauthorized');
  });

  it('reports a bounded wait from Retry-After in seconds or as a date', () => {
    const date = 'Fri, 02 Jan 2026 10:00:00 GMT';
    const waitOf = (value: string, more: Record<string, string> = { date }) =>
      failureOf(503, {}, { ...more, 'retry-after': value }).retryAfterSeconds;
    assert.equal(waitOf('41'), 41);
    assert.equal(waitOf(' 0 '), 0);
    assert.equal(waitOf('2592000'), 300);
    assert.equal(waitOf('9'.repeat(400)), 300);
    assert.equal(waitOf('Fri, 02 Jan 2026 10:01:30 GMT'), 90);
    assert.equal(waitOf('Fri, 02 Jan 2026 09:00:00 GMT'), 0);
    assert.equal(waitOf('Sat, 02 Jan 2027 10:00:00 GMT'), 300);
    for (const invalid of ['', '-5', '1.5', '12 s', 'soon', 'NaN', '2027-01-01', 'about 5'])
      assert.equal(waitOf(invalid), null, invalid);
  });

  it('parses all three date formats as UTC in any time zone', () => {
    const zone = process.env.TZ;
    process.env.TZ = 'Asia/Tokyo';
    try {
      const formsOf = (time: string) => [
        `Fri, 02 Jan 2026 ${time} GMT`,
        `Friday, 02-Jan-26 ${time} GMT`,
        `Fri Jan  2 ${time} 2026`,
      ];
      for (const date of formsOf('10:00:00'))
        for (const until of formsOf('10:01:30'))
          assert.equal(
            failureOf(503, {}, { date, 'retry-after': until }).retryAfterSeconds,
            90,
            `${date}, ${until}`,
          );
    } finally {
      if (zone === undefined) delete process.env.TZ;
      else process.env.TZ = zone;
    }
  });
});

describe('a lockout after wrong keys', () => {
  const errorText = (failure: FleetError) => formatFleetError(failure, { connectionName: 'prod-api' });

  it('also applies to the correct key on proxbox-api', () => {
    const detail = 'Too many failed authentication attempts. Please try again later.';
    const failure = failureOf(429, { detail }, { 'retry-after': '300' });
    assert.equal(failure.code, 'lockedOut');
    assert.match(errorText(failure), messagePattern(connectionErrorMessages.lockedOut));
    assert.match(errorText(failure), messagePattern(connectionErrorMessages.lockoutEnds, { duration: '5m' }));
  });

  it('is reported as a wrong key on our aggregator, which still accepts the correct one', async () => {
    const { aggregator } = startTestServer();
    const send = () => aggregator.app.inject({ url: '/me', headers: { 'x-proxbox-api-key': 'x' } });
    for (let tries = 0; tries < 5; tries += 1) await send();
    const reply = await send();
    await aggregator.dispose();
    const failure = failureOf(reply.statusCode, reply.json(), {
      'retry-after': String(reply.headers['retry-after']),
    });
    assert.deepEqual([failure.httpStatus, failure.code], [429, 'unauthorized']);
    const { keyRejected, keyRejectedRepeatedly, keyRejectedNextStep } = connectionErrorMessages;
    for (const message of [keyRejected, keyRejectedRepeatedly, keyRejectedNextStep])
      assert.match(errorText(failure), messagePattern(message));
  });

  it('is distinguished from a rate limit', () => {
    const failure = failureOf(429, { detail: 'Rate limit exceeded.' }, { 'retry-after': '60' });
    assert.equal(failure.code, 'rateLimited');
  });
});
