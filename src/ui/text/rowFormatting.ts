import type { Guest } from '../../contract/model/guests/guest.ts';
import type { Tone } from '../../contract/stateView.ts';
import { commonMessages } from './commonMessages.ts';

/** Formatting helpers for tree rows: accessible labels, icons and badges. */

/** Returns the label for a guest's type, or a generic one if the type was not reported. */
export function guestKindLabel(kind: Guest['kind']): string {
  return { qemu: commonMessages.kindVm, lxc: commonMessages.kindContainer, unknown: commonMessages.guest }[
    kind
  ]();
}

/** The screen reader label of each tone; empty for neutral tones. */
export const toneLabels: Readonly<Record<Tone, string>> = {
  fail: commonMessages.toneCritical(),
  unknown: commonMessages.unknown(),
  warn: commonMessages.toneWarning(),
  notice: commonMessages.tonePlanned(),
  busy: commonMessages.toneInTransition(),
  ok: commonMessages.toneOk(),
  neutral: '',
  off: '',
};

/** The badge at the right edge of a row, which stays visible when the description is truncated. */
export type BadgeLetter = 'E' | 'W' | 'S' | '?';

/** Returns the badge for a tone: error, warning, stale or unknown. */
export function badgeLetter(tone: Tone, isStale: boolean): BadgeLetter | null {
  switch (tone) {
    case 'fail':
      return 'E';
    case 'warn':
      return 'W';
    case 'unknown':
      return isStale ? 'S' : '?';
    default:
      return null;
  }
}

/** Joins the non-empty parts of a screen reader label. */
export function accessibleText(parts: readonly (string | null)[]): string {
  return parts.filter((part): part is string => part !== null && part !== '').join(', ');
}

/** The icon of each tone, so that tones can be distinguished without color. */
export const toneIcons: Readonly<Record<Tone, string>> = {
  fail: 'error',
  unknown: 'question',
  warn: 'warning',
  notice: 'debug-pause',
  busy: 'sync',
  ok: 'pass',
  neutral: 'circle-filled',
  off: 'circle-large-outline',
};
