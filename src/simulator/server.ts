import {
  createServer as createHttpServer,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import type { Certificate } from './certificate.ts';
import { Connections } from './connections.ts';
import { ConsoleSockets } from './consoles/consoleSockets.ts';
import { truncateJson } from './faults/corruptResponse.ts';
import type { Fault, FaultRegistry } from './faults/fault.ts';
import { type ApiResponse, type ApiServices, NodeApi } from './nodeApi.ts';
import type { RequestLog } from './requestLog.ts';
import { matchRoute } from './routes/routeTable.ts';
import { acceptsConnections } from './world/connectivity.ts';
import type { SimNode } from './world/model.ts';
import { matchWrite } from './writes/writeRoutes.ts';

/** The HTTP listener of a simulated node, the equivalent of pveproxy. */

const apiPrefix = '/api2/json';
const gzipThresholdBytes = 1024;
const defaultSlowMs = 5000;

/** The services and settings that all listeners of one cluster share. */
export interface ClusterServices extends ApiServices {
  readonly faults: FaultRegistry;
  readonly requests: RequestLog;
  /** The delay of every response. */
  readonly latencyMs: number;
  /** The delay of 401 responses. */
  readonly unauthorizedDelayMs: number;
  /** How long an idle connection stays open. */
  readonly idleMs: number;
}

/** One node's HTTP listener: the equivalent of pveproxy. */
export class NodeListener {
  readonly index: number;
  readonly node: SimNode;
  readonly #services: ClusterServices;
  readonly #host: string;
  readonly #certificate: Certificate | null;
  readonly #api: NodeApi;
  readonly #connections: Connections;
  readonly #consoles: ConsoleSockets;
  #server: Server | null = null;
  #port = 0;
  #shouldListen = false;
  #transition: Promise<void> = Promise.resolve();

  /**
   * @param host name or address to listen on
   * @param certificate null for plain HTTP
   */
  constructor(
    index: number,
    node: SimNode,
    host: string,
    certificate: Certificate | null,
    services: ClusterServices,
  ) {
    this.index = index;
    this.node = node;
    this.#host = host;
    this.#certificate = certificate;
    this.#services = services;
    this.#api = new NodeApi(node, services);
    this.#connections = new Connections(services.clock, services.idleMs);
    const { cluster, access, clock } = services;
    this.#consoles = new ConsoleSockets({ node, cluster, access, now: () => clock.now() });
  }

  get url(): string {
    return `${this.#certificate === null ? 'http' : 'https'}://${this.#host}:${this.#port}`;
  }

  /** The port, or 0 before the listener has started. */
  get port(): number {
    return this.#port;
  }

  get fingerprint(): string | null {
    return this.#certificate?.fingerprint ?? null;
  }

  /** Starts listening on a port (0 for any free one). The port stays the same when the listener reopens. */
  async start(port: number): Promise<void> {
    this.#port = port;
    this.#shouldListen = true;
    await this.#open();
  }

  /** Opens or closes the listener according to the node's power and the active faults. */
  update(): Promise<void> {
    this.#consoles.step();
    const shouldListen = acceptsConnections(this.node) && !this.#services.faults.isDown(this.index);
    if (shouldListen !== this.#shouldListen) {
      this.#shouldListen = shouldListen;
      this.#transition = this.#transition
        .catch(() => undefined)
        .then(() => (this.#shouldListen ? this.#open() : this.#close()));
    }
    return this.#transition;
  }

  async close(): Promise<void> {
    this.#shouldListen = false;
    await this.#transition.catch(() => undefined);
    await this.#close();
  }

  async #open(): Promise<void> {
    if (this.#server !== null) return;
    const handler = (request: IncomingMessage, response: ServerResponse): void =>
      this.#onRequest(request, response);
    const certificate = this.#certificate;
    const server =
      certificate === null
        ? createHttpServer(handler)
        : createHttpsServer({ key: certificate.key, cert: certificate.cert }, handler);
    // Idle connections are closed by the simulator's own clock.
    server.keepAliveTimeout = 0;
    server.requestTimeout = 0;
    server.on('connection', (socket: Socket) => this.#onConnection(socket));
    server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) =>
      this.#onUpgrade(request, socket, head),
    );
    server.on('clientError', (_error, socket) => socket.destroy());
    server.on('tlsClientError', () => undefined);
    this.#server = server;
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error) => {
        // The next update tries again.
        this.#server = null;
        this.#shouldListen = false;
        reject(error);
      });
      server.listen(this.#port, this.#host, () => {
        server.removeAllListeners('error');
        server.on('error', () => undefined);
        this.#port = (server.address() as AddressInfo).port;
        resolve();
      });
    });
  }

  async #close(): Promise<void> {
    const server = this.#server;
    if (server === null) return;
    this.#server = null;
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    this.#connections.closeAll();
    await closed;
  }

  #onConnection(socket: Socket): void {
    const fault = this.#services.faults.forEndpoint(this.index);
    if (fault.kind === 'refuse' && fault.path === undefined) {
      socket.resetAndDestroy();
      return;
    }
    this.#connections.add(socket);
    socket.on('error', () => undefined);
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const { faults, requests, clock, latencyMs } = this.#services;
    this.#connections.markBusy(request.socket);
    response.once('finish', () => this.#connections.markIdle(request.socket));
    const target = new URL(request.url ?? '/', 'http://node');
    const path = target.pathname.startsWith(`${apiPrefix}/`) ? target.pathname.slice(apiPrefix.length) : null;
    const method = request.method ?? 'GET';
    const match = path === null ? null : (matchRoute(method, path) ?? matchWrite(method, path));
    const template = match?.route.template ?? path ?? target.pathname;
    requests.count(`${method} ${template}`, this.index);
    const fault = faults.findMatching(this.index, path ?? target.pathname);
    if (fault?.kind === 'hang') {
      request.resume();
      return;
    }
    if (fault?.kind === 'refuse' || fault?.kind === 'down') {
      this.#connections.reset(request.socket);
      return;
    }
    const dropsResponse = fault?.kind === 'lostReply' && method !== 'GET';
    const delayMs = latencyMs + (fault?.delayMs ?? (fault?.kind === 'slow' ? defaultSlowMs : 0));
    const { socket } = request;
    const setIdle = (isIdle: boolean): void =>
      isIdle ? this.#connections.markIdle(socket) : this.#connections.markBusy(socket);
    void this.#api.handle({ request, method, path, target, fault, setIdle }).then((reply) => {
      const waitMs =
        delayMs + reply.delayMs + (reply.status === 401 ? this.#services.unauthorizedDelayMs : 0);
      const send = (): void => {
        if (response.destroyed) return;
        requests.record({
          atMs: clock.now(),
          endpoint: this.index,
          method,
          path: `${path ?? ''}${target.search}`,
          status: dropsResponse ? 0 : reply.status,
        });
        if (dropsResponse) this.#connections.reset(request.socket);
        else this.#send(request, response, reply, fault);
      };
      if (waitMs === 0) {
        send();
        return;
      }
      const timer = clock.setTimeout(send, waitMs);
      response.once('close', () => timer.dispose());
    });
  }

  /** Handles a console WebSocket. Faults apply as to any other call. */
  #onUpgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const { faults, requests, clock } = this.#services;
    this.#connections.markBusy(socket);
    socket.on('error', () => undefined);
    const target = new URL(request.url ?? '/', 'http://node');
    const path = target.pathname.replace(apiPrefix, '');
    const fault = faults.findMatching(this.index, path);
    if (fault?.kind === 'hang') return;
    if (fault?.kind === 'refuse' || fault?.kind === 'down') {
      this.#connections.reset(socket);
      return;
    }
    const status = this.#consoles.open(request, socket, head, path, target.searchParams);
    // The ticket in the query is a secret.
    requests.record({ atMs: clock.now(), endpoint: this.index, method: 'GET', path, status });
  }

  #send(request: IncomingMessage, response: ServerResponse, reply: ApiResponse, fault: Fault | null): void {
    let payload: Buffer = Buffer.from(fault?.kind === 'brokenJson' ? truncateJson(reply.body) : reply.body);
    response.setHeader('Server', 'pve-api-daemon/3.0');
    response.setHeader('Cache-Control', 'max-age=0');
    response.setHeader('Pragma', 'no-cache');
    if (reply.status !== 200) response.setHeader('Connection', 'close');
    else response.setHeader('Connection', reply.isProxied ? ['close', 'Keep-Alive'] : 'Keep-Alive');
    if (payload.length > 0 && reply.contentType !== '') response.setHeader('Content-Type', reply.contentType);
    const acceptsGzip = /\bgzip\b/.test(String(request.headers['accept-encoding'] ?? ''));
    // The journal is piped through gzip, whatever the client accepts.
    const isJournal = reply.status === 200 && /\/journal(?:\?|$)/.test(request.url ?? '');
    if (isJournal || (acceptsGzip && payload.length > gzipThresholdBytes)) {
      payload = gzipSync(payload, { level: 1 });
      response.setHeader('Content-Encoding', 'gzip');
    }
    response.setHeader('Content-Length', payload.length);
    response.writeHead(reply.status, reply.reason);
    // A proxied response says "close", but pveproxy keeps the connection open. Node.js would close it.
    if (reply.isProxied && reply.status === 200) Object.assign(response, { _last: false });
    if (fault?.kind === 'halfBody') {
      response.write(payload.subarray(0, Math.floor(payload.length / 2)), () => request.socket.destroy());
      return;
    }
    response.end(payload);
  }
}
