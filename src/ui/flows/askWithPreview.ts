import type { Host } from '../host/host.ts';
import { type Buttons, visibleButtons } from '../host/prompts.ts';
import { previewMessages as messages } from '../preview/previewMessages.ts';
import { countDialogLines, dialogLines, maxDialogLines, summaryLines } from '../preview/previewText.ts';
import type { Review } from '../preview/review.ts';
import { toPreview } from '../preview/toPreview.ts';

/** A question about a change. Without a preview, its remarks describe the change. */
export type ChangeQuestion = Omit<Review, 'button' | 'preview' | 'name'> & {
  readonly preview?: Review['preview'] | undefined;
};

/**
 * Shows a change with any number of buttons, and resolves to the selected one. If the text does not fit in a dialog,
 * the change is confirmed on a page that shows all of it. If no button makes a change, the text opens on request.
 *
 * @param passive the buttons that do not make the change.
 */
export async function askWithPreview<Id extends string>(
  host: Pick<Host, 'ask' | 'confirm' | 'showText'>,
  question: ChangeQuestion,
  buttons: Buttons<Id>,
  passive: readonly NoInfer<Id>[] = [],
): Promise<Id | undefined> {
  const review = { ...question, preview: question.preview ?? toPreview([]) };
  const { title, preview } = review;
  const visible = visibleButtons(buttons);
  const changing = visible.filter(({ id }) => !passive.includes(id));
  const confirm = async ({ id, label: button }: (typeof visible)[number], options: Partial<Review> = {}) => {
    const remarks = review.remarks?.filter((line) => line !== '');
    const shown = { ...review, remarks, button, ...options };
    return (await host.confirm({ kind: 'modal', title, detail: '', button, review: shown })) ? id : undefined;
  };
  const [first] = changing;
  const fits = countDialogLines(review) <= maxDialogLines;
  if (first !== undefined && visible.length === 1 && (question.preview !== undefined || !fits))
    return confirm(first);
  const lines = fits
    ? dialogLines(review)
    : first === undefined
      ? [...dialogLines(review).slice(0, 1), messages.continuesInDetails()]
      : [...summaryLines(preview).slice(0, 1), messages.continuesOnPage()];
  const hasDetails = first === undefined ? !fits : fits && preview.details.length > 0;
  const choice = await host.ask<Id | 'details'>(title, lines.join('\n'), {
    ...buttons,
    details: hasDetails ? messages.showDetails() : null,
  } as Buttons<Id | 'details'>);
  if (choice === 'details') {
    if (first !== undefined) return confirm(first, { isOnPage: true, isExpanded: true });
    await host.showText({
      kind: 'text',
      name: messages.details(),
      content: `${dialogLines(review).join('\n')}\n`,
    });
    return undefined;
  }
  const selected = changing.find(({ id }) => id === choice);
  return fits || selected === undefined ? choice : confirm(selected, { isOnPage: true });
}
