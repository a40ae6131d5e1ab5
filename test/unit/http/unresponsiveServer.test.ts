import { rejects } from 'node:assert/strict';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { HttpConnection } from '../../../src/http/httpConnection.ts';
import { httpMessages } from '../../../src/http/httpMessages.ts';

describe('a request to an unresponsive server', () => {
  for (const scheme of ['http', 'https'])
    it(`times out at its deadline, even one beyond the idle timeout (${scheme})`, async () => {
      const sockets: Socket[] = [];
      const server = createServer((socket) => void sockets.push(socket.on('error', () => undefined)));
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const connection = new HttpConnection({
        origin: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`,
        trust: { mode: 'notVerified' },
        maxSockets: 1,
        maxBodyBytes: 1_000,
        idleTimeoutMs: 20,
      });
      try {
        const reply = connection.request({ method: 'GET', path: '/', headers: {}, timeoutMs: 60 });
        await rejects(reply, { code: 'timeout', message: httpMessages.timedOut({ duration: '60ms' }) });
      } finally {
        connection.dispose();
        server.close();
        for (const socket of sockets) socket.destroy();
      }
    });
});
