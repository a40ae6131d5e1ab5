import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { ConsoleTarget } from '../../ui/consoles/consoleTarget.ts';

/** Opens the console of one guest or node, and reopens it after it closes. */
export interface ConsoleOpener {
  readonly target: ConsoleTarget;
  open(): Promise<ConsoleSession>;
  /** Returns a user-facing message for an error from {@link open}. */
  formatError(error: unknown): string;
}
