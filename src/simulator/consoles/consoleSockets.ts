import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { type AccessControl, type Identity, withPoolMembers } from '../auth.ts';
import { checkParams, integer, type Rules, required, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { findRoute, prepareRoutes } from '../routes/routeTable.ts';
import type { SimGuest, SimNode } from '../world/model.ts';
import type { LiveCluster } from '../world/world.ts';
import type { ConsoleTicket } from './consoleTickets.ts';
import { nodeShellCommands } from './nodeShell.ts';
import { RfbServer } from './rfbServer.ts';
import { SimulatedTerminal } from './terminal.ts';
import { TermproxyReader } from './termproxy.ts';
import { TextScreen } from './textScreen.ts';

/** Serves the console WebSockets of a simulated node. */

export interface ConsoleSocketsOptions {
  /** The node that receives the connection. */
  readonly node: SimNode;
  readonly cluster: LiveCluster;
  readonly access: AccessControl;
  readonly now: () => number;
}

const websocketRoutes = prepareRoutes(
  ['/nodes/{node}', '/nodes/{node}/qemu/{vmid}', '/nodes/{node}/lxc/{vmid}'].map((path) => ({
    method: 'GET',
    template: `${path}/vncwebsocket`,
  })),
);

const rules: Rules = {
  port: required(integer(5900, 5999)),
  vncticket: required(text({ maxLength: 2048 })),
};

interface Session {
  readonly ticket: ConsoleTicket;
  readonly socket: WebSocket;
  readonly guest: SimGuest | null;
}

/** The console WebSockets of one node, as pveproxy opens them. */
export class ConsoleSockets {
  readonly #options: ConsoleSocketsOptions;
  readonly #server = new WebSocketServer({
    noServer: true,
    handleProtocols: (protocols) => (protocols.has('binary') ? 'binary' : false),
  });
  readonly #sessions = new Set<Session>();

  constructor(options: ConsoleSocketsOptions) {
    this.#options = options;
  }

  /**
   * Handles a WebSocket upgrade request.
   *
   * @param path the path below `/api2/json`
   * @returns the HTTP status, or 0 if the connection was closed without a response
   */
  open(request: IncomingMessage, socket: Duplex, head: Buffer, path: string, query: URLSearchParams): number {
    let ticket: ConsoleTicket | 'noListener';
    try {
      ticket = this.#claimTicket(request, path, query);
    } catch (error) {
      if (!(error instanceof PveError)) throw error;
      reject(socket, error);
      return error.status;
    }
    if (ticket === 'noListener') {
      socket.destroy();
      return 0;
    }
    const claimed = ticket;
    this.#server.handleUpgrade(request, socket, head, (webSocket) => this.#startSession(webSocket, claimed));
    return 101;
  }

  /** Closes the consoles of guests that are no longer running. */
  step(): void {
    for (const { guest, socket } of this.#sessions) if (guest?.startedAtMs === null) socket.close();
  }

  #claimTicket(request: IncomingMessage, path: string, query: URLSearchParams): ConsoleTicket | 'noListener' {
    const { access, cluster, node, now } = this.#options;
    const match = findRoute(websocketRoutes, 'GET', path);
    if (match === null) throw new PveError(501, `Method 'GET ${path}' not implemented`);
    const identity = withPoolMembers(
      access.authenticate(request.headers, 'GET', now()),
      cluster.world.guests,
    );
    const requiredAccess =
      match.parameters.vmid === undefined
        ? { path: `/nodes/${match.parameters.node}`, privilege: 'Sys.Console' }
        : { path: `/vms/${match.parameters.vmid}`, privilege: 'VM.Console' };
    requirePrivilege(identity, requiredAccess);
    const { port, vncticket = '' } = checkParams(Object.fromEntries(query), rules);
    const found = cluster.consoles.claim(
      {
        ticket: vncticket,
        port: Number(port),
        user: identity.user,
        path: requiredAccess.path,
        host: node.name,
      },
      now(),
    );
    if (found === 'refused') throw new PveError(401, 'permission denied - invalid PVEVNC ticket\n');
    return found;
  }

  #startSession(socket: WebSocket, ticket: ConsoleTicket): void {
    const { cluster, now } = this.#options;
    const guest = cluster.world.guests.get(Number(/^\/vms\/(\d+)$/.exec(ticket.path)?.[1])) ?? null;
    const session: Session = { ticket, socket, guest };
    this.#sessions.add(session);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#sessions.delete(session);
      cluster.consoles.end(ticket, now());
    });
    if (guest?.startedAtMs === null) {
      socket.close();
      return;
    }
    const reader =
      ticket.kind === 'screen' ? this.#createVncServer(session) : this.#createTerminalReader(session);
    socket.on('message', (data) => {
      try {
        // Messages are Buffers unless another binary type is configured.
        if (!reader.read(data as Buffer)) socket.close();
      } catch {
        // A failed console must not end the simulator.
        socket.close(1011);
      }
    });
  }

  #createTerminalReader(session: Session): { read(bytes: Buffer): boolean } {
    const { ticket, socket, guest } = session;
    // Older terminal processes check the ticket as a user's password, which fails for a token.
    const acceptsTokens =
      guest === null || this.#options.cluster.world.release.tokenTerminals.includes('guest');
    const write = (output: string): void => socket.send(Buffer.from(output));
    return new TermproxyReader(
      (line) => (acceptsTokens || !ticket.user.includes('!')) && line === `${ticket.user}:${ticket.ticket}`,
      () => {
        write('OK');
        return this.#createShell(session, write);
      },
    );
  }

  #createVncServer(session: Session): { read(bytes: Buffer): boolean } {
    const { ticket, socket, guest } = session;
    const screen = new TextScreen();
    let shell = this.#createShell(session, (output) => screen.write(output));
    return new RfbServer({
      name: guest?.name ?? '',
      password: ticket.password,
      screen,
      input: { type: (text) => shell.type(text) },
      onReset: () => {
        screen.clear();
        screen.write('Restarting: Ctrl+Alt+Del was pressed.\n');
        shell = this.#createShell(session, (output) => screen.write(output));
      },
      send: (bytes) => socket.send(bytes),
    });
  }

  #createShell({ ticket, socket, guest }: Session, write: (text: string) => void): SimulatedTerminal {
    const { cluster, now } = this.#options;
    const node = cluster.world.nodes.get(ticket.path.replace(/^\/nodes\//, ''));
    return new SimulatedTerminal(
      {
        hostname: guest?.name ?? node?.name ?? 'localhost',
        requiresLogin: guest !== null || ticket.user !== 'root@pam',
        upSinceMs: guest?.startedAtMs ?? node?.bootedAtMs ?? now(),
        now,
        ...(node === undefined ? {} : { commands: nodeShellCommands(node, cluster.behavior, now) }),
      },
      write,
      () => socket.close(),
    );
  }
}

function requirePrivilege(
  identity: Identity,
  { path, privilege }: { readonly path: string; readonly privilege: string },
): void {
  if (!identity.hasPrivilege(path, privilege))
    throw new PveError(403, `Permission check failed (${path}, ${privilege})\n`);
}

function reject(socket: Duplex, { status, message, errors, body }: PveError): void {
  const response =
    body === 'none' ? '' : JSON.stringify({ data: null, message, ...(errors === null ? {} : { errors }) });
  socket.end(
    [
      `HTTP/1.1 ${status} ${message.trim()}`,
      'Connection: close',
      'Content-Type: application/json;charset=UTF-8',
      `Content-Length: ${Buffer.byteLength(response)}`,
      '',
      response,
    ].join('\r\n'),
  );
}
