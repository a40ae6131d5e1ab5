import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { ConsoleTarget } from './consoleTarget.ts';

/** Opens the console of one guest or node, and reopens it after it closes. */
export interface ConsoleOpener {
  readonly target: ConsoleTarget;
  open(): Promise<ConsoleSession>;
  /** Returns a user-facing message for an error from {@link open}. */
  formatError(error: unknown): string;
}

export interface TerminalOptions {
  /** A command to type, but not run, at the first root prompt after the user has logged in. */
  readonly preparedCommand?: string;
  readonly preserveFocus?: boolean;
}
