import {
  cliCommandOf,
  type OperationName,
  operationNames,
  operations,
} from '../../contract/operate/operations.ts';
import { rollingCliMessages } from '../rolling/rollingCliMessages.ts';
import { guestCommandSummaries } from './helpMessages.ts';
import { logsMessages } from './logsMessages.ts';
import type { CommandEntry } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { recoveryCliMessages } from './recoveryCliMessages.ts';

const summaries = {
  ...recoveryCliMessages,
  ...messages,
  logs: logsMessages.logs,
  explain: logsMessages.explain,
  rollingUpdate: rollingCliMessages.summary,
};

/** The commands of `proxbox` by name, in the order of its help. */
export const operatorCommands: ReadonlyMap<string, CommandEntry> = new Map<string, CommandEntry>([
  entry('login', async () => (await import('./loginCommands.ts')).loginCommand),
  entry('servers', async () => (await import('./loginCommands.ts')).serversCommand),
  entry('use', async () => (await import('./loginCommands.ts')).useCommand),
  entry('logout', async () => (await import('./loginCommands.ts')).logoutCommand),
  entry('whoami', async () => (await import('./statusCommands.ts')).whoamiCommand),
  entry('access', async () => (await import('./accessCommand.ts')).accessCommand),
  entry('status', async () => (await import('./statusCommands.ts')).statusCommand),
  entry('clusters', async () => (await import('./fleetCommands.ts')).clustersCommand),
  entry('nodes', async () => (await import('./listCommands.ts')).nodesCommand),
  entry('storages', async () => (await import('./listCommands.ts')).storagesCommand),
  entry('attention', async () => (await import('./attentionCommand.ts')).attentionCommand),
  entry('guests', async () => (await import('./fleetCommands.ts')).guestsCommand),
  entry('show', async () => (await import('./showCommand.ts')).showCommand),
  entry('snapshots', async () => (await import('./listCommands.ts')).snapshotsCommand),
  entry('backups', async () => (await import('./backupCommands.ts')).backupsCommand),
  entry('backupServers', async () => (await import('./backupCommands.ts')).backupServersCommand),
  entry('runs', async () => (await import('./listCommands.ts')).runsCommand),
  entry('history', async () => (await import('./historyCommand.ts')).historyCommand),
  entry('logs', async () => (await import('./logsCommand.ts')).logsCommand),
  entry('alarms', async () => (await import('./alarmCommands.ts')).alarmsCommand),
  entry('explain', async () => (await import('./explainCommand.ts')).explainCommand),
  entry('notifications', async () => (await import('./notificationsCommand.ts')).notificationsCommand),
  entry('acknowledge', async () => (await import('./alarmCommands.ts')).acknowledgeCommand),
  entry('silence', async () => (await import('./alarmCommands.ts')).silenceCommand),
  entry('silences', async () => (await import('./alarmCommands.ts')).silencesCommand),
  entry('unsilence', async () => (await import('./alarmCommands.ts')).unsilenceCommand),
  entry('ignoreMount', async () => (await import('./alarmCommands.ts')).ignoreMountCommand),
  entry('ignoreWarning', async () => (await import('./alarmCommands.ts')).ignoreWarningCommand),
  entry('whatIf', async () => (await import('./predictionCommands.ts')).whatIfCommand),
  entry('whatIfLost', async () => (await import('./backupCommands.ts')).whatIfLostCommand),
  entry('readiness', async () => (await import('./predictionCommands.ts')).readinessCommand),
  entry('okToStop', async () => (await import('./predictionCommands.ts')).okToStopCommand),
  entry('drain', async () => (await import('./nodeCommands.ts')).drainCommand),
  entry('return', async () => (await import('./nodeCommands.ts')).returnCommand),
  entry('rollingUpdate', async () => (await import('./rollingUpdateCommand.ts')).rollingUpdateCommand),
  ...operationNames.flatMap(operationEntries),
  entry('recoverHa', async () => (await import('./haCommands.ts')).recoverHaCommand),
  entry('runBackupJob', async () => (await import('./runBackupJobCommand.ts')).runBackupJobCommand),
  entry('replicationLog', async () => (await import('./replicationLogCommand.ts')).replicationLogCommand),
  entry('testRestore', async () => (await import('./testRestoreCommand.ts')).testRestoreCommand),
  entry('restore', async () => (await import('./restoreCommand.ts')).restoreCommand),
  entry('recover', async () => (await import('./recoverCommands.ts')).recoverCommand),
  entry('dismissLost', async () => (await import('./dismissLostCommand.ts')).dismissLostCommand),
  entry('confirmGuest', async () => (await import('./confirmGuestCommand.ts')).confirmGuestCommand),
  entry('retireOriginals', async () => (await import('./recoverCommands.ts')).retireOriginalsCommand),
  entry('export', async () => (await import('./exportCommand.ts')).exportCommand),
  entry('plan', async () => (await import('./planCommands.ts')).planCommand),
  entry('apply', async () => (await import('./planCommands.ts')).applyCommand),
  entry('upload', async () => (await import('./uploadCommand.ts')).uploadCommand),
  entry('freeSpace', async () => (await import('./spaceCommands.ts')).freeSpaceCommand),
  entry('deleteVolumes', async () => (await import('./spaceCommands.ts')).deleteVolumesCommand),
  entry('deleteBackups', async () => (await import('./spaceCommands.ts')).deleteBackupsCommand),
  entry('thinBackups', async () => (await import('./spaceCommands.ts')).thinBackupsCommand),
  entry('setRetention', async () => (await import('./retentionCommands.ts')).setRetentionCommand),
  entry('approvals', async () => (await import('./approvalCommands.ts')).approvalsCommand),
  entry('approve', async () => (await import('./approvalCommands.ts')).approveCommand),
  entry('reject', async () => (await import('./approvalCommands.ts')).rejectCommand),
  entry('execute', async () => (await import('./approvalCommands.ts')).executeCommand),
  entry('selfApproval', async () => (await import('./selfApprovalCommand.ts')).selfApprovalCommand),
  entry('deleteTestCopies', async () => (await import('./approvalCommands.ts')).deleteTestCopiesCommand),
  entry('completion', async () =>
    (await import('./completionCommand.ts')).createCompletionCommand(operatorCommands),
  ),
]);

/** A command is named like the key of its summary: `whatIf` is `what-if`. */
function entry(key: keyof typeof summaries, load: CommandEntry['load']): [string, CommandEntry] {
  const name = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return [name, { name, summary: summaries[key].template, load }];
}

function operationEntries(operation: OperationName): [string, CommandEntry][] {
  const { cli } = operations[operation];
  const load = async () => (await import('./operationCommand.ts')).operationCommand(operation);
  const name = cliCommandOf(operation);
  if ('stepOf' in cli) return [];
  const summary = Object.entries(guestCommandSummaries).find(([key]) => key === name)?.[1].template;
  return [[name, { name, summary: summary ?? cli.summary, load }]];
}
