import { formatNameList } from '../../../base/format.ts';
import { shellWord } from '../../../base/shellLine.ts';
import { joinSentences } from '../../../base/text.ts';
import { recoverCommandLine } from '../../../contract/config/recoveryCommandLines.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { LostGuestSummary } from '../../../contract/model/healthChecks.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { confirmGuestButtons } from './confirmGuestButtons.ts';
import { confirmGuestMessages } from './confirmGuestMessages.ts';
import { lostGuestMessages as messages } from './lostGuestMessages.ts';
import { recoverGuestsButton } from './recoverGuestsButton.ts';

/** Returns the alarm for guests that have vanished without being deleted. */
export function lostGuestAlarms({ source, entry }: AlarmContext): Alarm[] {
  const lost = entry.record.checks?.lostGuests ?? [];
  const count = lost.length;
  if (count === 0) return [];
  const confirmable = lost.filter(({ canConfirm }) => canConfirm);
  const vmids = confirmable.map(({ vmid }) => vmid);
  return [
    clusterAlarm(entry, {
      kind: 'guestsLost',
      tone: 'fail',
      icon: 'error',
      condition: messages.condition.message({ count }),
      explanation: joinSentences(
        messages.explanation({ count }),
        describeKnownBackups(lost),
        vmids.length === 0
          ? null
          : messages.mayBeBack({ guests: formatNameList(confirmable.map(nameOf), 5) }),
      ),
      nextStep: joinSentences(
        messages.nextStep({
          command: recoverCommandLine(entry.record.key),
          cluster: shellWord(entry.record.key),
        }),
        ...vmids.slice(0, 1).map((vmid) => confirmGuestMessages.advice({ vmid })),
      ),
      guests: lost.map((guest) => ({
        id: source.guestId(entry.id, guest.vmid),
        label: guestLabel(guest),
        name: nameOf(guest),
      })),
      actions: [...lostGuestButtons(entry.id), ...confirmGuestButtons({ source, entry }, vmids)],
    }),
  ];
}

/** Returns the remedies for a cluster's lost guests, the recovery first. */
export function lostGuestButtons(id: string): ActionButton[] {
  return [
    recoverGuestsButton(id),
    { label: messages.dismissButton(), action: { kind: 'dismissLostGuests', id } },
  ];
}

/** Says which of the lost guests had a backup. */
export function describeKnownBackups(lost: readonly LostGuestSummary[]): string {
  const describe = (message: typeof messages.withBackup, isKnown: boolean): string | null => {
    const names = lost.filter(({ hasKnownBackup }) => hasKnownBackup === isKnown).map(nameOf);
    return names.length === 0 ? null : message({ guests: formatNameList(names, 5) });
  };
  return joinSentences(describe(messages.withBackup, true), describe(messages.withoutBackup, false));
}

function nameOf({ vmid, name }: LostGuestSummary): string {
  return nameText(name ?? String(vmid));
}
