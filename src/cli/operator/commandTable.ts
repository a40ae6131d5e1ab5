import {
  cliCommandOf,
  type OperationName,
  operationNames,
  operations,
} from '../../contract/operate/operations.ts';
import { rollingCliMessages } from '../rolling/rollingCliMessages.ts';
import { logsMessages } from './alarms/logsMessages.ts';
import type { CommandEntry } from './common/operatorCommand.ts';
import { operatorMessages as messages } from './common/operatorMessages.ts';
import { guestCommandSummaries } from './help/helpMessages.ts';
import { recoveryCliMessages } from './recovery/recoveryCliMessages.ts';

const summaries = {
  ...recoveryCliMessages,
  ...messages,
  logs: logsMessages.logs,
  explain: logsMessages.explain,
  rollingUpdate: rollingCliMessages.summary,
};

/** The commands of `proxbox` by name, in the order of its help. */
export const operatorCommands: ReadonlyMap<string, CommandEntry> = new Map<string, CommandEntry>([
  entry('login', async () => (await import('./access/loginCommands.ts')).loginCommand),
  entry('servers', async () => (await import('./access/loginCommands.ts')).serversCommand),
  entry('use', async () => (await import('./access/loginCommands.ts')).useCommand),
  entry('logout', async () => (await import('./access/loginCommands.ts')).logoutCommand),
  entry('whoami', async () => (await import('./overview/statusCommands.ts')).whoamiCommand),
  entry('access', async () => (await import('./access/accessCommand.ts')).accessCommand),
  entry('status', async () => (await import('./overview/statusCommands.ts')).statusCommand),
  entry('clusters', async () => (await import('./overview/fleetCommands.ts')).clustersCommand),
  entry('nodes', async () => (await import('./overview/listCommands.ts')).nodesCommand),
  entry('storages', async () => (await import('./overview/listCommands.ts')).storagesCommand),
  entry('attention', async () => (await import('./alarms/attentionCommand.ts')).attentionCommand),
  entry('guests', async () => (await import('./overview/fleetCommands.ts')).guestsCommand),
  entry('show', async () => (await import('./overview/showCommand.ts')).showCommand),
  entry('snapshots', async () => (await import('./overview/listCommands.ts')).snapshotsCommand),
  entry('backups', async () => (await import('./backups/backupCommands.ts')).backupsCommand),
  entry('backupServers', async () => (await import('./backups/backupCommands.ts')).backupServersCommand),
  entry('runs', async () => (await import('./overview/listCommands.ts')).runsCommand),
  entry('history', async () => (await import('./overview/historyCommand.ts')).historyCommand),
  entry('logs', async () => (await import('./alarms/logsCommand.ts')).logsCommand),
  entry('alarms', async () => (await import('./alarms/alarmCommands.ts')).alarmsCommand),
  entry('explain', async () => (await import('./alarms/explainCommand.ts')).explainCommand),
  entry('notifications', async () => (await import('./alarms/notificationsCommand.ts')).notificationsCommand),
  entry('acknowledge', async () => (await import('./alarms/alarmCommands.ts')).acknowledgeCommand),
  entry('silence', async () => (await import('./alarms/alarmCommands.ts')).silenceCommand),
  entry('silences', async () => (await import('./alarms/alarmCommands.ts')).silencesCommand),
  entry('unsilence', async () => (await import('./alarms/alarmCommands.ts')).unsilenceCommand),
  entry('ignoreMount', async () => (await import('./alarms/alarmCommands.ts')).ignoreMountCommand),
  entry('ignoreWarning', async () => (await import('./alarms/alarmCommands.ts')).ignoreWarningCommand),
  entry('markIntended', async () => (await import('./alarms/markIntendedCommand.ts')).markIntendedCommand),
  entry('whatIf', async () => (await import('./overview/predictionCommands.ts')).whatIfCommand),
  entry('whatIfLost', async () => (await import('./backups/backupCommands.ts')).whatIfLostCommand),
  entry('readiness', async () => (await import('./overview/predictionCommands.ts')).readinessCommand),
  entry('okToStop', async () => (await import('./overview/predictionCommands.ts')).okToStopCommand),
  entry('drain', async () => (await import('./operations/nodeCommands.ts')).drainCommand),
  entry('return', async () => (await import('./operations/nodeCommands.ts')).returnCommand),
  entry(
    'rollingUpdate',
    async () => (await import('./operations/rollingUpdateCommand.ts')).rollingUpdateCommand,
  ),
  ...operationNames.flatMap(operationEntries),
  entry('recoverHa', async () => (await import('./operations/haCommands.ts')).recoverHaCommand),
  entry('runBackupJob', async () => (await import('./backups/runBackupJobCommand.ts')).runBackupJobCommand),
  entry(
    'replicationLog',
    async () => (await import('./operations/replicationLogCommand.ts')).replicationLogCommand,
  ),
  entry('testRestore', async () => (await import('./backups/testRestoreCommand.ts')).testRestoreCommand),
  entry('restore', async () => (await import('./recovery/restoreCommand.ts')).restoreCommand),
  entry('recover', async () => (await import('./recovery/recoverCommands.ts')).recoverCommand),
  entry('dismissLost', async () => (await import('./recovery/dismissLostCommand.ts')).dismissLostCommand),
  entry('confirmGuest', async () => (await import('./backups/confirmGuestCommand.ts')).confirmGuestCommand),
  entry(
    'retireOriginals',
    async () => (await import('./recovery/recoverCommands.ts')).retireOriginalsCommand,
  ),
  entry('export', async () => (await import('./documents/exportCommand.ts')).exportCommand),
  entry('plan', async () => (await import('./documents/planCommands.ts')).planCommand),
  entry('apply', async () => (await import('./documents/planCommands.ts')).applyCommand),
  entry('upload', async () => (await import('./operations/uploadCommand.ts')).uploadCommand),
  entry('freeSpace', async () => (await import('./backups/spaceCommands.ts')).freeSpaceCommand),
  entry('deleteVolumes', async () => (await import('./backups/spaceCommands.ts')).deleteVolumesCommand),
  entry('deleteBackups', async () => (await import('./backups/spaceCommands.ts')).deleteBackupsCommand),
  entry('thinBackups', async () => (await import('./backups/spaceCommands.ts')).thinBackupsCommand),
  entry('setRetention', async () => (await import('./backups/retentionCommands.ts')).setRetentionCommand),
  entry('approvals', async () => (await import('./approvals/approvalCommands.ts')).approvalsCommand),
  entry('approve', async () => (await import('./approvals/approvalCommands.ts')).approveCommand),
  entry('reject', async () => (await import('./approvals/approvalCommands.ts')).rejectCommand),
  entry('execute', async () => (await import('./approvals/approvalCommands.ts')).executeCommand),
  entry('selfApproval', async () => (await import('./approvals/selfApprovalCommand.ts')).selfApprovalCommand),
  entry(
    'deleteTestCopies',
    async () => (await import('./approvals/approvalCommands.ts')).deleteTestCopiesCommand,
  ),
  entry('completion', async () =>
    (await import('./help/completionCommand.ts')).createCompletionCommand(operatorCommands),
  ),
]);

/** A command is named like the key of its summary: `whatIf` is `what-if`. */
function entry(key: keyof typeof summaries, load: CommandEntry['load']): [string, CommandEntry] {
  const name = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return [name, { name, summary: summaries[key].template, load }];
}

function operationEntries(operation: OperationName): [string, CommandEntry][] {
  const { cli } = operations[operation];
  const load = async () => (await import('./operations/operationCommand.ts')).operationCommand(operation);
  const name = cliCommandOf(operation);
  if ('stepOf' in cli) return [];
  const summary = Object.entries(guestCommandSummaries).find(([key]) => key === name)?.[1].template;
  return [[name, { name, summary: summary ?? cli.summary, load }]];
}
