import { type Clock, systemClock } from '../../../base/clock.ts';
import { canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import type { FleetEvent } from '../../../contract/model/fleetEvent.ts';
import { pollingEventName, recordingStartSubject } from '../../../contract/model/fleetEvent.ts';
import type { HistoryEntry } from '../../../contract/model/history.ts';
import type { SettingsBaseline } from '../../store/records/historyStore.ts';
import {
  type ClusterTask,
  classifyChange,
  clockSkewMs,
  eventId,
  type HistoryFilter,
  type HistoryPage,
  type HistoryPosition,
  type HistoryStore,
  type LastState,
  type StateChange,
} from '../../store/records/historyStore.ts';
import { taskEvent } from '../../store/records/taskEvents.ts';

interface Row {
  readonly row: number;
  readonly event: HistoryEntry;
}

/**
 * Creates the in-memory timeline of an aggregator without a store. It keeps the newest events until the process
 * exits.
 *
 * @param maxRows the maximum number of events.
 */
export function createMemoryHistory(maxRows: number, clock: Pick<Clock, 'now'> = systemClock): HistoryStore {
  const clusters = new Map<string, Map<string, LastState & { readonly seq: number }>>();
  const rows: Row[] = [];
  /** The rows of tasks and changed settings, which can be saved repeatedly. */
  const rowsById = new Map<string, Row>();
  const baselines = new Map<string, SettingsBaseline>();
  let lastRowId = 0;
  /** Events before this time may have been dropped. */
  let droppedBeforeMs = 0;

  const getOrCreateStates = (cluster: string) => {
    const lastStates = clusters.get(cluster) ?? new Map<string, LastState & { readonly seq: number }>();
    clusters.set(cluster, lastStates);
    return lastStates;
  };
  /** Inserts an event in chronological order. */
  const insert = (event: HistoryEntry): Row => {
    lastRowId += 1;
    const row = { row: lastRowId, event };
    let index = rows.length;
    while (index > 0 && (rows[index - 1]?.event.atMs ?? 0) > event.atMs) index -= 1;
    rows.splice(index, 0, row);
    if (rows.length > maxRows) drop(rows.length - maxRows);
    return row;
  };
  const drop = (count: number): void => {
    for (const { event } of rows.splice(0, count)) {
      droppedBeforeMs = Math.max(droppedBeforeMs, event.atMs + 1);
      rowsById.delete(event.id);
    }
  };
  const replace = (before: Row, event: HistoryEntry): Row => {
    const index = rows.indexOf(before);
    const row = { row: before.row, event };
    if (index !== -1) rows[index] = row;
    return row;
  };

  return {
    backend: 'memory',
    lastStates: (cluster) => Promise.resolve([...getOrCreateStates(cluster).values()]),

    apply(cluster, changes) {
      const lastStates = getOrCreateStates(cluster);
      for (const change of changes) {
        const known = lastStates.get(change.subject);
        const action = classifyChange(change, known, clock.now());
        if (action === 'skip') continue;
        const { subject, state, atMs } = change;
        const seq = (known?.seq ?? 0) + 1;
        const seenAtMs = subject === pollingEventName && state === 'read' ? atMs : (known?.seenAtMs ?? null);
        lastStates.set(subject, {
          subject,
          state,
          node: change.node ?? known?.node ?? null,
          atMs,
          seenAtMs,
          seq,
        });
        if (action === 'event') insert(toEvent(cluster, change, known, seq));
      }
      return Promise.resolve(changes.flatMap(({ subject }) => lastStates.get(subject) ?? []));
    },

    recordPoll(cluster, atMs) {
      const lastStates = getOrCreateStates(cluster);
      const known = lastStates.get(pollingEventName);
      if (known === undefined) return Promise.resolve(null);
      if (known.state === 'read')
        lastStates.set(pollingEventName, { ...known, seenAtMs: laterTimestamp(known.seenAtMs, atMs) });
      return Promise.resolve(lastStates.get(pollingEventName) ?? null);
    },

    saveTasks(cluster, tasks) {
      for (const task of tasks) saveTask(cluster, task);
      return Promise.resolve();
    },

    baseline: (cluster, vmid) => Promise.resolve(baselines.get(`${cluster}/${vmid}`) ?? null),
    async findSettings(cluster, keyPrefix) {
      const own = [...baselines].filter(
        ([key, { settings }]) =>
          key.startsWith(`${cluster}/`) && Object.keys(settings).some((name) => name.startsWith(keyPrefix)),
      );
      return new Map(own.map(([key, { settings }]) => [Number(key.slice(cluster.length + 1)), settings]));
    },
    saveSettings(cluster, vmid, baseline, events) {
      const key = `${cluster}/${vmid}`;
      const storedSeq = baselines.get(key)?.seq;
      if (baseline === null) baselines.delete(key);
      else if (storedSeq === undefined || storedSeq === baseline.seq - 1) baselines.set(key, baseline);
      else return Promise.resolve(false);
      for (const event of events)
        if (event.atMs >= droppedBeforeMs && !rowsById.has(event.id)) rowsById.set(event.id, insert(event));
      return Promise.resolve(true);
    },
    addBaselines(cluster, added) {
      const skipped: number[] = [];
      for (const [vmid, baseline] of added) {
        if (baselines.has(`${cluster}/${vmid}`)) skipped.push(vmid);
        else baselines.set(`${cluster}/${vmid}`, baseline);
      }
      return Promise.resolve(skipped);
    },
    page: (filter, before, limit) => Promise.resolve(readPage(rows, filter, before, limit)),

    listRecordedSince: () =>
      Promise.resolve(
        [...clusters].flatMap(([cluster, lastStates]) => {
          const started = lastStates.get(recordingStartSubject);
          return started === undefined ? [] : [{ cluster, sinceMs: Math.max(started.atMs, droppedBeforeMs) }];
        }),
      ),

    // Without a store there are no runs, so changed settings expire with the timeline.
    prune(beforeMs, _maxRows, part) {
      if (part === 'settings') return Promise.resolve();
      droppedBeforeMs = Math.max(droppedBeforeMs, beforeMs);
      const retained = rows.findIndex(({ event }) => event.atMs >= beforeMs);
      drop(retained === -1 ? rows.length : retained);
      return Promise.resolve();
    },
  };

  function saveTask(cluster: string, task: ClusterTask): void {
    const event = taskEvent(cluster, task);
    if (event.atMs < droppedBeforeMs) return;
    const known = rowsById.get(event.id);
    if (known === undefined) rowsById.set(event.id, insert(event));
    else if (known.event.endMs === null && event.endMs !== null)
      rowsById.set(event.id, replace(known, event));
  }
}

/** Returns the later timestamp. A stored one that is far in the future came from a wrong clock and is replaced. */
function laterTimestamp(knownMs: number | null, atMs: number): number {
  return knownMs === null || knownMs > atMs + clockSkewMs ? atMs : Math.max(atMs, knownMs);
}

function toEvent(
  cluster: string,
  change: StateChange,
  known: LastState | undefined,
  seq: number,
): FleetEvent {
  return {
    id: eventId(cluster, change.subject, seq),
    cluster,
    kind: change.kind,
    subject: change.subject,
    vmid: change.vmid,
    name: change.name,
    atMs: change.atMs,
    afterMs: change.afterMs,
    endMs: null,
    from: known?.state ?? null,
    fromNode: known?.node ?? null,
    to: change.state,
    node: change.node,
    detail: change.detail,
    user: null,
  };
}

function readPage(
  rows: readonly Row[],
  filter: HistoryFilter,
  before: HistoryPosition | null,
  limit: number,
): HistoryPage {
  const events: HistoryEntry[] = [];
  let last: Row | null = null;
  for (let index = rows.length - 1; index >= 0; index -= 1) {
    const row = rows[index];
    if (row === undefined || !isBefore(row, before) || !matchesFilter(row.event, filter)) continue;
    if (events.length === limit)
      return { events, next: last === null ? null : { atMs: last.event.atMs, row: last.row } };
    events.push(row.event);
    last = row;
  }
  return { events, next: null };
}

function isBefore({ event, row }: Row, position: HistoryPosition | null): boolean {
  return (
    position === null || event.atMs < position.atMs || (event.atMs === position.atMs && row < position.row)
  );
}

function matchesFilter(event: HistoryEntry, filter: HistoryFilter): boolean {
  const { clusters = null, cluster, vmid, vmids, subjects, node, kinds, sinceMs, untilMs } = filter;
  return (
    canAccessCluster({ clusters }, event.cluster) &&
    (cluster === undefined || event.cluster === cluster) &&
    (vmid === undefined || event.vmid === vmid) &&
    (vmids === undefined || vmids.some((candidate) => candidate === event.vmid)) &&
    (subjects === undefined || subjects.includes(event.subject)) &&
    (node === undefined || event.node === node || event.fromNode === node) &&
    (kinds === undefined || kinds.length === 0 || kinds.some((kind) => kind === event.kind)) &&
    (sinceMs === undefined || event.atMs >= sinceMs) &&
    (untilMs === undefined || event.atMs <= untilMs)
  );
}
