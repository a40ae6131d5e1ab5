import { productVersion } from '../../base/productVersion.ts';
import { redactText } from '../../base/redact.ts';
import { joinSentences } from '../../base/text.ts';
import { UserFacingError } from '../../ui/host/userFacingError.ts';
import { cliHelpMessages } from '../cliHelpMessages.ts';
import { cliMessages } from '../cliMessages.ts';
import {
  CommandError,
  createCommand,
  parseOptions,
  printNotes,
  UnknownAnswerError,
  UsageError,
} from '../commandLine.ts';
import { exitCodes } from '../exitCodes.ts';
import { manualPath } from '../manualPath.ts';
import { addServerOptions } from '../serverOptions.ts';
import { operatorCommands } from './commandTable.ts';
import { operatorMessages as messages } from './common/operatorMessages.ts';
import { suggestion } from './common/suggestion.ts';
import { commandSections, frontPageLines } from './help/overviewHelp.ts';

/** The commands that accept a redundant `list`, as users of other tools expect. */
const listNames: ReadonlySet<string> = new Set([
  'servers',
  'clusters',
  'nodes',
  'storages',
  'guests',
  'snapshots',
  'backups',
  'backup-servers',
  'runs',
  'alarms',
  'attention',
  'silences',
  'approvals',
]);

/** Runs a command of `proxbox`, reports its errors, and returns the exit code. */
export async function runOperatorCommandLine(args: readonly string[]): Promise<number> {
  // The options that the commands share may precede the command's name.
  const position = args.findIndex(
    (arg, index) =>
      !arg.startsWith('-') &&
      !/^--(server|url|key-file|ca-file|fingerprint|cluster)$/.test(args[index - 1] ?? ''),
  );
  const name = args[position];
  try {
    if (name === undefined) return showHelp(args);
    if (name === 'help' && args[position + 1] === 'all') return showHelp(['--help']);
    if (name === 'help') return await runOperatorCommandLine([...args.toSpliced(position, 1), '--help']);
    const entry = operatorCommands.get(name);
    if (entry === undefined)
      throw new UsageError(
        joinSentences(messages.unknownCommand({ name }), suggestion(name, operatorCommands.keys())),
      );
    const command = await entry.load();
    const hasListVerb = listNames.has(name) && args[position + 1] === 'list';
    return await command.run(args.toSpliced(position, hasListVerb ? 2 : 1), entry);
  } catch (error) {
    const isExpected =
      error instanceof UsageError || error instanceof CommandError || error instanceof UserFacingError;
    printNotes(
      `proxbox: ${isExpected ? error.message : cliMessages.unexpectedError({ cause: redactText(String(error)) })}`,
    );
    if (error instanceof UsageError) printNotes(cliMessages.tryHelp());
    if (error instanceof UnknownAnswerError) return exitCodes.unknown;
    return isExpected ? exitCodes.failed : exitCodes.unexpected;
  }
}

function showHelp(args: readonly string[]): number {
  const program = addServerOptions(createCommand('proxbox', messages.description()))
    .usage('COMMAND [options]')
    .version(productVersion, '--version')
    .addHelpText(
      'after',
      `${commandSections()}\n\n${messages.overviewExamples()}\n\n${messages.exitCodes()}\n\n${cliHelpMessages.manual({ file: manualPath() })}`,
    );
  if (parseOptions(program, args) === null) return exitCodes.ok;
  printNotes(...frontPageLines());
  return exitCodes.failed;
}
