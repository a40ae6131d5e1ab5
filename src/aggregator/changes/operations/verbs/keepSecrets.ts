import { redactedTextRejection, restoreRedacted } from '../../../../base/freeText.ts';
import type { Subject } from '../subject.ts';
import type { Operation } from '../verb.ts';

type Commented = Subject & { readonly entry: { readonly comment: string | null } | null };

/**
 * Wraps an operation that changes an HA comment. Clients see comments redacted and send them back with their edits,
 * so the operation gets the comment with its secrets restored. It is blocked if a placeholder would overwrite a
 * secret.
 */
export function keepingSecrets<
  Of extends Commented,
  Options extends { readonly comment?: string | undefined },
>(operation: Operation<Of, Options>): Operation<Of, Options> {
  const commentOf = ({ entry }: Of, { comment }: Options): string | null | undefined =>
    comment === undefined ? undefined : restoreRedacted(comment, entry?.comment);
  const restored = (subject: Of, options: Options): Options => ({
    ...options,
    comment: commentOf(subject, options) ?? options.comment,
  });
  return {
    ...operation,
    isSo: (subject, options, ...rest) => operation.isSo(subject, restored(subject, options), ...rest),
    isNoted: (subject, options, ...rest) =>
      operation.isNoted?.(subject, restored(subject, options), ...rest) ?? null,
    blocker: async (subject, options, ...rest) =>
      (await operation.blocker(subject, options, ...rest)) ??
      (commentOf(subject, options) === null ? redactedTextRejection : null),
    call: (subject, options, ...rest) => operation.call(subject, restored(subject, options), ...rest),
  };
}
