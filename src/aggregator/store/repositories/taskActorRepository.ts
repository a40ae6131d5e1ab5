import { type Kysely, sql } from 'kysely';
import type { StoreSchema } from '../database/schema.ts';

/** Looks up which user started a Proxmox task through the aggregator. */

/** A Proxmox task whose initiator is looked up. */
export interface TaskReference {
  readonly upid: string;
  readonly vmid: number | null;
  /** The start time, by the node's clock. */
  readonly startMs: number;
  readonly isOnlyJournaled: boolean;
}

export type TaskActorRepository = ReturnType<typeof taskActorRepository>;

type Database = Kysely<StoreSchema>;
type Match = { readonly upid: string | null; readonly actor: string | null };

/** The tolerated difference between a node's clock and the store's. It only narrows the search. */
const clockToleranceMs = 10 * 60_000;
const maxRows = 2_000;

/** Creates the repository that finds the user who started a task. Only a recorded UPID counts as a match. */
export function taskActorRepository(db: Database) {
  return {
    /** Returns the actor by UPID, for the tasks that a run, an approval request, a console or an upload started. */
    async find(cluster: string, tasks: readonly TaskReference[]): Promise<Map<string, string>> {
      const actors = new Map<string, string>();
      for (const search of [findStepActors, findRequestActors, findJournalActors, findEarlierTaskActors]) {
        const unmatched = tasks.filter(({ upid }) => !actors.has(upid));
        if (unmatched.length === 0) break;
        for (const { upid, actor } of await search(db, cluster, unmatched))
          if (upid !== null && actor !== null) actors.set(upid, actor);
      }
      return actors;
    },
  };
}

function selectSteps(db: Database, cluster: string) {
  return db
    .selectFrom('intent_run_items as item')
    .innerJoin('intent_runs as run', 'run.run_uuid', 'item.run_uuid')
    .where('run.cluster', '=', cluster);
}

function findStepActors(db: Database, cluster: string, tasks: readonly TaskReference[]): Promise<Match[]> {
  const upids = tasks.map(({ upid }) => upid);
  return selectSteps(db, cluster)
    .select(['item.upid', 'run.actor'])
    .where('item.upid', 'in', upids)
    .execute();
}

function findRequestActors(db: Database, cluster: string, tasks: readonly TaskReference[]): Promise<Match[]> {
  const upids = tasks.map(({ upid }) => upid);
  return db
    .selectFrom('deletion_requests')
    .select(['upid', 'executed_by as actor'])
    .where('cluster', '=', cluster)
    .where('upid', 'in', upids)
    .execute();
}

/** Consoles and uploads are recorded only in the audit journal. */
async function findJournalActors(
  db: Database,
  cluster: string,
  tasks: readonly TaskReference[],
): Promise<Match[]> {
  const journaled = tasks.filter(({ isOnlyJournaled }) => isOnlyJournaled);
  if (journaled.length === 0) return [];
  const rows = await db
    .selectFrom('audit')
    .select(['actor', 'details_json'])
    .where('at_ms', '>=', searchStartMs(journaled))
    .where((eb) => eb.and({ cluster, phase: 'end' }))
    .where('action', 'in', ['console_open', 'upload'])
    .orderBy('at_ms', 'desc')
    .limit(maxRows)
    .execute();
  return journaled.map(({ upid }) => ({
    upid,
    actor: rows.find(({ details_json: json }) => json.includes(JSON.stringify(upid)))?.actor ?? null,
  }));
}

/** A step that starts several tasks stores only the last one. The earlier ones are in the events of its run. */
async function findEarlierTaskActors(
  db: Database,
  cluster: string,
  tasks: readonly TaskReference[],
): Promise<Match[]> {
  const vmids = [...new Set(tasks.flatMap(({ vmid }) => vmid ?? []))];
  if (vmids.length === 0) return [];
  const candidates = await selectSteps(db, cluster)
    .select(['run.run_uuid', 'run.actor', 'item.vmid', 'item.started_at_ms', 'item.ended_at_ms'])
    .where('item.vmid', 'in', vmids)
    .where('item.upid', 'is not', null)
    .where((eb) =>
      eb.or([eb('run.ended_at_ms', 'is', null), eb('run.ended_at_ms', '>=', searchStartMs(tasks))]),
    )
    .orderBy('run.id', 'desc')
    .limit(maxRows)
    .execute();
  const matches: Match[] = [];
  for (const { upid, vmid, startMs } of tasks) {
    const runs = candidates.flatMap(({ started_at_ms: fromMs, ended_at_ms: toMs, ...step }) =>
      step.vmid === vmid &&
      (fromMs ?? 0) - clockToleranceMs <= startMs &&
      startMs - clockToleranceMs <= (toMs ?? startMs)
        ? [step]
        : [],
    );
    if (runs.length === 0) continue;
    const uuids = runs.map(({ run_uuid: uuid }) => uuid);
    const pattern = `%${`"proxmox_upid":${JSON.stringify(upid)}`.replace(/[%_^]/g, '^$&')}%`;
    const event = await db
      .selectFrom('intent_run_events')
      .select('run_uuid')
      .where('run_uuid', 'in', uuids)
      .where(sql<boolean>`data_json like ${pattern} escape '^'`)
      .limit(1)
      .executeTakeFirst();
    matches.push({ upid, actor: runs.find((run) => run.run_uuid === event?.run_uuid)?.actor ?? null });
  }
  return matches;
}

function searchStartMs(tasks: readonly TaskReference[]): number {
  return Math.min(...tasks.map(({ startMs }) => startMs)) - clockToleranceMs;
}
