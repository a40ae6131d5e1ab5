import { clockText } from '../../base/clockText.ts';
import { plural } from '../../base/format.ts';
import { capitalized } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ActionButton } from '../../contract/panels.ts';
import type { ModelConnection } from '../model/connectedRecords.ts';
import { unreadParts } from '../model/unreadParts.ts';
import { connectionStateView, failureState, isRefusal } from '../states/freshnessStates.ts';
import { explainFleetError } from '../text/errorText.ts';
import { type Alarm, clusterAlarm } from './alarm.ts';
import { haSummaryRoute } from './bannerParts.ts';
import type { ClusterScene } from './clusterScene.ts';

/** How long a first read may take before it counts as no answer, milliseconds. */
const firstReadMs = 10_000;
/** How long a list may fail before what it reported counts as unknown: two reads at the usual interval, milliseconds. */
const briefFailureMs = 10_000;

/** What quorum was when it was reported last. */
const wasWords = {
  quorate: 'was quorate',
  notQuorate: 'was without quorum',
  split: 'was split',
  standalone: null,
  unknown: null,
} as const;

/** A cluster that nobody can see: its picture is old, was never read, or lacks quorum's word. */
export function sightAlarms(scene: ClusterScene): Alarm[] {
  const { lastKnown, badQuorumIsCurrent } = scene.context;
  const { record, connection } = scene.entry;
  // What nobody needs read is not missing.
  if (connection.connection.state.kind === 'idle') return [];
  const broken = brokenBy(connection, scene.nowMs);
  if (broken !== null) return [outOfSight(scene, broken, true)];
  if (lastKnown === null || lastKnown === 'noQuorum' || badQuorumIsCurrent) return [];
  if (lastKnown === 'quorumUnknown') return [quorumUnknown(scene)];
  const { error, consecutiveFailures } = record.freshness;
  const isFirstRead = lastKnown === 'neverRead' && error === null && consecutiveFailures === 0;
  return isFirstRead ? [] : [outOfSight(scene, error, false)];
}

/** @param isServers the failure is that of the server behind which the cluster lies. */
function outOfSight(scene: ClusterScene, error: FleetError | null, isServers: boolean): Alarm {
  const { entry, context, nowMs } = scene;
  const { readAtMs, freshness } = context;
  const { record, connection } = entry;
  const shown = readAtMs === null ? '' : `The data shown is from ${clockText(readAtMs)}.`;
  const common = { cost: unseenGuests(scene) ?? wasWords[record.quorum.state] };
  if (error === null)
    return clusterAlarm(entry, {
      ...common,
      kind: 'unreachable',
      tone: 'fail',
      icon: freshness.icon,
      what: 'no data',
      sinceMs: readAtMs ?? failedSinceMs(scene),
      meaning: `No new data arrives. ${shown}`.trimEnd(),
      nextStep: freshness.nextStep ?? '',
      actions: [testButton(connection)],
    });
  const { what, why, next, buttons } = explain(error, connection, nowMs, isServers ? undefined : record.name);
  const isRefused = isRefusal(error.code);
  const { label, icon } = failureState(error, null, nowMs);
  return clusterAlarm(entry, {
    ...common,
    kind: isRefused ? 'connection' : 'unreachable',
    tone: isRefused ? toneOf(error) : 'fail',
    icon,
    what: isRefused ? label : 'no answer',
    sinceMs: isRefused ? null : (readAtMs ?? failedSinceMs(scene)),
    meaning: [isServers || isRefused ? '' : silenceText(record), capitalized(what), why ?? '', shown]
      .filter((part) => part !== '')
      .join(' '),
    nextStep: next,
    actions: buttons,
  });
}

/** One error names one address, which alone would read like the loss of one node. */
function silenceText({ endpoints }: ClusterScene['entry']['record']): string {
  const isAll = endpoints.length > 1 && endpoints.every(({ state }) => state === 'failing');
  return isAll ? `All ${endpoints.length} addresses fail; whether guests run is not known.` : '';
}

function quorumUnknown(scene: ClusterScene): Alarm {
  const { quorum } = scene.context;
  return clusterAlarm(scene.entry, {
    kind: 'unreachable',
    tone: 'fail',
    icon: 'question',
    what: 'quorum unknown',
    sinceMs: failedSinceMs(scene),
    cost: unseenGuests(scene),
    meaning: quorum.explanation,
    nextStep: quorum.nextStep ?? '',
    actions: [testButton(scene.entry.connection)],
  });
}

function unseenGuests({ source, entry }: ClusterScene): string | null {
  const guests = source.index(entry.id).tallies.guest.total;
  return guests === 0 ? null : `state of ${plural(guests, 'guest')} unknown`;
}

/** When the oldest failure of the lists that tell quorum began, console clock. */
function failedSinceMs({ source, entry }: ClusterScene): number | null {
  const { freshness, sections } = entry.record;
  const errors = [freshness.error, sections.status.error, sections.haStatus.error];
  const times = errors.flatMap((error) => error?.sinceMs ?? []);
  return times.length === 0 ? null : source.toConsoleTime(entry.connection.id, Math.min(...times));
}

function testButton({ id }: ModelConnection): ActionButton {
  return { label: 'Test Connection', action: { kind: 'connection', connectionId: id, verb: 'test' } };
}

/** Why the server is not read any more; `null` while it is, or for a break that may be over in a moment. */
function brokenBy({ connection: { state } }: ModelConnection, nowMs: number): FleetError | null {
  if (state.kind !== 'waiting' && state.kind !== 'halted') return null;
  const { error } = state;
  const isBrief = error.sinceMs !== null && nowMs - error.sinceMs < briefFailureMs;
  return isBrief && !isRefusal(error.code) ? null : error;
}

/** Lists that tell of nodes and HA resources. */
const haLists = ['status', 'haStatus', 'haResources'] as const;

/** Parts without which nobody can say that nodes and HA resources are well. A read that fails once is made up for by the next. */
export function partAlarms({ source, entry, hasLostNodes, nowMs }: ClusterScene): Alarm[] {
  const { record, connection } = entry;
  const serverMs = nowMs - source.clockOffsetMs(connection.id);
  const unread = haLists.flatMap((name) => {
    const sinceMs = record.sections[name].error?.sinceMs ?? null;
    return sinceMs !== null && serverMs - sinceMs < briefFailureMs ? [] : unreadParts(record, [name]);
  });
  // Those on a lost node are not known with it.
  const unknown = hasLostNodes ? 0 : source.index(entry.id).tallies.ha.count('unknown');
  if (unread.length === 0 && unknown === 0) return [];
  return [
    clusterAlarm(entry, {
      kind: 'partUnread',
      tone: 'unknown',
      icon: 'question',
      what: 'HA partly unknown',
      cost: unknown === 0 ? null : plural(unknown, 'HA resource'),
      meaning: unread.length === 0 ? 'Their state is not reported.' : unread.join(' '),
      nextStep: 'Refresh. If this stays, look at the log.',
      actions: [{ label: 'Refresh', action: { kind: 'refresh' } }],
    }),
  ];
}

/** Trouble with a connection that has reported no cluster; `null` while there is none. */
export function connectionAlarm(connection: ModelConnection, nowMs: number): Alarm | null {
  const { state } = connection.connection;
  const id = `connection:${connection.id}`;
  const common = {
    id: `connection ${id}`,
    about: id,
    connectionId: connection.id,
    clusterId: null,
    guests: [],
    haIsDone: false,
    acknowledged: null,
  };
  if (state.kind === 'connecting' && nowMs - state.sinceMs > firstReadMs)
    return {
      ...common,
      kind: 'connection',
      tone: 'warn',
      icon: 'debug-disconnect',
      subject: null,
      what: 'no answer',
      sinceMs: state.sinceMs,
      cost: null,
      meaning: 'The server has not answered yet, so nothing is known behind it.',
      nextStep: 'Test the connection.',
      actions: [testButton(connection)],
    };
  if (state.kind !== 'waiting' && state.kind !== 'halted') return null;
  const text = explain(state.error, connection, nowMs);
  const { label, icon } = connectionStateView(state, nowMs);
  return {
    ...common,
    kind: 'connection',
    tone: toneOf(state.error),
    icon,
    subject: null,
    what: label,
    sinceMs: isRefusal(state.error.code) ? null : state.error.sinceMs,
    cost: 'its clusters are not watched',
    meaning: [capitalized(text.what), text.why ?? ''].filter((part) => part !== '').join(' '),
    nextStep: text.next,
    actions: text.buttons,
  };
}

/** Red where nothing goes on before somebody acts. */
function toneOf(error: FleetError): 'fail' | 'warn' {
  return failureState(error, null, 0).tone === 'fail' ? 'fail' : 'warn';
}

function explain(error: FleetError, connection: ModelConnection, nowMs: number, clusterName?: string) {
  const { state, capabilities } = connection.connection;
  return explainFleetError(error, {
    connectionName: connection.name,
    connectionId: connection.id,
    clusterName,
    hasServer: connection.kind === 'aggregator',
    serverVersion: capabilities?.version,
    retryAtMs: state.kind === 'waiting' ? state.retryAtMs : null,
    nowMs,
    route: error.code === 'notOffered' ? haSummaryRoute : undefined,
  });
}
