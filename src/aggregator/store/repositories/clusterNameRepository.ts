import type { Kysely } from 'kysely';
import { parseJson } from '../../../base/parseJson.ts';
import { chosenProtectionSchema, type ProtectionLevel } from '../../../contract/intent/protection.ts';
import type { ClusterAddressRow, StoreSchema } from '../database/schema.ts';
import { protectionPrefix } from './settingsRepository.ts';

/** A cluster's name and the addresses of its endpoints, as `host:port`. */
export interface NamedCluster {
  readonly key: string;
  readonly addresses: readonly string[];
}

/** What the store knows about past and present cluster names. */
export interface ClusterNameHistory {
  readonly addresses: readonly ClusterAddressRow[];
  /** The protection levels that an administrator has set or cleared, by cluster name. */
  readonly choices: ReadonlyMap<string, { readonly level: ProtectionLevel | null; readonly atMs: number }>;
}

/** A removed cluster looks the same as one whose aggregator is down, so both are listed for this long. */
const unwatchedRetentionMs = 7 * 24 * 3_600_000;

export type ClusterNameRepository = ReturnType<typeof clusterNameRepository>;

/** Stores which addresses each cluster name has had, so that a rename is noticed after a restart too. */
export function clusterNameRepository(db: Kysely<StoreSchema>) {
  return {
    /** Records the current clusters. */
    async record(clusters: readonly NamedCluster[], nowMs: number): Promise<void> {
      const rows = clusters.flatMap(({ key, addresses }) =>
        [...new Set(addresses)].map((address) => ({
          cluster: key,
          address,
          first_seen_ms: nowMs,
          last_seen_ms: nowMs,
        })),
      );
      if (rows.length === 0) return;
      await db
        .insertInto('cluster_addresses')
        .values(rows)
        .onConflict((conflict) =>
          conflict.columns(['cluster', 'address']).doUpdateSet({ last_seen_ms: nowMs }),
        )
        .execute();
    },

    /** Lists the other clusters that any aggregator has configured or read in the last week. A former name is not one. */
    async listUnwatched(watched: readonly string[], nowMs: number): Promise<string[]> {
      const sinceMs = nowMs - unwatchedRetentionMs;
      const addresses = await db.selectFrom('cluster_addresses').selectAll().execute();
      const polled = await db
        .selectFrom('alarm_rule_states')
        .select('cluster')
        .where('updated_ms', '>', sinceMs)
        .execute();
      const own = new Set(
        addresses.flatMap(({ cluster, address }) => (watched.includes(cluster) ? address : [])),
      );
      const known = new Set([
        ...watched,
        ...addresses.flatMap(({ cluster, address }) => (own.has(address) ? cluster : [])),
      ]);
      const recent = [...polled, ...addresses.filter((row) => row.last_seen_ms > sinceMs)];
      return [...new Set(recent.map(({ cluster }) => cluster))].filter((name) => !known.has(name)).sort();
    },

    async read(): Promise<ClusterNameHistory> {
      const levels = await db
        .selectFrom('settings')
        .selectAll()
        .where('name', 'like', `${protectionPrefix}%`)
        .execute();
      return {
        addresses: await db.selectFrom('cluster_addresses').selectAll().execute(),
        choices: new Map(
          levels.map(({ name, value_json: value, updated_at_ms: atMs }) => [
            name.slice(protectionPrefix.length),
            { level: chosenProtectionSchema.parse(parseJson(value)), atMs },
          ]),
        ),
      };
    },
  };
}
