import { isUnsupportedRoute } from '../../client/apiCaller.ts';
import type { IntentClient, Page } from '../../client/intentClient.ts';
import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { AuditEntry } from '../../contract/intent/audit.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { type PolledServer, ServerPoller } from '../polling/serverPoller.ts';
import { formatIntentError } from './intentErrors.ts';

/** Polls each server for the user's identity, approval requests, runs and audit entries. */

/** A connection to a server that may support changes. */
export interface ChangesConnection extends PolledServer {
  readonly intent: IntentClient;
  readonly clusterNameOf: ChangesSnapshot['clusterNameOf'];
}

/** The latest data polled from one server. After a failed poll, the previous data is kept along with the error. */
export interface ChangesSnapshot {
  readonly connectionId: string;
  readonly connectionName: string;
  /** Returns the display name for the key of one of this server's clusters. */
  readonly clusterNameOf: (key: string) => string;
  readonly me: Me | null;
  readonly requests: readonly ApprovalRequest[];
  readonly runs: readonly IntentRun[];
  /** The latest rolling updates, and all that have not ended. Absent if the server does not support changes. */
  readonly rollingUpdates?: readonly RollingUpdate[];
  readonly entries: readonly AuditEntry[];
  /** Local time of the last successful poll; `null` before the first one. */
  readonly readAtMs: number | null;
  /** The error of the latest poll; `null` if it succeeded. */
  readonly failure: string | null;
  /** Whether the server supports changes; `null` until that is known. */
  readonly supportsChanges: boolean | null;
}

/** Poll intervals: while a request or run is executing, while a view is visible, and in the background for the badge. */
const busyIntervalMs = 2_000;
const visibleIntervalMs = 5_000;
const idleIntervalMs = 30_000;

/** Maximum length of each list. Open requests have a separate, higher limit, so that closed ones cannot displace them. */
const maxRows = 100;
const maxOpenRequests = 500;
/** The limit is low because each rolling update lists all guests of its cluster. */
const maxRollingUpdates = 5;

const openStates = ['pending', 'approved', 'executing'];
const closedStates = ['rejected', 'succeeded', 'failed'];

/** Polls the user's identity, the approval requests and the runs of every reachable server that allows changes. */
export class ChangesPoller extends ServerPoller<ChangesConnection, ChangesSnapshot> {
  request(connectionId: string, requestId: number): ApprovalRequest | undefined {
    return this.cached.get(connectionId)?.requests.find(({ id }) => id === requestId);
  }

  /** Discards the data polled under the previous identity and polls again. */
  async onIdentityChanged(connectionId: string): Promise<void> {
    this.cached.delete(connectionId);
    // A poll in progress still uses the previous identity and would store that identity's permissions.
    await this.poller.inFlight;
    this.cached.delete(connectionId);
    await this.refresh();
  }

  protected override intervalMs(isWatched: boolean): number {
    if (isWatched) return this.#isBusy() ? busyIntervalMs : visibleIntervalMs;
    // A rolling update may need the user at any time.
    const hasActiveRollingUpdate = this.snapshots.some(({ rollingUpdates = [] }) =>
      rollingUpdates.some((run) => run.ended_at === null),
    );
    return hasActiveRollingUpdate ? visibleIntervalMs : idleIntervalMs;
  }

  #isBusy(): boolean {
    return this.snapshots.some(
      ({ requests, runs }) =>
        requests.some(({ state }) => state === 'executing') || runs.some(({ state }) => state === 'running'),
    );
  }

  protected override async read({ id, name, intent, clusterNameOf }: ChangesConnection): Promise<void> {
    const previous = this.cached.get(id);
    const identity = { connectionId: id, connectionName: name, clusterNameOf };
    try {
      const me = await intent.me();
      if (!me.intent_available) {
        this.cached.set(id, {
          ...identity,
          ...emptySnapshot,
          me,
          supportsChanges: false,
          readAtMs: this.clock.now(),
        });
        return;
      }
      // Each list can fail independently. A failed list keeps its previous rows.
      const failures: string[] = [];
      const rowsOrPrevious = async <Row>(
        request: Promise<Pick<Page<Row>, 'rows'>>,
        previousRows: readonly Row[] = [],
      ): Promise<readonly Row[]> =>
        request.then(
          (page) => page.rows,
          (error: unknown) => {
            failures.push(formatIntentError(error, name));
            return previousRows;
          },
        );
      // Older servers support only deletions and reject the `action` filter.
      const action = me.guarded_actions.includes('delete_volumes') ? 'all' : 'any';
      const actionFilter = me.guarded_actions.length > 1 ? ({ action } as const) : {};
      const [open, closed, runs, entries, rollingUpdates] = await Promise.all([
        rowsOrPrevious(
          intent.approvalRequests({ ...actionFilter, states: openStates, limit: maxOpenRequests }),
          previous?.requests.filter(isOpen),
        ),
        rowsOrPrevious(
          intent.approvalRequests({ ...actionFilter, states: closedStates, limit: maxRows }),
          previous?.requests.filter((request) => !isOpen(request)),
        ),
        rowsOrPrevious(intent.runs({ limit: maxRows }), previous?.runs),
        rowsOrPrevious(intent.audit({ limit: maxRows }), previous?.entries),
        rowsOrPrevious(readRollingUpdates(intent), previous?.rollingUpdates),
      ]);
      this.cached.set(id, {
        ...identity,
        me,
        requests: [...open, ...closed],
        runs,
        rollingUpdates,
        entries,
        readAtMs: failures.length === 0 ? this.clock.now() : (previous?.readAtMs ?? null),
        failure: failures[0] ?? null,
        supportsChanges: true,
      });
    } catch (error) {
      const supportsChanges = isUnsupportedRoute(error) ? false : (previous?.supportsChanges ?? null);
      this.cached.set(id, {
        ...(previous ?? { ...identity, ...emptySnapshot, me: null, readAtMs: null }),
        supportsChanges,
        failure: supportsChanges === false ? null : formatIntentError(error, name),
      });
    }
  }
}

/** Resolves to no rows if the server is too old for rolling updates. */
async function readRollingUpdates({ rolling }: IntentClient): Promise<{ rows: RollingUpdate[] }> {
  try {
    const latest = await rolling.list({ limit: maxRollingUpdates });
    const active =
      latest.length < maxRollingUpdates ? [] : await rolling.list({ active: 'true', limit: maxRows });
    return { rows: [...new Map([...latest, ...active].map((run) => [run.run_uuid, run])).values()] };
  } catch (error) {
    if (isUnsupportedRoute(error)) return { rows: [] };
    throw error;
  }
}

function isOpen({ state }: ApprovalRequest): boolean {
  return openStates.includes(state);
}

const emptySnapshot = { requests: [], runs: [], entries: [], failure: null } as const;
