import { cdMedium } from '../../../base/cdDrive.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { formatNameList } from '../../../base/format.ts';
import { volumeOf } from '../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { joinSentences } from '../../../base/text.ts';
import { haveSameEffect, optionsOfKey, optionText } from '../../../contract/intent/options/guestOptions.ts';
import type {
  AlarmEvidence,
  RecentChange,
  SubjectEvidence,
} from '../../../contract/model/alarms/alarmEvidence.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { toFleetId } from '../../model/fleetIds.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { activationAdvice } from '../../states/storageStates.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons } from '../../text/operationButtons.ts';
import type { Alarm } from '../alarm.ts';
import { alarmKind } from '../alarmKinds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { stripConnectionId } from '../fleetAlarms.ts';
import { vmidOf } from '../guestNames.ts';
import { evidenceScopeOf } from '../kinds/evidenceScopes.ts';
import { deviceFixButton } from '../rules/startObstacleAlarms.ts';
import { evidenceMessages as messages } from './evidenceMessages.ts';

/** Adds the evidence to an alarm, and lets it choose the first fix. */

interface Fix {
  readonly buttons: readonly ActionButton[];
  readonly nextStep?: string;
}

const processCommand = 'ps -eo rss,pid,comm --sort=-rss | head -n 15';

export function withEvidence(entry: ClusterEntry, alarm: Alarm, read: AlarmEvidence | undefined): Alarm {
  if (read === undefined) return alarm;
  const vmids = new Set(alarm.guests.map(({ id }) => vmidOf(id)));
  // The alarm changes before its evidence is read again.
  const subjects = read.subjects.filter(({ vmid }) => vmid === null || vmids.has(vmid));
  const fixes = subjects.map((subject) => fixOf(entry, subject));
  const evidence = { ...read, subjects };
  const fix = joinFixes(subjects, fixes);
  if (alarm.kind === 'storageUnavailable') return { ...withStorageError(entry, alarm, subjects), evidence };
  const settingStep = subjects.length === 1 ? describeSuspectSettings(subjects[0]) : null;
  if (fix === null)
    return {
      ...alarm,
      evidence,
      nextStep: nextStepAfter(alarm, subjects) ?? joinSentences(settingStep, alarm.nextStep),
    };
  // Starting is still right for the other guests of the alarm.
  const isPremature = !fixes.includes(null) && subjects.length >= vmids.size;
  const own = alarm.actions
    .filter(({ action }) => !fix.buttons.some((button) => deepEqual(button.action, action)))
    .map((button) => (isPremature && startsGuests(button) ? { ...button, isPremature } : button));
  // Without an edit, a command that the rule has chosen, such as one that unlocks the guest, is the best fix.
  const commands =
    fix.nextStep === undefined && fix.buttons.every(({ action }) => action.kind === 'taskLog')
      ? own.filter(
          ({ action }) =>
            action.kind === 'nodeCommand' && action.command !== alarmKind(alarm.kind).remedy.diagnosis,
        )
      : [];
  return {
    ...alarm,
    evidence,
    nextStep: joinSentences(fix.nextStep ?? settingStep, alarm.nextStep),
    actions: [...commands, ...fix.buttons, ...own.filter((button) => !commands.includes(button))],
  };
}

/** Once the storage's own error is quoted, the command that would show it only serves to check a repair. */
function withStorageError(entry: ClusterEntry, alarm: Alarm, subjects: readonly SubjectEvidence[]): Alarm {
  const subject = subjects.find(({ failures }) => failures.length > 0);
  const storage = entry.connection.connection.store
    .list('storages')
    .get(stripConnectionId(alarm.recordId, alarm.connectionId));
  if (subject === undefined || storage === undefined || storage.hasThinPoolFailed) return alarm;
  const { diagnosis } = alarmKind(alarm.kind).remedy;
  const nodeId = toFleetId(entry.connection.id, `node:${entry.record.key}/${subject.node}`);
  return {
    ...alarm,
    nextStep: activationAdvice(storage),
    actions: [
      // Proxmox mounts a share by itself, but not a directory.
      ...(storage.type === 'dir' || storage.type === 'btrfs'
        ? commandButtons(nodeId, 'mount -a', messages.mountAll())
        : []),
      ...alarm.actions.map((button) =>
        button.action.kind === 'nodeCommand' && button.action.command === diagnosis
          ? { ...button, isPremature: true }
          : button,
      ),
    ],
  };
}

function describeSuspectSettings(subject: SubjectEvidence | undefined): string | null {
  if (subject?.isStartUnchanged !== true) return null;
  const [named] = subject.namedSettings;
  if (named !== undefined) return messages.namedSettingNextStep(named);
  const paths = (subject.bindMounts ?? []).map(({ value }) => volumeOf(parsePropertyString(value)));
  return paths.length === 0
    ? null
    : messages.bindMountNextStep({
        count: paths.length,
        paths: formatNameList(paths, 4),
        node: nameText(subject.node),
      });
}

/** Returns the next step that replaces the general advice of an alarm, if the evidence is more specific. */
function nextStepAfter({ kind }: Alarm, [subject]: readonly SubjectEvidence[]): string | null {
  if (subject === undefined || evidenceScopeOf(kind)?.period !== 'restart') return null;
  const { cause, logs } = subject;
  const params = { node: nameText(subject.node) };
  if (cause?.code === 'watchdog')
    return (cause.hasLostQuorum ? messages.quorumNextStep : messages.watchdogNextStep)(params);
  return logs.some(({ note }) => note?.code === 'endsWithKernelReport')
    ? messages.kernelNextStep(params)
    : null;
}

/** Combines the fixes of several guests. Each button then names its guest, and the task logs come last. */
function joinFixes(subjects: readonly SubjectEvidence[], fixes: readonly (Fix | null)[]): Fix | null {
  const found = fixes.filter((fix) => fix !== null);
  if (found.length < 2) return found[0] ?? null;
  const buttons = subjects
    .flatMap(({ label: guest }, index) =>
      (fixes[index]?.buttons ?? []).map((button) =>
        button.action.kind === 'guests' || button.action.kind === 'nodeCommand'
          ? button
          : { ...button, label: messages.forGuest({ guest, label: button.label }) },
      ),
    )
    .filter(({ action }, index, all) => all.findIndex((other) => deepEqual(other.action, action)) === index)
    .sort((a, b) => Number(a.action.kind === 'taskLog') - Number(b.action.kind === 'taskLog'));
  const nextStep = joinSentences(...new Set(found.map((fix) => fix.nextStep ?? null)));
  return { buttons, ...(nextStep !== '' && { nextStep }) };
}

function startsGuests({ action }: ActionButton): boolean {
  return action.kind === 'recover' || (action.kind === 'operate' && action.operation === 'start');
}

/** Returns what should precede another start of a guest, or `null` if nothing speaks against one. */
function fixOf(entry: ClusterEntry, subject: SubjectEvidence): Fix | null {
  const { vmid, node, cause, failures, namedSettings, changes, isStartUnchanged, hasJustFailed } = subject;
  const { record, connection } = entry;
  const idOf = (type: string, name: string | number): string =>
    toFleetId(connection.id, `${type}:${record.key}/${name}`);
  if (vmid === null) return null;
  if (cause?.code === 'outOfMemory')
    return {
      nextStep: messages.memoryNextStep({ node: nameText(node) }),
      buttons: [
        {
          label: messages.showMemory(),
          action: { kind: 'guests', id: entry.id, query: `node:${node} is:running`, sortBy: 'memory' },
        },
        ...commandButtons(idOf('node', node), processCommand, messages.showProcesses()),
      ],
    };
  if (!isStartUnchanged) return null;
  const id = idOf('guest', vmid);
  // Later, the image or the bridge may be back.
  const isStillMissing = (key: string): boolean =>
    hasJustFailed ||
    (record.checks?.startObstacles ?? []).some(({ guests }) =>
      guests.some((guest) => guest.vmid === vmid && guest.key === key),
    );
  const edits = namedSettings.flatMap(({ key, value }): ActionButton[] => {
    const setting = /^net\d+$/.test(key) ? 'network' : isImage(value) ? 'iso' : null;
    return setting === null || !isStillMissing(key) ? [] : [deviceFixButton(setting, id, key)];
  });
  const kind = connection.connection.store.list('guests').get(`guest:${record.key}/${vmid}`)?.kind;
  // If the error names a setting, a change of another one is not the cause.
  const [undo] = changes
    .filter(({ name }) => namedSettings.length === 0 || namedSettings.some(({ key }) => key === name))
    .flatMap((change) => (kind === 'qemu' || kind === 'lxc' ? undoOf(id, kind, change) : []));
  if (!hasJustFailed && edits.length === 0 && undo === undefined) return null;
  const logs = failures.flatMap(({ upid }): ActionButton[] =>
    upid === null
      ? []
      : [{ label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: entry.id, upid } }],
  );
  return {
    ...(edits.length === 0 && undo?.nextStep && { nextStep: undo.nextStep }),
    buttons: [...edits, ...(undo?.buttons ?? []), ...logs],
  };
}

function isImage(drive: string): boolean {
  return drive.includes('media=cdrom') && cdMedium(drive) !== 'none' && !drive.includes('cloudinit');
}

/** Returns the fix that reverts a change, if a plan can express the former value. */
function undoOf(id: string, kind: 'qemu' | 'lxc', { type, name: key, before, after }: RecentChange): Fix[] {
  if (type !== 'setting' || before === undefined) return [];
  const fields: Record<string, string | number | boolean | null> = {};
  for (const option of optionsOfKey(kind, key)) {
    const [former = '', current = ''] = [before, after].map((value) =>
      optionText(option, { [key]: value ?? '' }),
    );
    if (haveSameEffect(option, former, current)) continue;
    const value = former === '' ? null : option.codec.decode(former);
    const isPossible = former === '' ? option.reset !== 'never' : value !== null;
    if (!isPossible || option.applies === 'creation' || option.field.includes('.') || Array.isArray(value))
      return [];
    fields[option.field] = value;
  }
  if (Object.keys(fields).length === 0) return [];
  const action = { kind: 'undoSetting', id, key, value: before, fields } as const;
  return [{ nextStep: messages.undoNextStep({ key }), buttons: [{ label: messages.undo({ key }), action }] }];
}
