import { plainText } from './text.ts';

/** Keeps untrusted text from creating links or icons in VS Code messages. */

/** Maximum length of a message line. VS Code truncates even earlier. */
const maxLineLength = 4_000;

/**
 * Escapes text for VS Code's notifications, dialogs, progress messages and input prompts. VS Code renders
 * `[text](target)` as a link, which can run a command, and `$(name)` as an icon. A space is inserted into both, so
 * that untrusted names and errors cannot use them. Line breaks are preserved.
 */
export function escapeEditorMessage(text: string): string {
  return text
    .split('\n')
    .map((line) => plainText(line, maxLineLength))
    .join('\n')
    .replaceAll('](', '] (')
    .replaceAll('$(', '$ (');
}
