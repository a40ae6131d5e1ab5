import { plural } from '../../base/format.ts';
import type { FatedResource } from '../../contract/model/whatIf.ts';

/**
 * "3 resources move", "1 resource finds no node": how many of them each fate meets, a phrase for each that occurs.
 *
 * @param words the verb of each fate for one of them and for many, in the order in which they are said.
 */
export function fateCounts(
  resources: readonly FatedResource[],
  noun: string,
  words: readonly (readonly [fate: FatedResource['fate'], one: string, many: string])[],
): string[] {
  return words.flatMap(([fate, one, many]) => {
    const count = resources.filter((fated) => fated.fate === fate).length;
    return count === 0 ? [] : [`${plural(count, noun)} ${count === 1 ? one : many}`];
  });
}
