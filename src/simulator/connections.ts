import type { Socket } from 'node:net';
import type { Clock } from '../base/clock.ts';
import type { Disposable } from '../base/lifecycle.ts';

/** Tracks the open connections of a simulated node, and closes idle ones. */

/** pveproxy closes a connection without notice after it has been idle for this long. */
export const pveproxyIdleTimeoutMs = 5000;

interface Connection {
  readonly socket: Socket;
  idleTimer: Disposable | null;
}

/**
 * Tracks the open connections of one listener. With TLS, a request's socket differs from the TCP socket, so both are
 * keyed by the peer's address.
 */
export class Connections {
  readonly #clock: Clock;
  readonly #idleMs: number;
  readonly #byPeer = new Map<string, Connection>();

  constructor(clock: Clock, idleMs: number) {
    this.#clock = clock;
    this.#idleMs = idleMs;
  }

  add(socket: Socket): void {
    const peer = peerOf(socket);
    const connection: Connection = { socket, idleTimer: null };
    this.#byPeer.set(peer, connection);
    socket.once('close', () => {
      connection.idleTimer?.dispose();
      if (this.#byPeer.get(peer) === connection) this.#byPeer.delete(peer);
    });
    this.#startIdleTimer(connection);
  }

  /** Keeps the connection open until the current response has been sent. */
  markBusy(socket: Socket): void {
    const connection = this.#byPeer.get(peerOf(socket));
    connection?.idleTimer?.dispose();
    if (connection !== undefined) connection.idleTimer = null;
  }

  /** Starts the idle timer after a response. */
  markIdle(socket: Socket): void {
    const connection = this.#byPeer.get(peerOf(socket));
    if (connection !== undefined) this.#startIdleTimer(connection);
  }

  /** Sends a TCP reset. */
  reset(socket: Socket): void {
    this.#byPeer.get(peerOf(socket))?.socket.resetAndDestroy();
    socket.destroy();
  }

  closeAll(): void {
    for (const { socket } of [...this.#byPeer.values()]) socket.destroy();
  }

  #startIdleTimer(connection: Connection): void {
    connection.idleTimer?.dispose();
    connection.idleTimer = this.#clock.setTimeout(() => connection.socket.destroy(), this.#idleMs);
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
