import { systemClock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { type ResolvedConfig, secretsOf } from '../config.ts';
import { createJsonLogger, type LogLevel } from '../serve/jsonLogger.ts';
import { openStore } from '../store/openStore.ts';
import type { Store } from '../store/store.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError } from './commandLine.ts';

/** Creates a logger for standard error that redacts the secrets. The array may grow. */
export function createCliLogger(secrets: readonly string[], minimum: LogLevel): Logger {
  return createJsonLogger({
    clock: systemClock,
    minimum,
    secrets,
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
}

/**
 * Opens the store for the duration of a command. A running aggregator may share it.
 *
 * @throws CommandError if there is no store, and StoreError if it cannot be opened.
 */
export async function withStore<T>(config: ResolvedConfig, use: (store: Store) => Promise<T>): Promise<T> {
  if (config.store === null) throw new CommandError(cliMessages.storeRequired());
  const secrets = secretsOf(config);
  const store = await openStore(config.store, {
    clock: systemClock,
    logger: createCliLogger(secrets, 'warn'),
    secrets,
    forbidsSelfApproval: config.approvals.strict,
  });
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}
