import { haStepMessages } from '../haStepMessages.ts';
import type { SentOperation, StepBlocker } from '../operation.ts';

/**
 * Whether a stored HA comment is the requested one. Proxmox trims comments and replaces some non-ASCII letters, so after the call
 * only the ASCII characters are compared, and nothing at all once Proxmox has confirmed the write.
 */
export function hasComment(
  stored: string | null | undefined,
  desired: string,
  sent: SentOperation | null,
): boolean {
  const actual = (stored ?? '').trim();
  const requested = desired.trim();
  if (sent === null) return actual === requested;
  return sent.isConfirmed || keepVisibleAscii(actual) === keepVisibleAscii(requested);
}

/**
 * Returns why a comment must not be sent for an HA resource. With a character beyond Latin-1, Proxmox corrupts it, and
 * also the non-ASCII comments of all other resources.
 */
export function resourceCommentBlocker(comment: string | undefined): StepBlocker | null {
  const [character] = /[\u{100}-\u{10ffff}]/u.exec(comment?.trim() ?? '') ?? [];
  return character === undefined
    ? null
    : { code: 'comment_invalid', message: haStepMessages.commentUnsupported({ character }) };
}

/** Encodes the comment of a rule. Proxmox resolves percent escapes in it, and stores non-ASCII text correctly only from them. */
export function encodeRuleComment(comment: string): string {
  return comment.replace(/[^ -~]+|%(?=[\da-f]{2})/gi, (text) =>
    Buffer.from(text).toString('hex').toUpperCase().replace(/../g, '%$&'),
  );
}

function keepVisibleAscii(text: string): string {
  return text.replace(/[^!-~]/g, '');
}
