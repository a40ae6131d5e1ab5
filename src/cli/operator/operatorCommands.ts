import { productVersion } from '../../base/productVersion.ts';
import { redactText } from '../../base/redact.ts';
import { joinSentences } from '../../base/text.ts';
import { UserFacingError } from '../../ui/host/userFacingError.ts';
import { cliMessages } from '../cliMessages.ts';
import {
  CommandError,
  createCommand,
  helpSection,
  parseOptions,
  printNotes,
  UnknownAnswerError,
  UsageError,
} from '../commandLine.ts';
import { exitCodes } from '../exitCodes.ts';
import { createRollingCommand, rollingActions } from '../rolling/rollingArguments.ts';
import { rollingCliMessages } from '../rolling/rollingCliMessages.ts';
import { runRollingUpdateCommand } from '../rolling/rollingCommand.ts';
import { addServerOptions } from '../serverConnection.ts';
import {
  acknowledgeCommand,
  alarmsCommand,
  silenceCommand,
  silencesCommand,
  unsilenceCommand,
} from './alarmCommands.ts';
import {
  approvalsCommand,
  approveCommand,
  deleteTestCopiesCommand,
  executeCommand,
  rejectCommand,
} from './approvalCommands.ts';
import { attentionCommand } from './attentionCommand.ts';
import { backupServersCommand, backupsCommand, whatIfLostCommand } from './backupCommands.ts';
import { createCompletionCommand } from './completionCommand.ts';
import { ResultUnknownError } from './executeRun.ts';
import { exportCommand } from './exportCommand.ts';
import { clustersCommand, guestsCommand } from './fleetCommands.ts';
import { guestCommands } from './guestCommands.ts';
import { historyCommand } from './historyCommand.ts';
import { nodesCommand, runsCommand, snapshotsCommand, storagesCommand } from './listCommands.ts';
import { loginCommand, logoutCommand, serversCommand, useCommand } from './loginCommands.ts';
import { drainCommand, returnCommand } from './nodeCommands.ts';
import type { OperatorCommand } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { applyCommand, planCommand } from './planCommands.ts';
import { okToStopCommand, readinessCommand, whatIfCommand } from './predictionCommands.ts';
import { showCommand } from './showCommand.ts';
import { statusCommand, whoamiCommand } from './statusCommands.ts';
import { suggestion } from './targets.ts';
import { testRestoreCommand } from './testRestoreCommand.ts';

/** The commands of `proxbox` by name, in the order of its help. */
export const operatorCommands: ReadonlyMap<string, OperatorCommand> = new Map<string, OperatorCommand>([
  ['login', loginCommand],
  ['servers', serversCommand],
  ['use', useCommand],
  ['logout', logoutCommand],
  ['whoami', whoamiCommand],
  ['status', statusCommand],
  ['clusters', clustersCommand],
  ['nodes', nodesCommand],
  ['storages', storagesCommand],
  ['attention', attentionCommand],
  ['guests', guestsCommand],
  ['show', showCommand],
  ['snapshots', snapshotsCommand],
  ['backups', backupsCommand],
  ['backup-servers', backupServersCommand],
  ['runs', runsCommand],
  ['history', historyCommand],
  ['alarms', alarmsCommand],
  ['acknowledge', acknowledgeCommand],
  ['silence', silenceCommand],
  ['silences', silencesCommand],
  ['unsilence', unsilenceCommand],
  ['what-if', whatIfCommand],
  ['what-if-lost', whatIfLostCommand],
  ['readiness', readinessCommand],
  ['ok-to-stop', okToStopCommand],
  ['drain', drainCommand],
  ['return', returnCommand],
  [
    'rolling-update',
    {
      summary: rollingCliMessages.summary(),
      actions: rollingActions,
      declare: () => createRollingCommand('proxbox'),
      run: (args) => runRollingUpdateCommand(args, 'proxbox'),
    },
  ],
  ...guestCommands,
  ['test-restore', testRestoreCommand],
  ['export', exportCommand],
  ['plan', planCommand],
  ['apply', applyCommand],
  ['approvals', approvalsCommand],
  ['approve', approveCommand],
  ['reject', rejectCommand],
  ['execute', executeCommand],
  ['delete-test-copies', deleteTestCopiesCommand],
  ['completion', createCompletionCommand(() => operatorCommands)],
]);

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
    if (name === 'help') return await runOperatorCommandLine([...args.toSpliced(position, 1), '--help']);
    const command = operatorCommands.get(name);
    if (command === undefined)
      throw new UsageError(
        joinSentences(messages.unknownCommand({ name }), suggestion(name, operatorCommands.keys())),
      );
    const hasListVerb = listNames.has(name) && args[position + 1] === 'list';
    return await command.run(args.toSpliced(position, hasListVerb ? 2 : 1), name);
  } catch (error) {
    const isExpected =
      error instanceof UsageError || error instanceof CommandError || error instanceof UserFacingError;
    printNotes(
      `proxbox: ${isExpected ? error.message : cliMessages.unexpectedError({ cause: redactText(String(error)) })}`,
    );
    if (error instanceof UsageError) printNotes(cliMessages.tryHelp());
    if (error instanceof ResultUnknownError || error instanceof UnknownAnswerError) return exitCodes.unknown;
    return isExpected ? exitCodes.failed : exitCodes.unexpected;
  }
}

function showHelp(args: readonly string[]): number {
  const summaries = Object.fromEntries([...operatorCommands].map(([name, { summary }]) => [name, summary]));
  const program = addServerOptions(createCommand('proxbox', messages.description()))
    .usage('COMMAND [options]')
    .version(productVersion, '--version')
    .addHelpText(
      'after',
      `${helpSection(messages.commandsHeading(), summaries)}\n\n${messages.overviewExamples()}\n\n${messages.exitCodes()}`,
    );
  if (parseOptions(program, args) === null) return exitCodes.ok;
  program.outputHelp({ error: true });
  return exitCodes.failed;
}
