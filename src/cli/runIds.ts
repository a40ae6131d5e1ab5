import { serverConnectionMessages as messages } from './cliMessages.ts';
import { CommandError } from './commandLine.ts';

/** Abbreviates the IDs of runs, as Git does for commits. */

/** Returns the first group of a UUID. An ID that a script has chosen stays whole. */
export function shortRunId(id: string): string {
  return /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(id) ? id.slice(0, 8) : id;
}

/** Returns the recent ID that starts with a text, or else the text itself. @throws CommandError if several do. */
export async function expandRunId(text: string, listRecent: () => Promise<string[]>): Promise<string> {
  if (!/^[\da-f-]{4,35}$/.test(text)) return text;
  const ids = await listRecent();
  if (ids.includes(text)) return text;
  const matches = ids.filter((id) => id.startsWith(text) && shortRunId(id) !== id);
  if (matches.length > 1) throw new CommandError(messages.ambiguousRun({ text, ids: matches.join(', ') }));
  return matches[0] ?? text;
}
