import type { Server, Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { type Logger, nullLogger } from '../../base/logger.ts';
import { claimAddress, removeSocketFolder } from '../../client/sharing/localSocket.ts';
import { onMessage, sendMessage, windowMessageSchema } from './demoProtocol.ts';
import type { DemoServices } from './demoServices.ts';

/** The server that shares one demo among all of a user's windows. */

/** How long the demo keeps running after the last window disconnects. A reload can take a minute on a busy machine. */
export const lingerMs = 2 * 60_000;

/**
 * Hosts one demo for all windows of a user. A window counts as present while its socket is open. The keys exist only in
 * memory and are sent to each window that joins.
 */
export class DemoHost {
  readonly #server: Server;
  readonly #address: string;
  readonly #clock: Clock;
  readonly #services: Promise<DemoServices>;
  readonly #sockets = new Set<Socket>();
  readonly #windows = new Set<Socket>();
  #lingerTimer: Disposable | null = null;
  /** The most recently selected user, which a reloaded window continues to use. */
  #actor: string | null = null;

  /** Resolves when the demo has stopped and is cleaned up. */
  readonly ended: Promise<void>;

  /** Listens at the address and starts the demo. Returns `null` if another host is already listening. */
  static async open(
    address: string,
    clock: Clock,
    start: (logger: Logger) => Promise<DemoServices>,
  ): Promise<DemoHost | null> {
    const server = await claimAddress(address);
    return server === null ? null : new DemoHost(server, address, clock, start);
  }

  private constructor(
    server: Server,
    address: string,
    clock: Clock,
    start: (logger: Logger) => Promise<DemoServices>,
  ) {
    this.#server = server;
    this.#address = address;
    this.#clock = clock;
    server.on('connection', (socket) => this.#accept(socket));
    this.#services = start({ ...nullLogger, debug: (line) => this.#log(line) });
    this.#services.then(
      ({ ended }) => ended.then(() => this.end()),
      // The error is sent to the window that joins.
      () => undefined,
    );
    this.ended = new Promise((resolve) => server.once('close', resolve))
      .then(() => this.#services)
      .then(
        (services) => services.stop(),
        () => undefined,
      );
    this.#waitForWindow();
  }

  /** Stops the demo for all windows and releases the address immediately. */
  end(): void {
    if (!this.#server.listening) return;
    this.#server.close();
    removeSocketFolder(this.#address);
    this.#lingerTimer?.dispose();
    for (const socket of this.#sockets) socket.destroySoon();
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      if (this.#windows.delete(socket) && this.#windows.size === 0) this.#waitForWindow();
    });
    onMessage(socket, windowMessageSchema, (message) => {
      if (message.kind === 'join') void this.#join(socket);
      else if (message.kind === 'actAs') this.#actor = message.actor;
      else this.#remove();
    });
  }

  async #join(socket: Socket): Promise<void> {
    this.#windows.add(socket);
    this.#lingerTimer?.dispose();
    try {
      const { access } = await this.#services;
      sendMessage(socket, { kind: 'joined', access, actor: this.#actor ?? access.identities[0].actor });
    } catch (error) {
      sendMessage(socket, { kind: 'failed', reason: error instanceof Error ? error.message : String(error) });
      this.end();
    }
  }

  #remove(): void {
    for (const socket of this.#windows) sendMessage(socket, { kind: 'removed' });
    this.end();
  }

  #waitForWindow(): void {
    if (this.#server.listening) this.#lingerTimer = this.#clock.setTimeout(() => this.end(), lingerMs);
  }

  #log(line: string): void {
    for (const socket of this.#windows) sendMessage(socket, { kind: 'log', line });
  }
}
