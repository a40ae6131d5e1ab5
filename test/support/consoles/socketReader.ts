import { once } from 'node:events';
import { WebSocket } from 'ws';

/** How a websocket was answered: the status of a refusal, 0 for a connection that closed without one. */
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

/** Bytes of a console as they come, read piece by piece. */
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

  /** The next bytes, once there are as many. */
  async take(length: number): Promise<Buffer> {
    await this.#until(() => this.#bytes.length >= length);
    const taken = this.#bytes.subarray(0, length);
    this.#bytes = this.#bytes.subarray(length);
    return taken;
  }

  /** Everything up to a text and with it, once it came. */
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

/** What is typed, as Proxmox's terminal process takes it. */
export function terminalInput(text: string): string {
  return `0:${Buffer.byteLength(text)}:${text}`;
}
