import type { RetentionPreview } from '../../../../../contract/intent/jobChange.ts';
import type { Finding } from '../../../../../contract/operate/finding.ts';
import { lossMessages as messages } from '../../../checks/findings/findingMessages.ts';

/**
 * Returns what a job's runs do to the existing backups.
 *
 * @param isComplete whether all backups and the retention could be read. Otherwise, no removal is not good news.
 */
export function pruningFindings(guests: RetentionPreview['guests'], isComplete: boolean): Finding[] {
  const count = guests.reduce((sum, { removed }) => sum + removed, 0);
  const total = guests.reduce((sum, { kept }) => sum + kept, count);
  const laterCount = guests
    .flatMap(({ backups }) => backups)
    .filter((backup) => (backup.removed_by_run ?? 0) > 1).length;
  const findings = count === 0 ? [] : [messages.pruned.finding({ count, total })];
  if (!isComplete) findings.push(messages.pruningUnchecked.finding());
  else if (count === 0)
    findings.push(
      total === 0 ? messages.nothingToPrune.finding() : messages.nothingPruned.finding({ total }),
    );
  return laterCount === 0 ? findings : [...findings, messages.prunedLater.finding({ count: laterCount })];
}
