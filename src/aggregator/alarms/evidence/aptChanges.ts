import { plainText } from '../../../base/text.ts';
import type { RecentChange } from '../../../contract/model/alarms/alarmEvidence.ts';
import type { PveAptTransaction } from '../../../pve/aptHistory.ts';

/**
 * Returns the changes of packages in APT's history, newest first. One update changes dozens of packages, so the main
 * packages of Proxmox come first within it.
 *
 * @param offsetMs how far the node's clock is ahead.
 */
export function aptChanges(
  transactions: readonly PveAptTransaction[],
  mainPackages: ReadonlySet<string>,
  offsetMs: number,
): RecentChange[] {
  const shortText = (text: string | null) => text && plainText(text, 100);
  return transactions.flatMap(({ 'start-time': startSeconds, 'requested-by': user, packages }) =>
    packages
      .filter((row) => row['old-version'] !== row['new-version'])
      .sort((a, b) => Number(mainPackages.has(b.package)) - Number(mainPackages.has(a.package)))
      .map((row) => ({
        type: 'package',
        name: plainText(row.package, 100),
        before: shortText(row['old-version']),
        after: shortText(row['new-version']),
        atMs: startSeconds * 1000 - offsetMs,
        afterMs: null,
        user: shortText(user),
      })),
  );
}
