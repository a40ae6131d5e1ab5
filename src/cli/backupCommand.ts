import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { secretsOf } from '../aggregator/config/config.ts';
import type { ResolvedStore } from '../aggregator/store/store.ts';
import { StoreError } from '../aggregator/store/storeError.ts';
import { systemClock } from '../base/clock.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { backupMessages, cliMessages } from './cliMessages.ts';
import { CommandError, codeOf, createCommand, parseOptions, print, UsageError, warn } from './commandLine.ts';
import { loadStoreConfig } from './configFile.ts';
import { createCliLogger } from './withStore.ts';

/**
 * Runs `aggregator backup …`, and prints the path of the backup. The file appears under that path only once it is
 * complete.
 */
export async function runBackupCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator backup', backupMessages.description())
    .usage('--config FILE --output PATH')
    .option('--config <FILE>', cliHelpMessages.config())
    .option('--output <PATH>', backupMessages.outputOption())
    .addHelpText('after', `\n${backupMessages.exitCodes()}`);
  const options = parseOptions<{ readonly config?: string; readonly output?: string }>(command, args);
  if (options === null) return 0;
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  if (options.output === undefined) throw new UsageError(backupMessages.outputRequired());
  const config = loadStoreConfig(options.config);
  if (config.store === null) throw new CommandError(cliMessages.storeRequired());
  const file = resolveOutputPath(options.output, config.store);
  const secrets = secretsOf(config);
  const partialFile = `${file}.${randomBytes(4).toString('hex')}.partial`;
  requireAbsent(file);
  const descriptor = createPrivateFile(partialFile, file);
  try {
    const { backupStore } = await import('../aggregator/store/backupStore.ts');
    const logger = createCliLogger(secrets, 'error');
    await backupStore(config.store, partialFile, { clock: systemClock, logger, secrets });
    fsyncSync(descriptor);
    requireAbsent(file);
    renameSync(partialFile, file);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(error.message);
    return 1;
  } finally {
    closeSync(descriptor);
    rmSync(partialFile, { force: true });
  }
  print(file);
  return 0;
}

/** Returns the path of the backup file. If `output` is a directory, the file is named after the current time. */
function resolveOutputPath(output: string, { kind }: ResolvedStore): string {
  const isDirectory = /[/\\]$/.test(output) || (existsSync(output) && statSync(output).isDirectory());
  if (!isDirectory) return path.resolve(output);
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  return path.resolve(output, `proxbox-${time}.${kind === 'sqlite' ? 'db' : 'dump'}`);
}

function requireAbsent(file: string): void {
  if (existsSync(file)) throw new CommandError(backupMessages.outputExists({ file }));
}

function createPrivateFile(partialFile: string, file: string): number {
  try {
    return openSync(partialFile, 'wx', 0o600);
  } catch (error) {
    throw new CommandError(cliMessages.cannotCreate({ file, code: codeOf(error) }));
  }
}
