import type { TaskAddress } from '../model/taskAddress.ts';

/** Kinds of notices that can be switched off, each by its own setting `proxbox.notifications.<kind>`. */
export const noticeKinds = [
  'quorum',
  'margin',
  'quorumDevice',
  'node',
  'resource',
  'manager',
  'capacity',
  'backup',
  'disarmed',
  'reading',
  'deletion',
  'start',
] as const;
export type NoticeKind = (typeof noticeKinds)[number];

/** A change for the worse, or one back to good, that is worth a notice. */
interface EdgeRule {
  readonly kind: NoticeKind;
  /** How long the change must stand before it is reported, milliseconds: shorter ones were a flicker. */
  readonly settleMs: number;
}

export const edgeRules = {
  quorumLost: { kind: 'quorum', settleMs: 2_000 },
  // Told as soon as the loss of a node behind it is due: only then is it known what becomes of the guests.
  splitView: { kind: 'quorum', settleMs: 15_000 },
  quorumRegained: { kind: 'quorum', settleMs: 5_000 },
  marginGone: { kind: 'margin', settleMs: 5_000 },
  deviceLost: { kind: 'quorumDevice', settleMs: 5_000 },
  nodeLost: { kind: 'node', settleMs: 5_000 },
  // Resources are placed a round or two after the fence; the notice tells how many of them run again.
  nodeFailing: { kind: 'node', settleMs: 15_000 },
  nodeFenced: { kind: 'node', settleMs: 20_000 },
  resourceError: { kind: 'resource', settleMs: 2_000 },
  resourceStuck: { kind: 'resource', settleMs: 0 },
  guestHalted: { kind: 'resource', settleMs: 2_000 },
  guestOff: { kind: 'resource', settleMs: 60_000 },
  storageFull: { kind: 'capacity', settleMs: 15_000 },
  storageAway: { kind: 'capacity', settleMs: 15_000 },
  nodeExhausted: { kind: 'capacity', settleMs: 0 },
  backupFailed: { kind: 'backup', settleMs: 5_000 },
  replicationFailed: { kind: 'backup', settleMs: 5_000 },
  managerSilent: { kind: 'manager', settleMs: 15_000 },
  disarmed: { kind: 'disarmed', settleMs: 2_000 },
  disarmedLong: { kind: 'disarmed', settleMs: 0 },
  notReadable: { kind: 'reading', settleMs: 60_000 },
} as const satisfies Record<string, EdgeRule>;

export type EdgeName = keyof typeof edgeRules;
export const edgeNames = Object.keys(edgeRules) as EdgeName[];

/** One notice per edge and cluster in this time; what comes meanwhile waits and is reported as one. */
export const quietMs = 10 * 60_000;

/** What the watch asks the settings at the moment it matters. */
export interface NoticeSettings {
  readonly isOn: (kind: NoticeKind) => boolean;
  /** After this long in recovery a resource is stuck, milliseconds. */
  readonly stuckAfterMs: number;
  /** After this long a disarmed stack is worth a reminder, milliseconds. */
  readonly disarmReminderMs: number;
}

/** What a notice leads to: one of our commands. */
export interface NoticeButton {
  readonly label: string;
  readonly command: string;
  readonly argument: string | TaskAddress;
}

/** A finished notice. */
export interface Notice {
  readonly kind: NoticeKind;
  readonly edge: EdgeName | 'deletion' | 'start';
  /** What happened and the next step. Names in it cannot form links. */
  readonly text: string;
  readonly buttons: readonly NoticeButton[];
  /** Whether it is still as the text says, and no page in sight says it. */
  readonly holds: () => boolean;
}
