import { readFileSync } from 'node:fs';
import { type AddressInfo, isIPv4 } from 'node:net';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { z } from 'zod';
import { systemClock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { productVersion } from '../base/productVersion.ts';
import { type AggregatorConfig, siteConfigSchema } from '../contract/aggregatorConfig.ts';
import { actorSchema, permissionListSchema } from '../contract/intent/permissions.ts';
import { KeysUsageError, keysUsage, readKeysCommand } from './cli/keysCommand.ts';
import { readSyncArguments, SyncUsageError, syncUsage } from './cli/syncArguments.ts';
import { exitCodeOf, runSync, SyncFailure } from './cli/syncCommand.ts';
import { showProgress } from './cli/syncProgress.ts';
import {
  ConfigError,
  decodeConfig,
  parseConfig,
  parseConfigText,
  type ResolvedConfig,
  resolveConfig,
  secretsOf,
} from './config.ts';
import { KeyRefusal } from './identity/keyRepository.ts';
import { reportLines } from './netbox/reportLines.ts';
import { openAggregator } from './openAggregator.ts';
import { CredentialVault } from './plugin/credentialVault.ts';
import { RegistrationRefusal } from './plugin/registrationRefusal.ts';
import { withRegistered } from './plugin/withRegistered.ts';
import { siteNamesOf } from './serve/access/sameSite.ts';
import { createJsonLogger, type LogLevel, logLevels } from './serve/jsonLogger.ts';
import { openStore } from './store/openStore.ts';
import type { ResolvedStore, Store } from './store/store.ts';
import { StoreError } from './store/storeError.ts';

const usage = `Usage: proxbox-aggregator --config FILE [--port N] [--host H] [--log-level LEVEL]
       proxbox-aggregator --embedded
       proxbox-aggregator keys (list | bootstrap | create | rotate | revoke) --config FILE …
       proxbox-aggregator sync --config FILE …

Reads Proxmox VE clusters and serves their quorum and high-availability state. With a store in its configuration it also
plans and applies changes, and keeps deletion requests and the audit journal.

  --config FILE      YAML or JSON: clusters, apiKeys, store, pollIntervalMs, callDeadlineMs, …
  --port N           port to listen on, 0 for a free one (default 8800)
  --host H           address to listen on (default 127.0.0.1); anything else is plain HTTP on the network
  --public-url URL   address of the TLS proxy in front, such as https://aggregator.example.net
  --allowed-host H   another host name to answer to; may be given several times
  --log-level LEVEL  ${logLevels.join(', ')} (default info)
  --embedded         reads one JSON line {"config", "apiKey"} from standard input, listens on a free loopback
                     port and ends when standard input closes, with the runs that were begun
  --help             shows this text; the commands keys and sync have a --help of their own
  --version          prints the version

Prints one line of JSON when it is ready: {"ready":true,"url":"http://..."}. Logs are JSON lines on standard error.
`;

/** A start that cannot succeed as asked; its text is for the person who asked. */
class StartError extends Error {}

/** Wrong arguments: the only kind of failure that the help text can resolve. */
class UsageError extends StartError {}

interface StartPlan {
  readonly config: ResolvedConfig;
  readonly host: string;
  readonly port: number;
  readonly logLevel: LogLevel;
}

const defaultPort = 8800;
const maxInputLength = 4 * 1024 * 1024;

/** If stopping takes longer than this something hangs, and the process ends regardless. */
const stopDeadlineMs = 3_000;

/** How long an aggregator without its parent goes on with the runs that were begun, milliseconds. */
const finishWithinMs = 30 * 60_000;

/** The parent's own key, who acts with it and what it may do. */
const embeddedInputSchema = z.strictObject({
  config: z.unknown(),
  apiKey: z.string().min(32),
  actor: actorSchema.default('parent process'),
  permissions: permissionListSchema.default(['view']),
  /** The parent's choice, which may hold a password. */
  proxy: z.strictObject({ HTTPS_PROXY: z.string(), NO_PROXY: z.string() }).optional(),
});

async function main(): Promise<void> {
  if (process.argv[2] === 'keys') return manageKeys(process.argv.slice(3));
  if (process.argv[2] === 'sync') return syncNetBox(process.argv.slice(3));
  const flags = readFlags();
  if (flags.help === true) {
    process.stdout.write(usage);
    return;
  }
  if (flags.version === true) {
    process.stdout.write(`${productVersion}\n`);
    return;
  }
  const plan = flags.embedded === true ? await planFromInput(flags) : planFromFile(flags);
  await run(plan, flags.embedded === true);
}

/** `aggregator keys …`: beside a running aggregator, over the same store. */
async function manageKeys(args: readonly string[]): Promise<void> {
  const command = readKeysCommand(args);
  if (command === null) {
    process.stdout.write(keysUsage);
    return;
  }
  const { store } = parseConfigText(readConfigFile(command.config));
  // Only the store is opened, so the other secrets of the configuration need not be in the environment.
  const config = resolveConfig(parseConfig({ clusters: [], store }), process.env);
  if (config.store === null)
    throw new StartError(
      `${command.config} has no store, and keys are kept in one. Add store.sqlite or store.postgres.`,
    );
  const warn = (text: string): void => void process.stderr.write(`aggregator: ${text}\n`);
  process.stdout.write(
    await withStore(config, config.store, (opened) => command.run(opened, opened.clock.now(), warn)),
  );
}

/** Opens the store for a command that runs beside the server. */
async function withStore<T>(
  config: ResolvedConfig,
  place: ResolvedStore,
  use: (store: Store) => Promise<T>,
): Promise<T> {
  const secrets = secretsOf(config);
  const logger = createJsonLogger({
    clock: systemClock,
    minimum: 'warn',
    secrets,
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
  const store = await explained(() => openStore(place, { clock: systemClock, logger, secrets }));
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}

/** With what NetBox's plugin has registered, where it may bring credentials. */
async function readSyncConfig(file: string): Promise<ResolvedConfig> {
  const config = resolveConfig(parseConfigText(readConfigFile(file)), process.env);
  if (config.store === null || config.pluginEncryptionKey === null) return config;
  const vault = new CredentialVault(config.pluginEncryptionKey);
  try {
    return await withStore(config, config.store, (store) => withRegistered(config, store.plugin, vault));
  } catch (error) {
    throw error instanceof RegistrationRefusal
      ? new StartError(`${file} names no netbox. ${error.message}`)
      : error;
  }
}

/** `aggregator sync …`: brings NetBox up to date once, and ends. */
async function syncNetBox(args: readonly string[]): Promise<void> {
  const wanted = readSyncArguments(args);
  if (wanted === null) {
    process.stdout.write(syncUsage);
    return;
  }
  const config = await readSyncConfig(wanted.config);
  const logger = createJsonLogger({
    clock: systemClock,
    minimum: 'error',
    secrets: secretsOf(config),
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
  const progress = showProgress((text) => process.stderr.write(text), process.stderr.isTTY);
  try {
    const report = await runSync(wanted, { config, clock: systemClock, logger, onProgress: progress.show });
    progress.end();
    const text = wanted.isJson ? JSON.stringify(report) : reportLines(report).join('\n');
    await new Promise((resolve) => process.stdout.write(`${text}\n`, resolve));
    process.exit(exitCodeOf(report));
  } catch (error) {
    progress.end();
    if (!(error instanceof SyncFailure)) throw error;
    process.stderr.write(`aggregator: ${error.message}\n`);
    process.exit(error.exitCode);
  }
}

type Flags = ReturnType<typeof readFlags>;

function readFlags() {
  try {
    return parseArgs({
      options: {
        config: { type: 'string' },
        port: { type: 'string' },
        host: { type: 'string' },
        'public-url': { type: 'string' },
        'allowed-host': { type: 'string', multiple: true },
        'log-level': { type: 'string' },
        embedded: { type: 'boolean' },
        help: { type: 'boolean' },
        version: { type: 'boolean' },
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : 'unreadable arguments');
  }
}

function planFromFile(flags: Flags): StartPlan {
  if (flags.config === undefined) throw new UsageError('--config FILE is required');
  const config = parseConfigText(readConfigFile(flags.config));
  return {
    config: resolveConfig(withNames(config, flags), process.env),
    host: flags.host ?? '127.0.0.1',
    port: readPort(flags.port),
    logLevel: readLogLevel(flags),
  };
}

/** What the command line says about names goes before the file. */
function withNames(config: AggregatorConfig, flags: Flags): AggregatorConfig {
  const named = {
    publicUrl: flags['public-url'] ?? config.publicUrl,
    allowedHosts: [...config.allowedHosts, ...(flags['allowed-host'] ?? [])],
  };
  const parsed = siteConfigSchema.safeParse(named);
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
    throw new StartError(`--config: cannot read ${file} (${codeOf(error)})`);
  }
}

/** The parent hands over credentials on standard input, because arguments and environment are visible to others. */
async function planFromInput(flags: Flags): Promise<StartPlan> {
  if (flags.config !== undefined || flags.port !== undefined || flags.host !== undefined) {
    throw new UsageError('--embedded takes no --config, --port or --host');
  }
  let value: unknown;
  try {
    value = JSON.parse(await firstInputLine());
  } catch (error) {
    // The parser's own message quotes the text, which holds secrets.
    if (error instanceof StartError) throw error;
    throw new StartError('standard input: the first line is not JSON');
  }
  const input = embeddedInputSchema.safeParse(value);
  if (!input.success) {
    throw new StartError(
      'standard input: expected {"config": {...}, "apiKey": "at least 32 characters", "actor"?, "permissions"?}',
    );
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
      else if (text.length > maxInputLength)
        reject(new StartError('standard input: the first line is too long'));
    });
    process.stdin.once('end', () => reject(new StartError('standard input closed before the first line')));
    process.stdin.once('error', () => reject(new StartError('standard input cannot be read')));
  });
}

function readPort(text: string | undefined): number {
  if (text === undefined) return defaultPort;
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (!(port <= 65_535)) throw new UsageError('--port: expected a number from 0 to 65535');
  return port;
}

function readLogLevel(flags: Flags): LogLevel {
  const text = flags['log-level'] ?? 'info';
  const level = logLevels.find((candidate) => candidate === text);
  if (level === undefined) throw new UsageError(`--log-level: expected one of ${logLevels.join(', ')}`);
  return level;
}

async function run(plan: StartPlan, isEmbedded: boolean): Promise<void> {
  // Left alone, a large heap doubles before it is looked through for what nobody needs any more.
  setFlagsFromString('--heap-growing-percent=50');
  // V8 would soon put all rows of Proxmox where long-lived objects are, because some of them stay, and look through all memory every few
  // seconds to find the others.
  setFlagsFromString('--no-allocation-site-pretenuring');
  const { config } = plan;
  const secrets = secretsOf(config);
  const logger = createJsonLogger({
    clock: systemClock,
    minimum: plan.logLevel,
    secrets,
    writeLine: (line) => process.stderr.write(`${line}\n`),
  });
  endOnDefects(logger);
  const isLoopback = isLoopbackHost(plan.host);
  const names = siteNamesOf(plan.host, isLoopback, config.publicUrl, config.allowedHosts);
  const aggregator = await explained(() =>
    openAggregator({
      config,
      secrets,
      clock: systemClock,
      logger,
      random: Math.random,
      allowedHosts: names.hosts,
      publicOrigin: names.publicOrigin,
      // As systemd names them; with PrivateTmp nobody else finds what lies in /tmp.
      ownFolder: (process.env.STATE_DIRECTORY ?? process.env.RUNTIME_DIRECTORY)?.split(':')[0],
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
    let isAlone = false;
    // A window that is closed or loaded anew has not taken back what it had begun.
    const finish = (): void => {
      if (isAlone) return;
      isAlone = true;
      setTimeout(() => stop('runs took too long'), finishWithinMs).unref();
      void aggregator.runsEnded().then(() => stop('standard input closed'));
    };
    for (const event of ['end', 'close', 'error']) process.stdin.on(event, finish);
    if (process.stdin.readableEnded || process.stdin.destroyed) return finish();
  }

  try {
    await aggregator.app.listen({ host: plan.host, port: plan.port });
  } catch (error) {
    await aggregator.dispose();
    throw new StartError(
      `cannot listen on ${plan.host} port ${plan.port} (${codeOf(error)}). Choose another with --port or --host.`,
    );
  }
  const url = urlOf(aggregator.app.server.address() as AddressInfo);
  if (!isLoopback) {
    logger.warn('listening beyond this machine in plain HTTP: put a TLS proxy in front', { host: plan.host });
  }
  if (config.apiKeys.length === 0 && aggregator.writeSide?.ring.isConfigured !== true)
    logger.warn('there is no API key: every request will be refused');
  logger.info('ready', { url, clusters: config.clusters.map(({ name }) => name) });
  process.stdout.write(`${JSON.stringify({ ready: true, url })}\n`);
}

/** A store that cannot be used is the asker's to mend. */
async function explained<T>(open: () => Promise<T>): Promise<T> {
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

/** An address that can be opened: a wildcard is not one. */
function urlOf({ address, family, port }: AddressInfo): string {
  const host = address === '0.0.0.0' ? '127.0.0.1' : address === '::' ? '::1' : address;
  return family === 'IPv6' ? `http://[${host}]:${port}` : `http://${host}:${port}`;
}

/** Node's own report of an uncaught error would print it unredacted. */
function endOnDefects(logger: Logger): void {
  const end = (error: unknown): void => {
    logger.error('ended by an unexpected error', {
      cause: error instanceof Error ? error.message : String(error),
      stack: error instanceof Error ? error.stack : undefined,
    });
    process.exit(1);
  };
  process.on('uncaughtException', end);
  process.on('unhandledRejection', end);
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
}

// A parent that is gone no longer reads; that is no reason to fail while stopping.
process.stdout.on('error', () => undefined);
process.stderr.on('error', () => undefined);

main().catch((error: unknown) => {
  const isUsage =
    error instanceof UsageError || error instanceof KeysUsageError || error instanceof SyncUsageError;
  const isExplained = isUsage || error instanceof StartError || error instanceof KeyRefusal;
  const lines =
    error instanceof ConfigError
      ? error.findings.map((finding) => `config: ${finding}`)
      : [isExplained ? error.message : 'unexpected error at start'];
  process.stderr.write(lines.map((line) => `aggregator: ${line}\n`).join(''));
  if (isUsage) process.stderr.write('Try --help.\n');
  process.exit(isExplained || error instanceof ConfigError ? 2 : 1);
});
