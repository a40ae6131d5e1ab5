import { readFileSync } from 'node:fs';
import { type AddressInfo, isIPv4 } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { z } from 'zod';
import { systemClock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { redactText } from '../base/redact.ts';
import { type AggregatorConfig, siteConfigSchema } from '../contract/aggregatorConfig.ts';
import { actorSchema, permissionListSchema } from '../contract/intent/permissions.ts';
import { cliMessages } from './cli/cliMessages.ts';
import { UsageError } from './cli/commandLine.ts';
import { readKeysCommand } from './cli/keysCommand.ts';
import { defaultHost, defaultPort, readServeArguments, type ServeOptions } from './cli/serveArguments.ts';
import { readSyncArguments } from './cli/syncArguments.ts';
import { exitCodeOf, runSync, SyncError } from './cli/syncCommand.ts';
import { createProgressPrinter } from './cli/syncProgress.ts';
import {
  ConfigError,
  decodeConfig,
  parseConfig,
  parseConfigText,
  type ResolvedConfig,
  resolveConfig,
  secretsOf,
} from './config.ts';
import { KeyChangeError } from './identity/keyRepository.ts';
import { reportLines } from './netbox/reportLines.ts';
import { openAggregator } from './openAggregator.ts';
import { CredentialVault } from './plugin/credentialVault.ts';
import { RegistrationError } from './plugin/registrationError.ts';
import { withRegisteredEndpoints } from './plugin/withRegisteredEndpoints.ts';
import { createHostPolicy } from './serve/access/sameSite.ts';
import { createJsonLogger, type LogLevel, logLevels } from './serve/jsonLogger.ts';
import { openStore } from './store/openStore.ts';
import type { ResolvedStore, Store } from './store/store.ts';
import { StoreError } from './store/storeError.ts';

/** Entry point of `proxbox-aggregator`: starts the server, or runs the `keys` or `sync` command. */

/** Startup failed for a reason that the user can fix. The message is shown to the user. */
class StartError extends Error {}

interface StartOptions {
  readonly config: ResolvedConfig;
  readonly host: string;
  readonly port: number;
  readonly logLevel: LogLevel;
}

const maxInputLength = 4 * 1024 * 1024;

/** If shutdown takes longer than this, the process exits anyway. */
const stopDeadlineMs = 3_000;

/** How long an embedded aggregator keeps working on active runs after its parent has exited, in milliseconds. */
const activeRunsTimeoutMs = 30 * 60_000;

/** The input of an embedded aggregator: the configuration, and the parent's key with its actor and permissions. */
const embeddedInputSchema = z.strictObject({
  config: z.unknown(),
  apiKey: z.string().min(32),
  actor: actorSchema.default('parent process'),
  permissions: permissionListSchema.default(['view']),
  /** The parent's proxy settings, which can contain a password. */
  proxy: z.strictObject({ HTTPS_PROXY: z.string(), NO_PROXY: z.string() }).optional(),
});

async function main(): Promise<void> {
  if (process.argv[2] === 'keys') return manageKeys(process.argv.slice(3));
  if (process.argv[2] === 'sync') return runSyncCommand(process.argv.slice(3));
  const flags = readServeArguments(process.argv.slice(2));
  if (flags === null) return;
  const plan = flags.embedded === true ? await optionsFromInput(flags) : optionsFromFile(flags);
  await run(plan, flags.embedded === true);
}

/** Runs `aggregator keys …` directly on the store, which a running aggregator may share. */
async function manageKeys(args: readonly string[]): Promise<void> {
  const command = readKeysCommand(args);
  if (command === null) return;
  const { store } = parseConfigText(readConfigFile(command.config));
  // Only the store is opened, so the other secrets of the configuration need not be in the environment.
  const config = resolveConfig(parseConfig({ clusters: [], store }), process.env);
  if (config.store === null) throw new StartError(cliMessages.storeRequired({ file: command.config }));
  const warn = (text: string): void => void process.stderr.write(`aggregator: ${text}\n`);
  process.stdout.write(
    await withStore(config, config.store, (opened) => command.run(opened, opened.clock.now(), warn)),
  );
}

/** Opens the store for the duration of a command. */
async function withStore<T>(
  config: ResolvedConfig,
  location: ResolvedStore,
  use: (store: Store) => Promise<T>,
): Promise<T> {
  const secrets = secretsOf(config);
  const logger = createJsonLogger({
    clock: systemClock,
    minimum: 'warn',
    secrets,
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
  const store = await withStoreErrors(() => openStore(location, { clock: systemClock, logger, secrets }));
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}

/** Loads the configuration, including the endpoints and credentials that the NetBox plugin has registered. */
async function readSyncConfig(file: string): Promise<ResolvedConfig> {
  const config = resolveConfig(parseConfigText(readConfigFile(file)), process.env);
  if (config.store === null || config.pluginEncryptionKey === null) return config;
  const vault = new CredentialVault(config.pluginEncryptionKey);
  try {
    return await withStore(config, config.store, (store) =>
      withRegisteredEndpoints(config, store.plugin, vault),
    );
  } catch (error) {
    throw error instanceof RegistrationError
      ? new StartError(`${cliMessages.netboxMissing({ file })} ${error.message}`)
      : error;
  }
}

/** Runs `aggregator sync …` and exits. */
async function runSyncCommand(args: readonly string[]): Promise<void> {
  const syncArguments = readSyncArguments(args);
  if (syncArguments === null) return;
  const config = await readSyncConfig(syncArguments.config);
  const logger = createJsonLogger({
    clock: systemClock,
    minimum: 'error',
    secrets: secretsOf(config),
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
  const progress = createProgressPrinter((text) => process.stderr.write(text), process.stderr.isTTY);
  try {
    const report = await runSync(syncArguments, {
      config,
      clock: systemClock,
      logger,
      onProgress: progress.show,
    });
    progress.end();
    const text = syncArguments.isJson ? JSON.stringify(report) : reportLines(report).join('\n');
    await new Promise((resolve) => process.stdout.write(`${text}\n`, resolve));
    process.exit(exitCodeOf(report));
  } catch (error) {
    progress.end();
    if (!(error instanceof SyncError)) throw error;
    process.stderr.write(`aggregator: ${error.message}\n`);
    process.exit(error.exitCode);
  }
}

function optionsFromFile(flags: ServeOptions): StartOptions {
  if (flags.config === undefined) throw new UsageError(cliMessages.configRequired());
  const config = parseConfigText(readConfigFile(flags.config));
  return {
    config: resolveConfig(withHostNames(config, flags), process.env),
    host: flags.host ?? defaultHost,
    port: readPort(flags.port),
    logLevel: readLogLevel(flags),
  };
}

/** Applies the host name options, which take precedence over the file. */
function withHostNames(config: AggregatorConfig, flags: ServeOptions): AggregatorConfig {
  const hostNames = {
    publicUrl: flags.publicUrl ?? config.publicUrl,
    allowedHosts: [...config.allowedHosts, ...(flags.allowedHost ?? [])],
  };
  const parsed = siteConfigSchema.safeParse(hostNames);
  if (parsed.success) return { ...config, ...parsed.data };
  const [issue] = parsed.error.issues;
  throw new UsageError(
    `${issue?.path[0] === 'publicUrl' ? '--public-url' : '--allowed-host'}: ${issue?.message}`,
  );
}

function readConfigFile(file: string): string {
  try {
    return decodeConfig(readFileSync(file));
  } catch (error) {
    throw new StartError(cliMessages.configUnreadable({ file, code: codeOf(error) }));
  }
}

/**
 * The parent sends credentials on standard input, because other processes can see arguments and environment
 * variables.
 */
async function optionsFromInput(flags: ServeOptions): Promise<StartOptions> {
  if (flags.config !== undefined || flags.port !== undefined || flags.host !== undefined) {
    throw new UsageError(cliMessages.embeddedConflict());
  }
  let value: unknown;
  try {
    value = JSON.parse(await firstInputLine());
  } catch (error) {
    // The JSON parser's message is not shown, because it quotes the input, which contains secrets.
    if (error instanceof StartError) throw error;
    throw new StartError(cliMessages.inputNotJson());
  }
  const input = embeddedInputSchema.safeParse(value);
  if (!input.success) {
    throw new StartError(cliMessages.inputInvalid());
  }
  const config = resolveConfig(parseConfig(input.data.config), process.env);
  const { apiKey, actor, permissions, proxy } = input.data;
  if (proxy !== undefined) Object.assign(process.env, proxy, { https_proxy: '', no_proxy: '' });
  const parentKey = { key: apiKey, label: 'parent process', actor, permissions };
  return {
    config: { ...config, apiKeys: [...config.apiKeys, parentKey] },
    host: '127.0.0.1',
    port: 0,
    logLevel: readLogLevel(flags),
  };
}

function firstInputLine(): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    process.stdin.setEncoding('utf8');
    process.stdin.on('data', (chunk) => {
      if (text.includes('\n')) return;
      text += chunk;
      if (text.includes('\n')) resolve(text.slice(0, text.indexOf('\n')));
      else if (text.length > maxInputLength) reject(new StartError(cliMessages.inputTooLong()));
    });
    process.stdin.once('end', () => reject(new StartError(cliMessages.inputClosed())));
    process.stdin.once('error', () => reject(new StartError(cliMessages.inputUnreadable())));
  });
}

function readPort(text: string | undefined): number {
  if (text === undefined) return defaultPort;
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (!(port <= 65_535)) throw new UsageError(cliMessages.invalidPort());
  return port;
}

function readLogLevel(flags: ServeOptions): LogLevel {
  const text = flags.logLevel ?? 'info';
  const level = logLevels.find((candidate) => candidate === text);
  if (level === undefined)
    throw new UsageError(cliMessages.invalidLogLevel({ levels: logLevels.join(', ') }));
  return level;
}

async function run(plan: StartOptions, isEmbedded: boolean): Promise<void> {
  // By default, a large heap doubles before the next garbage collection.
  setFlagsFromString('--heap-growing-percent=50');
  // Some Proxmox rows are long-lived, so V8 would allocate all of them in the old generation and then need a full
  // garbage collection every few seconds.
  setFlagsFromString('--no-allocation-site-pretenuring');
  const { config } = plan;
  const secrets = secretsOf(config);
  const logger = createJsonLogger({
    clock: systemClock,
    minimum: plan.logLevel,
    secrets,
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
  exitOnUncaughtErrors(logger);
  const isLoopback = isLoopbackHost(plan.host);
  const hostPolicy = createHostPolicy(plan.host, isLoopback, config.publicUrl, config.allowedHosts);
  const aggregator = await withStoreErrors(() =>
    openAggregator({
      config,
      secrets,
      clock: systemClock,
      logger,
      random: Math.random,
      allowedHosts: hostPolicy.hosts,
      publicOrigin: hostPolicy.publicOrigin,
      // The directories that systemd provides. With PrivateTmp, other processes cannot see files in /tmp.
      stateFolder: (process.env.STATE_DIRECTORY ?? process.env.RUNTIME_DIRECTORY)?.split(':')[0],
    }),
  );

  let isStopping = false;
  const stop = (reason: string): void => {
    if (isStopping) return;
    isStopping = true;
    logger.info('stopping', { reason });
    setTimeout(() => process.exit(1), stopDeadlineMs).unref();
    void aggregator.dispose().then(
      () => process.exit(0),
      () => process.exit(1),
    );
  };
  process.on('SIGINT', () => stop('SIGINT'));
  process.on('SIGTERM', () => stop('SIGTERM'));
  if (isEmbedded) {
    let isOrphaned = false;
    // Closing or reloading the editor window does not cancel the runs that it started.
    const finish = (): void => {
      if (isOrphaned) return;
      isOrphaned = true;
      setTimeout(() => stop('active runs did not finish in time'), activeRunsTimeoutMs).unref();
      void aggregator.waitForRuns().then(() => stop('standard input closed'));
    };
    for (const event of ['end', 'close', 'error']) process.stdin.on(event, finish);
    if (process.stdin.readableEnded || process.stdin.destroyed) return finish();
  }

  try {
    await aggregator.app.listen({ host: plan.host, port: plan.port });
  } catch (error) {
    await aggregator.dispose();
    throw new StartError(cliMessages.cannotListen({ host: plan.host, port: plan.port, code: codeOf(error) }));
  }
  const url = urlOf(aggregator.app.server.address() as AddressInfo);
  if (!isLoopback) {
    logger.warn('serving plain HTTP on a network address; use a TLS reverse proxy', { host: plan.host });
  }
  if (config.apiKeys.length === 0 && aggregator.writeServices?.keyRing.isConfigured !== true)
    logger.warn('no API key is configured, so every request will be rejected');
  logger.info('ready', { url, clusters: config.clusters.map(({ name }) => name) });
  process.stdout.write(`${JSON.stringify({ ready: true, url })}\n`);
}

/** Reports a store failure as a startup error that the user can fix. */
async function withStoreErrors<T>(open: () => Promise<T>): Promise<T> {
  try {
    return await open();
  } catch (error) {
    if (error instanceof StoreError) throw new StartError(`store: ${error.message}`);
    throw error;
  }
}

function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}

/** Returns a URL that a client can open, replacing a wildcard address with loopback. */
function urlOf({ address, family, port }: AddressInfo): string {
  const host = address === '0.0.0.0' ? '127.0.0.1' : address === '::' ? '::1' : address;
  return family === 'IPv6' ? `http://[${host}]:${port}` : `http://${host}:${port}`;
}

/** Logs uncaught errors and exits. Node's default handler would print them without redaction. */
function exitOnUncaughtErrors(logger: Logger): void {
  const end = (error: unknown): void => {
    logger.error('exiting because of an unexpected error', {
      cause: error instanceof Error ? error.message : String(error),
      stack: error instanceof Error ? error.stack : undefined,
    });
    process.exit(1);
  };
  process.on('uncaughtException', end);
  process.on('unhandledRejection', end);
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : cliMessages.unknownErrorCode();
}

// Writes fail once the parent has exited, which must not disrupt the shutdown.
process.stdout.on('error', () => undefined);
process.stderr.on('error', () => undefined);

main().catch((error: unknown) => {
  const isUsage = error instanceof UsageError;
  const isExpected = isUsage || error instanceof StartError || error instanceof KeyChangeError;
  const lines =
    error instanceof ConfigError
      ? error.problems.map((problem) => `config: ${problem}`)
      : [isExpected ? error.message : cliMessages.unexpectedError({ cause: redactText(String(error)) })];
  process.stderr.write(lines.map((line) => `aggregator: ${line}\n`).join(''));
  if (isUsage) process.stderr.write(`${cliMessages.tryHelp()}\n`);
  process.exit(isExpected || error instanceof ConfigError ? 2 : 1);
});
