import { logLevels } from '../aggregator/serve/jsonLogger.ts';
import { productVersion } from '../base/productVersion.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { collect, createCommand, helpSection, parseOptions } from './commandLine.ts';
import { subcommands } from './commands.ts';
import { defaultHost, defaultPort } from './defaultListener.ts';
import { manualPath } from './manualPath.ts';

/** Parses the arguments of the default command, which starts the server. */

/** The options of the aggregator's default command, which starts the server. The values are not validated yet. */
export interface ServeOptions {
  readonly config?: string;
  readonly port?: string;
  readonly host?: string;
  readonly publicUrl?: string;
  readonly allowedHost?: readonly string[];
  readonly logLevel?: string;
  readonly embedded?: true;
}

/**
 * Parses the arguments of the default command. Returns `null` if the help or the version was printed.
 *
 * @throws UsageError
 */
export function readServeArguments(args: readonly string[]): ServeOptions | null {
  const help = cliHelpMessages;
  const command = createCommand('proxbox-aggregator', help.serve())
    .usage('--config FILE [options]')
    .option('--config <FILE>', help.config())
    .option('--port <N>', help.port({ port: defaultPort }))
    .option('--host <HOST>', help.host({ host: defaultHost }))
    .option('--public-url <URL>', help.publicUrl())
    .option('--allowed-host <HOST>', help.allowedHost(), collect)
    .option('--log-level <LEVEL>', help.logLevel({ levels: logLevels.join(', ') }))
    .option('--embedded', help.embedded())
    .version(productVersion, '--version', help.version())
    .addHelpText(
      'after',
      helpSection(
        help.commandsHeading(),
        Object.fromEntries([...subcommands].map(([name, { summary }]) => [name, summary()])),
      ),
    )
    .addHelpText('after', `\n${help.serveOutput({ example: '{"ready":true,"url":"http://..."}' })}`)
    .addHelpText('after', `\n${help.manual({ file: manualPath() })}`);
  return parseOptions<ServeOptions>(command, args);
}
