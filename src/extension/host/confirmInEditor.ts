import type { Confirmation } from '../../ui/changes/applyConfirmation.ts';
import type { ConfirmationPages } from '../../ui/flows/confirmationPages.ts';
import { releasedAnswers } from '../../ui/host/typedAnswer.ts';
import { previewMessages } from '../../ui/preview/previewMessages.ts';
import { countDialogLines, dialogLines, maxDialogLines } from '../../ui/preview/previewText.ts';
import { confirmationBlock } from '../../ui/preview/review.ts';
import { editorPrompts } from './editorPrompts.ts';

/** An input box joins its lines into one paragraph, which must stay short. */
const maxInputBoxLines = 6;

/** Confirms a change with a native prompt if it is reversible and its preview is short, and otherwise on a page. */
export async function confirmInEditor(
  pages: ConfirmationPages,
  confirmation: Confirmation,
): Promise<boolean> {
  const { review } = confirmation;
  if (review === undefined) return editorPrompts.confirm(confirmation);
  const onPage = () => pages.confirm(review, confirmationBlock(review, releasedAnswers(confirmation)));
  const maxLines = confirmation.kind === 'typed' ? maxInputBoxLines : maxDialogLines;
  if (review.isOnPage === true || countDialogLines(review) > maxLines) return onPage();
  const lines = dialogLines(review);
  if (confirmation.kind === 'typed') {
    const sentences = lines
      .filter((line) => line !== '')
      .map((line) => (line.endsWith('.') ? line : `${line}.`));
    const prompt = [...sentences, previewMessages.typeName({ name: confirmation.expected })].join(' ');
    return editorPrompts.confirm({ ...confirmation, prompt });
  }
  const choice = await editorPrompts.ask(review.title, lines.join('\n'), {
    confirm: review.button,
    details: review.preview.details.length === 0 ? null : previewMessages.showDetails(),
  });
  return choice === 'details'
    ? pages.confirm(review, confirmationBlock({ ...review, isExpanded: true }))
    : choice === 'confirm';
}
