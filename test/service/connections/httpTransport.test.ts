import assert from 'node:assert/strict';
import http from 'node:http';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { ClientError, errorFromResponse, toFleetError } from '../../../src/client/clientError.ts';
import { createHttpTransport } from '../../../src/client/httpTransport.ts';
import type { FleetErrorCode } from '../../../src/contract/model/fleetError.ts';
import { HttpConnection } from '../../../src/http/httpConnection.ts';
import type { HttpFailure } from '../../../src/http/httpFailure.ts';
import { type Certificate, createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import { FakeClock } from '../../support/fakeClock.ts';

const key = 'the-key-that-must-not-leak';
type Handler = (request: http.IncomingMessage, response: http.ServerResponse) => void;

describe('requests to an aggregator', () => {
  const servers: net.Server[] = [];
  const seenKeys: unknown[] = [];
  let certificate: Certificate;

  before(async () => {
    certificate = await createNodeCertificate(await createCa('test'), 'aggregator.test', []);
  });
  afterEach(async () => {
    seenKeys.length = 0;
    await Promise.all(
      servers.splice(0).map((server) => {
        if (server instanceof http.Server || server instanceof https.Server) server.closeAllConnections();
        return new Promise((resolve) => server.close(resolve));
      }),
    );
  });

  const listen = async (server: net.Server): Promise<number> => {
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return (server.address() as AddressInfo).port;
  };
  const recordingKeys =
    (handler: Handler): Handler =>
    (request, response) => {
      seenKeys.push(request.headers['x-proxbox-api-key']);
      handler(request, response);
    };
  const plain = (handler: Handler) => listen(http.createServer(recordingKeys(handler)));
  const secure = (handler: Handler) =>
    listen(https.createServer({ key: certificate.key, cert: certificate.cert }, recordingKeys(handler)));
  const json: Handler = (_request, response) => response.end('{"version":"1"}');

  const send = async (
    baseUrl: string,
    tls: { verify: boolean; fingerprint: string | null } = { verify: true, fingerprint: null },
    timeoutMs = 5_000,
  ) => {
    const client = createHttpTransport({
      baseUrl,
      apiKey: () => Promise.resolve(key),
      tls: { ...tls, caFile: null },
      clock: systemClock,
      logger: nullLogger,
    });
    try {
      return await client.request({ method: 'GET', path: '/version', timeoutMs });
    } finally {
      client.dispose();
    }
  };
  const failsWith = async (code: FleetErrorCode, pending: Promise<unknown>): Promise<ClientError> => {
    const error = await pending.then(
      () => assert.fail('it did not fail'),
      (reason: unknown) => reason,
    );
    assert.ok(error instanceof ClientError);
    assert.equal(error.fleetError.code, code);
    assert.ok(!error.fleetError.message.includes(key));
    return error;
  };

  it('measure a Retry-After date against the local clock if the server sends no date', async () => {
    let date: string | null = null;
    const port = await plain((_request, response) => {
      response.sendDate = false;
      if (date !== null) response.setHeader('date', date);
      response.writeHead(503, { 'retry-after': 'Fri, 02 Jan 2026 10:01:30 GMT' }).end();
    });
    const clock = new FakeClock(Date.UTC(2026, 0, 2, 10));
    const client = createHttpTransport({
      baseUrl: `http://127.0.0.1:${port}`,
      apiKey: () => Promise.resolve(key),
      tls: { verify: true, fingerprint: null, caFile: null },
      clock,
      logger: nullLogger,
    });
    const waits = async () => {
      const reply = await client.request({ method: 'GET', path: '/version', timeoutMs: 5_000 });
      const streamEnd = await new Promise((onEnd) =>
        client.stream('/fleet/stream', {}, { onOpen: () => undefined, onText: () => undefined, onEnd }),
      );
      return [errorFromResponse(reply, '')?.retryAfterSeconds, toFleetError(streamEnd).retryAfterSeconds];
    };
    try {
      assert.deepEqual(await waits(), [90, 90]);
      date = 'yesterday';
      assert.deepEqual(await waits(), [90, 90]);
      date = 'Fri, 02 Jan 2026 10:01:00 GMT';
      assert.deepEqual(await waits(), [30, 30]);
      date = null;
      clock.shiftWallClock(-24 * 3_600_000);
      assert.deepEqual(await waits(), [300, 300]);
      clock.shiftWallClock(48 * 3_600_000);
      assert.deepEqual(await waits(), [0, 0]);
    } finally {
      client.dispose();
    }
  });

  it('send the key only in its header', async () => {
    const port = await plain(json);
    const reply = await send(`http://127.0.0.1:${port}`);
    assert.equal(reply.body, '{"version":"1"}');
    assert.deepEqual(seenKeys, [key]);
  });
  it('accept a pinned certificate from an untrusted issuer', async () => {
    const port = await secure(json);
    const reply = await send(`https://127.0.0.1:${port}`, {
      verify: true,
      fingerprint: certificate.fingerprint.toLowerCase(),
    });
    assert.equal(reply.status, 200);
  });
  it('send nothing to a server whose certificate does not match the pin', async () => {
    const port = await secure(json);
    const wrong = 'AA:'.repeat(31).concat('AA');
    const error = await failsWith(
      'tlsFingerprintMismatch',
      send(`https://127.0.0.1:${port}`, { verify: true, fingerprint: wrong }),
    );
    assert.equal(error.fleetError.certificate?.fingerprint256, certificate.fingerprint);
    assert.equal(error.fleetError.expectedFingerprint, wrong);
    assert.deepEqual(seenKeys, []);
  });
  it('send nothing to a server with an untrusted certificate, and report that certificate', async () => {
    const port = await secure(json);
    const error = await failsWith('tlsUntrusted', send(`https://127.0.0.1:${port}`));
    assert.equal(error.fleetError.certificate?.subject, 'aggregator.test');
    assert.deepEqual(seenKeys, []);
  });
  it('skip verification only if it is disabled', async () => {
    const port = await secure(json);
    assert.equal((await send(`https://127.0.0.1:${port}`, { verify: false, fingerprint: null })).status, 200);
  });
  it('detect HTTP on an HTTPS port', async () => {
    const port = await secure(json);
    await failsWith('plainToTlsPort', send(`http://127.0.0.1:${port}`));
    assert.deepEqual(seenKeys, []);
  });
  it('detect HTTPS on a plain HTTP port', async () => {
    const port = await plain(json);
    await failsWith('tlsToPlainPort', send(`https://127.0.0.1:${port}`));
  });
  it('distinguish an old TLS version from other handshake failures', async () => {
    const port = (options: https.ServerOptions): Promise<number> =>
      listen(https.createServer({ key: certificate.key, cert: certificate.cert, ...options }, json));
    const old = await port({ minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' });
    await failsWith('tlsTooOld', send(`https://127.0.0.1:${old}`));
    const requiresClientCert = await port({
      requestCert: true,
      rejectUnauthorized: true,
      maxVersion: 'TLSv1.2',
    });
    await failsWith(
      'tlsHandshake',
      send(`https://127.0.0.1:${requiresClientCert}`, { verify: false, fingerprint: null }),
    );
  });
  const timedOut = 'HTTP/1.1 408 Request Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';
  const closeMethods: Readonly<Record<string, (socket: net.Socket) => void>> = {
    resets: (socket) => socket.resetAndDestroy(),
    ends: (socket) => socket.end(),
    'ends with a 408': (socket) => socket.end(timedOut),
  };
  for (const [how, close] of Object.entries(closeMethods))
    describe(`on a connection that the server ${how} as the next request arrives`, () => {
      let log: string[];
      let connection: HttpConnection;
      beforeEach(async () => {
        log = [];
        const used = new WeakSet<net.Socket>();
        const server = http.createServer(({ method, socket }, response) => {
          log.push(`${method} ${used.has(socket) ? 'closed' : 'answered'}`);
          if (used.has(socket)) close(socket);
          else response.end('{}');
          used.add(socket);
        });
        connection = new HttpConnection({
          origin: `http://127.0.0.1:${await listen(server)}`,
          trust: { mode: 'verified' },
          maxSockets: 1,
          maxBodyBytes: 1_000,
        });
      });
      afterEach(() => connection.dispose());
      const send = (method: 'GET' | 'POST') =>
        connection.request({ method, path: '/', headers: {}, timeoutMs: 5_000 });

      it('are retried once if they only read', async () => {
        await send('GET');
        assert.equal((await send('GET')).status, 200);
        assert.deepEqual(log, ['GET answered', 'GET closed', 'GET answered']);
      });
      it('are never retried if they write', async () => {
        await send('GET');
        const outcome = await send('POST').then(
          ({ status }) => status,
          (error: HttpFailure) => error.code,
        );
        assert.equal(outcome, close === closeMethods['ends with a 408'] ? 408 : 'connectionReset');
        assert.deepEqual(log, ['GET answered', 'POST closed']);
      });
    });
  it('time out while waiting for the headers or the rest of the body', async () => {
    const silent = await plain(() => undefined);
    await failsWith('timeout', send(`http://127.0.0.1:${silent}`, undefined, 150));
    const half = await plain((_request, response) => {
      response.writeHead(200, { 'content-length': '100' });
      response.write('{"ver');
    });
    await failsWith('timeout', send(`http://127.0.0.1:${half}`, undefined, 150));
  });
  it('distinguish a refused connection from a reset one', async () => {
    const port = await plain(json);
    const [server] = servers.splice(0);
    await new Promise((resolve) => server?.close(resolve));
    await failsWith('connectionRefused', send(`http://127.0.0.1:${port}`));
    const cut = await listen(net.createServer((socket) => socket.destroy()));
    await failsWith('connectionReset', send(`http://127.0.0.1:${cut}`));
  });
  it('do not follow a redirect', async () => {
    const port = await plain((_request, response) =>
      response.writeHead(302, { location: 'http://127.0.0.1:1/' }).end(),
    );
    assert.equal((await send(`http://127.0.0.1:${port}`)).status, 302);
    assert.equal(seenKeys.length, 1);
  });
});
