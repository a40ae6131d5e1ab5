import { routePath } from '../contract/http/routeDefinition.ts';
import {
  type ConsoleRequest,
  consoleCloseCodes,
  consoleProtocol,
  consoleRoutes,
  type OpenedConsole,
} from '../contract/operate/consoles.ts';
import { createApiCaller, longTimeoutMs, ServerRejectionError } from './apiCaller.ts';
import { toFleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import type { HttpClient, SocketCloseEvent } from './httpClient.ts';

/** Opens guest and node consoles through the aggregator. */

export interface ConsoleListeners {
  readonly onBytes: (bytes: Uint8Array) => void;
  /** Called once with the reason when the console ends, but not after {@link ConsoleSession.close}. */
  readonly onEnd: (reason: string) => void;
}

/** An open guest or node console. */
export interface ConsoleSession extends Omit<OpenedConsole, 'console_id' | 'connectTimeoutSeconds'> {
  /** Delivers buffered and future data to the listeners. Call it only once. */
  listen(listeners: ConsoleListeners): void;
  send(bytes: Uint8Array): void;
  close(): void;
}

/** Opens consoles of guests and nodes on one aggregator. */
export interface ConsoleClient {
  /** Rejects with `ServerRejectionError` if the server rejects the request, and with `ClientError` if it is unreachable. */
  open(request: ConsoleRequest): Promise<ConsoleSession>;
}

/**
 * Creates a console client. `client` is called for each request, because the HTTP client is replaced after a key
 * change or a restart.
 */
export function createConsoleClient(client: () => Promise<HttpClient>): ConsoleClient {
  const { call } = createApiCaller(client);
  return {
    async open(request) {
      const {
        console_id,
        connectTimeoutSeconds: _,
        ...console
      } = await call(consoleRoutes.openConsole, { body: request, timeoutMs: longTimeoutMs });
      const pending: ((listeners: ConsoleListeners) => void)[] = [];
      let listeners: ConsoleListeners | null = null;
      let isClosed = false;
      const emit = (callback: (listeners: ConsoleListeners) => void): void => {
        if (isClosed) return;
        if (listeners === null) pending.push(callback);
        else callback(listeners);
      };
      const http = await client();
      const socket = await http
        .openSocket(routePath(consoleRoutes.console.path, { console_id }), consoleProtocol, {
          onBytes: (bytes) => emit(({ onBytes }) => onBytes(bytes)),
          onEnd: (end) => emit(({ onEnd }) => onEnd(closeReason(end))),
        })
        .catch((error: unknown) => {
          // The preceding request succeeded, so the most likely cause is a proxy.
          throw new ServerRejectionError(
            502,
            'websocket_failed',
            clientMessages.webSocketFailed({ reason: toFleetError(error).message }),
          );
        });
      return {
        ...console,
        listen(newListeners) {
          listeners = newListeners;
          for (const callback of pending.splice(0)) callback(newListeners);
        },
        send: (bytes) => socket.send(bytes),
        close() {
          isClosed = true;
          socket.dispose();
        },
      };
    },
  };
}

function closeReason({ code, reason }: SocketCloseEvent): string {
  if (reason !== '') return reason;
  return code === consoleCloseCodes.ended
    ? clientMessages.consoleClosed()
    : clientMessages.consoleConnectionLost();
}
