import { once } from 'node:events';
import type { WebSocket } from 'ws';
import * as z from 'zod';
import { HttpFailure } from '../http/httpFailure.ts';
import type { WebSocketRequest } from '../http/webSocket.ts';
import { pveMessages } from './pveMessages.ts';
import { pveText } from './values.ts';

/** Opens terminal and VNC consoles on Proxmox. */

/** A request to open a Proxmox console. */
export interface ConsoleOptions {
  /** The guest or node below `/api2/json`, such as `/nodes/pve1/qemu/105`. */
  readonly path: string;
  /** `termproxy` for a terminal, `vncproxy` for the screen of a virtual machine. */
  readonly proxy: 'termproxy' | 'vncproxy';
  /** The VM's serial port for a terminal, such as `serial0`. */
  readonly serial?: string;
}

/** An open console. */
export interface PveConsole {
  /**
   * Carries the termproxy protocol for a terminal (input is `0:LENGTH:DATA`, `1:COLUMNS:ROWS:` or `2`), and RFB for a
   * screen.
   */
  readonly socket: WebSocket;
  /** Delivers buffered and future data to the listener. The socket is paused until then. Call it only once. */
  readonly receive: (listener: (bytes: Buffer) => void) => void;
  /** The VNC password (RFB security type 2). `null` for terminals. */
  readonly password: string | null;
  readonly upid: string | null;
}

/** Opens consoles on one endpoint, or on any reachable endpoint of a cluster. */
export interface PveConsoles {
  /** Rejects with `HttpFailure`. */
  openConsole(request: ConsoleOptions): Promise<PveConsole>;
}

/** A terminal closed the connection instead of accepting an API token's ticket, as older versions of Proxmox do. */
export class TokenTerminalError extends HttpFailure {
  constructor(endpoint: string) {
    super('nodeUnreachable', endpoint, pveMessages.terminalLoginRejected());
  }
}

const consoleTicketSchema = z.object({
  port: z.union([z.string(), z.number()]).transform(String),
  ticket: z.string().min(1),
  user: z.string().min(1),
  /** Before Proxmox VE 9 there is no separate password, and the ticket is used instead. */
  password: pveText,
  upid: pveText,
});
type ConsoleTicket = z.output<typeof consoleTicketSchema>;

/** How long Proxmox waits for the WebSocket, in milliseconds. */
const connectTimeoutMs = 10_000;
const maxMessageBytes = 16 * 1_048_576;
const greeting = 'OK';

/** Parses the response to a `termproxy` or `vncproxy` request. Throws an `HttpFailure` if it is invalid. */
export function parseConsoleTicket(data: unknown, endpoint: string): ConsoleTicket {
  const parsed = consoleTicketSchema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new HttpFailure('unexpectedShape', endpoint, pveMessages.consoleResponseInvalid());
}

/**
 * Opens a console's WebSocket. It must use the API host that issued the ticket, because the console process listens
 * only there. That host has just responded, so a failure is attributed to the target node.
 */
export async function connectToConsole(
  { path, proxy }: ConsoleOptions,
  { port, ticket, user, password, upid }: ConsoleTicket,
  host: Pick<WebSocketRequest, 'origin' | 'trust' | 'headers'> & { readonly endpoint: string },
): Promise<PveConsole> {
  const query = new URLSearchParams({ port, vncticket: ticket });
  const { openWebSocket } = await import('../http/webSocket.ts');
  let socket: WebSocket;
  try {
    socket = await openWebSocket({
      ...host,
      path: `/api2/json${path}/vncwebsocket?${query}`,
      protocol: 'binary',
      timeoutMs: connectTimeoutMs,
      maxMessageBytes,
    });
  } catch (error) {
    // The API credential was just accepted, so the console ticket is at fault.
    if (error instanceof HttpFailure && error.code === 'unauthorized')
      throw new HttpFailure('httpError', host.endpoint, pveMessages.consoleTicketRejected(), {
        cause: error,
        httpStatus: 401,
      });
    if (error instanceof HttpFailure && error.httpStatus !== null) throw error;
    throw closedEarlyError(host.endpoint, error);
  }
  const messages = new MessageBuffer(socket);
  if (proxy === 'termproxy') {
    socket.send(`${user}:${ticket}\n`);
    const received = await messages.readBytes(greeting.length);
    if (received?.toString('latin1') !== greeting) {
      socket.terminate();
      throw user.includes('!')
        ? new TokenTerminalError(host.endpoint)
        : closedEarlyError(host.endpoint, null);
    }
  }
  socket.pause();
  return {
    socket,
    receive: (listener) => {
      messages.forwardTo(listener);
      socket.resume();
    },
    password: proxy === 'termproxy' ? null : (password ?? ticket),
    upid,
  };
}

/** Buffers WebSocket messages until a listener is attached, because several can arrive at once. */
class MessageBuffer {
  readonly #socket: WebSocket;
  #buffer = Buffer.alloc(0);
  #onMessage = (bytes: Buffer): void => {
    this.#buffer = Buffer.concat([this.#buffer, bytes]);
  };

  constructor(socket: WebSocket) {
    this.#socket = socket;
    // Messages are Buffers unless `binaryType` is changed.
    socket.on('message', (data) => this.#onMessage(data as Buffer));
  }

  /** Reads the first bytes. Returns `null` if the socket closes or times out first. */
  async readBytes(length: number): Promise<Buffer | null> {
    const signal = AbortSignal.any([AbortSignal.timeout(connectTimeoutMs), closeSignal(this.#socket)]);
    while (this.#buffer.length < length) {
      if (signal.aborted) return null;
      await once(this.#socket, 'message', { signal }).catch(() => undefined);
    }
    const first = this.#buffer.subarray(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return first;
  }

  forwardTo(listener: (bytes: Buffer) => void): void {
    this.#onMessage = listener;
    if (this.#buffer.length > 0) listener(this.#buffer);
  }
}

/** Returns a signal that aborts when the socket closes. */
function closeSignal(socket: WebSocket): AbortSignal {
  const closeController = new AbortController();
  socket.once('close', () => closeController.abort());
  return closeController.signal;
}

function closedEarlyError(endpoint: string, cause: unknown): HttpFailure {
  return new HttpFailure('nodeUnreachable', endpoint, pveMessages.consoleClosedEarly(), { cause });
}
