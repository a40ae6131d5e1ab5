import { formatAge, formatDuration, formatNameList, formatPercent } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { shellLine } from '../../../base/shellLine.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import { expiryIn } from '../../../contract/config/pveumCommands.ts';
import { mountMarkName, parseMountMarkName } from '../../../contract/model/alarms/suppressionScope.ts';
import type { FailingTask, HealthChecks } from '../../../contract/model/healthChecks.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { adviceForError } from '../../states/errorAdvice.ts';
import { isNotReporting } from '../../states/nodeStates.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons, operationButton, presetButton } from '../../text/operationButtons.ts';
import { taskName } from '../../text/taskNames.ts';
import type { Alarm, AlarmGuest } from '../alarm.ts';
import { clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { shellNodeOf } from '../diagnosis.ts';
import { guestsWithVmids } from '../guestNames.ts';
import { expiryWarningMs } from './backupAndCertificateAlarms.ts';
import { capacityAlarmMessages } from './capacityAlarmMessages.ts';
import { checkAlarmMessages as messages } from './checkAlarmMessages.ts';
import { dataProtectionAlarmMessages } from './dataProtectionAlarmMessages.ts';
import { describeLocks } from './guestLocks.ts';
import { keepOffButtons } from './keepOffButtons.ts';
import { startServiceButtons } from './startServiceButtons.ts';

/** The alarm rules for the results of the background checks. */

/** A stopped service is read again every minute, so a restart or an update raises no alarm. */
const serviceDelayMs = 150_000;
/** After a move between clusters, the old status of the source can outlast the start of the target. */
const duplicateDelayMs = 30_000;
/** For a minute after a node has returned, Proxmox can still list its uptime from before the outage. */
const formerNodeDelayMs = 90_000;
const criticalCrashCount = 3;

/** Returns the alarms for all results of the background checks, such as stale locks and failing tasks. */
export function checkAlarms(input: AlarmContext): Alarm[] {
  const { checks } = input.entry.record;
  if (checks === undefined) return [];
  return [
    filesystemAlarms,
    lockAlarms,
    crashAlarms,
    taskAlarms,
    hangAlarms,
    duplicateAlarms,
    addressAlarms,
    formerNodeAlarms,
    originalAlarms,
    clockAlarms,
    serviceAlarms,
    restartAlarms,
    credentialAlarms,
  ].flatMap((rule) => rule(input, checks));
}

function filesystemAlarms(input: AlarmContext, { fullFilesystems }: HealthChecks): Alarm[] {
  const ignored = new Set(
    input.entry.record.intentionallyOff.flatMap(({ type, name }) => {
      const mount = type === 'mount' ? parseMountMarkName(name) : null;
      return mount === null ? [] : mountMarkName(mount.vmid, mount.mountPoint);
    }),
  );
  const watched = fullFilesystems.filter(
    ({ vmid, mountPoint }) => !ignored.has(mountMarkName(vmid, mountPoint)),
  );
  return watched.flatMap(({ vmid, mountPoint, usedRatio, isCritical, isAdditional }) =>
    guestsWithVmids(input, [vmid]).map((guest) =>
      clusterAlarm(input.entry, {
        kind: 'guestDiskFull',
        ...(isAdditional && { id: additionalFilesystemId(guest.id, mountPoint, isCritical) }),
        tone: isCritical ? 'fail' : 'warn',
        icon: 'database',
        // Only the root disk of a container is monitored. The disk behind a VM's file system is not known.
        ...aboutGuest(guest, [
          presetButton(
            'grow_disk',
            [guest.id],
            input.source.guest(guest.id)?.kind === 'lxc' ? { disk: 'rootfs' } : {},
          ),
          { label: messages.ignoreMount(), action: { kind: 'ignoreMount', id: guest.id, mountPoint } },
        ]),
        subject: messages.filesystem({ mountPoint: nameText(mountPoint), guest: guest.label }),
        condition: capacityAlarmMessages.storageFull.message({ percent: formatPercent(usedRatio) }),
        explanation: messages.filesystemExplanation(),
        nextStep: messages.filesystemNextStep(),
      }),
    ),
  );
}

function additionalFilesystemId(guestId: string, mountPoint: string, isCritical: boolean): string {
  // Spaces separate the parts of an ID.
  const topic = mountPoint.replace(/[% ]/g, encodeURIComponent);
  return alarmIdOf('guestDiskFull', guestId, isCritical ? `${topic} critical` : topic);
}

function lockAlarms(input: AlarmContext, { staleLocks, stalledSnapshots = [] }: HealthChecks): Alarm[] {
  // The alarm about a missed start already names the lock.
  const vmids = staleLocks.filter((vmid) => !input.entry.record.missedStarts.includes(vmid));
  const stalledIds = new Set(guestsWithVmids(input, stalledSnapshots).map(({ id }) => id));
  return guestsWithVmids(input, [...vmids, ...stalledSnapshots]).flatMap((guest) => {
    const isStalled = stalledIds.has(guest.id);
    const texts = isStalled
      ? {
          explanation: messages.stalledSnapshotExplanation(),
          nextStep: messages.stalledSnapshotNextStep(),
          actions: [],
        }
      : describeLocks(input.source, input.entry.id, [guest.id]);
    return texts === null
      ? []
      : clusterAlarm(input.entry, {
          kind: 'staleLock',
          tone: 'warn',
          icon: 'lock',
          ...texts,
          ...aboutGuest(guest, texts.actions),
          subject: guest.label,
          condition: isStalled ? messages.stalledSnapshot : messages.staleLock,
        });
  });
}

function crashAlarms(input: AlarmContext, { crashes = [] }: HealthChecks): Alarm[] {
  return crashes.flatMap(({ vmid, count }) =>
    guestsWithVmids(input, [vmid]).map((guest) =>
      clusterAlarm(input.entry, {
        kind: 'guestRestarted',
        tone: count >= criticalCrashCount ? 'fail' : 'warn',
        icon: 'debug-restart',
        ...aboutGuest(guest),
        subject: guest.label,
        condition: count === 1 ? messages.crashed : messages.crashedRepeatedly.message({ count }),
        explanation: messages.crashedExplanation(),
        nextStep: messages.crashedNextStep(),
      }),
    ),
  );
}

function taskAlarms(input: AlarmContext, { failingTasks = [] }: HealthChecks): Alarm[] {
  // A node's tasks of one type share an alarm, even if they have different targets.
  const alarms = failingTasks.flatMap((task) => taskAlarm(input, task) ?? []);
  return [...new Map(alarms.map((alarm) => [alarm.id, alarm])).values()];
}

function taskAlarm(
  input: AlarmContext,
  { type, node, vmid, error, isRepeated, hasMoved }: FailingTask,
): Alarm | null {
  const { source, entry } = input;
  const [guest] = vmid === null ? [] : guestsWithVmids(input, [vmid]);
  if (vmid !== null && guest === undefined) return null;
  const recordId = guest?.id ?? source.nodeId(entry.id, node);
  const common = {
    tone: 'warn',
    icon: 'tasklist',
    recordId,
    ...(guest !== undefined && aboutGuest(guest)),
    explanation: joinSentences(
      messages.taskError({ error: plainText(error, 400) }),
      type.endsWith('migrate') ? messages.cannotLeaveNode({ node: nameText(node) }) : null,
    ),
    nextStep: joinSentences(adviceForError(error), messages.taskNextStep()),
  } as const;
  if (!isRepeated && guest !== undefined)
    return clusterAlarm(entry, {
      ...common,
      ...aboutGuest(guest, [operationButton('migrate', [guest.id])]),
      kind: 'migrationFailed',
      subject: guest.label,
      condition: messages.migrationFailed,
      ...(hasMoved && {
        ...aboutGuest(guest),
        condition: messages.migratedWithErrors,
        explanation: messages.migratedExplanation({ node: nameText(node), error: plainText(error, 400) }),
        nextStep: joinSentences(messages.migratedNextStep({ node: nameText(node) }), adviceForError(error)),
      }),
    });
  const task = taskName(type);
  return clusterAlarm(entry, {
    ...common,
    kind: 'taskFailing',
    id: alarmIdOf('taskFailing', recordId, encodeURIComponent(type)),
    subject:
      guest === undefined
        ? messages.taskOnNode({ task, node: nameText(node) })
        : messages.taskOfGuest({ task, guest: guest.label }),
    condition: messages.taskFailing,
  });
}

function hangAlarms(input: AlarmContext, { hungVms = [] }: HealthChecks): Alarm[] {
  const { source, entry } = input;
  const guests = guestsWithVmids(input, hungVms).filter(
    ({ id }) => !source.isOffline(entry.id, source.guest(id)?.node ?? null),
  );
  if (guests.length === 0) return [];
  return [
    clusterAlarm(entry, {
      kind: 'guestUnresponsive',
      id: alarmIdOf('guestUnresponsive', entry.id),
      tone: 'fail',
      icon: 'debug-disconnect',
      ...aboutGuests(guests),
      condition: messages.hung,
      explanation: messages.hungExplanation({ count: guests.length }),
      nextStep: messages.hungNextStep(),
    }),
  ];
}

function duplicateAlarms(input: AlarmContext, { duplicateGuests = [] }: HealthChecks): Alarm[] {
  const guests = guestsWithVmids(
    input,
    duplicateGuests.map(({ vmid }) => vmid),
  );
  if (guests.length === 0) return [];
  const macs = formatNameList(
    duplicateGuests.map(({ mac }) => nameText(mac)),
    3,
  );
  return [
    clusterAlarm(input.entry, {
      kind: 'guestDuplicated',
      id: alarmIdOf('guestDuplicated', input.entry.id),
      tone: 'fail',
      icon: 'copy',
      delayMs: duplicateDelayMs,
      ...aboutGuests(guests),
      condition: messages.duplicated,
      explanation: messages.duplicatedExplanation({ count: guests.length, macs }),
      nextStep: messages.duplicatedNextStep(),
    }),
  ];
}

function addressAlarms(input: AlarmContext, { addressConflicts = [] }: HealthChecks): Alarm[] {
  const guests = guestsWithVmids(input, [...new Set(addressConflicts.flatMap(({ vmids }) => vmids))]);
  if (guests.length === 0) return [];
  const addresses = formatNameList(
    addressConflicts.map(({ address, bridge }) =>
      messages.addressOnBridge({ address: nameText(address), bridge: nameText(bridge) }),
    ),
    3,
  );
  return [
    clusterAlarm(input.entry, {
      kind: 'addressConflict',
      id: alarmIdOf('addressConflict', input.entry.id),
      tone: 'warn',
      icon: 'copy',
      delayMs: duplicateDelayMs,
      ...aboutGuests(guests),
      condition: messages.sharesAddress,
      explanation: messages.sharesAddressExplanation({ addresses }),
      nextStep: messages.sharesAddressNextStep(),
    }),
  ];
}

/** Reports a node that has rejoined without a boot, although a recovery took it as off and moved its guests. */
function formerNodeAlarms(input: AlarmContext, { movedGuests = [] }: HealthChecks): Alarm[] {
  const { source, entry } = input;
  return [...groupBy(movedGuests, ({ from }) => from)].flatMap(([name, moved]) => {
    const node = source.node(source.nodeId(entry.id, name));
    if (node?.online !== true || isNotReporting(node)) return [];
    const guests = guestsWithVmids(input, [...new Set(moved.map(({ vmid }) => vmid))]).filter(
      ({ id }) => source.guest(id)?.node !== name,
    );
    if (guests.length === 0) return [];
    const params = { node: nameText(name), count: guests.length };
    return clusterAlarm(entry, {
      kind: 'guestDuplicated',
      id: alarmIdOf('guestDuplicated', entry.id, name),
      tone: 'fail',
      icon: 'copy',
      delayMs: formerNodeDelayMs,
      ...aboutGuests(guests),
      condition: messages.mayRunOnFormerNode.message(params),
      explanation: messages.formerNodeExplanation(params),
      nextStep: messages.formerNodeNextStep(params),
    });
  });
}

/** A retirement must read both guests. Stopping an original whose copy is down would cause an outage. */
function originalAlarms(
  input: AlarmContext,
  { returnedOriginals = [], originalsWithUnknownCopy = [] }: HealthChecks,
): Alarm[] {
  const { source, entry } = input;
  const guests = guestsWithVmids(input, returnedOriginals);
  if (guests.length === 0) return [];
  const nodeOf = ({ id }: AlarmGuest): string => source.guest(id)?.node ?? '';
  const withKnownCopy = guestsWithVmids(
    input,
    returnedOriginals.filter((vmid) => !originalsWithUnknownCopy.includes(vmid)),
  );
  const offline = withKnownCopy.filter(
    (guest) => source.node(source.nodeId(entry.id, nodeOf(guest)))?.online === false,
  );
  const keepOff = [...groupBy(offline, nodeOf)].flatMap(([node, group]) =>
    keepOffButtons(input, node, group),
  );
  const canRetire = withKnownCopy.length > offline.length;
  const waitingCount = guests.length - withKnownCopy.length;
  const retire: ActionButton = {
    label: messages.retireOriginals(),
    action: { kind: 'retireOriginals', id: entry.id },
  };
  return [
    clusterAlarm(input.entry, {
      kind: 'originalReturned',
      id: alarmIdOf('originalReturned', input.entry.id),
      tone: 'fail',
      icon: 'copy',
      ...aboutGuests(guests),
      condition: messages.originalReturned,
      explanation: messages.originalExplanation({ count: guests.length }),
      nextStep: joinSentences(
        canRetire ? messages.originalNextStep() : null,
        offline.length > 0 ? messages.originalOfflineNextStep({ count: offline.length }) : null,
        keepOff.length > 0 ? messages.keepOffNextStep() : null,
        waitingCount > 0 ? messages.copyUnknownNextStep({ count: waitingCount }) : null,
      ),
      actions: [...(canRetire ? [retire] : []), ...keepOff],
    }),
  ];
}

function aboutGuests(guests: readonly AlarmGuest[]) {
  const [first, second] = guests;
  const subject = formatNameList(
    guests.map(({ label }) => label),
    3,
  );
  return first !== undefined && second === undefined
    ? { subject, ...aboutGuest(first) }
    : { subject, guests };
}

function aboutGuest(guest: AlarmGuest, remedies: readonly ActionButton[] = []) {
  return {
    recordId: guest.id,
    guests: [guest],
    headlineIncludesGuest: true,
    textIncludesAllGuests: true,
    actions: [{ label: alarmMessages.openGuest(), action: { kind: 'open', id: guest.id } }, ...remedies],
  } as const;
}

function clockAlarms({ source, entry }: AlarmContext, { clockOffsets }: HealthChecks): Alarm[] {
  return clockOffsets.flatMap(({ node, seconds }) => {
    const recordId = node === null ? entry.id : source.nodeId(entry.id, node);
    // A drift that HA reports is already a `nodeWarning`.
    if (source.isOffline(entry.id, node) || source.node(recordId)?.lrm?.state === 'clockDrift') return [];
    return clusterAlarm(entry, {
      kind: 'clockDrift',
      tone: 'warn',
      icon: 'watch',
      recordId,
      subject: node === null ? messages.clusterClock() : messages.nodeClock({ node: nameText(node) }),
      condition: (seconds > 0 ? messages.ahead : messages.behind).message({
        duration: formatDuration(Math.abs(seconds) * 1000),
      }),
      explanation: node === null ? messages.clusterClockExplanation() : messages.nodeClockExplanation(),
      nextStep: messages.clockNextStep(),
    });
  });
}

function serviceAlarms({ source, entry }: AlarmContext, { stoppedServices }: HealthChecks): Alarm[] {
  return stoppedServices.flatMap(({ node, service }) => {
    const recordId = source.nodeId(entry.id, node);
    if (source.nodeShutdown(recordId) !== undefined || source.node(recordId)?.shutdownSinceMs != null)
      return [];
    return clusterAlarm(entry, {
      kind: 'serviceStopped',
      id: alarmIdOf('serviceStopped', recordId, service),
      tone: 'warn',
      icon: 'gear',
      recordId,
      delayMs: serviceDelayMs,
      subject: messages.service({ service: nameText(service), node: nameText(node) }),
      condition: messages.serviceStopped,
      explanation: messages.serviceExplanation(),
      nextStep: messages.serviceNextStep({ service: nameText(service) }),
      actions: startServiceButtons(recordId, service),
    });
  });
}

function restartAlarms(
  { source, entry }: AlarmContext,
  { restarts, restartsAfterOutage = [] }: HealthChecks,
): Alarm[] {
  const returns = restartsAfterOutage.filter(({ node }) => !source.isOffline(entry.id, node));
  return [...restarts, ...returns].map(({ node, bootMs, count }, index) =>
    clusterAlarm(entry, {
      // The outage has already alerted everyone.
      kind: index < restarts.length ? 'nodeRestarted' : 'nodeReturned',
      tone: 'warn',
      icon: 'debug-restart',
      recordId: source.nodeId(entry.id, node),
      subject: nameText(node),
      condition: count === 1 ? messages.restarted : messages.restartedRepeatedly.message({ count }),
      explanation: joinSentences(
        messages.restartedExplanation(),
        messages.bootTime({ time: formatDayAndTime(source.toLocalTime(entry.connection.id, bootMs)) }),
      ),
      nextStep: messages.restartedNextStep(),
      actions: [{ label: alarmMessages.openTimeline(), action: { kind: 'timeline', id: entry.id } }],
    }),
  );
}

function credentialAlarms(
  { source, entry, nowMs, due }: AlarmContext,
  { credentials }: HealthChecks,
): Alarm[] {
  return credentials.flatMap((credential) => {
    const { id, expiresMs, maxExtensionSeconds } = credential;
    const remainingMs = source.toLocalTime(entry.connection.id, expiresMs) - nowMs;
    if (!due.hasReached(nowMs + remainingMs - expiryWarningMs)) return [];
    const nodeId = shellNodeOf({ source, entry }, { kind: 'tokenExpiry', recordId: entry.id, guests: [] });
    return clusterAlarm(entry, {
      kind: 'tokenExpiry',
      id: alarmIdOf('tokenExpiry', entry.id, id),
      tone: 'warn',
      icon: 'key',
      subject: (id.includes('!') ? messages.token : messages.user)({ id: nameText(id) }),
      condition:
        remainingMs > 0
          ? dataProtectionAlarmMessages.certificateExpires.message({ duration: formatAge(remainingMs) })
          : dataProtectionAlarmMessages.certificateExpired.message({ age: formatAge(-remainingMs) }),
      explanation: messages.credentialExplanation(),
      nextStep:
        maxExtensionSeconds === 0 ? messages.credentialNotExtendable() : messages.credentialNextStep(),
      actions:
        nodeId === null ? [] : commandButtons(nodeId, extendCommand(credential), alarmMessages.extend()),
    });
  });
}

/** Returns the command that extends a token or a user by a year, or as far as the datacenter's policy allows. */
function extendCommand({
  id,
  expiresMs,
  maxExtensionSeconds,
}: HealthChecks['credentials'][number]): string | null {
  const [user = '', token] = id.split('!');
  const command =
    token === undefined
      ? shellLine`pveum user modify ${user}`
      : shellLine`pveum user token modify ${user} ${token}`;
  if (command === null || maxExtensionSeconds === 0) return null;
  const yearSeconds = 365 * 86_400;
  const expiry =
    maxExtensionSeconds === undefined
      ? Math.round(expiresMs / 1000) + yearSeconds
      : expiryIn(Math.min(maxExtensionSeconds, yearSeconds));
  return `${command} --expire ${expiry}`;
}
