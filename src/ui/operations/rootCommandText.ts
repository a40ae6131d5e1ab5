import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { OperationStep, RootCommand } from '../../contract/operate/operationRoutes.ts';
import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import { changeTextMessages as messages } from '../changes/changeTextMessages.ts';
import { toPreview } from '../preview/toPreview.ts';

/** Returns what must be shown with a command for `root`, or why there is none. The warnings come first. */
export function rootCommandLines(reply: RootCommand, steps: readonly OperationStep[]): string[] {
  const lines = [...reply.unchecked.map((text) => messages.leftToRoot({ text })), ...reply.notes];
  return [...omittedSteps(reply, steps), ...lines.map((line) => plainText(line, 1_000))];
}

/** Returns the preview of a command for `root`, or only sentences if the server has no findings. */
export function rootCommandReview(
  reply: RootCommand,
  steps: readonly OperationStep[],
  nowMs: number,
): { readonly preview?: ChangePreview; readonly remarks: readonly string[] } {
  const { ranked_findings: ranked, notes } = reply;
  return ranked === undefined
    ? { remarks: rootCommandLines(reply, steps) }
    : { preview: toPreview(ranked, { nowMs, notes }), remarks: omittedSteps(reply, steps) };
}

function omittedSteps({ results }: RootCommand, steps: readonly OperationStep[]): string[] {
  return results.flatMap(({ verdict, message }, index) => {
    if (verdict === 'ready') return [];
    const reason = message ?? verdict;
    const guest = guestLabel({ vmid: steps[index]?.vmid ?? 0 });
    return plainText(steps.length === 1 ? reason : messages.notInCommand({ guest, reason }), 1_000);
  });
}
