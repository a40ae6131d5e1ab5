import {
  cliCommandOf,
  type OperationName,
  operationNames,
  operations,
} from '../../contract/operate/operations.ts';
import { rollingCliMessages } from '../rolling/rollingCliMessages.ts';
import type { CommandEntry } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { recoveryCliMessages } from './recoveryCliMessages.ts';

/** The commands of `proxbox` by name, in the order of its help. */
export const operatorCommands: ReadonlyMap<string, CommandEntry> = new Map<string, CommandEntry>([
  entry('login', messages.login(), async () => (await import('./loginCommands.ts')).loginCommand),
  entry('servers', messages.servers(), async () => (await import('./loginCommands.ts')).serversCommand),
  entry('use', messages.use(), async () => (await import('./loginCommands.ts')).useCommand),
  entry('logout', messages.logout(), async () => (await import('./loginCommands.ts')).logoutCommand),
  entry('whoami', messages.whoami(), async () => (await import('./statusCommands.ts')).whoamiCommand),
  entry('status', messages.status(), async () => (await import('./statusCommands.ts')).statusCommand),
  entry('clusters', messages.clusters(), async () => (await import('./fleetCommands.ts')).clustersCommand),
  entry('nodes', messages.nodes(), async () => (await import('./listCommands.ts')).nodesCommand),
  entry('storages', messages.storages(), async () => (await import('./listCommands.ts')).storagesCommand),
  entry(
    'attention',
    messages.attention(),
    async () => (await import('./attentionCommand.ts')).attentionCommand,
  ),
  entry('guests', messages.guests(), async () => (await import('./fleetCommands.ts')).guestsCommand),
  entry('show', messages.show(), async () => (await import('./showCommand.ts')).showCommand),
  entry('snapshots', messages.snapshots(), async () => (await import('./listCommands.ts')).snapshotsCommand),
  entry('backups', messages.backups(), async () => (await import('./backupCommands.ts')).backupsCommand),
  entry(
    'backup-servers',
    messages.backupServers(),
    async () => (await import('./backupCommands.ts')).backupServersCommand,
  ),
  entry('runs', messages.runs(), async () => (await import('./listCommands.ts')).runsCommand),
  entry('history', messages.history(), async () => (await import('./historyCommand.ts')).historyCommand),
  entry('alarms', messages.alarms(), async () => (await import('./alarmCommands.ts')).alarmsCommand),
  entry(
    'acknowledge',
    messages.acknowledge(),
    async () => (await import('./alarmCommands.ts')).acknowledgeCommand,
  ),
  entry('silence', messages.silence(), async () => (await import('./alarmCommands.ts')).silenceCommand),
  entry('silences', messages.silences(), async () => (await import('./alarmCommands.ts')).silencesCommand),
  entry('unsilence', messages.unsilence(), async () => (await import('./alarmCommands.ts')).unsilenceCommand),
  entry(
    'ignore-mount',
    messages.ignoreMount(),
    async () => (await import('./alarmCommands.ts')).ignoreMountCommand,
  ),
  entry(
    'ignore-warning',
    messages.ignoreWarning(),
    async () => (await import('./alarmCommands.ts')).ignoreWarningCommand,
  ),
  entry('what-if', messages.whatIf(), async () => (await import('./predictionCommands.ts')).whatIfCommand),
  entry(
    'what-if-lost',
    messages.whatIfLost(),
    async () => (await import('./backupCommands.ts')).whatIfLostCommand,
  ),
  entry(
    'readiness',
    messages.readiness(),
    async () => (await import('./predictionCommands.ts')).readinessCommand,
  ),
  entry(
    'ok-to-stop',
    messages.okToStop(),
    async () => (await import('./predictionCommands.ts')).okToStopCommand,
  ),
  entry('drain', messages.drain(), async () => (await import('./nodeCommands.ts')).drainCommand),
  entry('return', messages.return(), async () => (await import('./nodeCommands.ts')).returnCommand),
  entry(
    'rolling-update',
    rollingCliMessages.summary(),
    async () => (await import('./rollingUpdateCommand.ts')).rollingUpdateCommand,
  ),
  ...operationNames.flatMap(operationEntries),
  entry('recover-ha', messages.recoverHa(), async () => (await import('./haCommands.ts')).recoverHaCommand),
  entry(
    'run-backup-job',
    messages.runBackupJob(),
    async () => (await import('./runBackupJobCommand.ts')).runBackupJobCommand,
  ),
  entry(
    'replication-log',
    messages.replicationLog(),
    async () => (await import('./replicationLogCommand.ts')).replicationLogCommand,
  ),
  entry(
    'test-restore',
    messages.testRestore(),
    async () => (await import('./testRestoreCommand.ts')).testRestoreCommand,
  ),
  entry(
    'restore',
    recoveryCliMessages.restore(),
    async () => (await import('./restoreCommand.ts')).restoreCommand,
  ),
  entry(
    'recover',
    recoveryCliMessages.recover(),
    async () => (await import('./recoverCommands.ts')).recoverCommand,
  ),
  entry(
    'dismiss-lost',
    recoveryCliMessages.dismissLost(),
    async () => (await import('./dismissLostCommand.ts')).dismissLostCommand,
  ),
  entry(
    'retire-originals',
    recoveryCliMessages.retireOriginals(),
    async () => (await import('./recoverCommands.ts')).retireOriginalsCommand,
  ),
  entry('export', messages.export(), async () => (await import('./exportCommand.ts')).exportCommand),
  entry('plan', messages.plan(), async () => (await import('./planCommands.ts')).planCommand),
  entry('apply', messages.apply(), async () => (await import('./planCommands.ts')).applyCommand),
  entry(
    'free-space',
    messages.freeSpace(),
    async () => (await import('./spaceCommands.ts')).freeSpaceCommand,
  ),
  entry(
    'delete-volumes',
    messages.deleteVolumes(),
    async () => (await import('./spaceCommands.ts')).deleteVolumesCommand,
  ),
  entry(
    'approvals',
    messages.approvals(),
    async () => (await import('./approvalCommands.ts')).approvalsCommand,
  ),
  entry('approve', messages.approve(), async () => (await import('./approvalCommands.ts')).approveCommand),
  entry('reject', messages.reject(), async () => (await import('./approvalCommands.ts')).rejectCommand),
  entry('execute', messages.execute(), async () => (await import('./approvalCommands.ts')).executeCommand),
  entry(
    'delete-test-copies',
    messages.deleteTestCopies(),
    async () => (await import('./approvalCommands.ts')).deleteTestCopiesCommand,
  ),
  entry('completion', messages.completion(), async () =>
    (await import('./completionCommand.ts')).createCompletionCommand(operatorCommands),
  ),
]);

function entry(name: string, summary: string, load: CommandEntry['load']): [string, CommandEntry] {
  return [name, { name, summary, load }];
}

function operationEntries(operation: OperationName): [string, CommandEntry][] {
  const { cli } = operations[operation];
  const load = async () => (await import('./operationCommand.ts')).operationCommand(operation);
  return 'stepOf' in cli ? [] : [entry(cliCommandOf(operation), cli.summary, load)];
}
