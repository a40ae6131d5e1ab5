import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import type { Review } from './review.ts';

/** Renders a preview as the text of a dialog. */

/** The most lines of a native dialog, including its title. */
export const maxDialogLines = 12;
/** About as many characters fit on a line of VS Code's dialog. */
const dialogColumns = 70;

/** Returns the headline and the facts, one line each. */
export function summaryLines({ headline, facts }: ChangePreview): string[] {
  return [...(headline === null ? [] : [headline]), ...facts].map(({ text }) => text);
}

/** Returns what a dialog shows below its title. */
export function dialogLines({ preview, subtitle, remarks = [] }: Omit<Review, 'title' | 'button'>): string[] {
  const summary = summaryLines(preview);
  const headline = summary.splice(0, preview.headline === null ? 0 : 1);
  const rest = [...summary, ...(subtitle ? [subtitle] : []), ...remarks];
  return [...headline, ...(headline.length > 0 && rest.length > 0 ? [''] : []), ...rest];
}

/** Returns how many lines a dialog needs for its title and its text, once they are wrapped. */
export function countDialogLines(review: Omit<Review, 'button'>): number {
  return [review.title, ...dialogLines(review)]
    .flatMap((line) => line.split('\n'))
    .reduce((sum, { length }) => sum + Math.max(1, Math.ceil(length / dialogColumns)), 0);
}
