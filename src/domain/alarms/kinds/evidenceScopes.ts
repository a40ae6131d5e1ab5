import type { AdvisoryKind } from '../advisories/advisory.ts';
import type { AlarmKind } from '../alarmKinds.ts';

/** Declares for each kind of alarm where and when to look for its evidence. */

export interface EvidenceScope {
  /**
   * `guests`: each of the alarm's guests, or its node if it has none. `node`: its node, or for an alarm about a cluster, a
   * node that responds. `storage`: its storage, on the nodes that have the problem.
   */
  readonly subject: 'guests' | 'node' | 'storage';
  /**
   * - `onset`: the minutes before the alarm began.
   * - `stop`: the guest's failed start, or else the time since it was last seen running.
   * - `crash`: the time before the start with which HA replaced the guest's process.
   * - `task`: the run of the task that has failed.
   * - `outage`: the minutes before the node left and, if it has booted since, the end of its previous boot.
   * - `restart`: the end of the node's previous boot.
   */
  readonly period: 'onset' | 'stop' | 'crash' | 'task' | 'outage' | 'restart';
  /** How long the condition can exist before the alarm is raised. Default: 3. */
  readonly minutes?: number;
  /** The programs whose lines are about the subject. */
  readonly programs?: readonly string[];
  /** Whether the last part of the alarm's ID names the subject, as it does for a service or a pool. */
  readonly isNamedInId?: boolean;
}

const onNode = (minutes: number, ...programs: string[]): EvidenceScope => ({
  subject: 'node',
  period: 'onset',
  minutes,
  programs,
});
const ofGuests = (period: EvidenceScope['period'], minutes = 3): EvidenceScope => ({
  subject: 'guests',
  period,
  minutes,
});
const corosync = onNode(3, 'corosync', 'pmxcfs');
const zfsPool = { ...onNode(15, 'zed'), isNamedInId: true };
const restart: EvidenceScope = { subject: 'node', period: 'restart' };

/**
 * `null` marks a kind that has no moment of failure, or whose own text is all that Proxmox offers. An advisory never has
 * evidence, because a healthy cluster must cause no journal request.
 */
const scopes: Readonly<Record<Exclude<AlarmKind, AdvisoryKind>, EvidenceScope | null>> = {
  quorumLost: corosync,
  partitioned: corosync,
  resourceError: ofGuests('stop', 5),
  resourceStuck: null,
  haInactive: null,
  masterUnresponsive: onNode(5, 'pve-ha-crm', 'watchdog-mux'),
  quorumDeviceLost: onNode(5, 'corosync-qdevice'),
  noVoteMargin: null,
  ruleViolated: null,
  ruleIgnored: null,
  finding: null,
  noFailureTolerance: null,

  nodeLost: { subject: 'node', period: 'outage', programs: ['corosync', 'watchdog-mux'] },
  nodeFailing: onNode(5, 'pve-ha-lrm', 'watchdog-mux'),
  nodeRemoved: null,
  plannedOutage: null,
  guestsStarting: null,
  nodeFlapping: onNode(3, 'corosync'),
  nodeExhausted: null,
  nodeUnresponsive: onNode(6, 'pvestatd'),
  rollingUpdatePaused: null,
  nodeWarning: null,
  certificateExpiry: null,
  nodeRestarted: restart,
  nodeReturned: restart,
  clockDrift: onNode(10, 'chronyd', 'systemd-timesyncd'),
  serviceStopped: { ...onNode(15), isNamedInId: true },

  guestHalted: ofGuests('onset'),
  guestStopped: ofGuests('stop'),
  guestUnresponsive: ofGuests('onset', 6),
  guestsLost: null,
  guestDuplicated: null,
  addressConflict: null,
  originalReturned: null,
  guestRestarted: ofGuests('crash'),
  guestCannotStart: ofGuests('onset', 5),
  guestDiskMissing: ofGuests('onset', 10),
  guestPaused: null,
  guestDiskFull: null,
  staleLock: ofGuests('onset', 8),
  taskFailing: ofGuests('task'),
  migrationFailed: ofGuests('task'),

  zfsPoolUnhealthy: zfsPool,
  thinMetadataFull: null,
  storageFull: null,
  storageUnavailable: { subject: 'storage', period: 'onset', minutes: 6 },
  storageUnused: null,
  storageDisabled: null,
  storageNotMounted: null,
  diskFailing: onNode(60, 'smartd'),
  diskWornOut: null,
  zfsErrors: zfsPool,
  systemDiskFull: null,

  cephBlocked: null,
  cephError: null,
  cephDegraded: null,
  cephNoRedundancy: null,
  cephWarning: null,
  cephUnknown: null,
  cephNotice: null,

  replicationFailed: ofGuests('onset', 10),
  replicationStalled: null,
  replicationStale: null,
  replicationUnknown: onNode(20, 'pvescheduler'),
  replicationDisabled: null,
  replicationIncomplete: null,
  replicationRemoved: null,
  replicaFailover: null,
  failoverDataLost: null,

  backupFailed: ofGuests('task'),
  backupStalled: null,
  backupMissed: null,
  backupsExposed: null,
  backupsPruned: null,
  backupMissing: null,
  backupTooOld: null,
  backupJobLost: null,
  backupWarning: null,
  noBackupJob: null,
  backupCorrupt: null,
  backupUnusable: null,

  unreachable: null,
  statusUnavailable: null,
  accessReduced: null,
  evaluationFailed: null,
  aggregator: null,
  haStatusIncomplete: null,
  tasksUnavailable: null,
  connection: null,
  tokenExpiry: null,
  hostOff: null,
  notChecked: null,
};

/** Returns where to look for the evidence of any kind, or `null` if it has none. */
export function evidenceScopeOf(kind: string): EvidenceScope | null {
  return Object.hasOwn(scopes, kind) ? scopes[kind as keyof typeof scopes] : null;
}
