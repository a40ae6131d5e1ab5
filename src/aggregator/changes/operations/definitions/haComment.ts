import type { SentOperation } from '../operation.ts';

/**
 * Whether a stored HA comment is the requested one. Proxmox trims comments and replaces some non-ASCII letters, so after the call
 * only the ASCII characters are compared, and nothing at all once Proxmox has confirmed the write.
 */
export function hasComment(
  stored: string | null | undefined,
  desired: string,
  sent: SentOperation | null,
): boolean {
  const [actual, requested] = [(stored ?? '').trim(), desired.trim()];
  if (sent === null) return actual === requested;
  return sent.isConfirmed || keepVisibleAscii(actual) === keepVisibleAscii(requested);
}

function keepVisibleAscii(text: string): string {
  return text.replace(/[^!-~]/g, '');
}
