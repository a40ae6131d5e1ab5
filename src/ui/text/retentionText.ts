import { formatNameList } from '../../base/format.ts';
import { formatUtc } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest } from '../../contract/guestName.ts';
import type { RetentionSummary } from '../../contract/intent/jobChange.ts';
import type { ReclaimableSpace } from '../../contract/intent/reclaimableSpace.ts';
import type { Block } from '../../contract/pages/page.ts';
import { commonMessages } from './commonMessages.ts';
import { retentionViewMessages as messages } from './retentionViewMessages.ts';

/** Describes the preview of a retention for forms, approval requests and `proxbox`. */

/** Returns the cells of each guest: how many backups are kept and removed, and the oldest that is kept. */
export function retentionRows({ guests }: RetentionSummary): string[][] {
  return guests.map(({ node, kept, removed, oldest_kept_at: oldest, ...guest }) => [
    node === null
      ? ownerLabel(guest)
      : messages.onNode({ guest: ownerLabel(guest), node: plainText(node, 63) }),
    String(kept),
    String(removed),
    oldest === null ? '' : formatUtc(oldest * 1000),
  ]);
}

/** Returns the label of a guest that has backups, and marks one that no longer has its VMID. */
export function ownerLabel(row: NamedGuest & { readonly is_other_guest?: boolean | undefined }): string {
  return row.is_other_guest ? messages.earlierGuest({ guest: guestLabel(row) }) : guestLabel(row);
}

/** Returns the table of {@link retentionRows}; `null` if no guest has backups. */
export function retentionTable(summary: RetentionSummary): Block | null {
  if (summary.guests.length === 0) return null;
  return {
    kind: 'list',
    caption: messages.nextRun(),
    columns: [
      { title: commonMessages.guest() },
      ...[messages.stay(), messages.go(), messages.oldest()].map((title) => ({
        title,
        isTitleRequired: true,
      })),
    ],
    rows: retentionRows(summary).map((cells) => ({ cells })),
  };
}

/** Says how many backups the next run removes, and which other jobs lose theirs. */
export function retentionLoss({ guests, retention, other_jobs: others = [] }: RetentionSummary): string {
  if (guests.length === 0) return messages.noLoss();
  const total = (key: 'kept' | 'removed'): number => guests.reduce((sum, guest) => sum + guest[key], 0);
  const loss = messages.loss({
    retention: plainText(retention ?? '', 120),
    removed: total('removed'),
    count: total('kept') + total('removed'),
  });
  if (others.length === 0) return loss;
  const jobs = formatNameList(
    others.map((id) => plainText(id, 64)),
    3,
  );
  return joinSentences(loss, messages.otherJobsLoss({ jobs, count: others.length }));
}

/** Says what thinning leaves of each guest that loses backups. */
export function thinningLines({ thinned = [] }: ReclaimableSpace): string[] {
  return thinned.flatMap(({ kept, removed, ...guest }) =>
    removed === 0 ? [] : messages.thinned({ guest: ownerLabel(guest), kept, removed }),
  );
}
