import { groupBy } from '../../../base/groupBy.ts';
import type { HistoryEntry } from '../../../contract/model/history.ts';
import type { ClusterTask, HistoryStore } from '../../store/records/historyStore.ts';
import { findParentMigration, isMigrationTask } from '../tasks/taskTypes.ts';

/** How far beyond a batch the other tasks of its migrations are searched. */
const marginMs = 3_600_000;
const maxRelatedTasks = 2_000;

/** Replaces the tasks that a live migration has run on its target with the `targetNode` of the migration's own entry. */
export async function foldLiveMigrations(
  store: HistoryStore,
  entries: readonly HistoryEntry[],
): Promise<HistoryEntry[]> {
  const folded = new Set<string>();
  const targets = new Map<string, string | null>();
  for (const [cluster, listed] of groupBy(entries.filter(mayBelongToMigration), (entry) => entry.cluster)) {
    const related = [...listed, ...(await readRelated(store, cluster, listed))];
    for (const tasks of groupBy(related.map(toTask), ({ vmid }) => vmid).values()) {
      const migrations = tasks.filter(isMigrationTask);
      for (const task of tasks) {
        const migration = findParentMigration(task, migrations);
        if (migration === undefined) continue;
        folded.add(task.id);
        targets.set(migration.id, task.node);
      }
    }
  }
  return entries
    .filter(({ id }) => !folded.has(id))
    .map((entry) => {
      const targetNode = targets.get(entry.id);
      return targetNode == null ? entry : { ...entry, targetNode };
    });
}

/** A filter or the end of a page can separate the tasks of one migration. */
async function readRelated(
  store: HistoryStore,
  cluster: string,
  entries: readonly HistoryEntry[],
): Promise<HistoryEntry[]> {
  const timesMs = entries.map(({ atMs }) => atMs);
  const vmids = [...new Set(entries.flatMap(({ vmid }) => vmid ?? []))];
  const period = { sinceMs: Math.min(...timesMs) - marginMs, untilMs: Math.max(...timesMs) + marginMs };
  const { events } = await store.page({ cluster, vmids, kinds: ['task'], ...period }, null, maxRelatedTasks);
  return events.filter(mayBelongToMigration);
}

function mayBelongToMigration({ kind, vmid, detail }: HistoryEntry): boolean {
  return kind === 'task' && vmid !== null && ['qmigrate', 'qmstart', 'qmstop'].includes(detail ?? '');
}

function toTask({
  id,
  subject,
  detail,
  node,
  vmid,
  user,
  atMs,
  endMs,
  to,
}: HistoryEntry): ClusterTask & { id: string } {
  return {
    id,
    upid: subject.slice('task:'.length),
    type: detail ?? '',
    node,
    vmid,
    user,
    startMs: atMs,
    endMs,
    status: to,
  };
}
