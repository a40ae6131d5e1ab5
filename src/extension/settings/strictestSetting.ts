import type { OwnAndMerged } from './settingSources.ts';

/** Chooses the stricter of the user's own value and the one that remote settings supply. An invalid value counts as the default. */

const minSeverities = ['info', 'warning', 'critical', 'off'] as const;

/** Returns whether a switch is on with or without the remote settings. */
export function isOnInEither(values: OwnAndMerged, isOnByDefault: boolean): boolean {
  return values.some((value) => (typeof value === 'boolean' ? value : isOnByDefault));
}

/** Returns the shorter delay, in the setting's unit. */
export function shortestDelay(
  values: OwnAndMerged,
  { min, max, fallback }: { readonly min: number; readonly max: number; readonly fallback: number },
): number {
  return Math.min(
    ...values.map((value) => (typeof value === 'number' && value >= min && value <= max ? value : fallback)),
  );
}

/** Returns the minimum severity that lets more notifications through. */
export function lowestSeverity(values: OwnAndMerged): (typeof minSeverities)[number] {
  const chosen = values.map((value) => minSeverities.find((severity) => severity === value) ?? 'info');
  return minSeverities.find((severity) => chosen.includes(severity)) ?? 'info';
}
