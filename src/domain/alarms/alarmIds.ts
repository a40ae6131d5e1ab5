import { type AlarmKind, alarmKinds } from './alarmKinds.ts';

/** Builds and parses alarm IDs. Acknowledgments store them, so the ID of an alarm must never change. */

/** An ID starts with the name of its kind. These kinds keep the name that they had in version 0.2.0. */
const releasedPrefixes: { readonly [Kind in AlarmKind]?: string } = {
  partitioned: 'splitView',
  guestStopped: 'guestOff',
  storageUnavailable: 'storageAway',
  nodeUnresponsive: 'nodeSilent',
  haStatusIncomplete: 'partUnread',
  haInactive: 'haOff',
  masterUnresponsive: 'managerSilent',
  quorumDeviceLost: 'deviceLost',
  noVoteMargin: 'marginGone',
  nodeWarning: 'nodeTrouble',
  certificateExpiry: 'certificateEnds',
  ruleViolated: 'ruleBroken',
  backupWarning: 'backupWarned',
  noFailureTolerance: 'noSpare',
};

const prefixOf = (kind: AlarmKind): string => releasedPrefixes[kind] ?? kind;
const kindsByPrefix = new Map(alarmKinds.map((kind) => [prefixOf(kind), kind]));

/** Returns the ID of an alarm about a record. `key` distinguishes several alarms of one kind about that record. */
export function alarmIdOf(kind: AlarmKind, recordId: string, key?: string): string {
  return `${prefixOf(kind)} ${recordId}${key === undefined ? '' : ` ${key}`}`;
}

/** Returns the kind in an alarm ID, or `undefined` if this version does not define it. */
export function kindOfAlarmId(id: string): AlarmKind | undefined {
  return kindsByPrefix.get(id.slice(0, id.indexOf(' ')));
}

/** Returns the ID by which an advisory is dismissed, given the ID of its alarm. */
export function advisoryIdOf(alarmId: string): string {
  const [kind = '', , ...key] = alarmId.split(' ');
  return key.length === 0 ? kind : key.join(' ');
}

/** Returns the storage in the ID of an alarm about guests that cannot start, or `null`. */
export function storageOfStartAlarm(id: string): string | null {
  const [, name] =
    /^guest(?:CannotStart|DiskMissing) \S+ (?:disk|image|script|storage\w+):(\S+)$/.exec(id) ?? [];
  return name ?? null;
}

/** Returns the storage in the ID of an alarm about its record. `node` is `null` for a shared one. */
export function storageOfAlarm(id: string): { name: string; node: string | null } {
  const [, name = '', node = null] = /\/([^/@ ]+)(?:@(\S+))?(?: |$)/.exec(id) ?? [];
  return { name, node };
}
