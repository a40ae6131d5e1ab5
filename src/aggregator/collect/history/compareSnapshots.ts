import type { Cluster } from '../../../contract/model/cluster.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetEventKind } from '../../../contract/model/fleetEvent.ts';
import { pollingEventName } from '../../../contract/model/fleetEvent.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { isSameState, type StateChange } from '../../store/records/historyStore.ts';
import { type Completeness, computeCompleteness, type WatchedList } from '../model/completeness.ts';
import type { KnownStates } from './knownStates.ts';
import {
  type Observation,
  observeCluster,
  observeGroup,
  observeGuest,
  observeLrm,
  observeNode,
  observeRequestedState,
  observeRestart,
  observeRule,
  observeService,
} from './observe.ts';
import { observeBackupJobs } from './observeBackupJobs.ts';
import { observeFailovers, observeJobs, observeSchedules } from './observeReplication.ts';

/** Derives timeline changes by comparing a cluster's records with the last known states. */

/**
 * When Proxmox last reported each subject or list whose state is currently unavailable. If the state turns out to have
 * changed in the meantime, this time becomes the event's `afterMs`.
 */
export type LastReported = Map<string, number | null>;

export interface ComparisonInput {
  readonly cluster: Cluster;
  /** The names of offline nodes. Proxmox keeps reporting their guests' last status for minutes. */
  readonly offlineNodes: ReadonlySet<string>;
  readonly lastReported: LastReported;
  /** The records to compare: the changed ones, or all of them if `isFull` is set. */
  readonly records: Omit<FleetRecords, 'clusters'>;
  /** Whether a subject that is absent from the records has been removed. */
  readonly isFull: boolean;
  /** The IDs of removed records. */
  readonly removed: readonly string[];
  /** The names of removed guests, by VMID. */
  readonly removedNames: ReadonlyMap<number, string>;
  readonly atMs: number;
  /** The previous successful poll, or `null` if there was none. */
  readonly afterMs: number | null;
}

interface ObservedList {
  readonly list: WatchedList;
  readonly observations: readonly Observation[];
}

const replicationBaseline = 'all:replication';
const backupJobBaseline = 'all:backupJobs';

const listsByPrefix: ReadonlyMap<string, WatchedList> = new Map([
  ['node:', 'nodes'],
  ['guest:', 'guests'],
  ['rule:', 'rules'],
  ['group:', 'groups'],
  ['vm:', 'services'],
  ['ct:', 'services'],
]);
const eventKindsByList: Readonly<Record<WatchedList, FleetEventKind>> = {
  nodes: 'node',
  guests: 'guest',
  services: 'service',
  rules: 'rule',
  groups: 'rule',
};

/** Returns the state changes in a snapshot, in no particular order. */
export function compareCluster(known: KnownStates, comparison: ComparisonInput): StateChange[] {
  const { cluster, atMs, afterMs, lastReported } = comparison;
  const completeness = computeCompleteness(cluster);
  const changes: StateChange[] = [];
  const record = (observed: Observation, isFirst: boolean, listReportedMs: number | null): void => {
    const before = known.get(observed.subject);
    if (observed.state === '') {
      if (before !== undefined && !lastReported.has(observed.subject))
        lastReported.set(observed.subject, listReportedMs);
      if (before !== undefined || !isFirst) return;
    }
    const reportedMs = lastReported.get(observed.subject);
    if (observed.state !== '') lastReported.delete(observed.subject);
    if (before !== undefined && isSameState(observed, before)) return;
    const isFencing = observed.kind === 'node' && (observed.state === 'fence' || before?.state === 'fence');
    changes.push({
      ...observed,
      kind: isFencing ? 'fencing' : observed.kind,
      atMs,
      afterMs: reportedMs === undefined ? listReportedMs : earliest(reportedMs, listReportedMs),
      isSilent: before === undefined ? isFirst : before.state === '',
    });
  };

  // These subjects always exist, so their first observation is not an event.
  for (const observed of observeCluster(cluster, completeness)) record(observed, true, afterMs);
  for (const restart of cluster.checks?.restarts ?? [])
    record(observeRestart(restart, known), false, afterMs);
  if (cluster.replication !== undefined && completeness.isQuorate === true) {
    const isFirst = !known.has(replicationBaseline);
    // Jobs are read less often than the cluster, so the previous round does not bound their changes.
    for (const observed of observeJobs(cluster.replication, known, comparison.isFull))
      record(observed, isFirst, null);
    // A job's first schedule is not an event, because a new job has its own.
    for (const observed of observeSchedules(cluster.replication)) record(observed, true, null);
    for (const observed of observeFailovers(cluster.replication)) record(observed, false, null);
    if (isFirst) changes.push(baselineMarker(replicationBaseline, atMs));
  }
  const backupJobs = cluster.backups?.jobs;
  if (backupJobs != null && completeness.isQuorate === true) {
    const isFirst = !known.has(backupJobBaseline);
    for (const observed of observeBackupJobs(backupJobs, known, comparison.isFull))
      record(observed, isFirst, null);
    if (isFirst) changes.push(baselineMarker(backupJobBaseline, atMs));
  }
  // The first LRM state or requested state is not an event either, because a new node or resource has its own event.
  for (const node of comparison.records.nodes) record(observeLrm(node, completeness), true, afterMs);
  for (const resource of comparison.records.resources) {
    const observed = observeRequestedState(resource, completeness);
    // The requested states usually arrive after the resources. Skip the empty placeholder, which would cost an extra
    // write per resource.
    if (observed.state !== '' || known.has(observed.subject)) record(observed, true, afterMs);
  }
  for (const { list, observations } of observeLists(known, comparison, completeness)) {
    const baselineSubject = `all:${list}`;
    if (completeness[list] === 'none') {
      if (!lastReported.has(baselineSubject)) lastReported.set(baselineSubject, afterMs);
      continue;
    }
    const isFirst = !known.has(baselineSubject);
    // A partial list cannot serve as the baseline.
    if (isFirst && (!comparison.isFull || completeness[list] !== 'complete')) continue;
    const listReportedMs = lastReported.get(baselineSubject) ?? afterMs;
    for (const observed of observations) record(observed, isFirst, listReportedMs);
    for (const change of findRemovals(known, comparison, completeness, { list, observations }))
      changes.push({ ...change, afterMs: listReportedMs });
    lastReported.delete(baselineSubject);
    if (isFirst) changes.push(baselineMarker(baselineSubject, atMs));
  }
  return changes;
}

function earliest(a: number | null, b: number | null): number | null {
  return a === null || b === null ? null : Math.min(a, b);
}

function observeLists(
  known: KnownStates,
  { records, offlineNodes }: ComparisonInput,
  completeness: Completeness,
): ObservedList[] {
  const before = ({ vmid }: Guest): string => known.get(`guest:${vmid}`)?.state ?? '';
  return [
    { list: 'nodes', observations: records.nodes.map((node) => observeNode(node, completeness)) },
    { list: 'services', observations: records.resources.map(observeService) },
    {
      list: 'guests',
      observations: records.guests.map((guest) => observeGuest(guest, offlineNodes, before(guest))),
    },
    { list: 'rules', observations: records.rules.map(observeRule) },
    { list: 'groups', observations: records.groups.map(observeGroup) },
  ];
}

/** Returns the subjects that were removed from a list. This requires a complete list from a quorate node. */
function findRemovals(
  known: KnownStates,
  comparison: ComparisonInput,
  completeness: Completeness,
  { list, observations }: ObservedList,
): StateChange[] {
  const { isFull, removed, removedNames, atMs, afterMs } = comparison;
  if (completeness.isQuorate !== true || completeness[list] !== 'complete') return [];
  const existing = isFull ? new Set(observations.map(({ subject }) => subject)) : null;
  const missing =
    existing === null
      ? removed.flatMap((id) => recordIdToSubject(id) ?? [])
      : [...known.subjects()].filter((subject) => listForSubject(subject) === list && !existing.has(subject));
  const unlisted = unlistedVmids(comparison.cluster);
  return missing.flatMap((subject): StateChange[] => {
    const before = known.get(subject);
    if (listForSubject(subject) !== list || before === undefined || before.state === 'removed') return [];
    const vmid = /^(?:vm|ct|guest):(\d+)$/.exec(subject)?.[1];
    if (list === 'guests' && unlisted.has(Number(vmid))) return [];
    return [
      {
        subject,
        kind: eventKindsByList[list],
        state: 'removed',
        node: null,
        atMs,
        afterMs,
        vmid: vmid === undefined ? null : Number(vmid),
        name: removedNames.get(Number(vmid)) ?? null,
        detail: null,
        isSilent: false,
      },
    ];
  });
}

/** Returns the list that a subject belongs to, or `null` for cluster-wide subjects. */
function listForSubject(subject: string): WatchedList | null {
  return listsByPrefix.get(subject.slice(0, subject.indexOf(':') + 1)) ?? null;
}

/** Record IDs have the format `kind:cluster/name`. */
function recordIdToSubject(id: string): string | null {
  const match = /^(node|guest|rule|group|ha):[^/]+\/(.+)$/.exec(id);
  if (match?.[1] === undefined || match[2] === undefined) return null;
  return match[1] === 'ha' ? match[2] : `${match[1]}:${match[2]}`;
}

function baselineMarker(subject: string, atMs: number): StateChange {
  return {
    subject,
    kind: pollingEventName,
    state: 'read',
    node: null,
    atMs,
    afterMs: null,
    vmid: null,
    name: null,
    detail: null,
    isSilent: true,
  };
}
