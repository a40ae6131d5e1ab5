import type { NetBoxClient } from '../../client/netboxClient.ts';
import type { NetBoxObject } from '../../contract/netbox/netboxObjects.ts';
import type { NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import type { NetBoxState, NetBoxUpdate } from '../../contract/netbox/netboxRoutes.ts';
import { formatIntentError } from '../changes/intentErrors.ts';
import { type PolledServer, ServerPoller } from '../polling/serverPoller.ts';
import { netboxViewMessages } from './netboxViewMessages.ts';

/** Polls each server for its NetBox sync state, objects and differences. */

/** A connection to a server that may sync to NetBox. */
export interface NetBoxConnection extends PolledServer {
  readonly netbox: NetBoxClient;
}

/** The latest NetBox data from one server. After a failed poll, the previous data is kept along with the error. */
export interface NetBoxSnapshot {
  readonly connectionId: string;
  readonly connectionName: string;
  readonly state: NetBoxState;
  readonly objects: readonly NetBoxObject[];
  /** The changes that an update would make; `null` before the first comparison. */
  readonly driftReport: NetBoxReport | null;
  /** Local time of the last successful comparison. */
  readonly comparedAtMs: number | null;
  readonly isComparing: boolean;
  /** The error of the latest poll; `null` if it succeeded. */
  readonly failure: string | null;
}

/** Poll intervals: while an update is running, while a view is visible, and in the background. */
const busyIntervalMs = 1_000;
const visibleIntervalMs = 10_000;
const idleIntervalMs = 300_000;

/** A comparison reads every guest, so it is repeated only this often, even while a view shows it. */
const comparisonTtlMs = 600_000;
const comparisonRetryMs = 60_000;

/** Cron jobs and users change NetBox without the server's knowledge, so its objects are reloaded after this time. */
const objectsTtlMs = 600_000;

/** When the expensive requests were last sent to a server. */
interface RequestHistory {
  objectsAtMs: number;
  /** The time of the last attempt, whether or not it succeeded. */
  comparedAtMs: number;
  /** The error of the last comparison. It is kept until a comparison succeeds. */
  comparisonFailure: string | null;
}

/**
 * Polls the NetBox state of every server that syncs to NetBox. It requests comparisons only while a view shows them.
 */
export class NetBoxPoller extends ServerPoller<NetBoxConnection, NetBoxSnapshot> {
  readonly #history = new Map<string, RequestHistory>();

  /** Compares Proxmox with NetBox. Never rejects. */
  async compare(connectionId: string): Promise<void> {
    const connection = this.connection(connectionId);
    const previous = this.cached.get(connectionId);
    if (connection === undefined || previous === undefined || previous.isComparing) return;
    const history = this.#historyOf(connectionId);
    history.comparedAtMs = this.clock.now();
    this.#publish({ ...previous, isComparing: true });
    const result = await this.#attempt(connection, async () => ({
      driftReport: await connection.netbox.difference(),
      comparedAtMs: this.clock.now(),
    }));
    history.comparisonFailure = result.failure ?? null;
    this.#publish({ ...(this.cached.get(connectionId) ?? previous), ...result, isComparing: false });
  }

  /** Polls immediately and reloads the NetBox objects. Never rejects. */
  refreshObjects(): Promise<void> {
    for (const history of this.#history.values()) history.objectsAtMs = 0;
    return this.refresh();
  }

  /** Starts an update. Rejects if the server rejects the request. */
  async update(connectionId: string, request: NetBoxUpdate): Promise<void> {
    const connection = this.connection(connectionId);
    if (connection === undefined) throw new Error(netboxViewMessages.connectionDisabled());
    const state = await connection.netbox.update(request);
    const previous = this.cached.get(connectionId);
    if (previous !== undefined) this.#publish({ ...previous, state });
    this.reschedule();
  }

  protected override intervalMs(isWatched: boolean): number {
    const isBusy = this.snapshots.some(({ state }) => state.running !== null);
    return isBusy ? busyIntervalMs : isWatched ? visibleIntervalMs : idleIntervalMs;
  }

  #historyOf(connectionId: string): RequestHistory {
    const history = this.#history.get(connectionId) ?? {
      objectsAtMs: 0,
      comparedAtMs: 0,
      comparisonFailure: null,
    };
    this.#history.set(connectionId, history);
    return history;
  }

  #publish(snapshot: NetBoxSnapshot): void {
    this.cached.set(snapshot.connectionId, snapshot);
    this.emitChange();
  }

  protected override async read(connection: NetBoxConnection): Promise<void> {
    const { id, name, netbox } = connection;
    const previous = this.cached.get(id);
    let state: NetBoxState | null;
    try {
      state = await netbox.state();
    } catch (error) {
      if (previous !== undefined)
        this.cached.set(id, { ...previous, failure: formatIntentError(error, name) });
      return;
    }
    if (state === null || (previous !== undefined && previous.state.url !== state.url)) {
      this.cached.delete(id);
      this.#history.delete(id);
    }
    if (state !== null) await this.#applyState(connection, state);
  }

  async #applyState(connection: NetBoxConnection, state: NetBoxState): Promise<void> {
    const { id, name, netbox } = connection;
    const previous = this.cached.get(id);
    const history = this.#historyOf(id);
    const nowMs = this.clock.now();
    // After a write to NetBox, the previous comparison is obsolete.
    const isUpdated = previous !== undefined && lastWriteMarker(previous.state) !== lastWriteMarker(state);
    const isDue =
      previous === undefined ||
      previous.failure !== history.comparisonFailure ||
      isUpdated ||
      nowMs - history.objectsAtMs > objectsTtlMs;
    if (isDue) history.objectsAtMs = nowMs;
    const result = isDue
      ? await this.#attempt(connection, async () => ({ objects: await netbox.objects() }))
      : {};
    const { failure = null } = result;
    this.cached.set(id, {
      ...emptySnapshot,
      ...this.cached.get(id),
      ...(isUpdated ? { driftReport: null, comparedAtMs: null } : {}),
      ...result,
      failure: failure ?? history.comparisonFailure,
      connectionId: id,
      connectionName: name,
      state,
    });
    const isExpired =
      nowMs - history.comparedAtMs >
      (history.comparisonFailure === null ? comparisonTtlMs : comparisonRetryMs);
    const shouldCompare = this.hasWatchers && state.running === null && failure === null;
    if (shouldCompare && (isUpdated || isExpired)) void this.compare(id);
  }

  /** Returns the result of a request, or its error as the `failure` field. */
  async #attempt<Result extends Partial<NetBoxSnapshot>>(
    { name }: NetBoxConnection,
    request: () => Promise<Result>,
  ): Promise<Partial<NetBoxSnapshot>> {
    try {
      return { ...(await request()), failure: null };
    } catch (error) {
      return { failure: formatIntentError(error, name) };
    }
  }
}

/** Returns a value that changes whenever the server writes to NetBox. */
function lastWriteMarker({ lastUpdate, lastPluginWriteMs }: NetBoxState): string {
  return `${lastUpdate?.run} ${lastPluginWriteMs ?? null}`;
}

const emptySnapshot = {
  objects: [],
  driftReport: null,
  comparedAtMs: null,
  isComparing: false,
  failure: null,
} as const;
