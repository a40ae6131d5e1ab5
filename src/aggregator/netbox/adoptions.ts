import { type AdoptionPredicate, keyToName, newObjectKeyword } from '../../netbox/match.ts';

/** Parses the `--adopt` option, which links guests and nodes to objects that already exist in NetBox. */

/** The user's decisions about objects that already exist in NetBox. */
export interface Adoptions {
  readonly shouldAdopt: AdoptionPredicate;
  readonly mappings: Readonly<Record<string, number | string>>;
}

/**
 * Parses the values of `--adopt`: `all`, `prod/105`, `prod/105=42` for the NetBox object with that ID, and
 * `prod/105=new`.
 */
export function parseAdoptions(values: readonly string[]): Adoptions {
  const names = new Set(values);
  const pairs = values.flatMap((value) => {
    const [, name, target] = /^(.+)=(\d+|new)$/.exec(value) ?? [];
    return name === undefined ? [] : [[name, target === newObjectKeyword ? target : Number(target)] as const];
  });
  return {
    shouldAdopt: (key, isSuggested) => (isSuggested && names.has('all')) || names.has(keyToName(key)),
    mappings: Object.fromEntries(pairs),
  };
}
