// The least that any monitor must do. It receives lines of `host port authorization path`, sends each as a request, and parses the reply.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { connect, createSecureContext, type TLSSocket } from 'node:tls';

const secureContext = createSecureContext({ ecdhCurve: 'X25519' });
/** Proxmox closes an idle connection after five seconds. */
const idleMs = 4_000;

/** One connection without an HTTP library, whose cost belongs to the monitor. */
class Connection {
  queue = Promise.resolve();
  #socket: TLSSocket | null = null;
  #onDone = (): void => undefined;

  send(host: string, port: number, request: string): Promise<void> {
    if (!this.#socket?.writable) this.#socket = this.#open(host, port);
    this.#socket.write(request);
    return new Promise((resolve) => {
      this.#onDone = resolve;
    });
  }

  #open(host: string, port: number): TLSSocket {
    const socket = connect({ host, port, secureContext, rejectUnauthorized: false });
    const body: Buffer[] = [];
    let head = '';
    let remaining = 0;
    socket.setTimeout(idleMs, () => socket.destroy()).on('error', () => undefined);
    socket.on('close', () => this.#socket === socket && this.#onDone());
    return socket.on('data', (chunk: Buffer) => {
      const start = remaining > 0 ? 0 : chunk.indexOf('\r\n\r\n') + 4;
      if (start > 0) {
        head = chunk.toString('latin1', 0, start);
        remaining = Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0);
      }
      body.push(chunk.subarray(start));
      remaining -= chunk.length - start;
      if (remaining > 0) return;
      if (head.startsWith('HTTP/1.1 200')) JSON.parse(Buffer.concat(body.splice(0)).toString());
      else socket.destroy();
      this.#onDone();
    });
  }
}

const connections = new Map<string, Connection>();
const server = createServer((input) =>
  createInterface({ input }).on('line', (line) => {
    const [host = '', port = '', authorization, path] = line.split(' ');
    const connection = connections.get(port) ?? new Connection();
    connections.set(port, connection);
    const request = `GET ${path} HTTP/1.1\r\nHost: floor\r\nAuthorization: ${authorization}\r\n\r\n`;
    connection.queue = connection.queue.then(() => connection.send(host, Number(port), request));
  }),
).listen(0, '127.0.0.1');
await once(server, 'listening');
console.log(JSON.stringify({ ready: true, port: (server.address() as AddressInfo).port }));
