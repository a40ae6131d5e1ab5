import type * as z from 'zod';
import { type GuestVerb, guestVerbNames, guestVerbs, isGuestVerb } from './guest/guestVerbs.ts';
import { haGroupVerbs, haRuleVerbs } from './haConfigVerbs.ts';
import { haResourceVerbs, haStackVerbs } from './haVerbs.ts';
import { nodeVerbs } from './nodeVerbs.ts';
import { optionsSchema } from './optionsSchema.ts';

/** The names and option schemas of all operations. */

/** Operations on nodes and HA, each with its option schema. */
const otherVerbs = {
  ...nodeVerbs,
  ...haResourceVerbs,
  ...haStackVerbs,
  ...haGroupVerbs,
  ...haRuleVerbs,
} as const;

/** Built once, because a run can have a thousand steps. */
const guestOptions: ReadonlyMap<string, z.ZodType> = new Map(
  guestVerbNames.map((verb) => [verb, optionsSchema(guestVerbs[verb].takes)]),
);

/** The name of any operation that a step can perform. */
export type VerbName = GuestVerb | keyof typeof otherVerbs;

export const verbNames: readonly VerbName[] = [
  ...guestVerbNames,
  ...(Object.keys(otherVerbs) as (keyof typeof otherVerbs)[]),
];

const known: ReadonlySet<string> = new Set(verbNames);

/** Returns whether a run item is an operation rather than a change from an intent document. */
export function isVerb(op: string): op is VerbName {
  return known.has(op);
}

/** Returns the schema of an operation's options. */
export function verbOptionsSchema(verb: VerbName): z.ZodType {
  return isGuestVerb(verb) ? (guestOptions.get(verb) ?? optionsSchema({})) : otherVerbs[verb];
}
