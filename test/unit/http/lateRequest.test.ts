import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpConnection } from '../../../src/http/httpConnection.ts';

describe('a connection that the server closes after its idle timeout', () => {
  for (const method of ['GET', 'POST'] as const)
    it(method === 'GET' ? 'retries a GET' : 'fails a POST without resending it', async () => {
      let asked = 0;
      const server = createServer((request, response) => {
        asked += 1;
        if (asked === 1) setTimeout(() => request.socket.destroy(), 60);
        else response.end('here');
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const connection = new HttpConnection({
        origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
        trust: { mode: 'verified' },
        maxSockets: 2,
        maxBodyBytes: 1_000,
        idleTimeoutMs: 20,
      });
      const reply = connection.request({ method, path: '/', headers: {}, timeoutMs: 5_000 });
      if (method === 'GET') assert.equal((await reply).body, 'here');
      else await assert.rejects(reply, { code: 'connectionReset' });
      assert.equal(asked, method === 'GET' ? 2 : 1);
      connection.dispose();
      server.close();
    });
});
