import { reconnectMessages } from '../contract/config/reconnectMessages.ts';
import { runBackupCommand } from './backupCommand.ts';
import { runCheckCommand } from './check/checkCommand.ts';
import { checkMessages } from './check/checkMessages.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import {
  backupMessages,
  peopleMessages,
  renewMessages,
  testNotificationMessages,
  writesMessages,
} from './cliMessages.ts';
import { addBackupServer, addChannel, addCluster } from './init/addCommands.ts';
import { initialize } from './init/initCommand.ts';
import { initMessages } from './init/initMessages.ts';
import { reconnect } from './init/reconnectCommand.ts';
import { setupCommand } from './init/setupCommand.ts';
import { runKeysCommand } from './keysCommand.ts';
import { runPeopleCommand } from './peopleCommand.ts';
import { runRecordCommand } from './record/recordCommand.ts';
import { recordMessages } from './record/recordMessages.ts';
import { runRenewCertificateCommand } from './renewCertificateCommand.ts';
import { rollingCliMessages } from './rolling/rollingCliMessages.ts';
import { runRollingUpdateCommand } from './rolling/rollingCommand.ts';
import { serviceMessages } from './service/serviceMessages.ts';
import { runWaitCommand } from './service/waitCommand.ts';
import { runStatusCommand } from './status/statusCommand.ts';
import { statusMessages } from './status/statusMessages.ts';
import { runSyncCommand } from './syncCommand.ts';
import { runTestNotificationCommand } from './testNotificationCommand.ts';
import { runWritesCommand } from './writesCommand.ts';

/**
 * Registers the aggregator's subcommands.
 *
 * `check`, `status` and `backup` never migrate the store, because a server of another version may be using it.
 */

/** A command that does one job and exits. */
export interface Subcommand {
  readonly summary: () => string;
  /** Runs the command with the arguments after its name, and returns the exit code. */
  run(args: readonly string[]): Promise<number>;
}

/** The commands of `proxbox-aggregator` by name, in the order of its help. */
export const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['init', { summary: initMessages.summary, run: setupCommand('init', initialize) }],
  ['add-cluster', { summary: initMessages.addClusterSummary, run: setupCommand('add-cluster', addCluster) }],
  ['add-channel', { summary: initMessages.addChannelSummary, run: setupCommand('add-channel', addChannel) }],
  [
    'add-backup-server',
    { summary: initMessages.addBackupServerSummary, run: setupCommand('add-backup-server', addBackupServer) },
  ],
  ['reconnect', { summary: reconnectMessages.summary, run: setupCommand('reconnect', reconnect) }],
  ['wait', { summary: serviceMessages.summary, run: runWaitCommand }],
  ['check', { summary: checkMessages.summary, run: runCheckCommand }],
  ['status', { summary: statusMessages.summary, run: runStatusCommand }],
  ['keys', { summary: cliHelpMessages.keysSummary, run: runKeysCommand }],
  ['people', { summary: peopleMessages.summary, run: runPeopleCommand }],
  ['writes', { summary: writesMessages.summary, run: runWritesCommand }],
  ['rolling-update', { summary: rollingCliMessages.summary, run: runRollingUpdateCommand }],
  ['backup', { summary: backupMessages.summary, run: runBackupCommand }],
  ['renew-certificate', { summary: renewMessages.summary, run: runRenewCertificateCommand }],
  ['sync', { summary: cliHelpMessages.syncSummary, run: runSyncCommand }],
  ['test-notification', { summary: testNotificationMessages.summary, run: runTestNotificationCommand }],
  ['record', { summary: recordMessages.summary, run: runRecordCommand }],
]);
