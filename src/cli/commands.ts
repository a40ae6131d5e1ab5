import { reconnectMessages } from '../contract/config/reconnectMessages.ts';
import { checkMessages } from './check/checkMessages.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import {
  backupMessages,
  createStoreMessages,
  peopleMessages,
  renewMessages,
  testNotificationMessages,
  writesMessages,
} from './cliMessages.ts';
import { initMessages } from './init/initMessages.ts';
import type { setupCommand } from './init/setupCommand.ts';
import { recordMessages } from './record/recordMessages.ts';
import { rollingCliMessages } from './rolling/rollingCliMessages.ts';
import { serviceMessages } from './service/serviceMessages.ts';
import { statusMessages } from './status/statusMessages.ts';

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

type SetupArguments = Parameters<typeof setupCommand>;

function setup(name: SetupArguments[0], load: () => Promise<SetupArguments[1]>): Subcommand['run'] {
  return async (args) => (await import('./init/setupCommand.ts')).setupCommand(name, await load())(args);
}

/** The commands of `proxbox-aggregator` by name, in the order of its help. The server loads none of their code. */
export const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  [
    'init',
    {
      summary: initMessages.summary,
      run: setup('init', async () => (await import('./init/initCommand.ts')).initialize),
    },
  ],
  [
    'add-cluster',
    {
      summary: initMessages.addClusterSummary,
      run: setup('add-cluster', async () => (await import('./init/addCommands.ts')).addCluster),
    },
  ],
  [
    'add-channel',
    {
      summary: initMessages.addChannelSummary,
      run: setup('add-channel', async () => (await import('./init/addCommands.ts')).addChannel),
    },
  ],
  [
    'add-backup-server',
    {
      summary: initMessages.addBackupServerSummary,
      run: setup('add-backup-server', async () => (await import('./init/addCommands.ts')).addBackupServer),
    },
  ],
  [
    'reconnect',
    {
      summary: reconnectMessages.summary,
      run: setup('reconnect', async () => (await import('./init/reconnectCommand.ts')).reconnect),
    },
  ],
  [
    'wait',
    {
      summary: serviceMessages.summary,
      run: async (args) => (await import('./service/waitCommand.ts')).runWaitCommand(args),
    },
  ],
  [
    'check',
    {
      summary: checkMessages.summary,
      run: async (args) => (await import('./check/checkCommand.ts')).runCheckCommand(args),
    },
  ],
  [
    'status',
    {
      summary: statusMessages.summary,
      run: async (args) => (await import('./status/statusCommand.ts')).runStatusCommand(args),
    },
  ],
  [
    'keys',
    {
      summary: cliHelpMessages.keysSummary,
      run: async (args) => (await import('./keysCommand.ts')).runKeysCommand(args),
    },
  ],
  [
    'people',
    {
      summary: peopleMessages.summary,
      run: async (args) => (await import('./peopleCommand.ts')).runPeopleCommand(args),
    },
  ],
  [
    'writes',
    {
      summary: writesMessages.summary,
      run: async (args) => (await import('./writesCommand.ts')).runWritesCommand(args),
    },
  ],
  [
    'rolling-update',
    {
      summary: rollingCliMessages.summary,
      run: async (args) => (await import('./rolling/rollingCommand.ts')).runRollingUpdateCommand(args),
    },
  ],
  [
    'backup',
    {
      summary: backupMessages.summary,
      run: async (args) => (await import('./backupCommand.ts')).runBackupCommand(args),
    },
  ],
  [
    'create-store',
    {
      summary: createStoreMessages.summary,
      run: async (args) => (await import('./createStoreCommand.ts')).runCreateStoreCommand(args),
    },
  ],
  [
    'renew-certificate',
    {
      summary: renewMessages.summary,
      run: async (args) => (await import('./renewCertificateCommand.ts')).runRenewCertificateCommand(args),
    },
  ],
  [
    'sync',
    {
      summary: cliHelpMessages.syncSummary,
      run: async (args) => (await import('./syncCommand.ts')).runSyncCommand(args),
    },
  ],
  [
    'test-notification',
    {
      summary: testNotificationMessages.summary,
      run: async (args) => (await import('./testNotificationCommand.ts')).runTestNotificationCommand(args),
    },
  ],
  [
    'record',
    {
      summary: recordMessages.summary,
      run: async (args) => (await import('./record/recordCommand.ts')).runRecordCommand(args),
    },
  ],
]);
