import { type Kysely, sql } from 'kysely';
import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { parseJson } from '../../../base/parseJson.ts';
import { compileOnce, type Parameter } from '../database/compileOnce.ts';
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
  soleLeaseMs,
} from '../records/outboxStore.ts';
import { isLeaseExpired } from './leaseExpiry.ts';

type Database = Kysely<StoreSchema>;

interface Renewal {
  readonly channel: string;
  readonly owner: string;
  readonly changes: ChannelChanges;
  readonly nowMs: number;
}

const clustersSchema = z.array(z.string());
const handledOutagesSchema = z.array(handledOutageSchema);

/**
 * Stores the pending notifications, incidents and lease of each notification channel.
 *
 * @param unusedAtMs a time at which no process had the store open, if one is known.
 */
export function outboxRepository(db: Database, clock: Clock, unusedAtMs: number | null): OutboxStore {
  const renewLease = compileOnce((parameter: Parameter<Renewal>) =>
    db
      .updateTable('notification_channels')
      .set({
        lease_expires_at_ms: parameter(
          ({ nowMs, changes }) => nowMs + (changes.isSoleProcess ? soleLeaseMs : leaseMs),
        ),
        saved_at_ms: parameter(({ nowMs }) => nowMs),
        clusters_json: parameter(({ changes }) => JSON.stringify(changes.clusters ?? null)),
        handled_outages_json: parameter(({ changes }) => JSON.stringify(changes.handledOutages ?? null)),
        failure_json: parameter(({ changes }) => changes.failure && JSON.stringify(changes.failure)),
      })
      .where(
        'channel',
        '=',
        parameter(({ channel }) => channel),
      )
      .where(
        'lease_owner',
        '=',
        parameter(({ owner }) => owner),
      ),
  );
  const selectGaps = compileOnce((parameter: Parameter<string>) =>
    db
      .selectFrom('notification_gaps')
      .select('cluster')
      .where(
        'channel',
        '=',
        parameter((channel) => channel),
      )
      .where((eb) => eb.not(isLeaseExpired(parameter(() => clock.now())))),
  );
  const selectMissedOutages = compileOnce((parameter: Parameter<string>) =>
    db
      .selectFrom('notification_missed_outages')
      .select('outage_json')
      .where(
        'channel',
        '=',
        parameter((channel) => channel),
      )
      .where(
        'last_read_at_ms',
        '>',
        parameter(() => clock.now() - maxMissedOutageAgeMs),
      ),
  );
  /** Gives a running sender the time to notice this process and renew. One that has ended gets an ordinary lease. */
  const shortenSoleLease = compileOnce((parameter: Parameter<Pick<Renewal, 'channel' | 'owner'>>) =>
    db
      .updateTable('notification_channels')
      .set({
        lease_expires_at_ms: sql`case when saved_at_ms <= ${unusedAtMs ?? 0} then saved_at_ms
          else ${parameter(() => clock.now())} end + ${sql.lit(leaseMs)}`,
      })
      .where(
        'channel',
        '=',
        parameter(({ channel }) => channel),
      )
      .where(
        'lease_owner',
        '!=',
        parameter(({ owner }) => owner),
      )
      .where(sql<boolean>`lease_expires_at_ms = saved_at_ms + ${sql.lit(soleLeaseMs)}`)
      .where((eb) => eb.not(isLeaseExpired(parameter(() => clock.now())))),
  );
  return {
    claim: (channel, owner) =>
      db.transaction().execute(async (tx) => {
        await tx
          .insertInto('notification_channels')
          .values({ channel })
          .onConflict((conflict) => conflict.doNothing())
          .execute();
        await shortenSoleLease(tx, { channel, owner });
        const row = await tx
          .updateTable('notification_channels')
          .set({ lease_owner: owner, lease_expires_at_ms: clock.now() + leaseMs })
          .where('channel', '=', channel)
          .where((eb) =>
            eb.or([
              eb('lease_owner', '=', owner),
              eb('preferred_owner', '=', owner),
              isLeaseExpired(clock.now()),
            ]),
          )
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

    async prefer(channel, owner) {
      await db
        .insertInto('notification_channels')
        .values({ channel, preferred_owner: owner })
        .onConflict((conflict) => conflict.column('channel').doUpdateSet({ preferred_owner: owner }))
        .execute();
    },

    save(channel, owner, changes) {
      const write = async (tx: Database): Promise<boolean> => {
        const { numAffectedRows } = await renewLease(tx, { channel, owner, changes, nowMs: clock.now() });
        if (!numAffectedRows) return false;
        await writeRecords(tx, channel, changes);
        return true;
      };
      return changes.incidents.size + changes.outbox.size === 0 ? write(db) : db.transaction().execute(write);
    },

    async release(channel, owner) {
      await db
        .updateTable('notification_channels')
        .set({ lease_owner: null, lease_expires_at_ms: null })
        .where('channel', '=', channel)
        .where('lease_owner', '=', owner)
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

    readGaps: async (channel) => (await selectGaps(db, channel)).rows.map(({ cluster }) => cluster),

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
      const { rows } = await selectMissedOutages(db, channel);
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
