import assert from 'node:assert/strict';
import { once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import { openWebSocket } from '../../../src/http/webSocket.ts';

describe('opening a WebSocket', () => {
  it('times out and closes the connection if the handshake gets no response', async () => {
    const server = net.createServer((socket) => socket.resume());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const opening = openWebSocket({
      origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      trust: { mode: 'verified' },
      path: '/',
      headers: {},
      protocol: 'binary',
      timeoutMs: 100,
      maxMessageBytes: 100,
    });
    await assert.rejects(opening, { code: 'timeout' });
    // The server closes only after its connections have ended.
    await once(server.close(), 'close');
  });
});
