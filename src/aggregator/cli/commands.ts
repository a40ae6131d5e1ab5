import { cliHelpMessages } from './cliHelpMessages.ts';
import { runKeysCommand } from './keysCommand.ts';
import { runSyncCommand } from './syncCommand.ts';
import { runTestNotificationCommand } from './testNotificationCommand.ts';
import { testNotificationMessages } from './testNotificationMessages.ts';

/** A command that does one job and exits. */
export interface Subcommand {
  readonly summary: () => string;
  /** Runs the command with the arguments after its name, and returns the exit code. */
  run(args: readonly string[]): Promise<number>;
  /** The exit code for any error. By default, it is 2 for errors that the user can fix, and 1 for others. */
  readonly errorExitCode?: number;
}

/** The commands of `proxbox-aggregator` by name, in the order of its help. */
export const subcommands: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['keys', { summary: cliHelpMessages.keysSummary, run: runKeysCommand }],
  ['sync', { summary: cliHelpMessages.syncSummary, run: runSyncCommand }],
  ['test-notification', { summary: testNotificationMessages.summary, run: runTestNotificationCommand }],
]);
