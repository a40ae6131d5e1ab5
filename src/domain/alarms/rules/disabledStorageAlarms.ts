import { formatNameList } from '../../../base/format.ts';
import { shellLine } from '../../../base/shellLine.ts';
import { joinSentences } from '../../../base/text.ts';
import { intentionallyOffMarkOf } from '../../model/intentionallyOff.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons } from '../../text/operationButtons.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { shellNodeOf } from '../diagnosis.ts';
import { byVmid } from '../guestNames.ts';
import { capacityAlarmMessages as messages } from './capacityAlarmMessages.ts';
import { guestsBlockedBy, guestsOnDisabledStorage } from './storageUsers.ts';

/** Returns a warning for each disabled storage that a guest or a backup job needs. */
export function disabledStorageAlarms(input: AlarmContext): Alarm[] {
  const { entry } = input;
  return (entry.record.checks?.disabledStorages ?? []).flatMap(({ name, jobIds, nodes }) => {
    const { guests: withDisks } = guestsOnDisabledStorage(input, name);
    const blocked = guestsBlockedBy(input, { cause: 'storageDisabled', name }, withDisks);
    const guests = [...withDisks, ...blocked].sort(byVmid);
    const count = guests.length;
    const jobs =
      intentionallyOffMarkOf(entry.record, 'storage', name) === undefined ? jobIds.map(nameText) : [];
    if (count === 0 && jobs.length === 0) return [];
    const nodeId = shellNodeOf(
      input,
      { kind: 'storageDisabled', recordId: entry.id, guests },
      count > 0 ? [] : (nodes ?? []),
    );
    return clusterAlarm(entry, {
      kind: 'storageDisabled',
      id: alarmIdOf('storageDisabled', entry.id, name),
      tone: 'warn',
      icon: 'circle-slash',
      condition: messages.storageDisabled.message({ storage: nameText(name) }),
      impact: count === 0 ? messages.backupsAtRisk : alarmMessages.guestsAtRisk.message({ count }),
      explanation: joinSentences(
        withDisks.length === 0 ? null : messages.disabledWithGuests({ count: withDisks.length }),
        count === withDisks.length
          ? null
          : (withDisks.length === 0 ? messages.disabledBlocksStart : messages.disabledBlocksMore)({
              count: count - withDisks.length,
            }),
        jobs.length === 0
          ? null
          : messages.disabledWithJobs({ count: jobs.length, jobs: formatNameList(jobs, 3) }),
      ),
      nextStep: messages.disabledNextStep(),
      guests,
      actions:
        nodeId === null
          ? []
          : commandButtons(nodeId, shellLine`pvesm set ${name} --disable 0`, alarmMessages.enable()),
    });
  });
}
