import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { Server, Socket } from 'node:net';
import * as z from 'zod';
import {
  claimAddress,
  localAddress,
  removeSocketFolder,
  tryConnect,
} from '../../../src/client/sharing/localSocket.ts';
import { openSecureChannel } from '../../../src/client/sharing/secureChannel.ts';

describe('the channel between a window and a shared aggregator', () => {
  const key: string = randomUUID();
  let address: string;
  let server: Server;
  let sockets: Socket[];

  beforeEach(async () => {
    address = localAddress('shared', [randomUUID()]);
    server = (await claimAddress(address)) ?? assert.fail();
    sockets = [];
  });
  afterEach(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
    removeSocketFolder(address);
  });

  async function socketPair(): Promise<[Socket, Socket]> {
    const [[accepted], connected] = await Promise.all([once(server, 'connection'), tryConnect(address)]);
    assert.ok(connected);
    sockets.push(connected, accepted);
    return [connected, accepted];
  }

  /** Opens both ends through a relay that records what the window sends. */
  async function open(windowKey = key) {
    const [windowSocket, relayIn] = await socketPair();
    const [relayOut, aggregatorSocket] = await socketPair();
    const sent: string[] = [];
    relayIn
      .on('data', (data) => sent.push(String(data)))
      .pipe(relayOut)
      .pipe(relayIn);
    const [window, aggregator] = await Promise.all([
      openSecureChannel(windowSocket, 'window', windowKey, z.string()),
      openSecureChannel(aggregatorSocket, 'aggregator', key, z.string()),
    ]);
    return { window, aggregator, sent, relayOut };
  }

  it('carries encrypted messages in both directions, and skips unknown ones', async () => {
    const { window, aggregator, sent } = await open();
    const long = 'ü'.repeat(200_000);
    for (const message of [{ kind: 'of a later version' }, 'the token', long]) window?.send(message);
    aggregator?.send('the key');
    assert.equal(await aggregator?.receive(), 'the token');
    assert.equal(await aggregator?.receive(), long);
    assert.equal(await window?.receive(), 'the key');
    for (const line of sent.join('').split('\n'))
      assert.ok(!Buffer.from(line, 'base64').includes('the token'));
    window?.dispose();
    assert.equal(await aggregator?.receive(), null);
  });

  it('opens on neither side if the keys differ, and the window sends only its challenge', async () => {
    const { window, aggregator, sent } = await open('another key');
    assert.deepEqual([window, aggregator, Buffer.from(sent.join(''), 'base64').length], [null, null, 32]);
  });

  it('rejects a recorded handshake', async () => {
    const { sent } = await open();
    const [client, accepted] = await socketPair();
    client.write(sent.join(''));
    assert.equal(await openSecureChannel(accepted, 'aggregator', key, z.string()), null);
  });

  it("rejects the aggregator's own proof as a response", async () => {
    const [client, accepted] = await socketPair();
    client.write(`${Buffer.alloc(32).toString('base64')}\n`);
    client.once('data', (reply) =>
      client.write(`${Buffer.from(String(reply), 'base64').subarray(32).toString('base64')}\n`),
    );
    assert.equal(await openSecureChannel(accepted, 'aggregator', key, z.string()), null);
  });

  it('closes after a repeated message', async () => {
    const { window, aggregator, sent, relayOut } = await open();
    window?.send('once');
    assert.equal(await aggregator?.receive(), 'once');
    relayOut.write(sent.at(-1) ?? '');
    assert.equal(await aggregator?.receive(), null);
  });

  it('closes after an overlong greeting', async () => {
    const [client, accepted] = await socketPair();
    client.write('A'.repeat(5_000));
    assert.equal(await openSecureChannel(accepted, 'aggregator', key, z.string()), null);
  });
});
