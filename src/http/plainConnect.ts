import net from 'node:net';
import type { buildConnector } from 'undici';
import { whenOpen } from './whenOpen.ts';

/** Opens a connection without TLS, to a host or to a local socket. */
export function connectPlain(
  target: net.NetConnectOpts,
  timeoutMs: number,
  callback: buildConnector.Callback,
): void {
  const socket = net.connect(target);
  whenOpen(socket, 'connect', timeoutMs, (error) =>
    error === null ? callback(null, socket) : callback(error, null),
  );
}

/** Creates the connector for a server at a local socket or named pipe. */
export function createLocalConnector(path: string, connectTimeoutMs: number): buildConnector.connector {
  return (_options, callback) => connectPlain({ path }, connectTimeoutMs, callback);
}
