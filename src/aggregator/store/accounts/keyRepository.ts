import { type Kysely, sql, type Transaction } from 'kysely';
import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { parseJson } from '../../../base/parseJson.ts';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import { type Permission, permissionSchema } from '../../../contract/intent/permissions.ts';
import { parseRows } from '../../../contract/schemas/lenient.ts';
import type { AuditJournal } from '../audit/auditJournal.ts';
import { StoreChangeRejectedError } from '../audit/storeChangeRejectedError.ts';
import { compileOnce } from '../database/compileOnce.ts';
import type { Dialect } from '../database/dialect.ts';
import type { KeyRow, StoreSchema } from '../database/schema.ts';
import { apiKeyMessages } from './apiKeyMessages.ts';
import { generateApiKey, hashKey, keyIdOf } from './keyFormat.ts';

/** Creates, rotates and revokes the API keys in the store. */

const disclosureSchema = z.object({ to: z.string(), atMs: z.number() });

/** Records that a key's secret was shown to a person. */
export type KeyDisclosure = z.infer<typeof disclosureSchema>;

/** A stored API key, without its secret. */
export interface StoredKey extends ClusterLimit {
  readonly id: string;
  readonly actor: string;
  readonly label: string | null;
  readonly permissions: readonly Permission[];
  readonly digest: string;
  readonly createdAtMs: number;
  readonly createdBy: string;
  readonly rotatedAtMs: number | null;
  readonly rotatedBy: string | null;
  /** Rotations before the last one, oldest first. */
  readonly earlierRotations: readonly KeyDisclosure[];
  readonly lastUsedAtMs: number | null;
  readonly expiresAtMs: number | null;
  readonly revokedAtMs: number | null;
  /** Set by a restore of the store, until the key is confirmed or rotated. */
  readonly suspendedAtMs: number | null;
}

export interface NewKey extends Partial<ClusterLimit> {
  readonly actor: string;
  readonly label: string | null;
  readonly permissions: readonly Permission[];
  readonly expiresAtMs: number | null;
}

/** The actor that the journal records for a change. */
export interface AuditActor {
  readonly actor: string;
  readonly keyId: string | null;
}

/** A rejected key change. `code` is stable, and the message is for the user. */
export class KeyChangeError extends StoreChangeRejectedError {
  readonly code: 'unknown_key' | 'already_revoked' | 'last_active_api_key_required' | 'bootstrap_consumed';

  constructor(code: KeyChangeError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export interface KeyRepositoryOptions {
  readonly db: Kysely<StoreSchema>;
  readonly dialect: Dialect;
  readonly clock: Clock;
  readonly audit: AuditJournal;
  /** Removes secrets from a label. */
  readonly redact: (text: string) => string;
}

/** The API keys in the store. Every change is journaled in the same transaction. */
export class KeyRepository {
  readonly #options: KeyRepositoryOptions;
  readonly #selectKeys = compileOnce(() => selectKeys(this.#options.db));

  constructor(options: KeyRepositoryOptions) {
    this.#options = options;
  }

  /** Returns all keys, including revoked ones, newest first. */
  async list(): Promise<StoredKey[]> {
    return (await this.#selectKeys(this.#options.db)).rows.map(toStoredKey);
  }

  /** Returns the current state of one key. */
  async find(id: string): Promise<StoredKey | null> {
    const row = await find(this.#options.db, id);
    return row === undefined ? null : toStoredKey(row);
  }

  /** Creates a key. The result holds the only copy of its secret. */
  async create(
    spec: NewKey,
    auditActor: AuditActor,
  ): Promise<{ readonly key: string; readonly stored: StoredKey }> {
    const { id, key } = generateApiKey();
    const action = {
      ...auditActor,
      action: 'key_create',
      target: `key:${id}`,
      details: toAuditDetails(spec),
    };
    return this.#options.audit.change(action, async (db) => ({
      key,
      stored: await this.#insert(db, id, key, spec, auditActor),
    }));
  }

  /**
   * Stores the very first key, which can then create others. Only one caller succeeds, across all processes.
   *
   * @param key the key that the caller chose, or `null` to generate one.
   * @throws KeyChangeError `bootstrap_consumed` if a key has ever existed.
   */
  async bootstrap(
    key: string | null,
    spec: NewKey,
    auditActor: AuditActor,
  ): Promise<{ readonly key: string; readonly stored: StoredKey }> {
    const generated = key === null ? generateApiKey() : { id: keyIdOf(key), key };
    const action = {
      ...auditActor,
      action: 'key_bootstrap',
      target: `key:${generated.id}`,
      details: toAuditDetails(spec),
    };
    return this.#options.audit.change(action, async (db) => {
      await this.#lockKeys(db);
      if (await hasAny(db)) {
        throw new KeyChangeError('bootstrap_consumed', apiKeyMessages.alreadyBootstrapped());
      }
      return {
        key: generated.key,
        stored: await this.#insert(db, generated.id, generated.key, spec, auditActor),
      };
    });
  }

  /** Whether the store has ever had a key. */
  hasAny(): Promise<boolean> {
    return hasAny(this.#options.db);
  }

  /**
   * Replaces a key's secret, effective immediately, and ends its suspension.
   *
   * @throws KeyChangeError for unknown and revoked keys.
   */
  async rotate(
    id: string,
    auditActor: AuditActor,
  ): Promise<{ readonly key: string; readonly stored: StoredKey }> {
    const action = { ...auditActor, action: 'key_rotate', target: `key:${id}` };
    return this.#options.audit.change(action, async (db) => {
      await this.#lockKeys(db);
      const before = toStoredKey(requireActive(await find(db, id)));
      const { key } = generateApiKey(id);
      const row = await db
        .updateTable('keys')
        .set({
          digest: hashKey(key),
          rotated_at_ms: await this.#changeTimestamp(db),
          rotated_by: auditActor.actor,
          suspended_at_ms: null,
          earlier_rotations_json: JSON.stringify(listRotations(before)),
        })
        .where('id', '=', id)
        .where('revoked_at_ms', 'is', null)
        .returningAll()
        .executeTakeFirst();
      return { key, stored: toStoredKey(requireActive(row)) };
    });
  }

  /** Ends the suspension of a key, which keeps its secret. @throws KeyChangeError for unknown and revoked keys. */
  async confirm(id: string, auditActor: AuditActor): Promise<StoredKey> {
    const action = { ...auditActor, action: 'key_confirm', target: `key:${id}` };
    return this.#options.audit.change(action, async (db) => {
      await this.#lockKeys(db);
      const row = requireActive(await find(db, id));
      await db.updateTable('keys').set({ suspended_at_ms: null }).where('id', '=', id).execute();
      return toStoredKey({ ...row, suspended_at_ms: null });
    });
  }

  /**
   * Revokes a key permanently.
   *
   * @param keepAdmin reject the change if no other admin key would remain.
   * @throws KeyChangeError for unknown and revoked keys, and for the last admin key.
   */
  async revoke(id: string, auditActor: AuditActor, keepAdmin: boolean): Promise<StoredKey> {
    const action = { ...auditActor, action: 'key_revoke', target: `key:${id}` };
    return this.#options.audit.change(action, async (db) => {
      await this.#lockKeys(db);
      const key = toStoredKey(requireActive(await find(db, id)));
      if (keepAdmin && isAdmin(key) && key.suspendedAtMs === null && !(await this.#hasOtherAdmin(db, id))) {
        throw new KeyChangeError('last_active_api_key_required', apiKeyMessages.lastAdminKey());
      }
      const changed = await db
        .updateTable('keys')
        .set({ revoked_at_ms: this.#options.clock.now(), revoked_by: auditActor.actor })
        .where('id', '=', id)
        .returningAll()
        .executeTakeFirstOrThrow();
      return toStoredKey(changed);
    });
  }

  /** Updates the last-used time of keys. This is not journaled. */
  async recordUse(ids: readonly string[], atMs: number): Promise<void> {
    if (ids.length === 0) return;
    await this.#options.db
      .updateTable('keys')
      .set({ last_used_at_ms: atMs })
      .where('id', 'in', ids)
      .where((where) => where.or([where('last_used_at_ms', 'is', null), where('last_used_at_ms', '<', atMs)]))
      .execute();
  }

  async #insert(
    db: Transaction<StoreSchema>,
    id: string,
    key: string,
    spec: NewKey,
    auditActor: AuditActor,
  ): Promise<StoredKey> {
    const row = await db
      .insertInto('keys')
      .values({
        id,
        actor: spec.actor,
        label: spec.label && this.#options.redact(spec.label),
        permissions_json: JSON.stringify(spec.permissions),
        clusters_json: spec.clusters == null ? null : JSON.stringify(spec.clusters),
        digest: hashKey(key),
        created_at_ms: await this.#changeTimestamp(db),
        created_by: auditActor.actor,
        expires_at_ms: spec.expiresAtMs,
      })
      .returningAll()
      .executeTakeFirstOrThrow();
    return toStoredKey(row);
  }

  /**
   * Returns a timestamp that is never before the previous change, even if the clock was set back. Tracing issuers
   * depends on this order.
   */
  async #changeTimestamp(db: Transaction<StoreSchema>): Promise<number> {
    const last = await db
      .selectFrom('keys')
      .select(({ fn }) => [fn.max('created_at_ms').as('created'), fn.max('rotated_at_ms').as('rotated')])
      .executeTakeFirstOrThrow();
    return Math.max(this.#options.clock.now(), Number(last.created), Number(last.rotated));
  }

  async #hasOtherAdmin(db: Transaction<StoreSchema>, id: string): Promise<boolean> {
    const rows = await db.selectFrom('keys').selectAll().where('id', '!=', id).execute();
    return rows.map(toStoredKey).some((key) => isAdmin(key) && isUsable(key, this.#options.clock.now()));
  }

  /** Locks the keys table on PostgreSQL. SQLite transactions already hold the only write lock. */
  async #lockKeys(db: Transaction<StoreSchema>): Promise<void> {
    if (this.#options.dialect !== 'postgres') return;
    await sql`lock table keys in share row exclusive mode`.execute(db);
  }
}

/** Whether a key gives access at the given time. */
export function isUsable(key: StoredKey, nowMs: number): boolean {
  return keyStateOf(key, nowMs) === 'active';
}

/** Whether a key is neither revoked nor expired at the given time. It may be suspended. */
export function isCurrent(key: StoredKey, nowMs: number): boolean {
  return ['active', 'suspended'].includes(keyStateOf(key, nowMs));
}

/** Returns the state of a key at the given time. Only a key that would otherwise be active is `suspended`. */
export function keyStateOf(key: StoredKey, nowMs: number): 'active' | 'suspended' | 'expired' | 'revoked' {
  if (key.revokedAtMs !== null) return 'revoked';
  if (key.expiresAtMs !== null && key.expiresAtMs <= nowMs) return 'expired';
  return key.suspendedAtMs === null ? 'active' : 'suspended';
}

/** Returns all keys, newest first. */
export async function listKeys(db: Kysely<StoreSchema>): Promise<StoredKey[]> {
  return (await selectKeys(db).execute()).map(toStoredKey);
}

function selectKeys(db: Kysely<StoreSchema>) {
  return db.selectFrom('keys').selectAll().orderBy('created_at_ms', 'desc').orderBy('id');
}

/** Whether the store has a key that is neither revoked nor expired. */
export async function hasCurrentKey(db: Kysely<StoreSchema>, nowMs: number): Promise<boolean> {
  return (await listKeys(db)).some((key) => isCurrent(key, nowMs));
}

/** Returns all rotations of a key, oldest first. */
export function listRotations({
  earlierRotations,
  rotatedAtMs,
  rotatedBy,
  createdBy,
}: StoredKey): KeyDisclosure[] {
  return rotatedAtMs === null ? [] : [...earlierRotations, { to: rotatedBy ?? createdBy, atMs: rotatedAtMs }];
}

/**
 * Whether a key is an admin key for all clusters. A key that is limited to some clusters cannot create a key for all
 * clusters.
 */
function isAdmin(key: StoredKey): boolean {
  return key.permissions.includes('admin') && key.clusters === null;
}

async function hasAny(db: Kysely<StoreSchema>): Promise<boolean> {
  return (await db.selectFrom('keys').select('id').limit(1).executeTakeFirst()) !== undefined;
}

function find(db: Kysely<StoreSchema>, id: string): Promise<KeyRow | undefined> {
  return db.selectFrom('keys').selectAll().where('id', '=', id).executeTakeFirst();
}

function requireActive(row: KeyRow | undefined): KeyRow {
  if (row === undefined) throw new KeyChangeError('unknown_key', apiKeyMessages.unknownKey());
  if (row.revoked_at_ms !== null)
    throw new KeyChangeError('already_revoked', apiKeyMessages.alreadyRevoked());
  return row;
}

function toAuditDetails(spec: NewKey): Readonly<Record<string, unknown>> {
  return {
    for_actor: spec.actor,
    label: spec.label,
    permissions: spec.permissions,
    ...(spec.clusters == null ? {} : { clusters: spec.clusters }),
    expires_at: spec.expiresAtMs === null ? null : spec.expiresAtMs / 1000,
  };
}

/**
 * Permissions that this version does not know are ignored. If the cluster list is malformed, the key has access to no
 * cluster.
 */
function toStoredKey(row: KeyRow): StoredKey {
  return {
    id: row.id,
    actor: row.actor,
    label: row.label,
    permissions: parseRows(permissionSchema, parseJson(row.permissions_json) ?? []).rows,
    clusters:
      row.clusters_json === null ? null : parseRows(z.string(), parseJson(row.clusters_json) ?? []).rows,
    digest: row.digest,
    createdAtMs: row.created_at_ms,
    createdBy: row.created_by,
    rotatedAtMs: row.rotated_at_ms,
    rotatedBy: row.rotated_by,
    earlierRotations: parseRows(disclosureSchema, parseJson(row.earlier_rotations_json ?? '[]') ?? []).rows,
    lastUsedAtMs: row.last_used_at_ms,
    expiresAtMs: row.expires_at_ms,
    revokedAtMs: row.revoked_at_ms,
    suspendedAtMs: row.suspended_at_ms,
  };
}
