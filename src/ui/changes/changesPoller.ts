import { isNotOffered } from '../../client/contractCalls.ts';
import type { IntentClient, Page } from '../../client/intentClient.ts';
import type { AuditEntry } from '../../contract/intent/audit.ts';
import type { DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import { type DeskServer, ServerPoller } from '../polling/serverPoller.ts';
import { intentSentence } from './intentErrors.ts';

/** A connection that may have a write side. */
export interface DeskConnection extends DeskServer {
  readonly intent: IntentClient;
  readonly nameCluster: DeskPicture['nameCluster'];
}

/** What is known of one server's write side. Last known stays, with the reason why it is old. */
export interface DeskPicture {
  readonly connectionId: string;
  readonly connectionName: string;
  /** What a cluster of this server is called on screen, by its key. */
  readonly nameCluster: (key: string) => string;
  readonly me: Me | null;
  readonly requests: readonly DeletionRequest[];
  readonly runs: readonly IntentRun[];
  readonly entries: readonly AuditEntry[];
  /** Console clock; `null` before the first answer. */
  readonly readAtMs: number | null;
  /** Why the newest reading failed; `null` when it did not. */
  readonly failure: string | null;
  /** `false`: the server has no write side; `null`: not known yet. */
  readonly isOffered: boolean | null;
}

/** Pauses between readings, milliseconds: while something is destroyed or a run is under way, on screen, and for the badge. */
const busyEveryMs = 1_500;
const seenEveryMs = 5_000;
const restEveryMs = 30_000;

/** Newest rows of each list. Requests that are not decided yet are never cut off at that. */
const rows = 100;
const openRows = 500;

const openStates = ['pending', 'approved', 'executing'];
const closedStates = ['rejected', 'succeeded', 'failed'];

/** Polls the user's identity, the approval requests and the runs of every reachable server that allows changes. */
export class ChangesPoller extends ServerPoller<DeskConnection, DeskPicture> {
  request(connectionId: string, requestId: number): DeletionRequest | undefined {
    return this.known.get(connectionId)?.requests.find(({ id }) => id === requestId);
  }

  /** Forgets what was read with another identity, and reads anew. */
  async identityChanged(connectionId: string): Promise<void> {
    this.known.delete(connectionId);
    // A reading under way still asks as the one before, and would leave what that one may do.
    await this.reading.underWay;
    this.known.delete(connectionId);
    await this.refresh();
  }

  protected override pauseMs(isWatched: boolean): number {
    return !isWatched ? restEveryMs : this.#isBusy() ? busyEveryMs : seenEveryMs;
  }

  #isBusy(): boolean {
    return this.pictures.some(
      ({ requests, runs }) =>
        requests.some(({ state }) => state === 'executing') || runs.some(({ state }) => state === 'running'),
    );
  }

  protected override async read({ id, name, intent, nameCluster }: DeskConnection): Promise<void> {
    const before = this.known.get(id);
    const start = { connectionId: id, connectionName: name, nameCluster };
    try {
      const me = await intent.me();
      if (!me.intent_available) {
        this.known.set(id, { ...start, ...nothing, me, isOffered: false, readAtMs: this.clock.now() });
        return;
      }
      // Each list fails alone, and one that fails leaves what it reported before.
      const faults: string[] = [];
      const reported = async <Row>(
        ask: Promise<Page<Row>>,
        known: readonly Row[] = [],
      ): Promise<readonly Row[]> =>
        ask.then(
          (page) => page.rows,
          (error: unknown) => {
            faults.push(intentSentence(error, name));
            return known;
          },
        );
      // Servers that do not report it know deletions alone, and refuse the question for more.
      const which = me.guarded_actions.length > 1 ? { action: 'any' as const } : {};
      const [open, closed, runs, entries] = await Promise.all([
        reported(
          intent.deletionRequests({ ...which, states: openStates, limit: openRows }),
          before?.requests.filter(isOpen),
        ),
        reported(
          intent.deletionRequests({ ...which, states: closedStates, limit: rows }),
          before?.requests.filter((request) => !isOpen(request)),
        ),
        reported(intent.runs({ limit: rows }), before?.runs),
        reported(intent.audit({ limit: rows }), before?.entries),
      ]);
      this.known.set(id, {
        ...start,
        me,
        requests: [...open, ...closed],
        runs,
        entries,
        readAtMs: faults.length === 0 ? this.clock.now() : (before?.readAtMs ?? null),
        failure: faults[0] ?? null,
        isOffered: true,
      });
    } catch (error) {
      const isOffered = isNotOffered(error) ? false : (before?.isOffered ?? null);
      this.known.set(id, {
        ...(before ?? { ...start, ...nothing, me: null, readAtMs: null }),
        isOffered,
        failure: isOffered === false ? null : intentSentence(error, name),
      });
    }
  }
}

function isOpen({ state }: DeletionRequest): boolean {
  return openStates.includes(state);
}

const nothing = { requests: [], runs: [], entries: [], failure: null } as const;
