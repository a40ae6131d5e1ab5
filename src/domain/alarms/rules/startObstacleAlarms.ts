import { formatNameList } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import type { Message } from '../../../base/messageCatalog.ts';
import { shellLine } from '../../../base/shellLine.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import { storageOfVolume } from '../../../base/volumeId.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { GuestObstacle } from '../../../contract/model/guests/startObstacle.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { describeObstacle } from '../../../ha/localResources/checkObstacles.ts';
import { intentionallyOffMarkOf } from '../../model/intentionallyOff.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons, operationButton } from '../../text/operationButtons.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { toAlarmGuests } from '../guestNames.ts';
import { describeStrandedDisks } from './replicaText.ts';
import { startObstacleMessages as messages } from './startObstacleMessages.ts';

/** The alarms about guests that run, start at boot or are in HA, but could not start. */

interface BlockedGuest extends GuestObstacle {
  readonly cause: Exclude<GuestObstacle['cause'], 'storageDisabled'>;
  readonly id: string;
  readonly guest: Guest;
}

/** Returns one alarm for each missing thing, on however many nodes. A disabled or offline storage has its own alarm. */
export function startObstacleAlarms(input: AlarmContext): Alarm[] {
  const reported = listBlocked(input).filter((each) => !isFailedRecovery(input, each));
  return [...groupBy(reported, topicOf)].flatMap(([topic, group]) => toAlarm(input, topic, group) ?? []);
}

/** Returns the button that starts stopped guests. If none of them could start, the first one's fix precedes it. */
export function startButtons(input: AlarmContext, stoppedIds: readonly string[]): ActionButton[] {
  const diskless = guestsWithoutDisk(input);
  const ids = stoppedIds.filter((id) => !diskless.has(id));
  const blocked = groupBy(listBlocked(input), ({ id }) => id);
  const startable = ids.filter((id) => !blocked.has(id));
  if (startable.length > 0) return [operationButton('start', startable)];
  const [first] = blocked.get(ids[0] ?? '') ?? [];
  // A repair on the node takes a while to show, so the start stays available.
  return first === undefined
    ? []
    : [...fixButtons(input, first), { ...operationButton('start', ids), isPremature: true }];
}

function listBlocked(input: AlarmContext): BlockedGuest[] {
  const { source, entry } = input;
  return (entry.record.checks?.startObstacles ?? []).flatMap(({ guests, cause, ...obstacle }) =>
    guests.flatMap(({ vmid, key }): BlockedGuest[] => {
      const id = source.guestId(entry.id, vmid);
      const guest = source.guest(id);
      return guest === undefined ||
        cause === 'storageDisabled' ||
        (cause === 'storageInactive' && !isQuietlyOff(input, obstacle))
        ? []
        : [{ ...obstacle, cause, key, id, guest }];
    }),
  );
}

/** Returns the IDs of the guests that are known to have lost a disk. */
function guestsWithoutDisk({ source, entry }: AlarmContext): Set<string> {
  const lost = entry.record.checks?.startObstacles?.filter(({ cause }) => cause === 'disk') ?? [];
  return new Set(lost.flatMap(({ guests }) => guests.map(({ vmid }) => source.guestId(entry.id, vmid))));
}

/** Returns whether an offline storage raises no warning of its own, because it is intentionally off or seems unused. */
function isQuietlyOff(
  { source, entry }: AlarmContext,
  { name, node }: Pick<GuestObstacle, 'name' | 'node'>,
): boolean {
  const [shared, local] = [null, node].map((each) => source.health(source.storageId(entry.id, name, each)));
  const problem = (shared ?? local)?.storageProblems?.unavailable;
  return problem == null
    ? intentionallyOffMarkOf(entry.record, 'storage', name) !== undefined
    : problem.tone === 'notice';
}

/** HA recovers a guest without its local disks. The guest is then down, and the alarm about that has the right advice. */
function isFailedRecovery(input: AlarmContext, { cause, node, id, guest }: BlockedGuest): boolean {
  if (cause !== 'disk' || node === null || guest.status === 'running' || guest.status === 'paused')
    return false;
  const { source } = input;
  const { requestState = null } = source.resource(source.resourceIdOf(id) ?? '') ?? {};
  return (
    (guest.haManaged === 'managed' && requestState !== 'stopped' && requestState !== 'disabled') ||
    describeStrandedDisks(input, [id]) !== null
  );
}

/** Returns the name that an alarm is about. A storage that is not mounted loses all its volumes at once. */
function subjectOf({ cause, name, node }: Pick<BlockedGuest, 'cause' | 'name' | 'node'>): string {
  if (cause === 'vcpus') return node ?? '';
  return cause === 'disk' || cause === 'image' || cause === 'script' ? storageOfVolume(name) : name;
}

function topicOf(blocked: Pick<BlockedGuest, 'cause' | 'name' | 'node'>): string {
  // Spaces separate the parts of an ID.
  return `${blocked.cause}:${subjectOf(blocked).replace(/[% ]/g, encodeURIComponent)}`;
}

function describeCondition(first: BlockedGuest, group: readonly BlockedGuest[]): Message {
  const { cause, name, detail = '' } = first;
  const params = { name: plainText(subjectOf(first), 120), detail, count: group.length };
  if (cause !== 'image' && cause !== 'script') return messages[cause].message(params);
  return group.every((other) => other.name === name)
    ? messages[cause].message({ name: plainText(name, 120) })
    : messages[`${cause}s`].message(params);
}

/** Names the backup jobs that would stop these guests. The records do not list a job's guests. */
function describeStoppingJobs({ entry }: AlarmContext, running: readonly BlockedGuest[]): string | null {
  const { jobs, uncoveredVmids = [] } = entry.record.backups ?? {};
  const covered = running.filter(({ guest }) => !uncoveredVmids.includes(guest.vmid));
  const names = (jobs ?? [])
    .filter(
      ({ mode, state, node }) =>
        mode === 'stop' &&
        state !== 'disabled' &&
        covered.some(({ guest }) => (node ?? guest.node) === guest.node),
    )
    .map(({ id, comment }) => nameText(comment || id));
  return names.length === 0
    ? null
    : messages.stoppingJobs({ count: names.length, jobs: formatNameList(names, 3) });
}

function toAlarm(input: AlarmContext, topic: string, group: readonly BlockedGuest[]): Alarm | null {
  const { source, entry } = input;
  const running = group.filter(({ guest }) => guest.status !== 'stopped');
  const first = running[0] ?? group[0];
  if (first === undefined) return null;
  const { cause } = first;
  const kind = cause === 'disk' ? 'guestDiskMissing' : 'guestCannotStart';
  const guests = toAlarmGuests(
    source,
    group.map(({ id }) => id),
  ).map((guest) =>
    cause === 'disk' && source.guest(guest.id)?.status === 'stopped' ? { ...guest, isDown: true } : guest,
  );
  const others = guests.filter(({ id }) => id !== first.id).map(({ label }) => label);
  const describe = running.length > 0 ? messages.runningReason : messages.guestReason;
  return clusterAlarm(entry, {
    kind,
    id: alarmIdOf(kind, entry.id, topic),
    tone: cause === 'disk' ? 'fail' : 'warn',
    icon: 'debug-disconnect',
    condition: describeCondition(first, group),
    impact: messages.impact.message({ count: guests.length }),
    explanation: joinSentences(
      describe({
        guest: guests.find(({ id }) => id === first.id)?.label ?? '',
        reason: plainText(describeObstacle(first), 600),
      }),
      others.length === 0 ? null : messages.othersToo({ guests: formatNameList(others, 5) }),
    ),
    nextStep:
      cause === 'disk' && running.length > 0
        ? joinSentences(
            describeStoppingJobs(input, running),
            messages.runningDiskStep({ count: new Set(running.map(({ id }) => id)).size }),
          )
        : messages[`${cause}Step`](),
    guests,
    ...(cause === 'disk' && {
      explains: (['image', 'script'] as const).map((other) =>
        alarmIdOf('guestCannotStart', entry.id, topicOf({ ...first, cause: other })),
      ),
    }),
    actions: [
      ...fixButtons(input, first),
      { label: alarmMessages.openGuest(), action: { kind: 'open', id: first.id } },
    ],
  });
}

/** Returns the button that opens a guest's form at the device that prevents its start. */
export function deviceFixButton(setting: 'iso' | 'network' | 'cpu', id: string, key: string): ActionButton {
  const label = { iso: messages.eject, network: messages.chooseBridge, cpu: messages.resize }[setting]();
  return {
    label,
    action: { kind: 'editGuest', setting, ids: [id], disk: key, ...(setting === 'iso' && { value: 'none' }) },
  };
}

/** Returns the fix for one guest. The row then offers that of the next one. */
function fixButtons(
  { source, entry }: AlarmContext,
  { cause, name, key, id, guest }: BlockedGuest,
): ActionButton[] {
  const command = (line: string | null, label?: string, advice?: string): ActionButton[] =>
    commandButtons(source.nodeId(entry.id, guest.node ?? ''), line, label, advice);
  switch (cause) {
    case 'image':
      return [deviceFixButton('iso', id, key)];
    case 'storageInactive':
      return /^(?:ide|sata|scsi)\d/.test(key) ? [deviceFixButton('iso', id, key)] : [];
    case 'bridge':
      return [deviceFixButton('network', id, key)];
    case 'vcpus':
      return [deviceFixButton('cpu', id, key)];
    case 'storageMissing':
      return command('pvesm status');
    case 'disk':
      return guest.kind === 'qemu' && guest.status !== 'stopped' && name.includes('/')
        ? command(
            shellLine`find /proc/$(cat /run/qemu-server/${guest.vmid}.pid)/fd -lname '*(deleted)' ! -lname '/memfd:*' -ls`,
            messages.findOpenDisk(),
            messages.openDiskAdvice(),
          )
        : command(shellLine`pvesm list ${storageOfVolume(name)}`);
    case 'script':
      return command(shellLine`pvesm path ${name}`);
    default:
      return [];
  }
}
