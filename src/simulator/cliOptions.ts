import { Command, CommanderError } from 'commander';
import * as z from 'zod';
import { productVersion } from '../base/productVersion.ts';
import { scenarioIds } from './scenario/scenario.ts';
import type { SimulatorOptions } from './simulator.ts';
import { simulatorCliMessages } from './simulatorCliMessages.ts';
import { releaseNames } from './world/release.ts';

/** The validated command-line options of the simulator. */
export interface CliOptions {
  readonly simulator: SimulatorOptions;
  /** Whether to exit when standard input closes. */
  readonly exitWithParent: boolean;
}

const port = z.coerce.number().int().min(0).max(65_535);
const count = z.coerce.number().int().min(0);
const schema = z.strictObject({
  port: port.exactOptional(),
  adminPort: port.exactOptional(),
  clusters: z
    .union([
      z.string().regex(/^\d+$/).transform(Number).pipe(z.number().int().min(1).max(200)),
      z
        .string()
        .transform((text) => text.split(','))
        .pipe(z.array(z.string().regex(/^[A-Za-z][A-Za-z0-9-]*$/)).min(1)),
    ])
    .exactOptional(),
  nodes: count.min(1).max(250).exactOptional(),
  guests: count.max(100_000).exactOptional(),
  ha: count.max(100_000).exactOptional(),
  releases: z
    .string()
    .transform((text) => text.split(','))
    .pipe(z.array(z.enum(releaseNames)).min(1))
    .exactOptional(),
  listenersPerCluster: count.min(1).max(32).exactOptional(),
  ownAddresses: z.boolean().default(false),
  latencyMs: count.max(600_000).exactOptional(),
  unauthorizedDelayMs: count.max(600_000).exactOptional(),
  seed: z.coerce.number().int().exactOptional(),
  speed: z.coerce.number().positive().max(1000).exactOptional(),
  healthy: z.boolean().exactOptional(),
  backupServers: z.boolean().exactOptional(),
  past: z.boolean().exactOptional(),
  calm: z.boolean().default(false),
  scenario: z.enum(scenarioIds).exactOptional(),
  hostileNames: z.boolean().exactOptional(),
  http: z.boolean().exactOptional(),
  exitWithParent: z.boolean().default(false),
});

/** Parses the command line. Returns `null` if the help or the version was printed. Throws an error that names an invalid option. */
export function parseCliOptions(argv: readonly string[]): CliOptions | null {
  const command = createCommand();
  try {
    command.parse(argv, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return null;
    throw new Error(error.message.replace(/^error: /, '').replaceAll('\n', ' '));
  }
  const parsed = schema.safeParse(command.opts());
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    const option = command.options.find((candidate) => candidate.attributeName() === issue?.path[0]);
    throw new Error(`${option?.long}: ${issue?.message}`);
  }
  const { exitWithParent, ownAddresses: perNodeAddresses, calm: noActivity, ...options } = parsed.data;
  return { simulator: { ...options, perNodeAddresses, noActivity }, exitWithParent };
}

function createCommand(): Command {
  const help = simulatorCliMessages;
  return new Command('proxbox-simulator')
    .description(help.description())
    .option('--port <N>', help.port())
    .option('--admin-port <N>', help.adminPort())
    .option('--clusters <N|NAMES>', help.clusters())
    .option('--nodes <N>', help.nodes())
    .option('--guests <N>', help.guests())
    .option('--ha <N>', help.ha())
    .option('--releases <LIST>', help.releases())
    .option('--listeners-per-cluster <N>', help.listenersPerCluster())
    .option('--own-addresses', help.perNodeAddresses())
    .option('--latency-ms <N>', help.latencyMs())
    .option('--unauthorized-delay-ms <N>', help.unauthorizedDelayMs())
    .option('--seed <N>', help.seed())
    .option('--speed <FACTOR>', help.speed())
    .option('--healthy', help.healthy())
    .option('--backup-servers', help.backupServers())
    .option('--past', help.past())
    .option('--calm', help.noActivity())
    .option('--scenario <NAME>', help.scenario({ scenarios: scenarioIds.join(', ') }))
    .option('--hostile-names', help.hostileNames())
    .option('--http', help.http())
    .option('--exit-with-parent', help.exitWithParent())
    .version(productVersion, '--version', help.version())
    .helpOption('--help', help.help())
    .configureHelp({ helpWidth: 100 })
    .configureOutput({ outputError: () => undefined })
    .exitOverride();
}
