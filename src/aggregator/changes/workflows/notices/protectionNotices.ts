import { formatNameList } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import { notificationTextMessages as messages } from '../../../alarms/notifications/notificationTextMessages.ts';
import { loadProtections } from '../../../collect/backups/backupProtections.ts';
import type { Store } from '../../../store/store.ts';

/** Returns a notice for each run that has protected the first backups of guests without a click. */
export async function protectionNotices(
  { backupInventories, runs }: Pick<Store, 'backupInventories' | 'runs'>,
  sinceMs: number,
): Promise<Notice[]> {
  const recent = (await loadProtections(backupInventories)).filter(
    ({ isFirst, atMs }) => isFirst && atMs >= sinceMs,
  );
  const notices: Notice[] = [];
  for (const [uuid, rows] of groupBy(recent, ({ runUuid }) => runUuid)) {
    const { run, items = [] } = (await runs.find(uuid)) ?? {};
    const changed = rows.filter(({ stepIndex }) => items[stepIndex]?.status === 'succeeded');
    if (run?.ended_at_ms == null || changed.length === 0) continue;
    const subject = formatNameList(changed.map(guestLabel), 3);
    notices.push({
      id: `backupsProtected run:${uuid}`,
      kind: 'backupsProtected',
      severity: 'warning',
      cluster: run.cluster,
      subject,
      summary: messages.backupsProtected({ guests: subject }),
      explanation: messages.backupsProtectedExplanation({
        backups: formatNameList(
          changed.map(({ volume }) => volume),
          3,
        ),
      }),
      nextStep: messages.backupsProtectedNextStep(),
      guests: [],
      sinceMs: run.ended_at_ms,
      acknowledgement: null,
    });
  }
  return notices;
}
