import { groupBy } from '../../../../base/groupBy.ts';
import type { Message } from '../../../../base/messageCatalog.ts';
import { failoverCodes } from '../../../../contract/operate/consequences.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { PlannedNode } from '../../../../contract/rolling/rollingPreview.ts';
import type { Prediction, Proposal } from '../../checks/consequences/proposal.ts';
import { findingsIn } from '../../checks/findings/checkResult.ts';
import { previewMessages as messages } from './rollingMessages.ts';

/** Previews the moves off each node on their own, because guests return before the next node starts. */
export async function moveWarnings(
  nodes: readonly PlannedNode[],
  preview: (proposal: Proposal) => Promise<Prediction>,
): Promise<{ readonly warnings: Message[]; readonly findings: Finding[] }> {
  const warnings: Message[] = [];
  const findings: Finding[] = [];
  for (const { node, guests } of nodes) {
    const steps = guests.flatMap(({ vmid, target }): OperationStep[] =>
      target === null ? [] : [{ operation: 'migrate', vmid, options: { target } }],
    );
    const { consequences } = await preview({ guests: [], steps, failedNodes: [node] });
    // The drain has assigned the guests by free memory, so it does not matter if What If cannot name their targets.
    const serious = consequences.filter(
      ({ verdict, code }) => verdict !== 'permitted' && code !== failoverCodes.unknown,
    );
    findings.push(...findingsIn(serious));
    for (const [first, ...others] of groupBy(serious, ({ code }) => code).values()) {
      const describe = others.length === 0 ? messages.whileMoved : messages.whileSeveralMoved;
      warnings.push(describe.message({ node, consequence: first?.message ?? '', count: others.length }));
    }
  }
  return { warnings, findings };
}
