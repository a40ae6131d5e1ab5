import assert from 'node:assert/strict';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { PveClient } from '../../../src/pve/pveClient.ts';
import { FakeClock } from '../../support/fakeClock.ts';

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
    client = new PveClient({
      origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      trust: { mode: 'verified' },
      credential: { kind: 'token', token: 'test@pve!x=00000000-0000-0000-0000-000000000000' },
      clock: new FakeClock(),
      timeoutMs: 30_000,
    });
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
