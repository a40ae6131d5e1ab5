import { compareNatural, plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import { pollingEventName } from '../../contract/model/fleetEvent.ts';
import type { HistoryEntry } from '../../contract/model/history.ts';
import type { Strip } from '../../contract/pages/page.ts';
import { toneRank } from '../../contract/stateView.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { frozenCodes } from '../../domain/effective/downGuests.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isClustered, offersHa } from '../../domain/summary/fleetShape.ts';
import { isChange } from './changeText.ts';
import { currentState } from './currentStates.ts';
import { subjectText } from './eventRows.ts';
import { mergeGuestIntervals } from './guestIntervals.ts';
import type { FeedSnapshot } from './historyFeed.ts';
import { historyPageMessages } from './historyPageMessages.ts';
import {
  gapSpans,
  type Interval,
  matchingSpans,
  overlay,
  stripText,
  subjectIntervals,
  type TimeSpan,
  toSegments,
} from './strips.ts';

/** Builds the strips of the timeline page: horizontal bars that show each subject's state over time. */

/** Maximum number of strips. The table lists the events of the remaining subjects. */
const maxStrips = 60;

export interface StripRowsInput {
  readonly model: FleetModel;
  readonly entries: readonly ClusterEntry[];
  /** The guest that the page is filtered to. */
  readonly vmid: number | null;
  readonly snapshot: Pick<FeedSnapshot, 'events' | 'completeFromMs' | 'recordedFromMs'>;
  readonly window: TimeSpan;
  /** Whether the window ends before the present, so that the current states say nothing about it. */
  readonly isPast?: boolean;
  /** Returns a cluster's name, which prefixes the labels when several clusters are shown. */
  readonly nameOf: (entry: ClusterEntry) => string;
}

/** Returns one strip per subject: the cluster itself, then its nodes, then the guests that have events. */
export function stripRows(input: StripRowsInput): {
  readonly strips: Strip[];
  readonly notice: string | null;
} {
  const all = input.entries.flatMap((entry) => buildClusterStrips(input, entry));
  const strips = all.slice(0, maxStrips);
  const omitted = all.length - strips.length;
  return {
    strips,
    notice: omitted === 0 ? null : historyPageMessages.moreGuests({ count: omitted }),
  };
}

function buildClusterStrips(input: StripRowsInput, entry: ClusterEntry): Strip[] {
  const { model, snapshot, window, vmid } = input;
  const { connection, record } = entry;
  const bySubject = new Map<string, HistoryEntry[]>();
  for (const { connectionId, event } of snapshot.events) {
    if (connectionId !== connection.id || event.cluster !== record.key || isChange(event)) continue;
    const list = bySubject.get(event.subject) ?? [];
    bySubject.set(event.subject, list);
    list.push(event);
  }
  const eventsOf = (subject: string): readonly HistoryEntry[] => bySubject.get(subject) ?? [];
  const stateNow = (subject: string) => (input.isPast ? null : currentState(model, entry, subject));
  const context = model.context(entry.id);
  const isStale =
    context === undefined || context.staleReason === 'stale' || context.staleReason === 'neverLoaded';
  const gaps = [
    ...gapSpans(eventsOf(pollingEventName), window),
    // The time since the extension last received an update also counts as a gap.
    ...(isStale ? [{ fromMs: context?.readAtMs ?? window.fromMs, toMs: window.toMs }] : []),
  ];
  const completeFromMs = Math.min(
    window.toMs,
    Math.max(
      snapshot.completeFromMs.get(connection.id) ?? Number.POSITIVE_INFINITY,
      snapshot.recordedFromMs.get(`${connection.id}.${record.key}`) ?? Number.POSITIVE_INFINITY,
    ),
  );
  const spansWhere = (subject: string, predicate: (state: string) => boolean): TimeSpan[] =>
    matchingSpans(eventsOf(subject), stateNow(subject), window, predicate);
  // Without quorum, HA data is stale. An offline node does not report its guests.
  const gapsWithoutQuorum = [...gaps, ...spansWhere('quorum', (state) => state === 'notQuorate')];
  const offlineSpans = new Map(
    [...bySubject.keys()]
      .filter((subject) => subject.startsWith('node:'))
      .map((subject) => [
        subject.slice('node:'.length),
        spansWhere(subject, (state) => offlineStates.has(state)),
      ]),
  );
  const intervalsOf = (subject: string): Interval[] =>
    subjectIntervals({
      window,
      events: eventsOf(subject),
      current: stateNow(subject),
      ...(/^(?:vm|ct|guest):/.test(subject) ? { gapsByNode: offlineSpans } : {}),
    });
  const toStrip = (
    id: string,
    label: string,
    intervals: readonly Interval[],
    action: Strip['action'],
  ): Strip => {
    const needsQuorum = /^(?:master$|arming$|guest:)/.test(id);
    const segments = toSegments(intervals, {
      window,
      completeFromMs,
      gaps: needsQuorum ? gapsWithoutQuorum : gaps,
    });
    const title = input.entries.length === 1 ? label : `${input.nameOf(entry)}: ${label}`;
    return {
      id: `${entry.id} ${id}`,
      label: title,
      segments,
      text: stripText(title, segments, window.toMs),
      action,
    };
  };
  const clusterStrips = clusterSubjects(input, entry, bySubject).map((subject) =>
    toStrip(subject, subjectLabel(subject), intervalsOf(subject), null),
  );
  const guestStrips = (vmid === null ? affectedVmids(model, entry, bySubject) : [vmid]).map((guestVmid) => {
    const sid = sidOf(model, entry, guestVmid, bySubject);
    const powerIntervals = intervalsOf(`guest:${guestVmid}`);
    const guest = model.guest(model.guestId(entry.id, guestVmid));
    const name =
      guest?.name ??
      [...eventsOf(`guest:${guestVmid}`), ...(sid === null ? [] : eventsOf(sid))].findLast(
        (event) => event.name !== null,
      )?.name ??
      null;
    return toStrip(
      `guest:${guestVmid}`,
      guestTitle({ kind: guest?.kind, vmid: guestVmid, name }),
      withBlockedIo(
        input,
        entry,
        guestVmid,
        sid === null ? powerIntervals : mergeGuestIntervals(intervalsOf(sid), powerIntervals),
      ),
      vmid === null ? { kind: 'input', name: 'guest', value: String(guestVmid) } : null,
    );
  });
  const urgency = ({ segments }: Strip): number => toneRank[segments.at(-1)?.tone ?? 'off'];
  // Guests that are still down come first.
  const strips = [...clusterStrips, ...guestStrips.sort((a, b) => urgency(b) - urgency(a))];
  return input.isPast
    ? strips.filter(({ segments }) => segments.some(({ tone }) => tone !== 'unknown'))
    : strips;
}

/** Proxmox reports a frozen guest as running, so no event records that its I/O is blocked. */
function withBlockedIo(
  { model, window }: StripRowsInput,
  entry: ClusterEntry,
  vmid: number,
  intervals: Interval[],
): Interval[] {
  const alarm = model.alarms.forCluster(entry.id).find(({ kind }) => kind === 'cephBlocked');
  const state = alarm && displayedState(model, model.guestId(entry.id, vmid));
  if (state === undefined || !frozenCodes.includes(state.code)) return intervals;
  const fromMs = alarm?.sinceMs ?? alarm?.firstSeenMs ?? window.fromMs;
  return overlay(intervals, { ...window, fromMs }, state, ({ rawState }) =>
    ['running', 'started'].includes(rawState),
  );
}

const offlineStates: ReadonlySet<string> = new Set(['offline', 'unseen', 'fence', 'maintenanceOff']);

type EventsBySubject = ReadonlyMap<string, readonly HistoryEntry[]>;

/** Returns the cluster-wide subjects, followed by the nodes. */
function clusterSubjects(
  { model, entries, vmid }: StripRowsInput,
  entry: ClusterEntry,
  events: EventsBySubject,
): string[] {
  if (entry.record.onlyMyGuests) return [];
  if (vmid !== null) return isClustered(entry) ? ['quorum'] : [];
  const isSingleCluster = entries.length === 1;
  const clusterWide = ['quorum', 'quorumDevice', 'master', 'arming'].filter(
    (subject) =>
      events.has(subject) ||
      subject === 'quorum' ||
      (isSingleCluster && subject !== 'quorumDevice' && currentState(model, entry, subject) !== null),
  );
  const nodes = isSingleCluster
    ? [...model.index(entry.id).ids.node].flatMap((id) => {
        const name = model.node(id)?.name;
        return name === undefined ? [] : [`node:${name}`];
      })
    : [];
  const subjectsWithEvents = [...events.keys()].filter((subject) => subject.startsWith('node:'));
  return [
    ...(offersHa(model, entry) ? clusterWide : []),
    ...[...new Set([...nodes, ...subjectsWithEvents])].sort(compareNatural),
  ];
}

/** Returns the VMIDs of the guests that have events or are currently down because their node is offline. */
function affectedVmids(model: FleetModel, entry: ClusterEntry, events: EventsBySubject): number[] {
  const vmidsWithEvents = [...events.keys()].flatMap((subject) => {
    const guestVmid = /^(?:vm|ct|guest):(\d+)$/.exec(subject)?.[1];
    return guestVmid === undefined ? [] : [Number(guestVmid)];
  });
  const downVmids = [...model.index(entry.id).ids.node]
    .flatMap((id) => [...(model.outageOf(id)?.runningGuests ?? [])])
    .flatMap((id) => model.guest(id) ?? [])
    .filter(({ vmid }) => currentState(model, entry, `guest:${vmid}`)?.state === 'nodeLost')
    .map(({ vmid }) => vmid);
  return [...new Set([...vmidsWithEvents, ...downVmids])].sort((a, b) => a - b);
}

/** Returns a guest's HA resource ID; `null` if HA has not managed it. */
function sidOf(model: FleetModel, entry: ClusterEntry, vmid: number, events: EventsBySubject): string | null {
  const currentSid = model.resource(model.resourceIdOf(model.guestId(entry.id, vmid)) ?? '')?.sid;
  return currentSid ?? [`vm:${vmid}`, `ct:${vmid}`].find((sid) => events.has(sid)) ?? null;
}

function subjectLabel(subject: string): string {
  return subject.startsWith('node:')
    ? plainText(subject.slice('node:'.length), 63)
    : subjectText({ subject, kind: 'quorum', vmid: null, name: null, node: null }, () => undefined);
}
