import { cliHelpMessages } from './cliHelpMessages.ts';
import { cliMessages } from './cliMessages.ts';
import { collect, createCommand, parseOptions, UsageError } from './commandLine.ts';

/** Parses the arguments of the `sync` command, which syncs Proxmox to NetBox. */

/** The validated arguments of `aggregator sync`. */
export interface SyncArguments {
  readonly config: string;
  readonly isDryRun: boolean;
  /** Empty selects all clusters. */
  readonly clusters: readonly string[];
  readonly adopt: readonly string[];
  readonly sweepCode: string | null;
  readonly shouldDelete: boolean;
  /** `null` uses the branch from the configuration. */
  readonly branch: string | null;
  readonly shouldWait: boolean;
  readonly timeoutMs: number;
  readonly isJson: boolean;
}

interface SyncOptions {
  readonly config?: string;
  readonly dryRun?: true;
  readonly cluster?: readonly string[];
  readonly adopt?: readonly string[];
  readonly sweep?: string;
  readonly delete?: true;
  readonly branch?: string;
  readonly wait?: true;
  readonly timeout?: string;
  readonly json?: true;
}

const defaultTimeoutSeconds = 3600;

/**
 * Parses the arguments after `aggregator sync`. Returns `null` if the help was printed.
 *
 * @throws UsageError
 */
export function readSyncArguments(args: readonly string[]): SyncArguments | null {
  const options = parseSyncOptions(args);
  if (options === null) return null;
  const { config, sweep, adopt = [], timeout = String(defaultTimeoutSeconds) } = options;
  if (config === undefined) throw new UsageError(cliMessages.configRequired());
  if (options.dryRun && sweep !== undefined) throw new UsageError(cliMessages.sweepWithDryRun());
  if (options.delete && sweep === undefined) throw new UsageError(cliMessages.deleteRequiresSweep());
  if (adopt.some((value) => value.includes('=') && !/^.+=(?:\d{1,15}|new)$/.test(value)))
    throw new UsageError(cliMessages.invalidAdopt());
  const timeoutSeconds = /^\d{1,6}$/.test(timeout) ? Number(timeout) : 0;
  if (timeoutSeconds < 1) throw new UsageError(cliMessages.invalidTimeout());
  return {
    config,
    isDryRun: options.dryRun === true,
    clusters: options.cluster ?? [],
    adopt,
    sweepCode: sweep ?? null,
    shouldDelete: options.delete === true,
    branch: options.branch ?? null,
    shouldWait: options.wait === true,
    timeoutMs: timeoutSeconds * 1000,
    isJson: options.json === true,
  };
}

function parseSyncOptions(args: readonly string[]): SyncOptions | null {
  const help = cliHelpMessages;
  const command = createCommand('proxbox-aggregator sync', help.sync())
    .usage('--config FILE [options]')
    .option('--config <FILE>', help.config())
    .option('--dry-run', help.dryRun())
    .option('--cluster <NAME>', help.cluster(), collect)
    .option('--adopt <NAME>', help.adopt(), collect)
    .option('--sweep <CODE>', help.sweep())
    .option('--delete', help.delete())
    .option('--branch <NAME>', help.branch())
    .option('--wait', help.wait())
    .option('--timeout <SECONDS>', help.timeout({ seconds: defaultTimeoutSeconds }))
    .option('--json', help.json())
    .addHelpText('after', `\n${help.exitCodes()}`);
  return parseOptions<SyncOptions>(command, args);
}
