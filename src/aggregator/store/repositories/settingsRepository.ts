import type { Kysely, Transaction } from 'kysely';
import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { parseJson } from '../../../base/parseJson.ts';
import { chosenProtectionSchema } from '../../../contract/intent/protection.ts';
import { enableWritesPhrase, type IntentSettingsPatch } from '../../../contract/intent/settings.ts';
import type { AuditJournal } from '../audit/auditJournal.ts';
import { StoreChangeRejectedError } from '../audit/storeChangeRejectedError.ts';
import type { EndpointSettingRow, StoreSchema } from '../database/schema.ts';
import { storeMessages } from '../storeMessages.ts';

/** Stores the settings that control write access and approvals. */

const storedSchema = z.object({
  netbox_to_proxmox_enabled: z.boolean().catch(false),
  netbox_to_proxmox_typed_confirmation: z.string().catch(''),
  intent_apply_authorization_self_approve_allowed: z.boolean().catch(false),
  intent_warn_plaintext_password: z.boolean().catch(true),
  intent_deletion_request_ttl_days: z.number().int().min(1).catch(7),
});
type StoredSettings = z.infer<typeof storedSchema>;

/** The level of each cluster is a setting whose name is this prefix and the cluster's key. */
export const protectionPrefix = 'protection:';

/** The current write settings, under their API names. */
export type Settings = Awaited<ReturnType<typeof readSettings>>;

/** A rejected settings change. `code` is stable. */
export class SettingsChangeError extends StoreChangeRejectedError {
  readonly code: 'typed_confirmation_missing';

  constructor(code: SettingsChangeError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export type SettingsRepository = ReturnType<typeof settingsRepository>;

/**
 * Creates the repository for a database. Settings are never cached, because aggregators share them and disabling
 * writes must apply immediately. Missing or malformed values default to the safe choice: no writes and no
 * self-approval.
 */
export function settingsRepository(db: Kysely<StoreSchema>, clock: Clock, audit: AuditJournal) {
  return {
    read: (): Promise<Settings> => readSettings(db),

    /**
     * Applies a patch, in one transaction with its journal entry.
     *
     * @throws SettingsChangeError if writes are enabled without the confirmation phrase.
     */
    async change(
      patch: IntentSettingsPatch,
      auditActor: { readonly actor: string; readonly keyId: string | null },
    ): Promise<Settings> {
      const { netbox_to_proxmox_typed_confirmation: phrase, ...changes } = patch;
      const details = { to: changes, was: currentValues(await readSettings(db), changes) };
      const action = {
        ...auditActor,
        action: 'settings_change',
        target: 'settings:intent',
        cluster: findSingleAffectedCluster(changes),
        details,
      };
      return audit.change(action, async (tx) => {
        // An incorrect phrase is rejected even if none is required, because the user intended to enable something.
        const isWrongPhrase = phrase !== undefined && phrase !== '' && phrase !== enableWritesPhrase;
        if (isWrongPhrase || (changes.netbox_to_proxmox_enabled === true && phrase !== enableWritesPhrase))
          throw new SettingsChangeError(
            'typed_confirmation_missing',
            storeMessages.confirmationMissing({ phrase: enableWritesPhrase }),
          );
        await write(tx, changes, { updated_at_ms: clock.now(), updated_by: auditActor.actor });
        return readSettings(tx);
      });
    },
  };
}

/** Reads the current settings. */
export async function readSettings(db: Kysely<StoreSchema>) {
  const rows = await db.selectFrom('settings').selectAll().execute();
  const { netbox_to_proxmox_typed_confirmation: phrase, ...stored } = storedSchema.parse(
    Object.fromEntries(rows.map(({ name, value_json }) => [name, parseJson(value_json)])),
  );
  const endpoints = await db.selectFrom('endpoint_settings').selectAll().orderBy('cluster').execute();
  const latest = [...rows, ...endpoints].sort((a, b) => b.updated_at_ms - a.updated_at_ms)[0];
  return {
    ...stored,
    // Writes are enabled only if the confirmation phrase is stored too.
    netbox_to_proxmox_enabled: stored.netbox_to_proxmox_enabled && phrase === enableWritesPhrase,
    endpoints,
    protection: new Map(
      rows
        .filter(({ name }) => name.startsWith(protectionPrefix))
        .map(({ name, value_json }) => [
          name.slice(protectionPrefix.length),
          chosenProtectionSchema.parse(parseJson(value_json)),
        ]),
    ),
    updated_at_ms: latest?.updated_at_ms ?? null,
    updated_by: latest?.updated_by ?? null,
  };
}

async function write(
  db: Transaction<StoreSchema>,
  { endpoints, ...changes }: IntentSettingsPatch,
  updateFields: Pick<EndpointSettingRow, 'updated_at_ms' | 'updated_by'>,
): Promise<void> {
  const values: Partial<StoredSettings> = { ...changes };
  // The phrase is stored and cleared with the flag, so that neither works alone.
  if (changes.netbox_to_proxmox_enabled !== undefined)
    values.netbox_to_proxmox_typed_confirmation = changes.netbox_to_proxmox_enabled ? enableWritesPhrase : '';
  const levels = (endpoints ?? []).map(
    ({ cluster, protection }) => [protectionPrefix + cluster, protection] as const,
  );
  for (const [name, value] of [...Object.entries(values), ...levels]) {
    if (value === undefined) continue;
    const change = { value_json: JSON.stringify(value), ...updateFields };
    await db
      .insertInto('settings')
      .values({ name, ...change })
      .onConflict((conflict) => conflict.column('name').doUpdateSet(change))
      .execute();
  }
  for (const { cluster, allow_writes } of endpoints ?? []) {
    if (allow_writes === undefined) continue;
    const change = { allow_writes: allow_writes ? (1 as const) : (0 as const), ...updateFields };
    await db
      .insertInto('endpoint_settings')
      .values({ cluster, ...change })
      .onConflict((conflict) => conflict.column('cluster').doUpdateSet(change))
      .execute();
  }
}

/**
 * Returns the cluster if a patch affects exactly one and has no global settings. The journal entry is then visible to
 * API keys that are limited to that cluster.
 */
function findSingleAffectedCluster({
  endpoints = [],
  ...globalSettings
}: IntentSettingsPatch): string | null {
  const [first, ...others] = endpoints;
  return others.length === 0 && Object.keys(globalSettings).length === 0 ? (first?.cluster ?? null) : null;
}

/** Returns the current values of the settings in a patch. */
function currentValues(settings: Settings, changes: IntentSettingsPatch): Readonly<Record<string, unknown>> {
  const endpoints = (changes.endpoints ?? []).map(({ cluster, protection }) => ({
    cluster,
    ...(protection === undefined ? {} : { protection: settings.protection.get(cluster) ?? null }),
    allow_writes: settings.endpoints.some((row) => row.cluster === cluster && row.allow_writes === 1),
  }));
  const all: Readonly<Record<string, unknown>> = { ...settings, endpoints };
  return Object.fromEntries(Object.keys(changes).map((name) => [name, all[name]]));
}
