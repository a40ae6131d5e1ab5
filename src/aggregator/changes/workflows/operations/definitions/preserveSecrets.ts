import { redactedTextRejection, restoreRedacted } from '../../../../../base/redactFreeText.ts';
import type { Operation } from '../operation.ts';
import type { Subject } from '../subject.ts';

type WithComment = Subject & { readonly entry: { readonly comment: string | null } | null };

/**
 * Wraps an operation that sets an HA comment. Clients see comments redacted and send them back with their edits,
 * so the operation gets the comment with its secrets restored. It is blocked if a placeholder would remain.
 */
export function withPreservedSecrets<
  Target extends WithComment,
  Options extends { readonly comment?: string | undefined },
>(operation: Operation<Target, Options>): Operation<Target, Options> {
  const commentOf = ({ entry }: Target, { comment }: Options): string | null | undefined =>
    comment === undefined ? undefined : restoreRedacted(comment, entry?.comment);
  const restoreSecrets = (subject: Target, options: Options): Options => ({
    ...options,
    comment: commentOf(subject, options) ?? options.comment,
  });
  return {
    ...operation,
    isInDesiredState: (subject, options, ...rest) =>
      operation.isInDesiredState(subject, restoreSecrets(subject, options), ...rest),
    isRecorded: (subject, options, ...rest) =>
      operation.isRecorded?.(subject, restoreSecrets(subject, options), ...rest) ?? null,
    blocker: async (subject, options, ...rest) =>
      (await operation.blocker(subject, options, ...rest)) ??
      (commentOf(subject, options) === null ? redactedTextRejection : null),
    call: (subject, options, ...rest) => operation.call(subject, restoreSecrets(subject, options), ...rest),
  };
}
