import type { StateView } from '../../contract/stateView.ts';

/** Returns the short label of a state in the form that follows a count: "2 paused". Acronyms keep their case. */
export function labelAfterCount({ shortLabel }: Pick<StateView, 'shortLabel'>): string {
  return /^\p{Lu}\p{Ll}/u.test(shortLabel)
    ? shortLabel.charAt(0).toLowerCase() + shortLabel.slice(1)
    : shortLabel;
}
