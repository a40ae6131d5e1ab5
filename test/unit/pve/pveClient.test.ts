import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { PveClient, sendDestroy } from '../../../src/pve/pveClient.ts';
import { FakeClock } from '../../support/fakeClock.ts';

function clientOf(server: http.Server, clock = new FakeClock()): PveClient {
  return new PveClient({
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    trust: { mode: 'verified' },
    credential: { kind: 'token', token: 'test@pve!x=00000000-0000-0000-0000-000000000000' },
    clock,
    timeoutMs: 30_000,
  });
}

describe('a failed Proxmox call', () => {
  let server: http.Server;
  let client: PveClient;
  let reply: { readonly status: number; readonly body: object } | null = null;
  before(async () => {
    server = http.createServer((_request, response) => {
      if (reply === null) return;
      response.writeHead(reply.status, 'Parameter verification failed.', {
        'content-type': 'application/json',
      });
      response.end(JSON.stringify(reply.body));
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    client = clientOf(server);
  });
  after(() => {
    client.dispose();
    server.close();
    server.closeAllConnections();
  });

  it('handles a message with a million spaces in linear time', async () => {
    reply = { status: 500, body: { message: `got${' '.repeat(900_000)}timeout` } };
    await assert.rejects(client.get('/cluster/status'), { message: 'got timeout' });
  });

  it('reports a multiline message on one line', async () => {
    reply = {
      status: 400,
      body: {
        data: null,
        message: 'Parameter verification failed.\n',
        errors: { memory: 'invalid format - format error\nmemory.current: value must be at least 16\n' },
      },
    };
    await assert.rejects(client.get('/cluster/status'), {
      message:
        'Parameter verification failed. memory: invalid format - format error memory.current: value must be at least 16',
      httpStatus: 400,
    });
  });

  it('omits a password that the reply quotes', async () => {
    const value = 'plum  orchard&41'.repeat(50);
    reply = { status: 500, body: { message: `cannot use '${value}' for web` } };
    for (const name of ['password', 'cipassword'])
      await assert.rejects(client.write('POST', '/nodes/a/lxc', { [name]: value, hostname: 'web' }), {
        message: "cannot use '[redacted]' for web",
      });
  });

  it('uses its own timeout instead of the default', async () => {
    reply = null;
    await assert.rejects(client.get('/cluster/resources', 50), {
      code: 'timeout',
      message: httpMessages.timedOut({ duration: '50ms' }),
    });
  });
});

describe('a call that pveproxy could not forward', () => {
  const clock = new FakeClock();
  let server: http.Server;
  let client: PveClient;
  let failures: (readonly [status: number, reason: string, durationMs?: number])[] = [];
  let requests = 0;
  before(async () => {
    server = http.createServer(async (_request, response) => {
      requests += 1;
      const [status, reason, durationMs = 0] = failures.shift() ?? [200, 'OK'];
      await clock.advance(durationMs);
      response.writeHead(status, reason).end(status === 200 ? '{"data":"read"}' : '');
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    client = clientOf(server, clock);
  });
  beforeEach(() => {
    requests = 0;
  });
  after(() => {
    client.dispose();
    server.close();
    server.closeAllConnections();
  });

  for (const [status, reason] of [
    [596, 'Broken pipe'],
    [596, 'Connection reset by peer'],
    [596, 'Unexpected end-of-file'],
    [597, 'Broken pipe'],
  ] as const)
    it(`is repeated if it is a read that ended with ${status} ${reason}`, async () => {
      failures = [[status, reason]];
      assert.equal(await client.get('/cluster/status'), 'read');
    });

  it('is repeated only once', async () => {
    failures = [
      [596, 'Broken pipe'],
      [596, 'Broken pipe'],
    ];
    await assert.rejects(client.get('/cluster/status'), { code: 'nodeUnreachable' });
    assert.equal(requests, 2);
  });

  it('is not repeated if it is a write, which may have taken effect', async () => {
    failures = [[596, 'Broken pipe']];
    await assert.rejects(client.write('POST', '/nodes/a/qemu/100/status/stop', {}), { httpStatus: 596 });
    assert.equal(requests, 1);
  });

  it('is not repeated if the node is off or slow, or if no time is left', async () => {
    for (const failure of [
      [595, 'No route to host'],
      [596, 'Connection timed out'],
      [596, 'Broken pipe', 30_000],
    ] as const) {
      failures = [failure];
      await assert.rejects(client.get('/nodes/a/status'), { httpStatus: failure[0] });
    }
    assert.equal(requests, 3);
  });
});

describe('a server that closes an idle connection just as the next request arrives', () => {
  let server: http.Server;
  let client: PveClient;
  beforeEach(async () => {
    const usedSockets = new WeakSet<object>();
    server = http.createServer(({ socket }, response) => {
      if (usedSockets.has(socket)) socket.destroy();
      else response.end('{"data":"done"}');
      usedSockets.add(socket);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    client = clientOf(server);
  });
  afterEach(() => {
    client.dispose();
    server.close();
    server.closeAllConnections();
  });

  const start = () => client.write('POST', '/nodes/a/lxc/100/status/start', {});

  it('receives a write that follows a read', async () => {
    await client.get('/version');
    assert.equal(await start(), 'done');
  });

  it('receives a deletion that follows a read', async () => {
    await client.get('/version');
    assert.equal(await client[sendDestroy]('/nodes/a/lxc/100'), 'done');
  });

  it('receives a write one second after another', async () => {
    await start();
    await delay(1_000);
    assert.equal(await start(), 'done');
  });
});
