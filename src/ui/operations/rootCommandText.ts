import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { OperationStep, RootCommand } from '../../contract/operate/operationRoutes.ts';
import { changeTextMessages as messages } from '../changes/changeTextMessages.ts';

/** Returns what must be shown with a command for `root`, or why there is none. The warnings come first. */
export function rootCommandLines(
  { results, unchecked, notes }: RootCommand,
  steps: readonly OperationStep[],
): string[] {
  const omitted = results.flatMap(({ verdict, message }, index) => {
    if (verdict === 'ready') return [];
    const reason = message ?? verdict;
    const guest = guestLabel({ vmid: steps[index]?.vmid ?? 0 });
    return steps.length === 1 ? reason : messages.notInCommand({ guest, reason });
  });
  return [...omitted, ...unchecked.map((text) => messages.leftToRoot({ text })), ...notes].map((line) =>
    plainText(line, 1_000),
  );
}
