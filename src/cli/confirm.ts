import { joinSentences } from '../base/text.ts';
import type { Confirmation } from '../ui/changes/applyConfirmation.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError, printNotes } from './commandLine.ts';
import { openTerminalPrompter } from './init/prompter.ts';

/** Returns only if the user has confirmed, with an option or on a terminal. @throws CommandError */
export async function confirm(
  confirmation: Confirmation,
  given: { readonly yes?: true; readonly confirm?: string },
  option = '--yes',
): Promise<void> {
  if (given.yes === true) return;
  const isTyped = confirmation.kind === 'typed';
  const text = `${confirmation.title}\n${isTyped ? confirmation.prompt : confirmation.detail}`;
  if (given.confirm === undefined) printNotes(...text.split('\n'));
  const answer = given.confirm ?? (await ask(isTyped ? '>' : cliMessages.continuePrompt(), option));
  if (answer !== null && (isTyped ? answer === confirmation.expected : /^y(es)?$/i.test(answer))) return;
  throw new CommandError(
    joinSentences(isTyped ? confirmation.mismatchMessage : null, cliMessages.notConfirmed()),
  );
}

/** Resolves to `null` if the user presses Ctrl+C. */
async function ask(question: string, option: string): Promise<string | null> {
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw new CommandError(cliMessages.confirmationRequired({ option }));
  const prompter = openTerminalPrompter();
  return prompter
    .ask(question)
    .catch(() => null)
    .finally(prompter.close);
}

/** Whether a person can read a question and answer it. */
export const isInteractive = (): boolean => process.stdin.isTTY && process.stderr.isTTY;
