import {
  chosenProtectionSchema,
  type ProtectionLevel,
  strictestProtection,
} from '../../contract/intent/protection.ts';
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

/** Returns the levels in a value of `proxbox.protection`, by cluster. */
export function protectionEntries(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : {};
}

/** Returns the stricter level of a cluster. Only `protected` is stricter than no level, which also asks for the cluster's name. */
export function strictestLevel(values: OwnAndMerged, clusterKey: string): ProtectionLevel | null {
  const [own = null, merged = null] = values.map((value) => {
    const level = protectionEntries(value)[clusterKey];
    return level === undefined ? null : (chosenProtectionSchema.parse(level) ?? 'protected');
  });
  return own === null && merged !== 'protected' ? null : strictestProtection(own, merged);
}
