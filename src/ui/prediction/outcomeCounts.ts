import type { MessageFormat } from '../../base/messageCatalog.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';

/**
 * Counts resources by predicted outcome and returns one sentence for each outcome that occurs.
 *
 * @param formats the message for each outcome, in the order of the result.
 */
export function outcomeCounts(
  resources: readonly ResourceOutcome[],
  formats: readonly (readonly [outcome: ResourceOutcome['fate'], format: MessageFormat<'count'>])[],
): string[] {
  return formats.flatMap(([outcome, format]) => {
    const count = resources.filter(({ fate }) => fate === outcome).length;
    return count === 0 ? [] : [format({ count })];
  });
}
