import { systemClock } from '../base/clock.ts';
import { nullLogger } from '../base/logger.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { cliMessages, createStoreMessages as messages } from './cliMessages.ts';
import { CommandError, createCommand, parseOptions, print, UsageError } from './commandLine.ts';
import { loadStoreConfig } from './configFile.ts';
import { withStore } from './withStore.ts';

/** Runs `aggregator create-store …`, which replaces a missing store with an empty one. */
export async function runCreateStoreCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator create-store', messages.description())
    .usage('--config FILE')
    .option('--config <FILE>', cliHelpMessages.config());
  const options = parseOptions<{ readonly config?: string }>(command, args);
  if (options === null) return 0;
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  const config = loadStoreConfig(options.config);
  if (config.store === null) throw new CommandError(cliMessages.storeRequired());
  const { inspectStore } = await import('../aggregator/store/inspectStore.ts');
  const { schema, location } = await inspectStore(
    config.store,
    { clock: systemClock, logger: nullLogger },
    async (found) => found,
  );
  if (schema !== 'missing') throw new CommandError(messages.exists({ location }));
  await withStore(config, async () => undefined, { logLevel: 'error', startsAnew: true });
  print(messages.created({ location }));
  return 0;
}
