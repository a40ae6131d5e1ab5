import { isUnsupportedRoute } from '../../client/apiCaller.ts';
import { queryRoutes } from '../../contract/fleet/queryRoutes.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { cliHelpMessages } from '../cliHelpMessages.ts';
import { cliMessages } from '../cliMessages.ts';
import {
  CommandError,
  collect,
  createCommand,
  parseOptions,
  printJson,
  printLines,
  UsageError,
} from '../commandLine.ts';
import { loadConfig } from '../configFile.ts';
import { describeError } from '../describeError.ts';
import { parseWholeList, readAlarms } from '../readAlarms.ts';
import { withServer } from '../serverConnection.ts';
import { addServerOptions, type ServerOptions } from '../serverOptions.ts';
import {
  exitCodeByState,
  type FleetData,
  type FleetStatus,
  toFleetStatus,
  unknownStatus,
} from './fleetStatus.ts';
import { readDirectly } from './readDirectly.ts';
import { statusLines } from './statusLines.ts';
import { statusMessages } from './statusMessages.ts';

/** The `status` command, which is also a Nagios plugin. */

interface StatusOptions extends ServerOptions {
  readonly config?: string;
  readonly cluster?: readonly string[];
  readonly timeout?: string;
}

const defaultTimeoutSeconds = 30;

/** Runs `aggregator status …`. Every failure, even a wrong argument, is reported as UNKNOWN on standard output. */
export async function runStatusCommand(args: readonly string[]): Promise<number> {
  let status: FleetStatus;
  try {
    const options = parseStatusOptions(args);
    if (options === null) return exitCodeByState.ok;
    status = toFleetStatus(await readWithTimeout(options), options.cluster ?? []);
  } catch (error) {
    status = unknownStatus(describeError(error).lines.join(' '));
  }
  if (args.includes('--json')) printJson(status);
  else printLines(statusLines(status));
  return exitCodeByState[status.state];
}

function parseStatusOptions(args: readonly string[]): StatusOptions | null {
  const command = addServerOptions(createCommand('proxbox-aggregator status', statusMessages.description()))
    .usage('(--url URL | --config FILE) [options]')
    .option('--config <FILE>', statusMessages.configOption())
    .option('--cluster <NAME>', statusMessages.clusterOption(), collect)
    .option('--timeout <SECONDS>', statusMessages.timeoutOption({ seconds: defaultTimeoutSeconds }))
    .option('--json', cliHelpMessages.json())
    .addHelpText('after', `\n${statusMessages.exitCodes()}`);
  return parseOptions<StatusOptions>(command, args);
}

async function readWithTimeout(options: StatusOptions): Promise<FleetData> {
  const { timeout = String(defaultTimeoutSeconds) } = options;
  const seconds = /^\d{1,6}$/.test(timeout) ? Number(timeout) : 0;
  if (seconds < 1) throw new UsageError(cliMessages.invalidTimeout());
  let timer: NodeJS.Timeout | undefined;
  const timeoutPromise = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(new CommandError(statusMessages.timedOut({ seconds }))), seconds * 1000);
  });
  return Promise.race([read(options, seconds * 1000), timeoutPromise]).finally(() => clearTimeout(timer));
}

async function read(options: StatusOptions, timeoutMs: number): Promise<FleetData> {
  const { url, config: file, cluster: names = [] } = options;
  if (url === undefined && file !== undefined) {
    const config = loadConfig(file);
    const clusters = config.clusters.filter(({ name }) => names.length === 0 || names.includes(name));
    return readDirectly({ ...config, clusters }, timeoutMs);
  }
  if ((url ?? options.server ?? process.env.PROXBOX_URL) === undefined || file !== undefined)
    throw new UsageError(statusMessages.sourceRequired());
  return readFromServer(options, timeoutMs);
}

/** Reads the fleet and its alarms from a running aggregator. @throws CommandError or UsageError */
function readFromServer(options: ServerOptions, timeoutMs: number): Promise<FleetData> {
  return withServer(options, async (server) => {
    const alarms = await readAlarms(server, timeoutMs).catch((error: unknown) => {
      throw isUnsupportedRoute(error)
        ? new CommandError(statusMessages.notSupported({ server: server.origin }))
        : error;
    });
    // Aggregators before 0.4.0 have no summaries.
    const summary = await server.call(queryRoutes.summary, { timeoutMs }).catch((error: unknown) => {
      if (!isUnsupportedRoute(error)) throw error;
    });
    const fleet = await server.callText(routes.fleet, { timeoutMs });
    return {
      ...parseWholeList(server, routes.fleet.reply, fleet, 'clusters'),
      alarms,
      summaries: summary?.clusters,
      unwatchedClusters: summary?.unwatchedClusters,
    };
  });
}
