import { randomUUID } from 'node:crypto';
import type { WebSocket } from 'ws';
import type * as z from 'zod';
import { type Clock, delay } from '../../base/clock.ts';
import { formatAge } from '../../base/format.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { consoleCloseCodes, type consoleRequestSchema, type OpenedConsole } from '../../contract/consoles.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { PveConsole, PveConsoles } from '../../pve/pveConsole.ts';
import type { AuditJournal } from '../audit/auditJournal.ts';
import type { IntentActor } from '../changes/intentActor.ts';
import type { IntentCluster } from '../changes/intentCluster.ts';
import { IntentRefusal } from '../changes/intentRefusal.ts';
import type { IntentService } from '../changes/intentService.ts';
import { requireWrites, writeBlocker } from '../changes/intentSettings.ts';
import { consoleRefusal } from './consoleRefusal.ts';
import { relay } from './consoleRelay.ts';
import { type ConsoleTarget, findTarget } from './consoleTarget.ts';

export interface ConsoleServiceOptions {
  readonly intent: Pick<IntentService, 'chooseCluster' | 'settings'>;
  /** Opens the consoles of a cluster; `undefined` for one that was removed. */
  readonly consolesOf: (clusterKey: string) => PveConsoles | undefined;
  readonly journal: Pick<AuditJournal, 'begin' | 'complete' | 'event'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Whose key a console was opened with. */
export type ConsoleActor = Pick<IntentActor, 'actor' | 'keyId'>;

/** Consoles that may be open at a time, in all and with one key. */
export const mostConsoles = 100;
export const mostConsolesOfKey = 20;

/** How long an open console waits for its visitor, milliseconds. */
const joinWithinMs = 10_000;

/** How soon consoles end of which writing was switched off, milliseconds. */
const lookEveryMs = 5_000;

/** How often and for how long it is tried to write down that a console was closed, milliseconds. */
const journalEveryMs = 10_000;
const journalForMs = 30 * 60_000;

interface Session {
  readonly id: string;
  readonly actor: ConsoleActor;
  readonly cluster: IntentCluster;
  /** On the monotonic clock. */
  openedMs: number;
  target: string;
  console: PveConsole | null;
  visitor: WebSocket | null;
  /** Ends waiting for the visitor, then the relay. */
  under: Disposable | null;
  isOver: boolean;
}

/** Opens consoles of guests and nodes, and passes their bytes between Proxmox and one visitor each. */
export class ConsoleService {
  readonly #options: ConsoleServiceOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #notes = new Set<Promise<void>>();
  #nextLook: Disposable | null = null;
  #isDisposed = false;

  constructor(options: ConsoleServiceOptions) {
    this.#options = options;
  }

  /**
   * Opens a console, which then waits for {@link join}.
   *
   * @throws IntentRefusal
   */
  async open(request: z.output<typeof consoleRequestSchema>, actor: ConsoleActor): Promise<OpenedConsole> {
    const { intent, clock } = this.#options;
    const cluster = intent.chooseCluster(request);
    requireWrites(await intent.settings(), cluster);
    this.#requireRoom(actor);
    const session: Session = {
      id: randomUUID(),
      actor,
      cluster,
      openedMs: clock.monotonicMs(),
      target: '',
      console: null,
      visitor: null,
      under: null,
      isOver: false,
    };
    // It counts from here on, and a key that is revoked meanwhile ends it.
    this.#sessions.set(session.id, session);
    this.#lookLater();
    try {
      const target = await readable(cluster, findTarget(cluster, request));
      const console = await this.#openAnnounced(cluster, target, session);
      return {
        console_id: session.id,
        join_within_s: joinWithinMs / 1000,
        display: target.display,
        node: target.node,
        password: console.password,
        has_terminal: target.hasTerminal,
      };
    } catch (error) {
      this.#sessions.delete(session.id);
      throw error;
    }
  }

  /** Whether a console waits for this key. */
  awaits(id: string, keyId: string): boolean {
    const session = this.#sessions.get(id);
    return session?.console != null && session.visitor === null && session.actor.keyId === keyId;
  }

  /** Gives an open console its visitor; only where {@link awaits} says so. */
  join(id: string, visitor: WebSocket): void {
    const session = this.#sessions.get(id);
    if (session?.console == null || session.visitor !== null) {
      visitor.close(consoleCloseCodes.ended);
      return;
    }
    session.under?.dispose();
    session.visitor = visitor;
    session.under = relay(session.console, visitor, this.#options.clock, (who) =>
      this.#end(session, who === 'console' ? 'Proxmox closed it.' : 'It was closed by who had opened it.'),
    );
  }

  endConsolesOfKey(keyId: string): void {
    for (const session of [...this.#sessions.values()])
      if (session.actor.keyId === keyId)
        this.#end(session, 'The key was revoked.', consoleCloseCodes.keyRevoked);
  }

  /** Closes every console; resolves once that is written down, or cannot be. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    this.#nextLook?.dispose();
    for (const session of [...this.#sessions.values()])
      this.#end(session, 'The server stopped.', consoleCloseCodes.goingAway);
    await Promise.all(this.#notes);
  }

  /** A switch that is turned off counts for what is open as well, whichever process it was turned off in. */
  #lookLater(): void {
    const { intent, clock, logger } = this.#options;
    if (this.#nextLook !== null || this.#isDisposed || this.#sessions.size === 0) return;
    this.#nextLook = clock.setTimeout(() => {
      void intent
        .settings()
        .then((settings) => {
          for (const session of [...this.#sessions.values()])
            if (writeBlocker(settings, session.cluster) !== null)
              this.#end(session, 'Writes were turned off.', consoleCloseCodes.writesOff);
        })
        .catch((error: unknown) => logger.debug('the switches of writes cannot be read', { error }))
        .finally(() => {
          this.#nextLook = null;
          this.#lookLater();
        });
    }, lookEveryMs);
  }

  #requireRoom(actor: ConsoleActor): void {
    const own = [...this.#sessions.values()].filter((session) => session.actor.keyId === actor.keyId).length;
    if (own < mostConsolesOfKey && this.#sessions.size < mostConsoles) return;
    const whose = own < mostConsolesOfKey ? 'on this server' : 'with your key';
    const count = own < mostConsolesOfKey ? this.#sessions.size : own;
    throw new IntentRefusal(
      503,
      'too_many_consoles',
      `${count} consoles are open ${whose}, which is the most there may be. Close one first.`,
    );
  }

  /** The journal comes first: what cannot be written down is not done. */
  async #openAnnounced(cluster: IntentCluster, target: ConsoleTarget, session: Session): Promise<PveConsole> {
    const { journal, consolesOf, clock } = this.#options;
    const { actor, keyId } = session.actor;
    const entry = await journal.begin({
      actor,
      keyId,
      action: 'console_open',
      cluster: cluster.key,
      target: target.target,
      details: { node: target.node, display: target.display },
    });
    let console: PveConsole;
    try {
      const consoles = consolesOf(cluster.key);
      if (consoles === undefined)
        throw new IntentRefusal(404, 'endpoint_not_found', `${cluster.key} was removed from this server.`);
      console = await consoles.openConsole(target.wish).catch((error: unknown) => {
        throw error instanceof HttpFailure ? consoleRefusal(cluster.key, target, error) : error;
      });
    } catch (error) {
      const message = error instanceof IntentRefusal ? error.detail : 'It could not be opened.';
      await journal.complete(entry, { result: 'failed', message });
      throw error;
    }
    session.console = console;
    session.target = target.target;
    session.openedMs = clock.monotonicMs();
    try {
      await journal.complete(entry, {
        result: 'succeeded',
        outcome: { console: session.id, upid: console.upid },
      });
    } catch (error) {
      console.socket.terminate();
      throw error;
    }
    if (session.isOver || this.#isDisposed) {
      session.isOver = false;
      this.#end(
        session,
        'Meanwhile its key was revoked, writes were turned off, or the server stopped.',
        consoleCloseCodes.keyRevoked,
      );
      throw new IntentRefusal(409, 'console_closed', 'The console was closed before anybody saw it.');
    }
    session.under = clock.setTimeout(() => this.#end(session, 'Nobody came to see it.'), joinWithinMs);
    console.socket.on('close', () => this.#end(session, 'Proxmox closed it.'));
    return console;
  }

  #end(session: Session, why: string, code: number = consoleCloseCodes.ended): void {
    if (session.isOver) return;
    session.isOver = true;
    const { console, visitor } = session;
    // One that is being opened ends when it is open.
    if (console === null) return;
    this.#sessions.delete(session.id);
    session.under?.dispose();
    console.socket.close();
    visitor?.close(code, why);
    const noted = this.#noteEnd(session, why).finally(() => this.#notes.delete(noted));
    this.#notes.add(noted);
  }

  /** The store may be away for a while, and how long a console was open is worth the wait. */
  async #noteEnd({ id, actor, cluster, target, openedMs }: Session, why: string): Promise<void> {
    const { journal, clock, logger } = this.#options;
    const endedMs = clock.monotonicMs();
    const openMs = endedMs - openedMs;
    // It may have been written although the store's answer was lost.
    const entryId = randomUUID();
    for (;;) {
      try {
        await journal.event({
          entryId,
          actor: actor.actor,
          keyId: actor.keyId,
          action: 'console_close',
          cluster: cluster.key,
          target,
          result: 'succeeded',
          message: `${why} It was open for ${formatAge(openMs)}.`,
          outcome: { console: id, seconds: Math.round(openMs / 1000) },
        });
        return;
      } catch (error) {
        if (this.#isDisposed || clock.monotonicMs() - endedMs > journalForMs) {
          logger.error('the end of a console is missing in the journal', {
            cluster: cluster.key,
            target,
            why,
            error,
          });
          return;
        }
        await delay(clock, journalEveryMs);
      }
    }
  }
}

async function readable<T>(cluster: IntentCluster, reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    throw new IntentRefusal(
      502,
      'cluster_unreachable',
      `${cluster.key} cannot be read: ${error.message}. No console was opened. Try again when it answers.`,
    );
  }
}
