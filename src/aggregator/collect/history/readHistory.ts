import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { groupBy } from '../../../base/groupBy.ts';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import type { AuditEntry } from '../../../contract/intent/audit.ts';
import {
  type HistoryEntry,
  type HistoryQuery,
  hasFailed,
  isByPerson,
} from '../../../contract/model/history.ts';
import { parseUpid } from '../../../pve/upid.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type { HistoryPosition, HistoryStore } from '../../store/records/historyStore.ts';
import { cloneAction, guestTargets, toGuestHistoryEntry, toHistoryEntry, upidOf } from './journalEntries.ts';
import { foldLiveMigrations } from './liveMigrations.ts';

/** Merges the timeline and the audit journal into one list. */

export interface HistorySources {
  readonly store: HistoryStore;
  /** `null` without a store. */
  readonly journal: AuditJournal | null;
  /** Returns who started these tasks through an aggregator, by UPID. */
  readonly findActors: (cluster: string, tasks: readonly HistoryEntry[]) => Promise<Map<string, string>>;
}

type Query = HistoryQuery & ClusterLimit;

/** All rows of a source that are later than `olderMs`, which is `null` if the source has no more. */
interface Batch<Row> {
  readonly rows: readonly Row[];
  readonly olderMs: number | null;
}

const batchSize = 500;
/** Limits the work of one request if few entries match. The caller continues with `next`. */
const maxBatches = 20;
const defaultLimit = 200;

/** Returns one page of the history, newest first. `next` is a time, and the number of entries at that time to skip. */
export async function readHistory(
  sources: HistorySources,
  query: Query,
): Promise<{ readonly events: HistoryEntry[]; readonly next: string | null }> {
  const [startMs = query.until, skipped = 0] = query.before?.split('.').map(Number) ?? [];
  const end = skipped + (query.limit ?? defaultLimit);
  const matches: HistoryEntry[] = [];
  let olderMs = startMs ?? null;
  for (let count = 0; count < maxBatches && matches.length <= end; count += 1) {
    const batch = await readBatch(sources, { ...query, until: olderMs ?? undefined });
    for (const entry of batch.rows) if (isMatch(entry, query)) matches.push(entry);
    olderMs = batch.olderMs;
    if (olderMs === null) break;
    // SQLite is synchronous, so a long search would otherwise block all other requests.
    await yieldToEventLoop();
  }
  const events = matches.slice(skipped, end);
  const nextMs = matches[end]?.atMs ?? olderMs;
  const sameTimeCount = matches.slice(0, end).filter(({ atMs }) => atMs === nextMs).length;
  return { events, next: nextMs === null ? null : `${nextMs}.${sameTimeCount}` };
}

function isMatch(entry: HistoryEntry, { node, person, failed }: Query): boolean {
  return (
    (node === undefined || entry.node === node || entry.fromNode === node) &&
    (person === undefined || isByPerson(entry, person)) &&
    (failed !== 'true' || hasFailed(entry))
  );
}

async function readBatch(sources: HistorySources, query: Query): Promise<Batch<HistoryEntry>> {
  const events = await readEvents(sources, query);
  const actions = await readActions(sources, query);
  const limits = [events, actions].flatMap(({ olderMs }) => olderMs ?? []);
  const olderMs = limits.length === 0 ? null : Math.max(...limits);
  const rows = [...events.rows, ...actions.rows].filter(({ atMs }) => olderMs === null || atMs > olderMs);
  return { rows: rows.sort((a, b) => b.atMs - a.atMs), olderMs };
}

/** Reads pages until they span more than one point in time, so that a batch is never empty. */
async function readPages<Row, Position>(
  readPage: (position: Position | null) => Promise<readonly [rows: readonly Row[], next: Position | null]>,
  timeOf: (row: Row) => number,
): Promise<Batch<Row>> {
  let [rows, next] = await readPage(null);
  for (;;) {
    const first = rows[0];
    const last = rows.at(-1);
    if (next === null || first === undefined || last === undefined) return { rows, olderMs: null };
    if (timeOf(last) < timeOf(first)) return { rows, olderMs: timeOf(last) };
    const page = await readPage(next);
    [rows, next] = [[...rows, ...page[0]], page[1]];
  }
}

async function readEvents({ store, findActors }: HistorySources, query: Query): Promise<Batch<HistoryEntry>> {
  const { clusters, cluster, node, since: sinceMs, until: untilMs } = query;
  const vmids = query.vmid?.length ? query.vmid : undefined;
  const candidates =
    query.failed === 'true' ? ['task' as const] : query.person && (['task', 'config'] as const);
  const requested = query.kind?.length ? query.kind : undefined;
  const kinds = candidates ? candidates.filter((kind) => requested?.includes(kind) ?? true) : requested;
  if (kinds?.length === 0) return { rows: [], olderMs: null };
  const { rows, olderMs } = await readPages<HistoryEntry, HistoryPosition>(
    async (before) => {
      const page = await store.page(
        { clusters, cluster, node, vmids, kinds, sinceMs, untilMs },
        before,
        batchSize,
      );
      return [page.events, page.next];
    },
    ({ atMs }) => atMs,
  );
  const actors = new Map<string, string>();
  const tasks = rows.filter(({ kind }) => kind === 'task');
  for (const [key, ofCluster] of groupBy(tasks, (task) => task.cluster))
    for (const [upid, actor] of await findActors(key, ofCluster)) actors.set(`${key} task:${upid}`, actor);
  const withUsers = (entry: HistoryEntry): HistoryEntry => {
    if (entry.kind !== 'task') return entry;
    const actor = actors.get(`${entry.cluster} ${entry.subject}`);
    // Task lists omit the name of the token, but the UPID has it.
    const user = parseUpid(entry.subject.slice('task:'.length)).user || entry.user;
    return { ...entry, user, ...(actor !== undefined && { actor }) };
  };
  return { rows: await foldLiveMigrations(store, rows.map(withUsers)), olderMs };
}

async function readActions({ journal, store }: HistorySources, query: Query): Promise<Batch<HistoryEntry>> {
  const { clusters, cluster, since, until, kind, vmid } = query;
  if (journal === null || (kind?.length && !kind.includes('action'))) return { rows: [], olderMs: null };
  // The journal takes seconds, and rounds them down to milliseconds.
  const toSeconds = (ms: number | undefined) => (ms === undefined ? undefined : (ms + 0.5) / 1000);
  const targets = vmid?.length ? vmid.flatMap(guestTargets) : undefined;
  const filter = {
    clusters,
    cluster,
    targets,
    anyTargetAction: cloneAction,
    from: toSeconds(since),
    to: toSeconds(until),
  };
  const { rows, olderMs } = await readPages<AuditEntry, number>(
    async (before) => {
      const page = await journal.list({ ...filter, before: before ?? undefined, limit: batchSize });
      return [page.entries, page.nextBefore];
    },
    ({ at }) => Math.round((at ?? 0) * 1000),
  );
  const tasks = kind?.length && !kind.includes('task') ? new Map() : await readTasksOf(store, rows);
  const entries = rows.flatMap((row) => {
    const entry = vmid?.length ? toGuestHistoryEntry(row, vmid) : toHistoryEntry(row);
    const task = tasks.get(`${row.cluster} task:${upidOf(row)}`);
    // A clone's task names the template, and the task of a creation or an HA change can be the start that followed it.
    const isRedundant =
      entry !== null &&
      task !== undefined &&
      entry.settings === undefined &&
      (entry.vmid === null || task.vmid === entry.vmid) &&
      !/^intent_create_|^operate_add_to_ha$/.test(row.action ?? '') &&
      hasFailed(task) === hasFailed(entry);
    return entry === null || isRedundant ? [] : entry;
  });
  return { rows: entries, olderMs };
}

/** Returns the stored tasks that these actions started, by cluster and subject. */
async function readTasksOf(
  store: HistoryStore,
  actions: readonly AuditEntry[],
): Promise<Map<string, HistoryEntry>> {
  const tasks = new Map<string, HistoryEntry>();
  for (const [cluster, ofCluster] of groupBy(actions, (action) => action.cluster)) {
    const subjects = ofCluster.flatMap((action) => upidOf(action) ?? []).map((upid) => `task:${upid}`);
    if (cluster === null || subjects.length === 0) continue;
    for (const task of (await store.page({ cluster, subjects }, null, subjects.length)).events)
      tasks.set(`${cluster} ${task.subject}`, task);
  }
  return tasks;
}
