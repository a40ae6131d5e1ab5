import {
  chosenProtectionSchema,
  type ProtectionLevel,
  strictestProtection,
} from '../../contract/intent/protection.ts';
import type { OwnAndMerged } from './settingSources.ts';

/** Chooses the stricter protection level. It needs a schema, so it must not load at activation. */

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
