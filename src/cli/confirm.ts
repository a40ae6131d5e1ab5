import { joinSentences } from '../base/text.ts';
import type { Confirmation } from '../ui/changes/applyConfirmation.ts';
import { releasedAnswers } from '../ui/host/typedAnswer.ts';
import { previewMessages } from '../ui/preview/previewMessages.ts';
import type { Review } from '../ui/preview/review.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError, printNotes } from './commandLine.ts';
import { openTerminalPrompter } from './init/prompter.ts';
import { detailLines, reviewLines, writeStyled } from './terminalPreview.ts';

/** Returns only if the user has confirmed, with an option or on a terminal. @throws CommandError */
export async function confirm(
  confirmation: Confirmation,
  given: { readonly yes?: true; readonly confirm?: string },
  option = '--yes',
): Promise<void> {
  const review = showsPreviews() ? confirmation.review : undefined;
  if (review !== undefined) writeStyled(process.stderr, (style) => reviewLines(review, style));
  if (given.yes === true) return;
  if (review !== undefined && given.confirm === undefined)
    return confirmReview(review, releasedAnswers(confirmation), option);
  const isTyped = confirmation.kind === 'typed';
  const text = `${confirmation.title}\n${isTyped ? confirmation.prompt : confirmation.detail}`;
  if (given.confirm === undefined) printNotes(...text.split('\n'));
  const answer = given.confirm ?? (await ask(isTyped ? '>' : cliMessages.continuePrompt(), option));
  if (answer !== null && (isTyped ? answer === confirmation.expected : isYes(answer))) return;
  throw new CommandError(
    joinSentences(isTyped ? confirmation.mismatchMessage : null, cliMessages.notConfirmed()),
  );
}

/** Asks the question below a preview. The answer `?` prints the details. */
async function confirmReview(review: Review, alternatives: readonly string[], option: string): Promise<void> {
  const { name, preview } = review;
  const instruction = joinSentences(
    name === undefined ? null : previewMessages.typeName({ name }),
    preview.details.length === 0 ? null : previewMessages.detailsHint(),
  );
  if (instruction !== '') printNotes(instruction);
  const read = () => ask(name === undefined ? cliMessages.continuePrompt() : '>', option);
  let answer = await read();
  for (; answer === '?'; answer = await read())
    writeStyled(process.stderr, (style) => detailLines(preview, style));
  if (answer !== null && (name === undefined ? isYes(answer) : [name, ...alternatives].includes(answer)))
    return;
  throw new CommandError(
    joinSentences(
      name === undefined ? null : previewMessages.nameMismatch({ name }),
      cliMessages.notConfirmed(),
    ),
  );
}

const isYes = (answer: string): boolean => /^y(es)?$/i.test(answer);

/** Whether a person reads the remarks of a command. A pipe or a file gets the released sentences instead of previews. */
export const showsPreviews = (): boolean => process.stderr.isTTY === true;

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
