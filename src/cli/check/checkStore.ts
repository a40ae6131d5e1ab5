import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import type { ResolvedConfig } from '../../aggregator/config/config.ts';
import { hasCurrentKey, listKeys, type StoredKey } from '../../aggregator/store/accounts/keyRepository.ts';
import { listPeople, type Person } from '../../aggregator/store/accounts/personRepository.ts';
import type { InspectedStore } from '../../aggregator/store/inspectStore.ts';
import { isStoreExpected } from '../../aggregator/store/missingStore.ts';
import { readSettings } from '../../aggregator/store/repositories/settingsRepository.ts';
import { sqliteRisk } from '../../aggregator/store/sqliteRisk.ts';
import type { ResolvedStore, Store } from '../../aggregator/store/store.ts';
import { StoreError } from '../../aggregator/store/storeError.ts';
import { isStoreDamage } from '../../aggregator/store/storeFailure.ts';
import { writeProbe } from '../../aggregator/store/storeHealth.ts';
import { storeMessages } from '../../aggregator/store/storeMessages.ts';
import { systemClock } from '../../base/clock.ts';
import { nullLogger } from '../../base/logger.ts';
import { checkMessages } from './checkMessages.ts';
import type { CheckResult } from './checkResult.ts';

/** Checks that the configured database is usable, for the `check` command. */

/** The state of the store, and what the other checks need from it. */
export interface StoreCheck {
  readonly result: CheckResult;
  /** Whether the store has a usable key. `null` if it could not be read. */
  readonly hasKey: boolean | null;
  readonly writableClusters: readonly string[];
  /** `null` if they could not be read. */
  readonly accounts: { readonly keys: readonly StoredKey[]; readonly people: readonly Person[] } | null;
}

/** Checks that the store can be used, without creating or migrating it. */
export async function checkStore({ store }: Pick<ResolvedConfig, 'store'>): Promise<StoreCheck> {
  if (store === null) return toCheck('ok', checkMessages.noStore(), false);
  const { inspectStore } = await import('../../aggregator/store/inspectStore.ts');
  try {
    if (store.kind === 'sqlite') await (await import('../../aggregator/store/sqliteStore.ts')).loadSqlite();
    return await inspectStore(store, { clock: systemClock, logger: nullLogger }, (inspectedStore) =>
      evaluateStore(store, inspectedStore),
    );
  } catch (error) {
    if (error instanceof StoreError) return toCheck('failed', error.message, null);
    const reason = error instanceof Error ? error.message : storeMessages.unknownError();
    if (isStoreDamage(error)) return toCheck('failed', checkMessages.storeDamaged({ problem: reason }), null);
    return toCheck('failed', checkMessages.storeUnusable({ reason }), null);
  }
}

async function evaluateStore(store: ResolvedStore, inspectedStore: InspectedStore): Promise<StoreCheck> {
  const { location, schema, db } = inspectedStore;
  const { findDamage } = await import('../../aggregator/store/findDamage.ts');
  const problem = db === undefined ? null : await findDamage(db, store.kind, 'full');
  if (problem !== null) return toCheck('failed', checkMessages.storeDamaged({ problem }), null);
  if (store.kind === 'postgres' && db !== undefined && (schema === 'missing' || schema === 'older')) {
    const { canCreateTables } = await import('../../aggregator/store/inspectStore.ts');
    if (!(await canCreateTables(db)))
      return toCheck('failed', storeMessages.cannotCreateTables({ location }), null);
  }
  switch (inspectedStore.schema) {
    case 'missing':
      if (isStoreExpected(store)) return toCheck('failed', storeMessages.missing({ location }), null);
      return store.kind === 'sqlite' && !canCreate(location)
        ? toCheck('failed', checkMessages.storeNotCreatable({ location }), null)
        : toCheck('warning', checkMessages.storeMissing({ location }), false);
    case 'newer':
      return toCheck('failed', storeMessages.newerVersion(), null);
    case 'older':
      return toCheck('warning', checkMessages.storeOutdated({ location }), null);
    case 'current': {
      const risk = store.kind === 'sqlite' ? sqliteRisk() : null;
      return {
        ...toCheck(risk === null ? 'ok' : 'warning', risk ?? checkMessages.storeWritable({ location }), null),
        ...(await inspectDatabase(inspectedStore.db)),
      };
    }
  }
}

async function inspectDatabase(db: Store['db']): Promise<Omit<StoreCheck, 'result'>> {
  await writeProbe(db);
  const { netbox_to_proxmox_enabled: isEnabled, endpoints } = await readSettings(db);
  return {
    hasKey: await hasCurrentKey(db, systemClock.now()),
    accounts: { keys: await listKeys(db), people: await listPeople(db) },
    writableClusters: endpoints
      .filter((row) => isEnabled && row.allow_writes === 1)
      .map(({ cluster }) => cluster),
  };
}

/** Whether the nearest existing ancestor of a file is a directory that this user can write to. */
export function canCreate(file: string): boolean {
  const parent = path.dirname(file);
  if (!existsSync(parent)) return canCreate(parent);
  try {
    accessSync(`${parent}${path.sep}`, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function toCheck(state: CheckResult['state'], message: string, hasKey: boolean | null): StoreCheck {
  return { result: { state, subject: 'store', message }, hasKey, writableClusters: [], accounts: null };
}
