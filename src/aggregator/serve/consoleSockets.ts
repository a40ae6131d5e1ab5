import { type IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import { type WebSocket, WebSocketServer } from 'ws';
import { apiKeyHeader } from '../../contract/http/routeDefinition.ts';
import { consoleProtocol, consoleRoutes, keyProtocolPrefix } from '../../contract/operate/consoles.ts';

/** Upgrades console requests to WebSocket connections. */

/** The maximum size of a client message, which is what a user types or pastes at once. */
const maxMessageBytes = 1_048_576;

const consolePath = new RegExp(`^${consoleRoutes.console.path.replace(/\{\w+\}/, '[^/?]+')}/?(?:\\?|$)`);

/**
 * Lets routes accept WebSocket connections. Upgrade requests pass through the normal Fastify hooks first, so API keys
 * are checked in one place.
 */
export class ConsoleSockets {
  readonly #app: FastifyInstance;
  readonly #server = new WebSocketServer({
    noServer: true,
    maxPayload: maxMessageBytes,
    handleProtocols: (protocols) => (protocols.has(consoleProtocol) ? consoleProtocol : false),
  });
  readonly #pendingUpgrades = new WeakMap<
    IncomingMessage,
    { readonly socket: Duplex; readonly head: Buffer; readonly response: ServerResponse }
  >();

  constructor(app: FastifyInstance) {
    this.#app = app;
    app.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      if (request.headers.upgrade?.toLowerCase() === 'websocket' && consolePath.test(request.url ?? ''))
        this.#route(request, socket, head);
      else serveWithoutUpgrade(app.server, request, socket, head);
    });
  }

  /** Upgrades a request to a WebSocket. Returns `false` if it is not an upgrade request. */
  accept(request: IncomingMessage, onOpen: (socket: WebSocket) => void): boolean {
    const pendingUpgrade = this.#pendingUpgrades.get(request);
    if (pendingUpgrade === undefined) return false;
    const { socket, head, response } = pendingUpgrade;
    response.detachSocket(socket as Parameters<ServerResponse['detachSocket']>[0]);
    // A detached response would otherwise count as open forever.
    socket.once('close', () => response.emit('close'));
    this.#server.handleUpgrade(request, socket, head, onOpen);
    return true;
  }

  #route(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    request.headers[apiKeyHeader] ??= keyFromProtocols(request.headers['sec-websocket-protocol']);
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket as Parameters<ServerResponse['assignSocket']>[0]);
    // No further requests are read from this connection.
    response.once('finish', () => socket.end());
    this.#pendingUpgrades.set(request, { socket, head, response });
    this.#app.routing(request, response);
  }
}

/** Returns the API key that a browser sends as a subprotocol. */
function keyFromProtocols(protocols: string | undefined): string | undefined {
  const found = protocols
    ?.split(',')
    .map((protocol) => protocol.trim())
    .find((protocol) => protocol.startsWith(keyProtocolPrefix));
  return found === undefined
    ? undefined
    : Buffer.from(found.slice(keyProtocolPrefix.length), 'base64url').toString('utf8');
}

/**
 * Serves a request as if it had no Upgrade header, because some clients offer HTTP/2 on their first request. Node has
 * already detached the connection from its parser, so the request is replayed without the offer.
 */
function serveWithoutUpgrade(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let index = 0; index < rawHeaders.length; index += 2) {
    const name = rawHeaders[index] ?? '';
    if (!/^(?:connection|upgrade|http2-settings)$/i.test(name))
      lines.push(`${name}: ${rawHeaders[index + 1]}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  server.emit(socket instanceof TLSSocket ? 'secureConnection' : 'connection', socket);
}
