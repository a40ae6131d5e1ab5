import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpFailure } from '../../src/http/httpFailure.ts';
import { healthyLists } from '../unit/aggregator/collect/harness.ts';

/** How a failing node responds to a path: with an HTTP status, not at all, or normally. */
export type FailureMode = (path: string) => number | 'silent' | 'usual';

/** A fake node of a healthy cluster on a real socket, which a test can make fail. */
export class FakeNode {
  /** If set, this determines all further responses. */
  failureMode: FailureMode | null = null;
  readonly #name: string;
  readonly #server: http.Server;

  constructor(name: string) {
    this.#name = name;
    this.#server = http.createServer((request, reply) => this.#respond(request.url ?? '', reply));
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Closes the listener and all connections. */
  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #respond(url: string, reply: http.ServerResponse): void {
    const path = url.replace('/api2/json', '').replace(/\?.*/, '');
    const outcome = this.failureMode?.(path) ?? 'usual';
    if (outcome === 'silent') return;
    const data = this.#lists()[path];
    const [status, reason] =
      outcome !== 'usual'
        ? [outcome, 'Connection refused']
        : data instanceof HttpFailure
          ? [data.httpStatus ?? 500, data.message]
          : data === undefined
            ? [501, 'not implemented']
            : [200, 'OK'];
    reply.writeHead(status, reason, { 'content-type': 'application/json' });
    reply.end(status === 200 ? JSON.stringify({ data }) : '');
  }

  #lists(): Readonly<Record<string, unknown>> {
    const lists = healthyLists('c1', ['n1', 'n2']);
    for (const row of lists['/cluster/status'] as Record<string, unknown>[])
      if (row.type === 'node') row.local = row.name === this.#name ? 1 : 0;
    for (const row of lists['/cluster/ha/status/current'] as Record<string, unknown>[])
      if (row.type === 'quorum') row.node = this.#name;
    return lists;
  }
}
