import { plainText } from '../../base/text.ts';
import { effectiveStates } from '../../contract/model/guests/effectiveState.ts';
import { queryMessages as messages } from './queryMessages.ts';
import { type SearchTerm, searchKeys } from './searchTerms.ts';

/** The values of `is:`, which the search, the guest table and the query routes share. */

/** The flags of the objects that are not guests. */
export const otherKinds = ['node', 'storage', 'cluster', 'rule', 'group'] as const;

const publicFlags = [
  ...effectiveStates,
  ...(['outage', 'problem', 'vm', 'ct', 'ha', 'no-backup', 'no-backup-job', 'old-snapshot'] as const),
  ...(['awaiting-backup', 'backup-at-risk'] as const),
  ...(['guest', ...otherKinds] as const),
] as const;

/** The flags that pickers and links use. They are accepted, but not suggested. */
const internalFlags = [
  'console',
  'state-unknown',
  'outage-unknown',
  'backup-unknown',
  'backup-job-unknown',
  'snapshots-unknown',
  'address-unknown',
] as const;

export type Flag = (typeof publicFlags)[number] | (typeof internalFlags)[number];

const flags: ReadonlySet<string> = new Set([...publicFlags, ...internalFlags]);

/** For each filter whose data can be missing, the flag of the guests for which it cannot be decided. */
export const undecidedFlags: ReadonlyMap<string, Flag> = new Map<Flag, Flag>([
  ['down', 'state-unknown'],
  ['frozen', 'state-unknown'],
  ['outage', 'outage-unknown'],
  ['no-backup', 'backup-unknown'],
  ['backup-at-risk', 'backup-unknown'],
  ['no-backup-job', 'backup-job-unknown'],
  ['old-snapshot', 'snapshots-unknown'],
]);

/** Returns the terms that select the guests for which a query cannot be decided, once for each kind of missing data. */
export function undecidedQueries(
  terms: readonly SearchTerm[],
): { readonly flag: Flag; readonly terms: SearchTerm[] }[] {
  const flagOf = ({ key, value }: SearchTerm): Flag | undefined => {
    if (key === 'snapshot') return 'snapshots-unknown';
    return key === 'is' ? undecidedFlags.get(value) : undefined;
  };
  const others = terms.filter((term) => flagOf(term) === undefined);
  return [...new Set(terms.flatMap((term) => flagOf(term) ?? []))].map((flag) => ({
    flag,
    terms: [{ key: 'is', value: flag, negated: false }, ...others],
  }));
}

/** Whether a query needs the backups or snapshots of guests, which are loaded on demand. */
export function needsProtectionData(terms: readonly SearchTerm[]): boolean {
  return terms.some(
    ({ key, value }) =>
      key === 'snapshot' || (key === 'is' && flags.has(value) && /backup|snapshot/.test(value)),
  );
}

/** Explains the first filter that does not exist; `null` if all do. An empty result would look like an all-clear. */
export function explainUnknownFilter(terms: readonly SearchTerm[]): string | null {
  for (const { key, value, isQuoted } of terms) {
    const filter = plainText(value, 40);
    if (key === 'is' && !flags.has(value))
      return messages.unknownValue({ filter, values: publicFlags.join(', ') });
    if (key === null && !isQuoted && /^[a-z]+[<>=]/.test(value)) return messages.noComparisons({ filter });
    // A service ID, a MAC address and an IPv6 address are words that contain a colon.
    if (key === null && !isQuoted && /^(?!vm:|ct:|[a-f]{1,4}:)[a-z]+:/.test(value))
      return messages.unknownKey({ filter, keys: searchKeys.map((name) => `${name}:`).join(' ') });
  }
  return null;
}
