import { once } from 'node:events';
import { WebSocket } from 'ws';

/** Returns the HTTP status of a WebSocket handshake, or 0 if the connection closed without one. */
export async function statusOf(socket: WebSocket): Promise<number> {
  return new Promise((resolve) => {
    socket.once('open', () => resolve(101));
    socket.once('unexpected-response', (request, response) => {
      request.destroy();
      resolve(response.statusCode ?? 0);
    });
    socket.once('error', () => resolve(0));
  });
}

/** Buffers the bytes from a console socket for sequential reading. */
export class SocketReader {
  readonly socket: WebSocket;
  #bytes = Buffer.alloc(0);
  #wake: () => void = () => undefined;

  constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('message', (data) => {
      this.#bytes = Buffer.concat([this.#bytes, data as Buffer]);
      this.#wake();
    });
    socket.on('close', () => this.#wake());
  }

  async opened(): Promise<this> {
    if (this.socket.readyState === WebSocket.CONNECTING) await once(this.socket, 'open');
    return this;
  }

  /** Waits for the next `length` bytes and returns them. */
  async take(length: number): Promise<Buffer> {
    await this.#until(() => this.#bytes.length >= length);
    const taken = this.#bytes.subarray(0, length);
    this.#bytes = this.#bytes.subarray(length);
    return taken;
  }

  /** Waits for a text and returns everything up to and including it. */
  async until(text: string): Promise<string> {
    await this.#until(() => this.#bytes.includes(text));
    return (await this.take(this.#bytes.indexOf(text) + Buffer.byteLength(text))).toString('utf8');
  }

  async #until(isMet: () => boolean): Promise<void> {
    while (!isMet()) {
      if (this.socket.readyState === WebSocket.CLOSED) throw new Error(`closed after: ${this.#bytes}`);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

/** Encodes input for Proxmox's terminal proxy. */
export function terminalInput(text: string): string {
  return `0:${Buffer.byteLength(text)}:${text}`;
}
