import { randomUUID } from 'node:crypto';
import type { WebSocket } from 'ws';
import type * as z from 'zod';
import { type Clock, delay } from '../../../../base/clock.ts';
import { formatAge } from '../../../../base/format.ts';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Logger } from '../../../../base/logger.ts';
import { allClusters, type ClusterLimit } from '../../../../contract/access/clusterLimit.ts';
import {
  consoleCloseCodes,
  type consoleRequestSchema,
  type OpenedConsole,
} from '../../../../contract/operate/consoles.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { PveConsole, PveConsoles } from '../../../../pve/pveConsole.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requireWrites, writeBlocker } from '../../facts/intentSettings.ts';
import type { IntentService } from '../intentService.ts';
import { consoleProxyMessages } from './consoleProxyMessages.ts';
import { consoleRejection } from './consoleRejection.ts';
import { relay } from './consoleRelay.ts';
import { type ConsoleTarget, findTarget } from './consoleTarget.ts';

/** Opens guest and node consoles, and manages their sessions. */

export interface ConsoleServiceOptions {
  readonly intent: Pick<IntentService, 'resolveCluster' | 'settings'>;
  /** Returns the console API of a cluster, or `undefined` if the cluster was removed. */
  readonly getConsoleApi: (clusterKey: string) => PveConsoles | undefined;
  readonly journal: Pick<AuditJournal, 'begin' | 'complete' | 'event'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The actor and API key that opened a console. */
export type ConsoleActor = Pick<IntentActor, 'actor' | 'keyId'>;

/** The maximum number of open consoles, in total and per API key. */
export const maxConsoles = 100;
export const maxConsolesPerKey = 20;

/** How long an open console waits for its client. */
const joinTimeoutMs = 10_000;

/** How often open consoles are checked against the write settings. */
const settingsCheckIntervalMs = 5_000;

/** How often and for how long to retry journaling that a console was closed. */
const journalRetryIntervalMs = 10_000;
const journalRetryLimitMs = 30 * 60_000;

interface Session {
  readonly id: string;
  readonly actor: ConsoleActor;
  readonly cluster: IntentCluster;
  /** On the monotonic clock. */
  openedMs: number;
  target: string;
  console: PveConsole | null;
  client: WebSocket | null;
  /** The join timeout, and later the relay. */
  activity: Disposable | null;
  isClosed: boolean;
}

/** Opens guest and node consoles, and relays each one between Proxmox and a single client. */
export class ConsoleService {
  readonly #options: ConsoleServiceOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #pendingJournalWrites = new Set<Promise<void>>();
  #settingsTimer: Disposable | null = null;
  #isDisposed = false;

  constructor(options: ConsoleServiceOptions) {
    this.#options = options;
  }

  /** Opens a console, which then waits for {@link join}. Throws a rejection if it cannot be opened. */
  async open(
    request: z.output<typeof consoleRequestSchema>,
    actor: ConsoleActor,
    limit: ClusterLimit = allClusters,
  ): Promise<OpenedConsole> {
    const { intent, clock } = this.#options;
    const cluster = intent.resolveCluster(request, limit);
    requireWrites(await intent.settings(), cluster);
    this.#requireCapacity(actor);
    const session: Session = {
      id: randomUUID(),
      actor,
      cluster,
      openedMs: clock.monotonicMs(),
      target: '',
      console: null,
      client: null,
      activity: null,
      isClosed: false,
    };
    // Register the session now, so that it counts toward the limits and revoking the key closes it.
    this.#sessions.set(session.id, session);
    this.#scheduleSettingsCheck();
    try {
      const target = await rejectIfUnreachable(cluster, findTarget(cluster, request));
      const console = await this.#openAudited(cluster, target, session);
      return {
        console_id: session.id,
        connectTimeoutSeconds: joinTimeoutMs / 1000,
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

  /** Whether a console is waiting for a client with this key. */
  isJoinableBy(id: string, keyId: string): boolean {
    const session = this.#sessions.get(id);
    return session?.console != null && session.client === null && session.actor.keyId === keyId;
  }

  /** Connects a client to an open console. Check `isJoinableBy` first. */
  join(id: string, client: WebSocket): void {
    const session = this.#sessions.get(id);
    if (session?.console == null || session.client !== null) {
      client.close(consoleCloseCodes.ended);
      return;
    }
    session.activity?.dispose();
    session.client = client;
    session.activity = relay(session.console, client, this.#options.clock, (closedBy) =>
      this.#end(
        session,
        closedBy === 'console' ? consoleProxyMessages.closedByProxmox() : consoleProxyMessages.closedByUser(),
      ),
    );
  }

  closeConsolesForKey(keyId: string): void {
    for (const session of [...this.#sessions.values()])
      if (session.actor.keyId === keyId)
        this.#end(session, consoleProxyMessages.keyRevoked(), consoleCloseCodes.keyRevoked);
  }

  /** Closes all consoles. Resolves when that has been journaled or journaling has failed. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    this.#settingsTimer?.dispose();
    for (const session of [...this.#sessions.values()])
      this.#end(session, consoleProxyMessages.aggregatorStopped(), consoleCloseCodes.goingAway);
    await Promise.all(this.#pendingJournalWrites);
  }

  /**
   * Checks the write settings periodically. Disabling writes closes open consoles, even if another process changed the
   * setting.
   */
  #scheduleSettingsCheck(): void {
    const { intent, clock, logger } = this.#options;
    if (this.#settingsTimer !== null || this.#isDisposed || this.#sessions.size === 0) return;
    this.#settingsTimer = clock.setTimeout(() => {
      void intent
        .settings()
        .then((settings) => {
          for (const session of [...this.#sessions.values()])
            if (writeBlocker(settings, session.cluster) !== null)
              this.#end(session, consoleProxyMessages.writesDisabled(), consoleCloseCodes.writesDisabled);
        })
        .catch((error: unknown) => logger.debug('could not read the write settings', { error }))
        .finally(() => {
          this.#settingsTimer = null;
          this.#scheduleSettingsCheck();
        });
    }, settingsCheckIntervalMs);
  }

  #requireCapacity(actor: ConsoleActor): void {
    const ownCount = [...this.#sessions.values()].filter(
      (session) => session.actor.keyId === actor.keyId,
    ).length;
    if (ownCount < maxConsolesPerKey && this.#sessions.size < maxConsoles) return;
    throw new ChangeRejectedError(
      503,
      'too_many_consoles',
      ownCount < maxConsolesPerKey
        ? consoleProxyMessages.globalLimitReached({ count: this.#sessions.size })
        : consoleProxyMessages.keyLimitReached({ count: ownCount }),
    );
  }

  /** Writes the journal entry first. If that fails, the console is not opened. */
  async #openAudited(cluster: IntentCluster, target: ConsoleTarget, session: Session): Promise<PveConsole> {
    const { journal, getConsoleApi, clock } = this.#options;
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
      const consoles = getConsoleApi(cluster.key);
      if (consoles === undefined)
        throw new ChangeRejectedError(
          404,
          'endpoint_not_found',
          consoleProxyMessages.clusterRemoved({ cluster: cluster.key }),
        );
      console = await consoles.openConsole(target.consoleRequest).catch((error: unknown) => {
        throw error instanceof HttpFailure ? consoleRejection(cluster.key, target, error) : error;
      });
    } catch (error) {
      const message = error instanceof ChangeRejectedError ? error.detail : consoleProxyMessages.openFailed();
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
    if (session.isClosed || this.#isDisposed) {
      session.isClosed = false;
      this.#end(session, consoleProxyMessages.canceledWhileOpening(), consoleCloseCodes.keyRevoked);
      throw new ChangeRejectedError(409, 'console_closed', consoleProxyMessages.closedBeforeConnect());
    }
    session.activity = clock.setTimeout(
      () => this.#end(session, consoleProxyMessages.neverConnected()),
      joinTimeoutMs,
    );
    console.socket.on('close', () => this.#end(session, consoleProxyMessages.closedByProxmox()));
    return console;
  }

  #end(session: Session, reason: string, code: number = consoleCloseCodes.ended): void {
    if (session.isClosed) return;
    session.isClosed = true;
    const { console, client } = session;
    // A console that is still opening is closed as soon as it is open.
    if (console === null) return;
    this.#sessions.delete(session.id);
    session.activity?.dispose();
    // The socket is paused until a client joins, and would not read the reply to its close frame.
    if (console.socket.isPaused) console.socket.resume();
    console.socket.close();
    client?.close(code, reason);
    const journaled = this.#journalClose(session, reason).finally(() =>
      this.#pendingJournalWrites.delete(journaled),
    );
    this.#pendingJournalWrites.add(journaled);
  }

  /** Journals the end of a session, and retries while the store is unavailable. */
  async #journalClose({ id, actor, cluster, target, openedMs }: Session, reason: string): Promise<void> {
    const { journal, clock, logger } = this.#options;
    const endedMs = clock.monotonicMs();
    const openMs = endedMs - openedMs;
    // A fixed ID makes retries safe if a write succeeded but its response was lost.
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
          message: consoleProxyMessages.sessionEnded({ reason, duration: formatAge(openMs) }),
          outcome: { console: id, seconds: Math.round(openMs / 1000) },
        });
        return;
      } catch (error) {
        if (this.#isDisposed || clock.monotonicMs() - endedMs > journalRetryLimitMs) {
          logger.error('could not record the end of a console session in the audit journal', {
            cluster: cluster.key,
            target,
            reason,
            error,
          });
          return;
        }
        await delay(clock, journalRetryIntervalMs);
      }
    }
  }
}

async function rejectIfUnreachable<T>(cluster: IntentCluster, read: Promise<T>): Promise<T> {
  try {
    return await read;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    throw new ChangeRejectedError(
      502,
      'cluster_unreachable',
      consoleProxyMessages.clusterUnreachable({ cluster: cluster.key, reason: error.message }),
    );
  }
}
