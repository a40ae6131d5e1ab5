import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';

/** An HTTP proxy on loopback that resolves every host name to this machine. */
export class TunnelProxy {
  /** The `host:port` and credentials of every requested tunnel. */
  readonly requests: { readonly target: string; readonly authorization: string | undefined }[] = [];
  /** If set, the response that is sent instead of opening a tunnel. */
  rejection: string | null = null;
  /** All data that clients sent through tunnels. */
  tunneledData = '';
  readonly #sockets = new Set<Duplex>();
  readonly #server = http.createServer().on('connect', ({ url = '', headers }, client) => {
    this.requests.push({ target: url, authorization: headers['proxy-authorization'] });
    this.#sockets.add(client.on('error', () => undefined));
    if (this.rejection !== null) {
      client.end(this.rejection);
      return;
    }
    const server = net.connect(Number(url.slice(url.lastIndexOf(':') + 1)), '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      client.on('data', (chunk: Buffer) => {
        this.tunneledData += chunk.toString('latin1');
      });
      client.pipe(server).pipe(client);
    });
    this.#sockets.add(server.on('error', () => client.destroy()));
  });

  /** Starts the proxy and returns its `host:port`. */
  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
