import type { Command } from 'commander';
import { toSentence } from '../../../base/text.ts';
import { ServerRejectionError } from '../../../client/apiCaller.ts';
import type { RiskOptions } from '../../acceptRisk.ts';
import { cliHelpMessages } from '../../cliHelpMessages.ts';
import { CommandError, collect, createCommand, parseOptions, UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { type ServerConnection, withServer } from '../../serverConnection.ts';
import { addServerOptions, type ServerOptions } from '../../serverOptions.ts';
import { examples } from './examples.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** The name and summary that the command table gives a command. */
export interface CommandHeading {
  readonly name: string;
  readonly summary: string;
}

/** A command of `proxbox`. */
export interface OperatorCommand {
  /** Declares its arguments, for the parser, the help and shell completion. */
  declare(heading: CommandHeading): Command;
  /** The fixed values of its first argument. */
  readonly actions?: readonly string[];
  run(args: readonly string[], heading: CommandHeading): Promise<number>;
}

/** A command as the help lists it. Its code, and the schemas that it needs, are loaded only when it runs. */
export interface CommandEntry extends CommandHeading {
  load(): Promise<OperatorCommand>;
}

export interface CommonOptions extends ServerOptions, RiskOptions {
  readonly json?: true;
  readonly cluster?: string;
  readonly yes?: true;
  readonly dryRun?: true;
  readonly asRoot?: true;
  /** The typed confirmations of the requests to finish at once. */
  readonly selfApprove?: readonly string[];
}

/** Creates a command whose help ends with its examples. */
export function createOperatorCommand({ name, summary }: CommandHeading): Command {
  const lines = examples[name]?.map((args) => `  proxbox ${name} ${args}`.trimEnd());
  const command = createCommand(`proxbox ${name}`, toSentence(summary));
  return lines === undefined
    ? command
    : command.addHelpText('after', ['', messages.examplesHeading(), ...lines].join('\n'));
}

/** Defines a command that calls an aggregator. `run` returns the exit code. */
export function defineCommand<Options extends object = object>(
  configure: (command: Command) => Command,
  run: (
    server: ServerConnection,
    args: readonly string[],
    options: Options & CommonOptions,
  ) => Promise<number>,
): OperatorCommand {
  const declare = (heading: CommandHeading): Command =>
    addServerOptions(configure(createOperatorCommand(heading))).option('--json', cliHelpMessages.json());
  return {
    declare,
    async run(args, heading) {
      const command = declare(heading);
      const options = parseOptions<Options & CommonOptions>(command, args);
      if (options === null) return exitCodes.ok;
      // An unset shell variable must not widen the selection.
      if (args.includes('') || Object.values(options).includes(''))
        throw new UsageError(messages.emptyArgument());
      return withServer(options, (server) =>
        runWithRights(server, heading.name, options, () => run(server, command.args, options)),
      );
    },
  };
}

/** Runs a command. If it fails and lacks rights, it names all of them, and can start again once they are granted. */
async function runWithRights(
  server: ServerConnection,
  name: string,
  options: CommonOptions,
  run: () => Promise<number>,
): Promise<number> {
  for (;;) {
    const result = run();
    const code = await result.catch((error: unknown) => {
      if (error instanceof ServerRejectionError || error instanceof CommandError) return exitCodes.failed;
      throw error;
    });
    if (code === exitCodes.ok || options.asRoot) return result;
    const { offerMissingRights } = await import('./missingRights.ts');
    if (!(await offerMissingRights(server, name, options, code === exitCodes.incomplete).catch(() => false)))
      return result;
  }
}

/** Adds `--cluster`. */
export function withCluster(command: Command): Command {
  return command.option('--cluster <KEY>', messages.clusterOption());
}

/** Adds `--yes`. */
export function withYes(command: Command): Command {
  return command.option('--yes', messages.yesOption());
}

/** Adds `--self-approve` to a command that can create a request. */
export function withSelfApprove(command: Command): Command {
  return command.option('--self-approve <NAME>', messages.selfApproveOption(), collect);
}

/** Adds `--dry-run`, `--cluster` and `--yes`. */
export function withRunOptions(command: Command): Command {
  return withYes(withCluster(command.option('--dry-run', messages.previewOption())));
}

/** Parses an ID. @throws UsageError */
export function parseId(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new UsageError(messages.invalidId({ text }));
  return Number(text);
}
