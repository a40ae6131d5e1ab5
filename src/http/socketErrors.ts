import type { HttpFailureCode } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';

/** Maps common socket errors to failure codes and readable messages. */

export interface SocketError {
  readonly code: HttpFailureCode;
  /** Replaces the system's message, such as "connect ECONNREFUSED 192.0.2.1:8006". */
  readonly describe: (values: { readonly endpoint: string }) => string;
}

const reset: SocketError = { code: 'connectionReset', describe: httpMessages.connectionReset };
const noRoute: SocketError = { code: 'unreachable', describe: httpMessages.noRoute };
const hostNotFound: SocketError = { code: 'hostNotFound', describe: httpMessages.hostNotFound };
const timeout: SocketError = { code: 'timeout', describe: httpMessages.connectionTimedOut };

const socketErrors: ReadonlyMap<string, SocketError> = new Map([
  ['ECONNREFUSED', { code: 'connectionRefused', describe: httpMessages.connectionRefused }],
  ['ECONNRESET', reset],
  ['ECONNABORTED', reset],
  ['EPIPE', reset],
  ['UND_ERR_SOCKET', reset],
  ['ENOTFOUND', hostNotFound],
  ['EAI_AGAIN', hostNotFound],
  ['EHOSTUNREACH', noRoute],
  ['EHOSTDOWN', noRoute],
  ['ENETUNREACH', noRoute],
  ['ENETDOWN', noRoute],
  ['ETIMEDOUT', timeout],
  ['UND_ERR_CONNECT_TIMEOUT', timeout],
]);

/** Looks up an error code of Node or undici. Returns `undefined` for uncommon codes. */
export function socketErrorOf(systemCode: string, platform = process.platform): SocketError | undefined {
  // macOS 15 also returns this code to an app that may not access the local network.
  if (systemCode === 'EHOSTUNREACH' && platform === 'darwin')
    return { ...noRoute, describe: httpMessages.noRouteOnMacOs };
  return socketErrors.get(systemCode);
}
