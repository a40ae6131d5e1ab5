import { joinSentences, plainText } from '../../base/text.ts';
import type { ApprovalRequest, RequestComparison } from '../../contract/intent/approvalRequest.ts';
import type { ConfirmationPreview } from '../../contract/intent/guestConfirmation.ts';
import type { RetentionSummary } from '../../contract/intent/jobChange.ts';
import type { PageBlock } from '../../contract/pages/page.ts';
import { confirmationRequestMessages } from '../changes/confirmationRequestMessages.ts';
import { lines, section, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { retentionTable } from '../text/retentionText.ts';
import { retentionViewMessages } from '../text/retentionViewMessages.ts';
import { volumeMessages as messages } from '../text/volumeMessages.ts';
import { volumeCells, volumeColumns } from '../text/volumeText.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';
import type { ComparisonResult } from './requestComparison.ts';
import { sideEffectLines } from './requestImpact.ts';

/** Shows the volumes of an approval request. */

/** Returns why no volume can be deleted now, or `null`. */
export function volumeBlocker({
  liveState,
  isSignificant,
  message,
  sideEffects,
}: RequestComparison): string | null {
  if (liveState !== 'unknown' && isSignificant !== true) return null;
  return plainText(
    joinSentences(message ?? approvalViewMessages.noClusterResponse(), sideEffects?.[0]?.message ?? null),
    600,
  );
}

/** Returns the cells of each volume, with its result. */
export function volumeRows({ volumes = [] }: ApprovalRequest, nowMs: number): string[][] {
  return volumes.map((volume) => {
    const { state, message } = volume;
    const label = state === 'unknown' ? commonMessages.unknown() : messages[state]();
    const cells = volumeCells(volume, nowMs).slice(0, volume.category === 'test_copy' ? 1 : undefined);
    return [...cells, message === null ? label : `${label}. ${plainText(message, 300)}`];
  });
}

/** Returns the table of a request's volumes. `comparison` is `null` once the request is no longer open. */
export function volumeSection(
  request: ApprovalRequest,
  comparison: ComparisonResult | null,
  nowMs: number,
): PageBlock {
  const obstacles = comparison === null ? [] : sideEffectLines(comparison);
  const isDrill = request.action === 'delete_copies';
  const title = isDrill ? messages.copies() : messages.volumes();
  return section(
    'volumes',
    title,
    comparison && text(checkText(comparison)),
    obstacles.length === 0 ? null : lines(obstacles),
    {
      kind: 'list',
      caption: title,
      columns: [
        ...(isDrill ? [{ title: commonMessages.guest() }] : volumeColumns()),
        { title: messages.stateColumn() },
      ],
      rows: volumeRows(request, nowMs).map((cells) => ({ cells })),
    },
  );
}

/** Returns the preview of a request for a retention, like {@link volumeSection}. */
export function retentionSection(summary: RetentionSummary, comparison: ComparisonResult | null): PageBlock {
  return section(
    'retention',
    retentionViewMessages.nextRun(),
    comparison && text(checkText(comparison)),
    retentionTable(summary),
    ...summary.notes.map((note) => text(plainText(note, 400))),
  );
}

/** Returns what a confirmation states. Its first note is the request's warning. */
export function confirmationDetails({ notes }: ConfirmationPreview): string[] {
  return notes.slice(1).map((note) => plainText(note, 400));
}

/** Returns the preview of a request to confirm a guest, like {@link volumeSection}. */
export function confirmationSection(
  preview: ConfirmationPreview,
  comparison: ComparisonResult | null,
): PageBlock {
  return section(
    'confirmation',
    confirmationRequestMessages.name(),
    ...confirmationDetails(preview).map((note) => text(note)),
    comparison && text(checkText(comparison)),
  );
}

function checkText(result: ComparisonResult): string {
  if (result.kind === 'loading') return commonMessages.checking();
  return result.kind === 'failed' ? result.message : plainText(result.comparison.message ?? '', 400);
}
