import { formatNameList } from '../../../../base/format.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import { notificationTextMessages as messages } from '../../../alarms/notifications/notificationTextMessages.ts';
import type { Store } from '../../../store/store.ts';

/** Returns a notice for each run that has turned off originals without a click. */
export async function keptOffNotices(
  { recoveries, runs }: Pick<Store, 'runs'> & { readonly recoveries: Pick<Store['recoveries'], 'list'> },
  sinceMs: number,
): Promise<Notice[]> {
  const notices: Notice[] = [];
  for (const { guests, source } of await recoveries.list({ isDrill: false })) {
    const recent = guests.filter(({ keepOff }) => (keepOff?.respondedAtMs ?? 0) >= sinceMs);
    for (const uuid of new Set(recent.flatMap(({ keepOff }) => keepOff?.runUuids ?? []))) {
      const { run, items = [] } = (await runs.find(uuid)) ?? {};
      const changed = recent.filter(({ vmid }) => {
        const own = items.filter((item) => item.vmid === vmid);
        // A stop follows every shutdown, so only a failed shutdown does not matter.
        const isOff = own.every(
          ({ op, status }) => op === 'shutdown' || status === 'succeeded' || status === 'skipped',
        );
        return isOff && own.some(({ status }) => status === 'succeeded');
      });
      if (run?.ended_at_ms == null || changed.length === 0) continue;
      const subject = formatNameList(changed.map(guestLabel), 3);
      notices.push({
        id: `originalsKeptOff run:${uuid}`,
        kind: 'originalsKeptOff',
        severity: 'warning',
        cluster: source,
        subject,
        summary: messages.originalsKeptOff({ guests: subject }),
        explanation: messages.originalsKeptOffExplanation(),
        nextStep: messages.originalsKeptOffNextStep({ cluster: source }),
        guests: [],
        sinceMs: run.ended_at_ms,
        acknowledgement: null,
      });
    }
  }
  return notices;
}
