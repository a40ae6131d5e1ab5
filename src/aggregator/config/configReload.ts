import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '../../base/logger.ts';
import type { AuditJournal } from '../store/audit/auditJournal.ts';
import { type ResolvedConfig, secretsOf } from './config.ts';

/** Applies a changed configuration to a running aggregator. */

/** The settings that are read only at startup, with their names in the file. */
const startupSettings = {
  store: 'store',
  listen: 'listen',
  servesTls: 'tls',
  history: 'history',
  approvals: 'approvals',
  netbox: 'netbox',
  pluginEncryptionKey: 'netboxPlugin',
  publicLogOrigin: 'netboxPlugin.publicLogOrigin',
  pollIntervalMs: 'pollIntervalMs',
  callDeadlineMs: 'callDeadlineMs',
} as const satisfies Partial<Record<keyof ResolvedConfig, string>>;

/** The settings that can change at runtime. A new setting must be either listed above or applied. */
type ReloadableSetting = Exclude<keyof ResolvedConfig, keyof typeof startupSettings>;

/** The outcome of a reload. It names settings, but never includes their values. */
export interface ReloadResult {
  /** The settings that have changed and are now active. */
  readonly changed: readonly string[];
  /** The settings that differ from those at startup, and keep their old values until a restart. */
  readonly restartRequired: readonly string[];
}

export interface ConfigReloadOptions {
  /** The configuration at startup. */
  readonly config: ResolvedConfig;
  /** The secrets to redact. New ones are appended, and old ones stay because they may still be valid. */
  readonly secrets: string[];
  /**
   * One function per setting, called in this order on every reload. It must not throw, and must be harmless if nothing
   * changed. It returns `true` to report a change that comparing the two configurations would not show.
   */
  readonly apply: Readonly<Record<ReloadableSetting, (config: ResolvedConfig) => unknown>>;
  readonly journal: Pick<AuditJournal, 'event'> | null;
  readonly logger: Logger;
}

/**
 * The default actor of a reload in the journal. It cannot collide with the actor of an API key, which must not contain
 * parentheses.
 */
const reloadActor = '(configuration file)';

/** Creates the function that applies a valid configuration. Calls must not overlap. */
export function createConfigReload(
  options: ConfigReloadOptions,
): (next: ResolvedConfig, actor?: string) => Promise<ReloadResult> {
  const { config: initial, secrets, apply, journal, logger } = options;
  let current = initial;
  return async (next, actor = reloadActor) => {
    secrets.push(...new Set(secretsOf(next).filter((secret) => !secrets.includes(secret))));
    const changed: string[] = [];
    for (const name of keysOf(apply))
      if ((await apply[name](next)) === true || !isDeepStrictEqual(current[name], next[name]))
        changed.push(name);
    current = next;
    const restartRequired = keysOf(startupSettings)
      .filter((name) => !isDeepStrictEqual(initial[name], next[name]))
      .map((name) => startupSettings[name]);
    // A failing store must not prevent a reload, which may be removing a leaked key.
    if (changed.length > 0)
      await journal
        ?.event({ actor, action: 'config_reload', result: 'succeeded', details: { changed } })
        .catch((error: unknown) => logger.warn('could not record the reload in the journal', { error }));
    return { changed, restartRequired };
  };
}

function keysOf<T extends object>(record: T): (keyof T & string)[] {
  return Object.keys(record) as (keyof T & string)[];
}
