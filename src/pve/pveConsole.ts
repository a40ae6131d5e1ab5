import { once } from 'node:events';
import type { WebSocket } from 'ws';
import * as z from 'zod';
import { HttpFailure } from '../http/httpFailure.ts';
import { openWebSocket, type WebSocketWish } from '../http/webSocket.ts';
import { pveText } from './values.ts';

/** A console that is wanted. */
export interface ConsoleWish {
  /** Guest or node below `/api2/json`, as `/nodes/pve1/qemu/105`. */
  readonly path: string;
  /** `termproxy` for a terminal, `vncproxy` for the screen of a virtual machine. */
  readonly proxy: 'termproxy' | 'vncproxy';
  /** Serial port of a virtual machine for its terminal, as `serial0`. */
  readonly serial?: string;
}

/** An open console. */
export interface PveConsole {
  /**
   * Its bytes in both directions. Of a terminal: what Proxmox's terminal process takes (`0:LENGTH:DATA`, `1:COLUMNS:ROWS:`, `2`), and
   * what the terminal writes. Of a screen: RFB.
   */
  readonly socket: WebSocket;
  /** Hands over what came and what comes; until then the socket is paused. Once only. */
  readonly receive: (listener: (bytes: Buffer) => void) => void;
  /** Password of the screen (RFB's login 2); `null` for terminals. */
  readonly password: string | null;
  readonly upid: string | null;
}

/** Opens consoles; made for one endpoint, or for whichever of a cluster answers. */
export interface PveConsoles {
  /** Rejects with `HttpFailure`. */
  openConsole(wish: ConsoleWish): Promise<PveConsole>;
}

/** A terminal closed the connection instead of accepting an API token's ticket, as older versions of Proxmox do. */
export class TokenTerminalClosed extends HttpFailure {
  constructor(endpoint: string) {
    super('nodeUnreachable', endpoint, 'the terminal did not accept the login');
  }
}

const offerSchema = z.object({
  port: z.union([z.string(), z.number()]).transform(String),
  ticket: z.string().min(1),
  user: z.string().min(1),
  /** Proxmox before 9 has none of its own: the ticket is the password then. */
  password: pveText,
  upid: pveText,
});
type Offer = z.output<typeof offerSchema>;

/** Proxmox waits so long for the websocket, milliseconds. */
const deadlineMs = 10_000;
const maxMessageBytes = 16 * 1_048_576;
const greeting = 'OK';

/** What Proxmox answers to {@link ConsoleWish}, understood. @throws HttpFailure */
export function readOffer(data: unknown, endpoint: string): Offer {
  const parsed = offerSchema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new HttpFailure('unexpectedShape', endpoint, 'the console was offered in another form than expected');
}

/**
 * Joins a console at the host that offered it; another one does not know it. What fails from here on says nothing about that
 * host's address, so it counts as a failure of the node behind it.
 */
export async function joinConsole(
  { path, proxy }: ConsoleWish,
  { port, ticket, user, password, upid }: Offer,
  host: Pick<WebSocketWish, 'origin' | 'trust' | 'headers'> & { readonly endpoint: string },
): Promise<PveConsole> {
  const query = new URLSearchParams({ port, vncticket: ticket });
  let socket: WebSocket;
  try {
    socket = await openWebSocket({
      ...host,
      path: `/api2/json${path}/vncwebsocket?${query}`,
      protocol: 'binary',
      deadlineMs,
      maxMessageBytes,
    });
  } catch (error) {
    // Our own credential was good for the offer.
    if (error instanceof HttpFailure && error.code === 'unauthorized')
      throw new HttpFailure('httpError', host.endpoint, 'the ticket of the console was refused', {
        cause: error,
        httpStatus: 401,
      });
    if (error instanceof HttpFailure && error.httpStatus !== null) throw error;
    throw closed(host.endpoint, error);
  }
  const messages = new HeldMessages(socket);
  if (proxy === 'termproxy') {
    socket.send(`${user}:${ticket}\n`);
    const said = await messages.first(greeting.length);
    if (said?.toString('latin1') !== greeting) {
      socket.terminate();
      throw user.includes('!') ? new TokenTerminalClosed(host.endpoint) : closed(host.endpoint, null);
    }
  }
  socket.pause();
  return {
    socket,
    receive: (listener) => {
      messages.flowTo(listener);
      socket.resume();
    },
    password: proxy === 'termproxy' ? null : (password ?? ticket),
    upid,
  };
}

/** Messages of a websocket, kept until somebody takes them: several may come at once. */
class HeldMessages {
  readonly #socket: WebSocket;
  #held = Buffer.alloc(0);
  #take = (bytes: Buffer): void => {
    this.#held = Buffer.concat([this.#held, bytes]);
  };

  constructor(socket: WebSocket) {
    this.#socket = socket;
    // Messages are Buffers unless other forms are asked for.
    socket.on('message', (data) => this.#take(data as Buffer));
  }

  /** The first bytes; `null` when the socket closes before, or nothing comes for too long. */
  async first(length: number): Promise<Buffer | null> {
    const signal = AbortSignal.any([AbortSignal.timeout(deadlineMs), closing(this.#socket)]);
    while (this.#held.length < length) {
      if (signal.aborted) return null;
      await once(this.#socket, 'message', { signal }).catch(() => undefined);
    }
    const first = this.#held.subarray(0, length);
    this.#held = this.#held.subarray(length);
    return first;
  }

  flowTo(listener: (bytes: Buffer) => void): void {
    this.#take = listener;
    if (this.#held.length > 0) listener(this.#held);
  }
}

/** Aborted once the socket is closed. */
function closing(socket: WebSocket): AbortSignal {
  const closed = new AbortController();
  socket.once('close', () => closed.abort());
  return closed.signal;
}

function closed(endpoint: string, cause: unknown): HttpFailure {
  return new HttpFailure('nodeUnreachable', endpoint, 'the console closed before it was open', { cause });
}
