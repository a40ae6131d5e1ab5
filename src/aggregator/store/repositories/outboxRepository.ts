import type { Kysely } from 'kysely';
import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { parseJson } from '../../../base/parseJson.ts';
import type { StoreSchema } from '../database/schema.ts';
import {
  type ChannelFailure,
  channelFailureSchema,
  type HandledOutage,
  handledOutageSchema,
  incidentSchema,
  observedOutageSchema,
  outboxEntrySchema,
} from '../records/incident.ts';
import {
  type ChannelChanges,
  type ChannelState,
  leaseMs,
  maxMissedOutageAgeMs,
  type OutboxStore,
} from '../records/outboxStore.ts';
import { isLeaseExpired } from './leaseExpiry.ts';

type Database = Kysely<StoreSchema>;

const clustersSchema = z.array(z.string());
const handledOutagesSchema = z.array(handledOutageSchema);

/** Stores the pending notifications, incidents and lease of each notification channel. */
export function outboxRepository(db: Database, clock: Clock): OutboxStore {
  const updateOwnedRow = (tx: Database, channel: string, owner: string) =>
    tx.updateTable('notification_channels').where('channel', '=', channel).where('lease_owner', '=', owner);
  return {
    claim: (channel, owner) =>
      db.transaction().execute(async (tx) => {
        await tx
          .insertInto('notification_channels')
          .values({ channel })
          .onConflict((conflict) => conflict.doNothing())
          .execute();
        const row = await tx
          .updateTable('notification_channels')
          .set({ lease_owner: owner, lease_expires_at_ms: clock.now() + leaseMs })
          .where('channel', '=', channel)
          .where((eb) => eb.or([eb('lease_owner', '=', owner), isLeaseExpired(clock.now())]))
          .returning(['saved_at_ms', 'failure_json', 'handled_outages_json'])
          .executeTakeFirst();
        if (row === undefined) return null;
        const records = await readRecords(tx, channel);
        return {
          ...records,
          failure: toFailure(row.failure_json),
          savedAtMs: row.saved_at_ms,
          handledOutages: toHandledOutages(row),
        };
      }),

    save: (channel, owner, changes) =>
      db.transaction().execute(async (tx) => {
        const { numUpdatedRows } = await updateOwnedRow(tx, channel, owner)
          .set({
            lease_expires_at_ms: clock.now() + leaseMs,
            saved_at_ms: clock.now(),
            clusters_json: JSON.stringify(changes.clusters ?? null),
            handled_outages_json: JSON.stringify(changes.handledOutages ?? null),
            failure_json: changes.failure === null ? null : JSON.stringify(changes.failure),
          })
          .executeTakeFirst();
        if (numUpdatedRows === 0n) return false;
        await writeRecords(tx, channel, changes);
        return true;
      }),

    async release(channel, owner) {
      await updateOwnedRow(db, channel, owner)
        .set({ lease_owner: null, lease_expires_at_ms: null })
        .execute();
    },

    async readSender(channel) {
      const row = await db
        .selectFrom('notification_channels')
        .select([
          'failure_json',
          'clusters_json',
          'handled_outages_json',
          'saved_at_ms',
          isLeaseExpired(clock.now()).as('is_expired'),
        ])
        .where('channel', '=', channel)
        .executeTakeFirst();
      return {
        hasLease: row !== undefined && !row.is_expired,
        failure: toFailure(row?.failure_json ?? null),
        savedAtMs: row?.saved_at_ms ?? null,
        handledOutages: row === undefined ? [] : toHandledOutages(row),
        clusters: clustersSchema.safeParse(parseJson(row?.clusters_json ?? null)).data ?? null,
      };
    },

    readRecords: (channel) => readRecords(db, channel),

    async reportGaps(channel, clusters) {
      if (clusters.length === 0) return;
      const expiry = { lease_expires_at_ms: clock.now() + leaseMs };
      await db
        .insertInto('notification_gaps')
        .values(clusters.toSorted().map((cluster) => ({ channel, cluster, ...expiry })))
        .onConflict((conflict) => conflict.columns(['channel', 'cluster']).doUpdateSet(expiry))
        .execute();
    },

    async readGaps(channel) {
      const rows = await db
        .selectFrom('notification_gaps')
        .select('cluster')
        .where('channel', '=', channel)
        .where((eb) => eb.not(isLeaseExpired(clock.now())))
        .execute();
      return rows.map(({ cluster }) => cluster);
    },

    async reportMissedOutages(channel, outages) {
      for (const outage of outages) {
        const values = {
          last_read_at_ms: Math.round(outage.lastReadMs),
          outage_json: JSON.stringify(outage),
        };
        await db
          .insertInto('notification_missed_outages')
          .values({ channel, alarm: outage.alarm.id, ...values })
          .onConflict((conflict) => conflict.columns(['channel', 'alarm']).doUpdateSet(values))
          .execute();
      }
    },

    async readMissedOutages(channel) {
      const rows = await db
        .selectFrom('notification_missed_outages')
        .select('outage_json')
        .where('channel', '=', channel)
        .where('last_read_at_ms', '>', clock.now() - maxMissedOutageAgeMs)
        .execute();
      return rows.flatMap((row) => observedOutageSchema.safeParse(parseJson(row.outage_json)).data ?? []);
    },

    deleteUnused: (beforeMs, excludedChannels) =>
      db.transaction().execute(async (tx) => {
        const rows = await tx
          .selectFrom('notification_channels')
          .select('channel')
          .where('saved_at_ms', '<', beforeMs)
          .where(isLeaseExpired(clock.now()))
          .execute();
        const unused = rows
          .map(({ channel }) => channel)
          .filter((channel) => !excludedChannels.includes(channel));
        if (unused.length === 0) return;
        for (const table of [
          'notification_channels',
          'notification_gaps',
          'notification_incidents',
          'notification_missed_outages',
          'notification_outbox',
        ] as const)
          await tx.deleteFrom(table).where('channel', 'in', unused).execute();
      }),
  };
}

function toFailure(json: string | null): ChannelFailure | null {
  return channelFailureSchema.safeParse(parseJson(json)).data ?? null;
}

/** A sender of release 0.3.0 did not record its outages, so all of them count as handled until its last write. */
function toHandledOutages(
  row: Pick<StoreSchema['notification_channels'], 'handled_outages_json' | 'saved_at_ms'>,
): HandledOutage[] {
  const recorded = handledOutagesSchema.safeParse(parseJson(row.handled_outages_json)).data;
  return (
    recorded ?? (row.saved_at_ms === null ? [] : [{ cluster: null, node: null, untilMs: row.saved_at_ms }])
  );
}

/** Skips unreadable rows, so that one of them cannot block the channel. */
async function readRecords(
  tx: Database,
  channel: string,
): Promise<Pick<ChannelState, 'incidents' | 'outbox'>> {
  const incidents = await tx
    .selectFrom('notification_incidents')
    .select('incident_json')
    .where('channel', '=', channel)
    .execute();
  const outbox = await tx
    .selectFrom('notification_outbox')
    .select('entry_json')
    .where('channel', '=', channel)
    .orderBy('seq')
    .execute();
  return {
    incidents: incidents.flatMap((row) => incidentSchema.safeParse(parseJson(row.incident_json)).data ?? []),
    outbox: outbox.flatMap((row) => outboxEntrySchema.safeParse(parseJson(row.entry_json)).data ?? []),
  };
}

async function writeRecords(tx: Database, channel: string, changes: ChannelChanges): Promise<void> {
  for (const [incident, record] of changes.incidents) {
    await tx
      .deleteFrom('notification_incidents')
      .where('channel', '=', channel)
      .where('incident', '=', incident)
      .execute();
    if (record !== null)
      await tx
        .insertInto('notification_incidents')
        .values({ channel, incident, incident_json: JSON.stringify(record) })
        .execute();
  }
  for (const [seq, entry] of changes.outbox) {
    await tx
      .deleteFrom('notification_outbox')
      .where('channel', '=', channel)
      .where('seq', '=', seq)
      .execute();
    if (entry !== null)
      await tx
        .insertInto('notification_outbox')
        .values({ channel, seq, entry_json: JSON.stringify(entry) })
        .execute();
  }
}
