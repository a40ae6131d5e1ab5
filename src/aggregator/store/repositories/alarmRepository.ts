import { createHash } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Kysely, Selectable } from 'kysely';
import * as z from 'zod';
import { parseJson } from '../../../base/parseJson.ts';
import { alarmEvidenceSchema } from '../../../contract/model/alarms/alarmEvidence.ts';
import { type FleetAlarm, fleetAlarmSchema } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { AlarmOccurrencesTable, StoreSchema } from '../database/schema.ts';
import type { AlarmOccurrence, AlarmStore } from '../records/alarmStore.ts';

/** Stores the alarm history and the state of the alarm rules. */

/** The maximum rows per statement. SQLite is synchronous, so a large statement would block everything else. */
const rowsPerStatement = 500;
/** This many of the newest occurrences are never deleted because of their age, in case the clock is wrong. */
const minRetained = 1_000;
/** An end time that is more than this far after the observation time is treated as clock skew and ignored. */
const maxClockSkewMs = 5 * 60_000;

const storedEvidenceSchema = z.object({
  basis: z.string(),
  evidence: alarmEvidenceSchema,
});

/** An id contains names, which may be longer than an index allows. */
const hashOf = (id: string): string => createHash('sha256').update(id).digest('base64url');

/** Stores alarms in the database. */
export function alarmRepository(db: Kysely<StoreSchema>): AlarmStore {
  const updateOpen = () => db.updateTable('alarm_occurrences').where('ended_ms', 'is', null);
  /** Skips the `count` newest rows and returns the next row's id, or 0 if there is none. */
  const findRowAtOffset = async (count: number): Promise<number> => {
    const select = db.selectFrom('alarm_occurrences').select('id').orderBy('id', 'desc');
    return (await select.limit(1).offset(count).executeTakeFirst())?.id ?? 0;
  };
  /** Caches the parsed open alarms by row ID. An alarm can list thousands of guests, so parsing it is expensive. */
  let parsedAlarms = new Map<number, { readonly json: string; readonly alarm: FleetAlarm | undefined }>();
  return {
    backend: 'store',

    async listOpen() {
      const rows = await db
        .selectFrom('alarm_occurrences')
        .selectAll()
        .where('ended_ms', 'is', null)
        .execute();
      parsedAlarms = new Map(
        rows.map(({ id, alarm_json: json }) => {
          const known = parsedAlarms.get(id);
          return [id, known?.json === json ? known : { json, alarm: parseAlarm(json) }];
        }),
      );
      return rows.flatMap((row) => toOccurrence(row, parsedAlarms.get(row.id)?.alarm));
    },

    async open(alarm, observedAtMs) {
      const hash = hashOf(alarm.id);
      await db.transaction().execute(async (tx) => {
        const inserted = await tx
          .insertInto('alarm_occurrences')
          .values({ ...alarmColumns(alarm), alarm_hash: hash, seen_ms: observedAtMs, ended_ms: null })
          .onConflict((conflict) => conflict.doNothing())
          .returning('id')
          .executeTakeFirst();
        if (inserted === undefined) return;
        // Undo the insert if another aggregator ended this alarm after it was observed. Checking first would race.
        const laterOccurrence = await tx
          .selectFrom('alarm_occurrences')
          .select('id')
          .where('alarm_hash', '=', hash)
          .where('ended_ms', '>', observedAtMs)
          .where('ended_ms', '<', observedAtMs + maxClockSkewMs)
          .executeTakeFirst();
        if (laterOccurrence !== undefined)
          await tx.deleteFrom('alarm_occurrences').where('id', '=', inserted.id).execute();
      });
    },

    async replace(row, alarm) {
      await updateOpen().set(alarmColumns(alarm)).where('id', '=', row).execute();
    },

    async markSeen(rows, atMs) {
      for (let start = 0; start < rows.length; start += rowsPerStatement)
        await updateOpen()
          .set({ seen_ms: atMs })
          .where('id', 'in', rows.slice(start, start + rowsPerStatement))
          .execute();
    },

    async end(row, endedMs) {
      await updateOpen().set({ ended_ms: endedMs, seen_ms: endedMs }).where('id', '=', row).execute();
    },

    async saveEvidence(row, evidence) {
      await db
        .updateTable('alarm_occurrences')
        .set({ evidence_json: JSON.stringify(evidence) })
        .where('id', '=', row)
        .execute();
    },

    async page({ clusters, ids, withAdvisories, severities, sinceMs, untilMs, beforeRow }, limit) {
      if (severities.length === 0 || clusters?.length === 0 || ids?.length === 0) return [];
      let select = db.selectFrom('alarm_occurrences').selectAll().where('severity', 'in', severities);
      if (clusters !== null) select = select.where('cluster', 'in', clusters);
      if (ids !== undefined) select = select.where('alarm_hash', 'in', ids.map(hashOf));
      // JSON escapes the quotes in a text, so only the field itself matches.
      if (!withAdvisories)
        select = select
          .where('alarm_json', 'not like', '%"isImplied":true%')
          .where((where) => where('severity', '!=', 'info').or('alarm_json', 'not like', '%"advisory":{%'));
      if (sinceMs !== undefined)
        select = select.where((where) => where('ended_ms', 'is', null).or('ended_ms', '>=', sinceMs));
      if (untilMs !== undefined) select = select.where('since_ms', '<=', untilMs);
      if (beforeRow !== undefined) select = select.where('id', '<', beforeRow);
      const rows = await select.orderBy('id', 'desc').limit(limit).execute();
      return rows.flatMap((row) => {
        const evidence =
          row.evidence_json && storedEvidenceSchema.safeParse(parseJson(row.evidence_json)).data;
        return toOccurrence(row, parseAlarm(row.alarm_json)).map((occurrence) => ({
          ...occurrence,
          ...(evidence && { evidence }),
        }));
      });
    },

    async prune(beforeMs, maxRows) {
      const lastExpirable = await findRowAtOffset(minRetained);
      const lastOverLimit = await findRowAtOffset(maxRows);
      const obsolete = db
        .selectFrom('alarm_occurrences')
        .select('id')
        .where((where) =>
          where.or([
            where('id', '<=', lastExpirable).and('seen_ms', '<', beforeMs),
            where('id', '<=', lastOverLimit).and('ended_ms', 'is not', null),
          ]),
        )
        .limit(rowsPerStatement);
      const deleteBatch = db.deleteFrom('alarm_occurrences').where('id', 'in', obsolete);
      while ((await deleteBatch.executeTakeFirst()).numDeletedRows > 0n) await yieldToEventLoop();
      await db.deleteFrom('alarm_rule_states').where('updated_ms', '<', beforeMs).execute();
    },

    async ruleStates() {
      const rows = await db.selectFrom('alarm_rule_states').selectAll().execute();
      return new Map(rows.map((row) => [row.cluster, parseJson(row.state_json)]));
    },

    async saveRuleState(cluster, json, atMs) {
      const columns = { state_json: json, updated_ms: atMs };
      await db
        .insertInto('alarm_rule_states')
        .values({ cluster, ...columns })
        .onConflict((conflict) => conflict.column('cluster').doUpdateSet(columns))
        .execute();
    },

    async nodeVersions(cluster, node) {
      const select = db.selectFrom('node_versions').select('versions_json');
      const row = await select.where('cluster', '=', cluster).where('node', '=', node).executeTakeFirst();
      return row && parseJson(row.versions_json);
    },

    async saveNodeVersions(cluster, node, json) {
      await db
        .insertInto('node_versions')
        .values({ cluster, node, versions_json: json })
        .onConflict((conflict) => conflict.columns(['cluster', 'node']).doUpdateSet({ versions_json: json }))
        .execute();
    },
  };
}

function alarmColumns(alarm: FleetAlarm) {
  const { cluster, severity, sinceMs } = alarm;
  return { cluster, severity, since_ms: Math.round(sinceMs), alarm_json: JSON.stringify(alarm) };
}

function parseAlarm(json: string): FleetAlarm | undefined {
  return fleetAlarmSchema.safeParse(parseJson(json)).data;
}

function toOccurrence(
  row: Selectable<AlarmOccurrencesTable>,
  alarm: FleetAlarm | undefined,
): AlarmOccurrence[] {
  return alarm === undefined ? [] : [{ row: row.id, alarm, seenMs: row.seen_ms, endedMs: row.ended_ms }];
}
