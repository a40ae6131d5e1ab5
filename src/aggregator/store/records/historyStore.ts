import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import type { FleetEventKind } from '../../../contract/model/fleetEvent.ts';
import type { HistoryEntry, HistoryKind } from '../../../contract/model/history.ts';

/** The storage interface of the timeline, and the rules that its implementations share. */

/**
 * The last known state of a subject, such as a node, an HA resource or quorum. Snapshots are compared with these
 * states. They are stored with the events, so a restart does not repeat events.
 */
export interface LastState {
  /** The event's `subject`. An `all:…` subject marks that a list has a baseline, so later members are new. */
  readonly subject: string;
  /** Empty if the subject exists but its state was never reported. */
  readonly state: string;
  readonly node: string | null;
  /** When the subject entered this state, in epoch milliseconds. */
  readonly atMs: number;
  /** For the subject `reading` (the polling status): when any aggregator last polled the cluster successfully. */
  readonly seenAtMs: number | null;
}

/** An observed change in the state of a subject. */
export interface StateChange {
  readonly subject: string;
  readonly kind: FleetEventKind;
  readonly state: string;
  readonly node: string | null;
  readonly atMs: number;
  /** When the previous state was last observed, or `null` if unknown. */
  readonly afterMs: number | null;
  readonly vmid: number | null;
  readonly name: string | null;
  readonly detail: string | null;
  /** True if there is no previous state, so the state is stored without an event. */
  readonly isSilent: boolean;
  /** Skip this change if any aggregator read the cluster successfully after this time, in epoch milliseconds. */
  readonly skipIfSeenAfterMs?: number;
}

/** A Proxmox task. Its UPID identifies it, so it is stored once across all aggregators. */
export interface ClusterTask {
  readonly upid: string;
  readonly type: string;
  readonly node: string | null;
  readonly vmid: number | null;
  readonly user: string | null;
  readonly startMs: number;
  readonly endMs: number | null;
  readonly status: string | null;
}

/** The last known settings of a guest, without secrets. */
export interface SettingsBaseline {
  /** Increases by one with each write, starting at 1. */
  readonly seq: number;
  readonly readAtMs: number;
  readonly settings: Readonly<Record<string, string>>;
  /** The IDs of the log lines and journal entries that the settings already reflect. */
  readonly sources: readonly string[];
}

export interface HistoryFilter extends Partial<ClusterLimit> {
  readonly cluster?: string | undefined;
  readonly vmid?: number | undefined;
  /** Matches any of these guests. It must not be empty. */
  readonly vmids?: readonly number[] | undefined;
  /** Matches any of these subjects. It must not be empty. */
  readonly subjects?: readonly string[] | undefined;
  readonly node?: string | undefined;
  /** Empty matches every kind. */
  readonly kinds?: readonly HistoryKind[] | undefined;
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
}

/** The position of an event in the list, which is sorted newest first. */
export interface HistoryPosition {
  readonly atMs: number;
  readonly row: number;
}

export interface HistoryPage {
  readonly events: HistoryEntry[];
  /** The cursor for the next page, or `null` on the last page. */
  readonly next: HistoryPosition | null;
}

/** The parts that have a retention of their own: the `config` events, and by default all others. */
export type HistoryPart = 'timeline' | 'settings';

/** Stores timeline events and last known states. */
export interface HistoryStore {
  readonly backend: 'store' | 'memory';
  lastStates(cluster: string): Promise<LastState[]>;
  /**
   * Applies changes in order and writes their events. Each event is written once across all aggregators: a change
   * that is already stored, or older than the stored state, is skipped.
   *
   * @returns the resulting states of the affected subjects.
   */
  apply(cluster: string, changes: readonly StateChange[]): Promise<LastState[]>;
  /** Records a successful poll, and returns the current state of the subject `reading`. */
  recordPoll(cluster: string, atMs: number): Promise<LastState | null>;
  saveTasks(cluster: string, tasks: readonly ClusterTask[]): Promise<void>;
  baseline(cluster: string, vmid: number): Promise<SettingsBaseline | null>;
  /** Returns the stored settings by VMID, of at least the guests that have a key with this prefix. */
  findSettings(cluster: string, keyPrefix: string): Promise<Map<number, SettingsBaseline['settings']>>;
  /**
   * Stores a guest's settings together with the `config` events that led to them. Stores nothing and returns false if
   * another aggregator has stored this `seq`.
   *
   * @param baseline `null` removes the settings, because the guest no longer exists.
   */
  saveSettings(
    cluster: string,
    vmid: number,
    baseline: SettingsBaseline | null,
    events: readonly HistoryEntry[],
  ): Promise<boolean>;
  /** Stores the settings of guests that have none, in one commit. Returns the VMIDs that already had some. */
  addBaselines(cluster: string, baselines: ReadonlyMap<number, SettingsBaseline>): Promise<number[]>;
  /** Returns events newest first. Events with the same time are in reverse insertion order. */
  page(filter: HistoryFilter, before: HistoryPosition | null, limit: number): Promise<HistoryPage>;
  /** Returns the start of each cluster's recorded timeline or settings. `reading` events mark any later gaps. */
  listRecordedSince(part?: HistoryPart): Promise<{ readonly cluster: string; readonly sinceMs: number }[]>;
  /** Deletes the events of one part before a time, and its oldest events beyond a row limit. */
  prune(beforeMs: number, maxRows: number, part?: HistoryPart): Promise<void>;
}

/** Whether a change is stored with an event, stored without one, or skipped. */
export type ChangeAction = 'event' | 'silent' | 'skip';

/** The tolerated clock difference between aggregators that share a store. */
export const clockSkewMs = 5 * 60_000;

/** Decides how to store a change. Both store implementations use this rule. */
export function classifyChange(
  change: StateChange,
  known: LastState | undefined,
  nowMs: number,
): ChangeAction {
  if (known === undefined) return change.isSilent ? 'silent' : 'event';
  if (known.state === '') return 'silent';
  if (change.isSilent || isSameState(change, known)) return 'skip';
  const latestMs = nowMs + clockSkewMs;
  if (change.atMs < known.atMs && known.atMs <= latestMs) return 'skip';
  const { skipIfSeenAfterMs } = change;
  const seenMs = known.seenAtMs ?? 0;
  if (skipIfSeenAfterMs !== undefined && seenMs > skipIfSeenAfterMs && seenMs <= latestMs) return 'skip';
  return 'event';
}

/** Whether two states are equal. An unknown node matches any node. */
export function isSameState(
  a: { readonly state: string; readonly node: string | null },
  b: { readonly state: string; readonly node: string | null },
): boolean {
  return a.state === b.state && (a.node === null || b.node === null || a.node === b.node);
}

/** Returns the ID of an event, which is the same on every aggregator. */
export function eventId(cluster: string, subject: string, seq: number): string {
  return `${cluster}/${subject}#${seq}`;
}
