import { randomBytes } from 'node:crypto';
import type { Task, TaskStore } from '../world/tasks.ts';

/** Issues and redeems the tickets of simulated consoles. */

/** How long a console process waits for its single client. */
const connectTimeoutMs = 10_000;
/** How long a ticket is valid. */
const ticketLifetimeMs = 40_000;
const firstPort = 5900;

/** The console type. `screen` is a VM's graphical (VNC) console. */
export type ConsoleKind = 'terminal' | 'screen';

/** A requested console that is waiting for a WebSocket or has one. */
export interface ConsoleTicket {
  readonly kind: ConsoleKind;
  readonly port: number;
  /** The ticket that the client must present. */
  readonly ticket: string;
  /** The VNC password; empty for terminals. */
  readonly password: string;
  readonly user: string;
  /** The node on which the console process listens. */
  readonly host: string;
  /** The console's target, such as `/vms/105` or `/nodes/pve1`. */
  readonly path: string;
  readonly issuedAtMs: number;
  readonly task: Task;
  state: 'waiting' | 'open' | 'closed';
}

/** The consoles of one cluster. */
export class ConsoleTickets {
  readonly #tasks: TaskStore;
  readonly #tickets = new Set<ConsoleTicket>();

  constructor(tasks: TaskStore) {
    this.#tasks = tasks;
  }

  issue(
    requested: Pick<ConsoleTicket, 'kind' | 'user' | 'host' | 'path'> & { readonly task: Task },
    nowMs: number,
  ): ConsoleTicket {
    const usedPorts = new Set(
      [...this.#tickets].flatMap(({ host, port, state }) =>
        host === requested.host && state !== 'closed' ? [port] : [],
      ),
    );
    let port = firstPort;
    while (usedPorts.has(port)) port += 1;
    const timestamp = Math.floor(nowMs / 1000)
      .toString(16)
      .toUpperCase();
    const password = requested.kind === 'screen' ? randomBytes(6).toString('base64url') : '';
    const signed = `PVEVNC:${timestamp}::${randomBytes(256).toString('base64')}`;
    const ticket: ConsoleTicket = {
      ...requested,
      port,
      password,
      ticket: password === '' ? signed : `${password}:${signed}`,
      issuedAtMs: nowMs,
      state: 'waiting',
    };
    this.#tickets.add(ticket);
    return ticket;
  }

  /**
   * Claims the console for a WebSocket. Returns `refused` for an invalid ticket, and `noListener` if no process is
   * listening: after the timeout, on a second connection, or on the wrong node.
   */
  claim(
    presented: Pick<ConsoleTicket, 'ticket' | 'port' | 'user' | 'path' | 'host'>,
    nowMs: number,
  ): ConsoleTicket | 'refused' | 'noListener' {
    const found = [...this.#tickets].find(
      ({ ticket, port, user, path }) =>
        ticket === presented.ticket &&
        port === presented.port &&
        user === presented.user &&
        path === presented.path,
    );
    if (found === undefined || nowMs - found.issuedAtMs > ticketLifetimeMs) return 'refused';
    if (
      found.host !== presented.host ||
      found.state !== 'waiting' ||
      nowMs - found.issuedAtMs > connectTimeoutMs
    )
      return 'noListener';
    found.state = 'open';
    return found;
  }

  /** Finishes a console's task, at most once. */
  end(ticket: ConsoleTicket, nowMs: number, status = 'OK'): void {
    if (ticket.state === 'closed') return;
    ticket.state = 'closed';
    this.#tasks.finish(ticket.task, nowMs, status);
  }

  /** Finishes consoles to which no client connected in time. */
  step(nowMs: number): void {
    for (const ticket of this.#tickets) {
      const ageMs = nowMs - ticket.issuedAtMs;
      if (ticket.state === 'waiting' && ageMs > connectTimeoutMs)
        this.end(ticket, nowMs, 'connection timed out');
      if (ticket.state === 'closed' && ageMs > ticketLifetimeMs) this.#tickets.delete(ticket);
    }
  }
}
