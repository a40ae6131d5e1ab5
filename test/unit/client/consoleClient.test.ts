import assert from 'node:assert/strict';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import { clientMessages } from '../../../src/client/clientMessages.ts';
import { createConsoleClient } from '../../../src/client/consoleClient.ts';
import type { HttpClient, SocketHandlers } from '../../../src/client/httpClient.ts';
import { inputFrames, resizeFrame } from '../../../src/client/terminalFrames.ts';
import { messagePattern } from '../../support/messagePattern.ts';

function harness(failure: ClientError | null = null) {
  const sockets: { path: string; handlers: SocketHandlers }[] = [];
  const http: HttpClient = {
    request: () =>
      Promise.resolve({
        status: 200,
        headers: {},
        contentType: 'application/json',
        body: JSON.stringify({ console_id: 'c 1', display: 'terminal', join_within_s: 10 }),
      }),
    stream: () => ({ dispose: () => undefined }),
    async openSocket(path, _protocol, handlers) {
      if (failure !== null) throw failure;
      sockets.push({ path, handlers });
      return { send: () => undefined, dispose: () => handlers.onEnd({ code: 1000, reason: '' }) };
    },
    dispose: () => undefined,
  };
  return { sockets, client: createConsoleClient(() => Promise.resolve(http)) };
}

describe('the console client', () => {
  it('buffers data and the close reason until a listener is attached', async () => {
    const { sockets, client } = harness();
    const console = await client.open({ cluster: 'lab', vmid: 201 });
    const [socket] = sockets;
    assert.equal(socket?.path, '/consoles/c%201');
    const received: string[] = [];
    socket.handlers.onBytes(Buffer.from('login: '));
    socket.handlers.onEnd({ code: 1006, reason: '' });
    console.listen({
      onBytes: (bytes) => received.push(String(bytes)),
      onEnd: (reason) => received.push(reason),
    });
    assert.deepEqual(received, ['login: ', clientMessages.consoleConnectionLost()]);
  });

  it('does not report a close that the caller requested', async () => {
    const { client } = harness();
    const console = await client.open({ cluster: 'lab', node: 'pve1' });
    const ends: string[] = [];
    console.listen({ onBytes: () => undefined, onEnd: (reason) => ends.push(reason) });
    console.close();
    assert.deepEqual(ends, []);
  });

  it('points to the proxy if only the WebSocket fails', async () => {
    const { client } = harness(new ClientError(fleetError('connectionReset', 'the connection was closed')));
    await assert.rejects(
      client.open({ cluster: 'lab', vmid: 201 }),
      messagePattern(clientMessages.webSocketFailed, { reason: 'the connection was closed' }),
    );
  });

  it('measures input in bytes and splits long input into frames', () => {
    const decode = (frame: Uint8Array) => Buffer.from(frame).toString();
    assert.deepEqual(inputFrames('ä\r').map(decode), ['0:3:ä\r']);
    const pieces = inputFrames('x'.repeat(10_000)).map(decode);
    assert.deepEqual(
      pieces.map((piece) => piece.length),
      [4_103, 4_103, 1_815],
    );
    assert.equal(decode(resizeFrame(80, 24)), '1:80:24:');
  });
});
