import type net from 'node:net';
import { httpMessages } from './httpMessages.ts';

/** Calls `callback` once, when the socket has opened or failed. */
export function whenOpen(
  socket: net.Socket,
  event: 'connect' | 'secureConnect',
  timeoutMs: number,
  callback: (error: Error | null) => void,
): void {
  let settled = false;
  const finish = (error: Error | null): void => {
    if (settled) return;
    settled = true;
    socket.setTimeout(0);
    if (error !== null) socket.destroy();
    callback(error);
  };
  socket.setKeepAlive(true, 30_000);
  socket.setTimeout(timeoutMs, () => finish(timeoutError()));
  socket.once('error', finish);
  // Every socket closes eventually, so the error, which is costly to create, is built only when needed.
  socket.once('close', () => (settled ? undefined : finish(resetError())));
  socket.once(event, () => finish(null));
}

function timeoutError(): Error {
  return Object.assign(new Error(httpMessages.connectTimedOut()), { code: 'ETIMEDOUT' });
}

function resetError(): Error {
  return Object.assign(new Error(httpMessages.connectionClosed()), { code: 'ECONNRESET' });
}
