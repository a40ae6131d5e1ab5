import { hourMs } from '../../../base/units.ts';
import { maxCommentLength } from '../../../contract/alarms/acknowledgementRoutes.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { escapeIcons } from '../../text/markdown.ts';
import type { FlowContext } from '../flowContext.ts';

/** Prompts for the duration and comment of an acknowledgment, a silence or an "intentionally off" mark. */

/** The duration and comment of an acknowledgment, a silence or an "intentionally off" mark. */
export interface SuppressionOptions {
  /** `null` for no time limit. */
  readonly durationMs: number | null;
  readonly comment: string | null;
}

/**
 * Prompts for a duration and a comment. Resolves to `undefined` if the user cancels.
 *
 * @param unlimited the label for no time limit, and whether it is the default choice.
 */
export async function promptForSuppressionOptions(
  context: FlowContext,
  title: string,
  unlimited: { readonly label: string; readonly isDefault: boolean },
  { asksForComment = true } = {},
): Promise<SuppressionOptions | undefined> {
  const withExpiry = [
    ...[1, 4, 12].map((count) => ({ label: messages.hours({ count }), durationMs: count * hourMs })),
    ...[1, 3, 7, 30].map((count) => ({ label: messages.days({ count }), durationMs: count * 24 * hourMs })),
  ];
  const withoutExpiry = { label: unlimited.label, durationMs: null };
  const duration = await context.host.pick<{ label: string; durationMs: number | null }>(
    unlimited.isDefault ? [withoutExpiry, ...withExpiry] : [...withExpiry, withoutExpiry],
    { title: escapeIcons(title), placeHolder: messages.selectDuration() },
  );
  if (duration === undefined) return undefined;
  if (!asksForComment) return { durationMs: duration.durationMs, comment: null };
  const comment = await context.host.input({
    title,
    prompt: messages.commentPrompt(),
    validateInput: (text) =>
      text.trim().length > maxCommentLength ? messages.commentTooLong({ limit: maxCommentLength }) : null,
  });
  return comment === undefined
    ? undefined
    : { durationMs: duration.durationMs, comment: comment.trim() || null };
}
