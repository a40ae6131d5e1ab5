import { readFileSync } from 'node:fs';
import { createFleetCollector } from '../aggregator/collect/fleetCollector.ts';
import { type ResolvedConfig, secretsOf } from '../aggregator/config/config.ts';
import { createReaders } from '../aggregator/config/createReaders.ts';
import { CredentialVault } from '../aggregator/identity/credentialVault.ts';
import type { SyncProgress, SyncStep } from '../aggregator/netbox/compareWithNetBox.ts';
import { createFleetAccess } from '../aggregator/netbox/fleetAccess.ts';
import {
  NetBoxRunError,
  runNetBoxSync,
  SweepRejectedError,
  type SyncFleetAccess,
} from '../aggregator/netbox/netboxRun.ts';
import { openNetBox } from '../aggregator/netbox/openNetBox.ts';
import { reportLines } from '../aggregator/netbox/reportLines.ts';
import type { ResolvedNetBox } from '../aggregator/netbox/resolveNetBox.ts';
import { type SyncLock, SyncLocks } from '../aggregator/netbox/write/syncLocks.ts';
import { RegistrationError } from '../aggregator/plugin/registrationError.ts';
import { withRegisteredEndpoints } from '../aggregator/plugin/withRegisteredEndpoints.ts';
import { type Clock, delay, systemClock } from '../base/clock.ts';
import { type Disposable, DisposableStore } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import { plainText } from '../base/text.ts';
import type { NetBoxReport } from '../contract/netbox/netboxReport.ts';
import { netboxReportSchema } from '../contract/netbox/netboxReport.ts';
import { toWire } from '../contract/wireNames.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError, print, UsageError, warn } from './commandLine.ts';
import { loadConfig } from './configFile.ts';
import { readSyncArguments, type SyncArguments } from './syncArguments.ts';
import { createCliLogger, systemUserName, withStore } from './withStore.ts';

/** The `aggregator sync` command, which syncs Proxmox to NetBox once. */

/** The exit codes of `aggregator sync`. */
export const exitCodes = { done: 0, failed: 1, usage: 2, incomplete: 3, timedOut: 4, busy: 5 } as const;
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** The sync failed. The message is shown to the user. */
export class SyncError extends Error {
  readonly exitCode: ExitCode;

  constructor(message: string, exitCode: ExitCode = exitCodes.failed) {
    super(message);
    this.exitCode = exitCode;
  }
}

export interface SyncCommandOptions {
  readonly config: ResolvedConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onProgress: (progress: SyncProgress) => void;
}

/** Runs `aggregator sync …` and prints its report. */
export async function runSyncCommand(args: readonly string[]): Promise<number> {
  const syncArguments = readSyncArguments(args);
  if (syncArguments === null) return exitCodes.done;
  const config = await readSyncConfig(syncArguments.config);
  const progress = createProgressPrinter((text) => process.stderr.write(text), process.stderr.isTTY);
  try {
    const report = await runSync(syncArguments, {
      config,
      clock: systemClock,
      logger: createCliLogger(secretsOf(config), 'error'),
      onProgress: progress.show,
    });
    progress.end();
    print(
      syncArguments.isJson
        ? JSON.stringify(toWire(netboxReportSchema, report))
        : reportLines(report).join('\n'),
    );
    return exitCodeOf(report);
  } catch (error) {
    progress.end();
    if (!(error instanceof SyncError)) throw error;
    warn(error.message);
    return error.exitCode;
  }
}

/** Loads the configuration, including the endpoints and credentials that the NetBox plugin has registered. */
async function readSyncConfig(file: string): Promise<ResolvedConfig> {
  const config = loadConfig(file);
  if (config.store === null || config.pluginEncryptionKey === null) return config;
  const vault = new CredentialVault(config.pluginEncryptionKey);
  try {
    return await withStore(config, (store) => withRegisteredEndpoints(config, store.plugin, vault));
  } catch (error) {
    throw error instanceof RegistrationError
      ? new CommandError(`${cliMessages.netboxMissing({ file })} ${error.message}`)
      : error;
  }
}

/** Compares Proxmox with NetBox once and, unless it is a dry run, writes the differences. */
export async function runSync(args: SyncArguments, options: SyncCommandOptions): Promise<NetBoxReport> {
  const { config, clock } = options;
  const { netbox } = config;
  if (netbox === null) throw new UsageError(cliMessages.netboxMissing({ file: args.config }));
  for (const name of args.clusters)
    if (!config.clusters.some((cluster) => cluster.name === name))
      throw new UsageError(cliMessages.unknownCluster({ file: args.config, cluster: plainText(name, 80) }));
  if (config.store === null || args.isDryRun)
    return syncWithDeadline(args, netbox, new SyncLocks(null, clock), options);
  return withStore(
    config,
    ({ leases }) => syncWithDeadline(args, netbox, new SyncLocks(leases, clock), options),
    { logLevel: 'error' },
  );
}

async function syncWithDeadline(
  args: SyncArguments,
  netbox: ResolvedNetBox,
  locks: SyncLocks,
  options: SyncCommandOptions,
): Promise<NetBoxReport> {
  // On a timeout, closing the connections cancels the remaining work.
  const disposables = new DisposableStore();
  const deadline = startDeadline(options.clock, args.timeoutMs);
  disposables.add(releaseOnSignal(locks));
  try {
    return await Promise.race([syncOnce(args, netbox, locks, options, disposables), deadline.expired]);
  } catch (error) {
    if (error instanceof SweepRejectedError) throw new SyncError(error.message, exitCodes.usage);
    // The NetBox client could not be created, because its CA file is invalid.
    if (error instanceof HttpFailure) throw new SyncError(`NetBox: ${error.message}`, exitCodes.usage);
    throw error instanceof NetBoxRunError ? new SyncError(error.message) : error;
  } finally {
    deadline.dispose();
    disposables.dispose();
    await locks.dispose();
  }
}

/** Releases the lock before a signal ends the process, so that the next sync need not wait for the lease to expire. */
function releaseOnSignal(locks: SyncLocks): Disposable {
  const onSignal = (signal: NodeJS.Signals): void => {
    void locks.dispose().then(() => process.kill(process.pid, signal));
  };
  process.once('SIGINT', onSignal).once('SIGTERM', onSignal);
  return { dispose: () => process.off('SIGINT', onSignal).off('SIGTERM', onSignal) };
}

function startDeadline(clock: Clock, timeoutMs: number): Disposable & { readonly expired: Promise<never> } {
  let timer: Disposable | null = null;
  const expired = new Promise<never>((_resolve, reject) => {
    timer = clock.setTimeout(
      () =>
        reject(new SyncError(cliMessages.syncTimedOut({ seconds: timeoutMs / 1000 }), exitCodes.timedOut)),
      timeoutMs,
    );
  });
  return { expired, dispose: () => (timer as Disposable | null)?.dispose() };
}

async function syncOnce(
  args: SyncArguments,
  netbox: ResolvedNetBox,
  locks: SyncLocks,
  options: SyncCommandOptions,
  disposables: DisposableStore,
): Promise<NetBoxReport> {
  const { clock, onProgress } = options;
  const client = disposables.add(openNetBox(netbox, (path) => readFileSync(path)));
  if (!args.isDryRun)
    client.useLock(await acquireLock(locks, netbox.url, args.shouldWait, options, disposables));
  return runNetBoxSync({
    client,
    config: args.branch === null ? netbox : { ...netbox, branch: args.branch },
    fleet: openFleet(args.clusters, options, disposables),
    request: {
      isDryRun: args.isDryRun,
      adopt: args.adopt,
      subjects: null,
      sweep: args.sweepCode === null ? null : { code: args.sweepCode, shouldDelete: args.shouldDelete },
      startedBy: systemUserName(),
    },
    clock,
    onProgress,
  });
}

/** Interval between attempts to take the sync lock, in milliseconds. */
const lockRetryMs = 1_000;

async function acquireLock(
  locks: SyncLocks,
  url: string,
  shouldWait: boolean,
  { clock, onProgress }: SyncCommandOptions,
  disposables: DisposableStore,
): Promise<SyncLock> {
  for (;;) {
    const lock = await locks.tryAcquire(url);
    if (lock !== null) return lock;
    if (!shouldWait || disposables.isDisposed) throw new SyncError(cliMessages.syncBusy(), exitCodes.busy);
    onProgress({ step: 'waiting', done: 0, total: null });
    await delay(clock, lockRetryMs);
  }
}

function openFleet(
  names: readonly string[],
  { config, clock, logger, onProgress }: SyncCommandOptions,
  disposables: DisposableStore,
): SyncFleetAccess {
  const clusters = config.clusters.filter(({ name }) => names.length === 0 || names.includes(name));
  const readers = createReaders({ ...config, clusters }, (path) => readFileSync(path), clock);
  const collector = disposables.add(
    createFleetCollector({
      readers,
      clock,
      logger,
      random: Math.random,
      pollIntervalMs: config.pollIntervalMs,
    }),
  );
  return createFleetAccess(collector, readers, onProgress);
}

/** Returns the exit code for a report. A dry run that found differences counts as a success. */
export function exitCodeOf(report: NetBoxReport): ExitCode {
  const isIncomplete =
    report.failed.length > 0 || report.possibleMatches.length > 0 || report.skippedClusters.length > 0;
  return isIncomplete ? exitCodes.incomplete : exitCodes.done;
}

const stepLabels: Readonly<Record<SyncStep, () => string>> = {
  waiting: cliMessages.progressWaiting,
  clusters: cliMessages.progressClusters,
  guests: cliMessages.progressGuests,
  netbox: cliMessages.progressNetBox,
  writing: cliMessages.progressWriting,
};

/**
 * Prints the progress of a sync. A terminal gets one line that updates in place. Other outputs, such as cron and
 * systemd logs, get one line per step.
 */
export function createProgressPrinter(
  print: (text: string) => void,
  isTerminal: boolean,
): { readonly show: (progress: SyncProgress) => void; readonly end: () => void } {
  let last: SyncStep | null = null;
  return {
    show({ step, done, total }) {
      const label = stepLabels[step]();
      const text = total === null ? label : cliMessages.progressCount({ step: label, done, total });
      if (isTerminal) print(`\r\u001b[K${text}…`);
      else if (step !== last) print(`${label}…\n`);
      last = step;
    },
    end() {
      if (isTerminal && last !== null) print('\r\u001b[K');
    },
  };
}
