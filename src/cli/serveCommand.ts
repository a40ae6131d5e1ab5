import { type AddressInfo, isIPv4 } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { type ResolvedConfig, secretsOf } from '../aggregator/config/config.ts';
import type { ReloadResult } from '../aggregator/config/configReload.ts';
import { openAggregator } from '../aggregator/openAggregator.ts';
import { createHostPolicy, type HostPolicy } from '../aggregator/serve/access/sameSite.ts';
import { type LogLevel, logLevels } from '../aggregator/serve/jsonLogger.ts';
import { systemClock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { type AggregatorConfig, hostConfigSchema } from '../contract/config/aggregatorConfig.ts';
import { requireCaFiles } from './caFiles.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError, codeOf, UsageError } from './commandLine.ts';
import { loadConfig, readConfigFile } from './configFile.ts';
import { defaultHost, defaultPort } from './defaultListener.ts';
import { describeError } from './describeError.ts';
import { readEmbeddedInput, type Sharing } from './embeddedInput.ts';
import { endProcess } from './endProcess.ts';
import { readServeArguments, type ServeOptions } from './serveArguments.ts';
import { writeServiceAddress } from './service/serviceAddress.ts';
import { SharedAggregatorHost } from './sharedAggregatorHost.ts';
import { createCliLogger } from './withStore.ts';

/** The default command, which starts the server. */

interface StartOptions {
  readonly isDemo?: boolean;
  readonly sharing?: Sharing | undefined;
  readonly config: ResolvedConfig;
  /** Reads the configuration again. `null` if it did not come from a file. */
  readonly readConfig: (() => ResolvedConfig) | null;
  readonly host: string;
  readonly port: number;
  readonly logLevel: LogLevel;
}

/** If shutdown takes longer than this, the process exits anyway. */
const shutdownTimeoutMs = 3_000;

/** How long an embedded aggregator keeps working on active runs after its parent has exited, in milliseconds. */
const activeRunsTimeoutMs = 30 * 60_000;

/** Starts the server, and resolves when it is ready. It runs until the process gets a signal. */
export async function serve(args: readonly string[]): Promise<void> {
  const flags = readServeArguments(args);
  if (flags === null) return;
  const startOptions = flags.embedded === true ? await optionsFromStdin(flags) : optionsFromFile(flags);
  await run(startOptions, flags.embedded === true);
}

function optionsFromFile(flags: ServeOptions): StartOptions {
  const file = flags.config;
  if (file === undefined) throw new UsageError(cliMessages.configRequired());
  const readConfig = (): ResolvedConfig => loadConfig(file, withHostNames(readConfigFile(file), flags));
  const config = readConfig();
  return {
    config,
    readConfig: () => {
      const next = readConfig();
      requireCaFiles(next);
      return next;
    },
    host: flags.host ?? config.listen.host ?? defaultHost,
    port: flags.port === undefined ? (config.listen.port ?? defaultPort) : readPort(flags.port),
    logLevel: readLogLevel(flags),
  };
}

/** Applies the host name options, which take precedence over the file. */
function withHostNames(config: AggregatorConfig, flags: ServeOptions): AggregatorConfig {
  const hostNames = {
    publicUrl: flags.publicUrl ?? config.publicUrl,
    allowedHosts: [...config.allowedHosts, ...(flags.allowedHost ?? [])],
  };
  const parsed = hostConfigSchema.safeParse(hostNames);
  if (parsed.success) return { ...config, ...parsed.data };
  const [issue] = parsed.error.issues;
  throw new UsageError(
    `${issue?.path[0] === 'publicUrl' ? '--public-url' : '--allowed-host'}: ${issue?.message}`,
  );
}

async function optionsFromStdin(flags: ServeOptions): Promise<StartOptions> {
  if (flags.config !== undefined || flags.port !== undefined || flags.host !== undefined)
    throw new UsageError(cliMessages.embeddedConflict());
  return {
    ...(await readEmbeddedInput()),
    readConfig: null,
    host: '127.0.0.1',
    port: 0,
    logLevel: readLogLevel(flags),
  };
}

function readPort(text: string): number {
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

async function run(startOptions: StartOptions, isEmbedded: boolean): Promise<void> {
  // By default, a heap doubles before the next full garbage collection. Slower growth saves memory and costs CPU
  // time, which pays off only for the heap of a very large fleet.
  const growthPercent = Math.min(50, Math.max(15, Math.round(1_500 / startOptions.config.clusters.length)));
  setFlagsFromString(`--heap-growing-percent=${growthPercent}`);
  // Some Proxmox rows are long-lived, so V8 would allocate all of them in the old generation and then need a full
  // garbage collection every few seconds.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Optimizing undici's HTTP parser, which is WebAssembly, is expensive, and the parser reads little but headers.
  setFlagsFromString('--no-wasm-tier-up --no-wasm-dynamic-tiering');
  const { config, readConfig, sharing } = startOptions;
  const secrets = secretsOf(config);
  let host: SharedAggregatorHost | undefined;
  const logger = createCliLogger(secrets, startOptions.logLevel, (line) => host?.log(line) === true);
  exitOnUncaughtErrors(logger);
  const isLoopback = isLoopbackHost(startOptions.host);
  const hostPolicyOf = ({ publicUrl, allowedHosts }: ResolvedConfig): HostPolicy =>
    createHostPolicy(startOptions.host, isLoopback, publicUrl, allowedHosts);
  const hostPolicy = hostPolicyOf(config);
  const aggregatorPromise = openAggregator({
    config,
    secrets,
    clock: systemClock,
    logger,
    random: Math.random,
    allowedHosts: hostPolicy.hosts,
    publicOrigin: hostPolicy.publicOrigin,
    hostPolicyOf,
    isDemo: startOptions.isDemo,
    isServer: readConfig !== null,
    // The directories that systemd provides. With PrivateTmp, other processes cannot see files in /tmp.
    stateFolder: (process.env.STATE_DIRECTORY ?? process.env.RUNTIME_DIRECTORY)?.split(':')[0],
  });
  // Without a handler, a SIGHUP during a long database migration would end the process.
  if (readConfig !== null) reloadOnSignal(async () => (await aggregatorPromise).reload(readConfig()), logger);
  const aggregator = await aggregatorPromise;

  let isStopping = false;
  const stop = (reason: string): void => {
    if (isStopping) return;
    isStopping = true;
    logger.info('stopping', { reason });
    host?.close();
    setTimeout(() => process.exit(1), shutdownTimeoutMs).unref();
    void aggregator.dispose().then(
      () => endProcess(0),
      () => endProcess(1),
    );
  };
  process.on('SIGINT', () => stop('SIGINT'));
  process.on('SIGTERM', () => stop('SIGTERM'));
  if (sharing !== undefined) {
    host = new SharedAggregatorHost({
      aggregator,
      sharing,
      clock: systemClock,
      logger,
      activeRunsTimeoutMs,
      stop,
    });
    await host.listen();
    logger.info('ready', { pid: process.pid, clusters: config.clusters.map(({ name }) => name) });
    process.stdout.write(`${JSON.stringify({ ready: true })}\n`);
    onInputClosed(() => host?.releaseStarter());
    return;
  }
  if (isEmbedded) {
    // Closing or reloading the editor window does not cancel the runs that it started.
    const isClosed = onInputClosed(() => {
      setTimeout(() => stop('active runs did not finish in time'), activeRunsTimeoutMs).unref();
      void aggregator.waitForRuns().then(() => stop('standard input closed'));
    });
    if (isClosed) return;
  }

  try {
    await aggregator.app.listen({ host: startOptions.host, port: startOptions.port });
  } catch (error) {
    await aggregator.dispose();
    throw new CommandError(
      cliMessages.cannotListen({ host: startOptions.host, port: startOptions.port, code: codeOf(error) }),
    );
  }
  const url = urlOf(aggregator.app.server.address() as AddressInfo, config.servesTls ? 'https' : 'http');
  if (!isLoopback && !config.servesTls) {
    logger.warn('serving plain HTTP on a network address; configure tls or use a TLS reverse proxy', {
      host: startOptions.host,
    });
  }
  if (
    config.oidc === null &&
    config.apiKeys.length === 0 &&
    aggregator.writeServices?.keyRing.isConfigured !== true
  )
    logger.warn('no API key is configured, so every request will be rejected');
  logger.info('ready', { url, clusters: config.clusters.map(({ name }) => name) });
  if (!isEmbedded) writeServiceAddress(url, config, logger);
  process.stdout.write(`${JSON.stringify({ ready: true, url })}\n`);
}

/** Calls the listener once, when standard input has closed. Returns whether it is closed already. */
function onInputClosed(listener: () => void): boolean {
  const isClosed = process.stdin.readableEnded || process.stdin.destroyed;
  void new Promise<unknown>((resolve) => {
    for (const event of ['end', 'close', 'error']) process.stdin.on(event, resolve);
    if (isClosed) resolve(null);
  }).then(listener);
  return isClosed;
}

function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}

/** Returns a URL that a client can open, replacing a wildcard address with loopback. */
function urlOf({ address, family, port }: AddressInfo, scheme: string): string {
  const host = address === '0.0.0.0' ? '127.0.0.1' : address === '::' ? '::1' : address;
  return family === 'IPv6' ? `${scheme}://[${host}]:${port}` : `${scheme}://${host}:${port}`;
}

/** Logs uncaught errors and exits. Node's default handler would print them without redaction. */
function exitOnUncaughtErrors(logger: Logger): void {
  const logAndExit = (error: unknown): void => {
    logger.error('exiting because of an unexpected error', {
      cause: error instanceof Error ? error.message : String(error),
      stack: error instanceof Error ? error.stack : undefined,
    });
    process.exit(1);
  };
  process.on('uncaughtException', logAndExit);
  process.on('unhandledRejection', logAndExit);
}

/**
 * Reloads the configuration on SIGHUP, and logs the outcome. Reloads run one at a time.
 *
 * @param reload reads and applies the configuration. If it throws, the old configuration is still active.
 */
function reloadOnSignal(reload: () => Promise<ReloadResult>, logger: Logger): void {
  const reloadAndLog = async (): Promise<void> => {
    try {
      const { changed, restartRequired } = await reload();
      if (restartRequired.length > 0)
        logger.warn('some changed settings will take effect only after a restart', {
          settings: restartRequired,
        });
      logger.info('reloaded the configuration', { changed, restartRequired });
    } catch (error) {
      logger.error('could not reload the configuration; keeping the previous one', {
        problems: describeError(error).lines,
      });
    }
  };
  let queue = Promise.resolve();
  process.on('SIGHUP', () => {
    queue = queue.then(reloadAndLog);
  });
}
