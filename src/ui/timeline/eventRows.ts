import { formatDay } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest } from '../../contract/guestName.ts';
import { fleetError } from '../../contract/model/createFleetError.ts';
import { fleetErrorCodeSchema } from '../../contract/model/fleetError.ts';
import type { FleetEvent, FleetEventKind } from '../../contract/model/fleetEvent.ts';
import { pollingEventName, recordingStartSubject } from '../../contract/model/fleetEvent.ts';
import type { PageAction, TableRow } from '../../contract/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { fromWire } from '../../contract/wireNames.ts';
import { isProblemTone, notReportedState, stateView, withLabel } from '../../domain/states/states.ts';
import { explainFleetError, proxmoxErrorContext } from '../../domain/text/errorText.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { taskName, taskState } from '../changes/guestTasks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { recordedStateMessages } from './recordedStateMessages.ts';
import { formatRecordedState } from './recordedStates.ts';
import { timelinePageMessages } from './timelinePageMessages.ts';
import { formatTimestamp } from './timeText.ts';

/** Formats timeline events as table rows. */

/** The labels of the event kinds, in the order in which the filter lists them. */
export const kindLabels: Readonly<Record<FleetEventKind, string>> = {
  quorum: timelinePageMessages.quorum(),
  master: timelinePageMessages.master(),
  arming: timelinePageMessages.arming(),
  node: commonMessages.nodes(),
  fencing: timelinePageMessages.fencing(),
  service: timelinePageMessages.haResources(),
  guest: commonMessages.guests(),
  rule: timelinePageMessages.rules(),
  task: timelinePageMessages.tasks(),
  reading: timelinePageMessages.connection(),
};

export interface RowContext {
  /** The event's ID combined with its connection, so that it is unique across servers. */
  readonly id: string;
  readonly clusterName: string;
  readonly nowMs: number;
  /** Looks up a guest's name for events that do not include it. */
  readonly guestOf: (vmid: number) => NamedGuest | undefined;
  readonly open: PageAction | null;
  /** The record that the row's context menu acts on; `null` if it no longer exists. */
  readonly recordId: string | null;
  /** The tags of the hidden and disabled items in that menu. */
  readonly menuTags: string;
  /** Whether a running guest stopped without a Proxmox task requesting it. */
  readonly isUnexpected: boolean;
  /** The ID of the parent row. */
  readonly parentId: string | null;
}

/** Labels a guest by its recorded name. Events have no guest type, and a guest with another name may have reused the VMID. */
export function recordedGuestLabel(
  vmid: number,
  name: string | null,
  current: NamedGuest | undefined,
): string {
  return guestLabel(
    current !== undefined && (name === null || name === current.name) ? current : { vmid, name },
  );
}

/** Formats the subject of an event: "VM 105 (db-01)", "Node pve3", "Quorum". */
export function subjectText(
  event: Pick<FleetEvent, 'subject' | 'kind' | 'vmid' | 'name' | 'node'>,
  guestOf: RowContext['guestOf'],
): string {
  const { subject, kind, vmid } = event;
  if (kind === 'task' || kind === 'guest' || kind === 'service') {
    if (vmid === null)
      return plainText(kind === 'task' ? (event.node ?? commonMessages.cluster()) : subject, 80);
    return recordedGuestLabel(vmid, event.name, guestOf(vmid));
  }
  const [, prefix, name = ''] = /^(node|lrm|restart|rule|group):(.*)$/s.exec(subject) ?? [];
  if (prefix === 'node' || prefix === 'lrm' || prefix === 'restart')
    return plainText(changeTextMessages.node({ name }), 80);
  if (prefix === 'rule' || prefix === 'group') return plainText(changeTextMessages[prefix]({ name }), 80);
  return plainText(clusterSubjectLabels[subject]?.() ?? subject.replace(':', ' '), 80);
}

const clusterSubjectLabels: Readonly<Record<string, () => string>> = {
  quorum: timelinePageMessages.quorum,
  quorumDevice: timelinePageMessages.quorumDevice,
  master: timelinePageMessages.haManager,
  arming: timelinePageMessages.haStack,
  reading: timelinePageMessages.connection,
};

/** Returns the state after an event, or the result of a task. */
export function stateAfter(event: FleetEvent): StateView {
  if (event.kind === 'task') {
    const state = taskState({
      type: event.detail ?? '',
      status: event.to,
      startSeconds: event.atMs / 1000,
      endSeconds: event.endMs === null ? null : event.endMs / 1000,
    });
    const name = event.detail === null ? timelinePageMessages.task() : taskName(event.detail);
    return { ...withLabel(state, `${name}: ${state.label}`), sinceMs: null };
  }
  if (event.kind === pollingEventName && event.from === null)
    return stateView(
      recordedStateMessages.recordingStarted,
      'neutral',
      'eye',
      recordedStateMessages.recordingStartedExplanation(),
    );
  if (event.to === null) return notReportedState(recordedStateMessages.newStateNotReported());
  return formatRecordedState({ ...event, state: event.to });
}

/** Returns the state before an event; `null` for new subjects and for tasks. */
export function stateBefore(event: FleetEvent): StateView | null {
  if (event.from === null || event.kind === 'task') return null;
  return formatRecordedState({ ...event, state: event.from, node: event.fromNode });
}

/** Formats the state change of an event: "Online → Offline", "New: Started on pve1". */
export function changeText(event: FleetEvent): string {
  const after = stateAfter(event);
  const before = stateBefore(event);
  if (event.kind === 'task' || event.kind === pollingEventName || event.subject.startsWith('restart:'))
    return after.label;
  if (before === null) return timelinePageMessages.newState({ state: after.label });
  return before.label === after.label ? after.label : `${before.label} → ${after.label}`;
}

/** If an event may have occurred more than this long before it was detected, its row says so. */
const maxTimeUncertaintyMs = 60_000;

/** Returns an event's detail text. For a lost connection, the recorded error code is converted to a message. */
function recordedDetail({ kind, to, detail }: FleetEvent): string | null {
  if (kind === 'task' || detail === null || detail === recordingStartSubject) return null;
  if (kind !== pollingEventName || to !== 'lost') return detail;
  const code = fleetErrorCodeSchema.parse(fromWire(fleetErrorCodeSchema, detail));
  return code === 'unknown' ? detail : explainFleetError(fleetError(code, ''), proxmoxErrorContext).summary;
}

function detailText(event: FleetEvent, nowMs: number): string {
  const parts = [
    recordedDetail(event),
    event.kind === 'task' && event.node !== null ? timelinePageMessages.onNode({ node: event.node }) : null,
    event.user === null ? null : timelinePageMessages.byUser({ user: event.user }),
    event.endMs === null ? null : timelinePageMessages.endedAt({ time: formatTimestamp(event.endMs, nowMs) }),
    event.kind !== pollingEventName &&
    event.afterMs !== null &&
    event.atMs - event.afterMs > maxTimeUncertaintyMs
      ? timelinePageMessages.notBefore({ time: formatTimestamp(event.afterMs, nowMs) })
      : null,
  ];
  return plainText(parts.filter((part) => part !== null && part !== '').join(' · '), 200);
}

/** Converts an event to a table row. The event's times must already be local. */
export function eventRow(event: FleetEvent, context: RowContext): TableRow {
  const state = stateAfter(event);
  return summaryRow(event, context, {
    state: context.isUnexpected ? asUnexpected(state) : state,
    change: changeText(event),
    details: detailText(event, context.nowMs),
  });
}

/** Marks a guest's state as a warning because the guest stopped unexpectedly. */
function asUnexpected(state: StateView): StateView {
  return { ...state, tone: 'warn', explanation: timelinePageMessages.unexpectedStop() };
}

/** Builds a row with the time and subject of an event, and with the given state and texts. */
export function summaryRow(
  event: FleetEvent,
  { id, recordId, menuTags, open, parentId, guestOf, nowMs, clusterName }: RowContext,
  {
    state,
    change,
    details,
  }: { readonly state: StateView; readonly change: string; readonly details: string },
): TableRow {
  const subject = subjectText(event, guestOf);
  const kind = event.kind === 'unknown' ? timelinePageMessages.other() : kindLabels[event.kind];
  return {
    id,
    recordId,
    menuTags,
    ...(parentId === null ? {} : { parentId }),
    tone: state.tone,
    groups: { day: formatDay(event.atMs), kind, subject, cluster: clusterName },
    cells: {
      time: { text: formatTimestamp(event.atMs, nowMs), sort: event.atMs },
      what: { text: subject },
      change: { text: change, icon: state.icon, tone: state.tone, hint: state.explanation },
      kind: { text: kind },
      cluster: { text: clusterName },
      details: { text: details },
    },
    ...(open === null ? {} : { open }),
    hasProblem: isProblemTone(state.tone),
    searchText: [subject, change, kind, clusterName, details].join(' ').toLowerCase(),
  };
}
