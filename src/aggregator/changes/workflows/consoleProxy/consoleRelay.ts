import { WebSocket } from 'ws';
import type { Clock } from '../../../../base/clock.ts';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { PveConsole } from '../../../../pve/pveConsole.ts';

/** Relays bytes between a Proxmox console and its client. */

/** One side is paused while the other has more than this many bytes buffered. */
const maxBufferedBytes = 1_048_576;

/** The client must respond to a ping within this interval. */
const heartbeatMs = 30_000;

/**
 * Relays bytes between a Proxmox console and its client in both directions, with backpressure. The data is never
 * stored or inspected.
 *
 * @param onEnd called once, with the side that closed the connection.
 */
export function relay(
  { socket, receive }: PveConsole,
  client: WebSocket,
  clock: Clock,
  onEnd: (closedBy: 'console' | 'client') => void,
): Disposable {
  let heartbeat: Disposable | null = null;
  let isClosed = false;
  const end = (closedBy: 'console' | 'client'): void => {
    if (isClosed) return;
    isClosed = true;
    heartbeat?.dispose();
    onEnd(closedBy);
  };
  const sendHeartbeat = (): void => {
    let gotPong = false;
    client.once('pong', () => {
      gotPong = true;
    });
    client.ping();
    heartbeat = clock.setTimeout(() => {
      if (gotPong) sendHeartbeat();
      else client.terminate();
    }, heartbeatMs);
  };
  client.on('message', (data) => forward(data as Buffer, client, socket));
  receive((bytes) => forward(bytes, socket, client));
  socket.on('close', () => end('console'));
  client.on('close', () => end('client'));
  for (const side of [socket, client]) side.on('error', () => side.terminate());
  if (socket.readyState !== WebSocket.OPEN) end('console');
  else sendHeartbeat();
  return { dispose: () => heartbeat?.dispose() };
}

function forward(bytes: Buffer, from: WebSocket, to: WebSocket): void {
  if (to.readyState !== WebSocket.OPEN) return;
  to.send(bytes, { binary: true }, () => {
    if (from.isPaused && to.bufferedAmount <= maxBufferedBytes / 2) from.resume();
  });
  if (to.bufferedAmount > maxBufferedBytes) from.pause();
}
