import { formatNameList } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { joinSentences } from '../../../base/text.ts';
import { dayMs } from '../../../base/units.ts';
import { accessLevelMessages } from '../../../contract/config/accessLevelMessages.ts';
import { uniqueVmidsCommand } from '../../../contract/config/pveumCommands.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { ExposedBackups } from '../../../contract/model/storage/exposedBackups.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons, presetButton, rootButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { shellNodeOf } from '../diagnosis.ts';
import { confirmGuestButtons } from './confirmGuestButtons.ts';
import { confirmGuestMessages } from './confirmGuestMessages.ts';
import { exposedBackupMessages as messages } from './exposedBackupMessages.ts';

const maxExplained = 3;

/** How long removed backups are reported. */
export const prunedReportMs = dayMs;

/** Returns one alarm for each storage on which one guest's backups will replace those of another. */
export function exposedBackupAlarms({ source, entry }: AlarmContext): Alarm[] {
  const exposed = (entry.record.backups?.exposed ?? []).toSorted(
    (a, b) => Number(b.isOwn === true) - Number(a.isOwn === true),
  );
  return [...groupBy(exposed, ({ storage }) => storage)].map(([storage, rows]) => {
    // The operation needs a guest with that VMID in this cluster.
    const ids = new Set(
      rows.map(({ vmid }) => source.guestId(entry.id, vmid)).filter((id) => source.guest(id)),
    );
    const protect = presetButton('protect_backups', [...ids], { storage });
    const confirmable = rows.flatMap(({ vmid, unproven }) => (unproven?.canConfirm ? vmid : []));
    const error = rows.find(({ protectionError }) => protectionError)?.protectionError;
    return clusterAlarm(entry, {
      kind: 'backupsExposed',
      id: alarmIdOf('backupsExposed', entry.id, error === undefined ? storage : `${storage} critical`),
      tone: error === undefined ? 'warn' : 'fail',
      icon: 'archive',
      condition: messages.condition.message({ storage, guests: formatNameList(rows.map(guestLabel), 2) }),
      explanation: joinSentences(
        error === undefined ? null : messages.notProtected({ error }),
        ...rows.slice(0, maxExplained).flatMap(explain),
      ),
      ...aboutGuests({ source, entry }, rows),
      nextStep: joinSentences(
        nextStepFor(rows),
        ids.size > 1 ? messages.repeatAsRoot() : null,
        ...confirmable.slice(0, 1).map((vmid) => confirmGuestMessages.advice({ vmid })),
      ),
      // A command for root is checked for one guest at a time.
      actions:
        ids.size === 0
          ? []
          : [
              protect,
              ...(rows.some(({ isUnlisted }) => isUnlisted)
                ? []
                : [rootButton(presetButton('protect_backups', [...ids].slice(0, 1), { storage }))]),
              ...confirmGuestButtons({ source, entry }, confirmable),
              ...(rows.some((row) => row.canEnforceUniqueVmids) ? uniqueVmidsButtons({ source, entry }) : []),
            ],
    });
  });
}

/** It does not end the alarm, but prevents the next one. */
function uniqueVmidsButtons(context: Pick<AlarmContext, 'source' | 'entry'>): ActionButton[] {
  const nodeId = shellNodeOf(context, { kind: 'backupsExposed', recordId: context.entry.id, guests: [] });
  const advice = joinSentences(accessLevelMessages.uniqueVmids(), accessLevelMessages.uniqueVmidsRisk());
  return nodeId === null
    ? []
    : commandButtons(nodeId, uniqueVmidsCommand, messages.enforceUniqueVmids(), advice);
}

/** Returns one alarm for each storage on which a retention has recently removed such backups. */
export function prunedBackupAlarms({ source, entry, due }: AlarmContext): Alarm[] {
  const localMs = (atMs: number): number => source.toLocalTime(entry.connection.id, atMs);
  const pruned = (entry.record.backups?.pruned ?? []).filter(
    ({ atMs }) => !due.hasReached(localMs(atMs) + prunedReportMs),
  );
  return [...groupBy(pruned, ({ storage }) => storage)].map(([storage, rows]) =>
    clusterAlarm(entry, {
      kind: 'backupsPruned',
      id: alarmIdOf('backupsPruned', entry.id, storage),
      tone: 'warn',
      icon: 'archive',
      sinceMs: localMs(Math.max(...rows.map(({ atMs }) => atMs))),
      condition: messages.pruned.message({
        storage,
        count: rows.reduce((sum, { count }) => sum + count, 0),
        guests: formatNameList([...new Set(rows.map(guestLabel))], 2),
      }),
      explanation: messages.prunedExplanation(),
      nextStep: messages.prunedNextStep(),
      ...aboutGuests({ source, entry }, rows),
    }),
  );
}

/** Names the guests in the backups, not those that have their VMIDs now. */
function aboutGuests(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  rows: readonly Pick<ExposedBackups, 'vmid' | 'kind' | 'name'>[],
) {
  const guests = [...new Map(rows.map((row) => [row.vmid, row])).values()]
    .sort((a, b) => a.vmid - b.vmid)
    .map(
      (row): AlarmGuest => ({
        id: source.guestId(entry.id, row.vmid),
        label: guestLabel(row),
        name: nameText(row.name ?? String(row.vmid)),
      }),
    );
  return { guests, headlineIncludesGuest: true, textIncludesAllGuests: rows.length <= 2 };
}

function nextStepFor(rows: readonly ExposedBackups[]): string {
  if (rows.some(({ isOwn }) => isOwn)) return messages.otherHostNextStep();
  const unlisted = rows.filter(({ isUnlisted }) => isUnlisted);
  if (unlisted.length > 0)
    return unlisted.every(({ isLost }) => isLost)
      ? messages.unlistedNextStep()
      : messages.noLongerListedNextStep();
  return rows.every(({ unproven }) => unproven) ? messages.unprovenNextStep() : messages.nextStep();
}

function explain(row: ExposedBackups): string[] {
  if (row.isOwn) return [messages.otherHost({ guest: guestLabel(row) })];
  return [...explainOtherGuest(row), ...(row.hasProtected ? [messages.newestProtected()] : [])];
}

function explainOtherGuest(row: ExposedBackups): string[] {
  const { count, job, isLost, isJobPruning } = row;
  if (row.unproven !== undefined)
    return [
      messages.unproven({ count, guest: guestLabel(row) }),
      (isJobPruning ? messages.unprovenByJob : messages.unprovenByServer)({ job }),
    ];
  const unlisted = isLost ? messages.unlisted : messages.noLongerListed;
  const listed = isLost ? messages.lost : messages.notDeleted;
  return [
    (row.isUnlisted ? unlisted : listed)({ count, guest: guestLabel(row) }),
    (isJobPruning ? messages.byJob : messages.byServer)({ job }),
  ];
}
