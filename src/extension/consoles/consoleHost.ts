import type { JoinedConsole } from '../../client/consoleClient.ts';
import type { ConsoleSubject } from '../../ui/consoles/consoleSubject.ts';

/** Opens one console, and opens it again after it ended. */
export interface OpenConsole {
  readonly subject: ConsoleSubject;
  open(): Promise<JoinedConsole>;
  /** What {@link open} failed with, for an operator. */
  explain(error: unknown): string;
}
