import { WebSocket } from 'ws';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PveConsole } from '../../pve/pveConsole.ts';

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
  visitor: WebSocket,
  clock: Clock,
  onEnd: (who: 'console' | 'visitor') => void,
): Disposable {
  let heartbeat: Disposable | null = null;
  let isOver = false;
  const end = (who: 'console' | 'visitor'): void => {
    if (isOver) return;
    isOver = true;
    heartbeat?.dispose();
    onEnd(who);
  };
  const beat = (): void => {
    let gotPong = false;
    visitor.once('pong', () => {
      gotPong = true;
    });
    visitor.ping();
    heartbeat = clock.setTimeout(() => {
      if (gotPong) beat();
      else visitor.terminate();
    }, heartbeatMs);
  };
  visitor.on('message', (data) => pass(data as Buffer, visitor, socket));
  receive((bytes) => pass(bytes, socket, visitor));
  socket.on('close', () => end('console'));
  visitor.on('close', () => end('visitor'));
  for (const side of [socket, visitor]) side.on('error', () => side.terminate());
  if (socket.readyState !== WebSocket.OPEN) end('console');
  else beat();
  return { dispose: () => heartbeat?.dispose() };
}

function pass(bytes: Buffer, from: WebSocket, to: WebSocket): void {
  if (to.readyState !== WebSocket.OPEN) return;
  to.send(bytes, { binary: true }, () => {
    if (from.isPaused && to.bufferedAmount <= maxBufferedBytes / 2) from.resume();
  });
  if (to.bufferedAmount > maxBufferedBytes) from.pause();
}
