import type { buildConnector } from 'undici';

/** Keeps connections to pveproxy alive by ignoring the `Connection: close` header that it forwards. */

type Socket = Exclude<Parameters<buildConnector.Callback>[0 | 1], Error | null>;

/**
 * Wraps a connector for servers like pveproxy, which forwards the `Connection: close` header of a backend, adds its
 * own `Connection: Keep-Alive`, and keeps the connection open. HTTP clients obey the first header and would reconnect
 * for each call, which costs more than the call itself.
 */
export function ignoreForwardedClose(connect: buildConnector.connector): buildConnector.connector {
  return (options, callback) =>
    connect(options, (...result) => {
      const [, socket] = result;
      if (socket !== null) interceptHeaders(socket);
      callback(...result);
    });
}

/** Requests are not pipelined, so response headers always start at the beginning of a chunk. */
function interceptHeaders(socket: Socket): void {
  const read = socket.read.bind(socket);
  socket.read = (size?: number): unknown => {
    const chunk: unknown = read(size);
    if (!(chunk instanceof Buffer) || chunk.toString('latin1', 0, 9) !== 'HTTP/1.1 ') return chunk;
    // After an upgrade, the socket no longer carries HTTP.
    if (chunk.toString('latin1', 9, 12) === '101') socket.read = read;
    else eraseCloseHeader(chunk);
    return chunk;
  };
}

function eraseCloseHeader(chunk: Buffer): void {
  const head = chunk.toString('latin1', 0, chunk.indexOf('\r\n\r\n') + 2);
  if (!/\r\nconnection: *keep-alive\r\n/i.test(head)) return;
  const close = /\r\nconnection: *close(?=\r\n)/i.exec(head);
  if (close !== null) chunk.fill(' ', close.index + '\r\nconnection:'.length, close.index + close[0].length);
}
