import type { NetBoxClient } from '../../client/netboxClient.ts';
import type { NetBoxObject } from '../../contract/netboxObjects.ts';
import type { NetBoxReport } from '../../contract/netboxReport.ts';
import type { NetBoxState, NetBoxUpdate } from '../../contract/netboxRoutes.ts';
import { intentSentence } from '../changes/intentErrors.ts';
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
  readonly difference: NetBoxReport | null;
  /** Local time of the last successful comparison. */
  readonly comparedAtMs: number | null;
  readonly isComparing: boolean;
  /** The error of the latest poll; `null` if it succeeded. */
  readonly failure: string | null;
}

/** Poll intervals: while an update is running, while a view is visible, and in the background. */
const busyEveryMs = 1_000;
const seenEveryMs = 10_000;
const restEveryMs = 300_000;

/** A comparison reads every guest, so a visible one is repeated only after this time. */
const comparedForMs = 600_000;
const failedForMs = 60_000;

/** Cron jobs and users change NetBox without the server's knowledge, so its objects are reloaded after this time. */
const objectsForMs = 600_000;

/** When the expensive requests were last sent to a server. */
interface RequestHistory {
  objectsAtMs: number;
  /** The time of the last attempt, whether or not it succeeded. */
  comparedAtMs: number;
  /** The error of the last comparison. It is kept until a comparison succeeds. */
  comparisonFailure: string | null;
}

/** Polls the NetBox state of every server that syncs one. It requests comparisons only while a view shows them. */
export class NetBoxPoller extends ServerPoller<NetBoxConnection, NetBoxSnapshot> {
  readonly #history = new Map<string, RequestHistory>();

  /** Compares Proxmox with NetBox. Never rejects. */
  async compare(connectionId: string): Promise<void> {
    const connection = this.connection(connectionId);
    const before = this.known.get(connectionId);
    if (connection === undefined || before === undefined || before.isComparing) return;
    const history = this.#historyOf(connectionId);
    history.comparedAtMs = this.clock.now();
    this.#put({ ...before, isComparing: true });
    const found = await this.#try(connection, async () => ({
      difference: await connection.netbox.difference(),
      comparedAtMs: this.clock.now(),
    }));
    history.comparisonFailure = found.failure ?? null;
    this.#put({ ...(this.known.get(connectionId) ?? before), ...found, isComparing: false });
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
    const before = this.known.get(connectionId);
    if (before !== undefined) this.#put({ ...before, state });
    this.reschedule();
  }

  protected override pauseMs(isWatched: boolean): number {
    const isBusy = this.snapshots.some(({ state }) => state.running !== null);
    return isBusy ? busyEveryMs : isWatched ? seenEveryMs : restEveryMs;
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

  #put(snapshot: NetBoxSnapshot): void {
    this.known.set(snapshot.connectionId, snapshot);
    this.announce();
  }

  protected override async read(connection: NetBoxConnection): Promise<void> {
    const { id, name, netbox } = connection;
    const before = this.known.get(id);
    let state: NetBoxState | null;
    try {
      state = await netbox.state();
    } catch (error) {
      if (before !== undefined) this.known.set(id, { ...before, failure: intentSentence(error, name) });
      return;
    }
    if (state === null || (before !== undefined && before.state.url !== state.url)) {
      this.known.delete(id);
      this.#history.delete(id);
    }
    if (state !== null) await this.#take(connection, state);
  }

  async #take(connection: NetBoxConnection, state: NetBoxState): Promise<void> {
    const { id, name, netbox } = connection;
    const before = this.known.get(id);
    const history = this.#historyOf(id);
    const nowMs = this.clock.now();
    // After a write to NetBox, the previous comparison is obsolete.
    const isUpdated = before !== undefined && lastWriteOf(before.state) !== lastWriteOf(state);
    const isDue =
      before === undefined ||
      before.failure !== history.comparisonFailure ||
      isUpdated ||
      nowMs - history.objectsAtMs > objectsForMs;
    if (isDue) history.objectsAtMs = nowMs;
    const found = isDue ? await this.#try(connection, async () => ({ objects: await netbox.objects() })) : {};
    const { failure = null } = found;
    this.known.set(id, {
      ...unknownYet,
      ...this.known.get(id),
      ...(isUpdated ? { difference: null, comparedAtMs: null } : {}),
      ...found,
      failure: failure ?? history.comparisonFailure,
      connectionId: id,
      connectionName: name,
      state,
    });
    const isOld =
      nowMs - history.comparedAtMs > (history.comparisonFailure === null ? comparedForMs : failedForMs);
    const shouldCompare = this.isPageVisible && state.running === null && failure === null;
    if (shouldCompare && (isUpdated || isOld)) void this.compare(id);
  }

  /** Returns the result of a request, or its error as the `failure` field. */
  async #try<Found extends Partial<NetBoxSnapshot>>(
    { name }: NetBoxConnection,
    request: () => Promise<Found>,
  ): Promise<Partial<NetBoxSnapshot>> {
    try {
      return { ...(await request()), failure: null };
    } catch (error) {
      return { failure: intentSentence(error, name) };
    }
  }
}

/** Returns a value that changes whenever the server writes to NetBox. */
function lastWriteOf({ lastUpdate, pluginWroteAtMs }: NetBoxState): string {
  return `${lastUpdate?.run} ${pluginWroteAtMs ?? null}`;
}

const unknownYet = {
  objects: [],
  difference: null,
  comparedAtMs: null,
  isComparing: false,
  failure: null,
} as const;
