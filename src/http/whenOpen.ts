import type net from 'node:net';

/** Calls back once, when the socket is open or has failed. */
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
  // Every socket closes some day, and making an error takes a moment.
  socket.once('close', () => (settled ? undefined : finish(resetError())));
  socket.once(event, () => finish(null));
}

function timeoutError(): Error {
  return Object.assign(new Error('connecting took too long'), { code: 'ETIMEDOUT' });
}

function resetError(): Error {
  return Object.assign(new Error('the connection was closed'), { code: 'ECONNRESET' });
}
