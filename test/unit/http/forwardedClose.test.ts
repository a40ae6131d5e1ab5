import assert from 'node:assert/strict';
import { type AddressInfo, createServer } from 'node:net';
import { HttpConnection } from '../../../src/http/httpConnection.ts';

/** Counts the connections that three requests use, against a server that sends these headers and never closes. */
async function connectionsFor(headers: readonly string[], forwardsConnectionClose: boolean): Promise<number> {
  let opened = 0;
  const server = createServer((socket) => {
    opened += 1;
    socket.on('error', () => undefined);
    socket.on('data', () =>
      socket.write(['HTTP/1.1 200 OK', ...headers, 'Content-Length: 2', '', '{}'].join('\r\n')),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const connection = new HttpConnection({
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    trust: { mode: 'verified' },
    maxSockets: 2,
    maxBodyBytes: 1_000,
    forwardsConnectionClose,
  });
  for (let call = 0; call < 3; call += 1) {
    const reply = await connection.request({ method: 'GET', path: '/', headers: {}, timeoutMs: 5_000 });
    assert.equal(reply.body, '{}');
  }
  connection.dispose();
  server.close();
  return opened;
}

describe('a forwarded "Connection: close" header', () => {
  const both = ['Connection: close', 'Connection: Keep-Alive'];

  it('is ignored if the server also sends keep-alive', async () => {
    assert.equal(await connectionsFor(both, true), 1);
  });

  it('is obeyed if it is the only connection header', async () => {
    assert.equal(await connectionsFor(['Connection: close'], true), 3);
  });

  it('is obeyed unless the option is set', async () => {
    assert.equal(await connectionsFor(both, false), 3);
  });
});
