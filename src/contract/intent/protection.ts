import * as z from 'zod';

/** Protection levels of a cluster, from the weakest to the strictest confirmation. */
export const protectionLevels = ['open', 'guarded', 'protected'] as const;
export type ProtectionLevel = (typeof protectionLevels)[number];

/** A level that was read from a store, a setting or a reply. `null` if none was chosen. An unknown one is the strictest. */
export const chosenProtectionSchema = z.enum(protectionLevels).nullable().default(null).catch('protected');

/** Returns the strictest of the chosen levels, or `null` if none was chosen. */
export function strictestProtection(...levels: readonly (ProtectionLevel | null)[]): ProtectionLevel | null {
  return protectionLevels.findLast((level) => levels.includes(level)) ?? null;
}
