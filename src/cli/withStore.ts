import { userInfo } from 'node:os';
import { serverActorSuffix } from '../aggregator/changes/facts/intentActor.ts';
import { type ResolvedConfig, secretsOf } from '../aggregator/config/config.ts';
import { createJsonLogger, type LogLevel } from '../aggregator/serve/jsonLogger.ts';
import type { AuditActor } from '../aggregator/store/accounts/keyRepository.ts';
import { openStore } from '../aggregator/store/openStore.ts';
import type { Store } from '../aggregator/store/store.ts';
import { systemClock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError } from './commandLine.ts';

/** Helpers for the CLI commands that open the store directly. */

/**
 * Creates a logger for standard error that redacts the secrets. The array may grow.
 *
 * @param divert returns whether it has written a line elsewhere.
 */
export function createCliLogger(
  secrets: readonly string[],
  minLevel: LogLevel,
  divert?: (line: string) => boolean,
): Logger {
  return createJsonLogger({
    clock: systemClock,
    minLevel,
    secrets,
    writeLine: (line) => divert?.(line) || process.stderr.write(`${line}\n`),
  });
}

/**
 * Opens the store for the duration of a command. A running aggregator may share it.
 *
 * @throws CommandError if there is no store, and StoreError if it cannot be opened.
 */
export async function withStore<T>(
  config: ResolvedConfig,
  use: (store: Store) => Promise<T>,
  {
    logLevel = 'warn',
    startsAnew = false,
  }: { readonly logLevel?: LogLevel; readonly startsAnew?: boolean } = {},
): Promise<T> {
  if (config.store === null) throw new CommandError(cliMessages.storeRequired());
  const secrets = secretsOf(config);
  const store = await openStore(config.store, {
    clock: systemClock,
    logger: createCliLogger(secrets, logLevel),
    secrets,
    startsAnew,
    hadStrictApprovals: config.approvals.strict === true,
  });
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}

/** Returns the name of the operating system's user, or its number in a container that has no name for it. */
export function systemUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.()}`;
  }
}

/** Returns the actor that the journal records for a change from the command line. */
export function commandLineActor(): AuditActor {
  return { actor: `${systemUserName()}${serverActorSuffix}`, keyId: null };
}
