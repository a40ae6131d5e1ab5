import { formatDay } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { guestTitle, type NamedGuest, ownName } from '../../contract/guestName.ts';
import { fleetError } from '../../contract/model/createFleetError.ts';
import { fleetErrorCodeSchema } from '../../contract/model/fleetError.ts';
import { pollingEventName, recordingStartSubject } from '../../contract/model/fleetEvent.ts';
import type { HistoryEntry, HistoryKind } from '../../contract/model/history.ts';
import type { Cell, PageAction, TableRow } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { fromWire } from '../../contract/wireNames.ts';
import { isProblemTone, notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError, proxmoxErrorContext } from '../../domain/text/errorText.ts';
import { nodeJournalMessages } from '../../domain/text/nodeJournalMessages.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { guestNameCell } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { changeResult, describeChange, isChange, whoText } from './changeText.ts';
import { historyPageMessages } from './historyPageMessages.ts';
import { recordedStateMessages } from './recordedStateMessages.ts';
import { formatRecordedState } from './recordedStates.ts';
import { isReplicationSubject } from './replicationEvents.ts';
import { formatTimestamp } from './timeText.ts';

/** Formats timeline events as table rows. */

/** The labels of the event kinds, in the order in which the filter lists them. */
export const kindLabels: Readonly<Record<HistoryKind, string>> = {
  quorum: historyPageMessages.quorum(),
  master: historyPageMessages.master(),
  arming: historyPageMessages.arming(),
  node: commonMessages.nodes(),
  fencing: historyPageMessages.fencing(),
  service: historyPageMessages.haResources(),
  guest: commonMessages.guests(),
  rule: historyPageMessages.rules(),
  task: historyPageMessages.tasks(),
  config: historyPageMessages.settings(),
  action: historyPageMessages.actions(),
  reading: historyPageMessages.connection(),
};

export interface RowContext {
  /** The event's ID combined with its connection, so that it is unique across servers. */
  readonly id: string;
  readonly clusterName: string;
  readonly nowMs: number;
  /** Looks up a guest's name for events that do not include it. */
  readonly guestOf: (vmid: number) => NamedGuest | undefined;
  readonly open: PageAction | null;
  /** Opens the system log of the event's node at its time. */
  readonly openLog?: PageAction | undefined;
  /** The record that the row's context menu acts on; `null` if it no longer exists. */
  readonly recordId: string | null;
  /** The tags of the hidden and disabled items in that menu. */
  readonly menuTags: string;
  /** Whether a running guest stopped without a Proxmox task requesting it. */
  readonly isUnexpected: boolean;
  /** The ID of the parent row. */
  readonly parentId: string | null;
}

/** Returns the guest of an event. Events have no guest type, and a guest with another name may have reused the VMID. */
export function recordedGuest(
  vmid: number,
  name: string | null,
  current: NamedGuest | undefined,
): NamedGuest {
  const recorded = { vmid, name };
  return current !== undefined && (ownName(recorded) === null || name === current.name) ? current : recorded;
}

/** Formats the subject of an event: "db-01 (VM 105)", "Node pve3", "Quorum". */
export function subjectText(
  event: Pick<HistoryEntry, 'subject' | 'kind' | 'vmid' | 'name' | 'node'> & { readonly cluster?: string },
  guestOf: RowContext['guestOf'],
  formatGuest = guestTitle,
): string {
  const { subject, kind, vmid } = event;
  if (kind === 'action' && vmid === null)
    return /^(?:$|run\/|rolling-update\/|settings:|session:|node\/)/.test(subject)
      ? plainText(
          event.node ?? (event.cluster === '' ? historyPageMessages.aggregator() : commonMessages.cluster()),
          80,
        )
      : plainText(subject, 80);
  if (isChange(event) || kind === 'guest' || kind === 'service') {
    if (vmid === null)
      return plainText(kind === 'task' ? (event.node ?? commonMessages.cluster()) : subject, 80);
    return formatGuest(recordedGuest(vmid, event.name, guestOf(vmid)));
  }
  const [, prefix, name = ''] = /^(node|lrm|restart|rule|group|backup-job):(.*)$/s.exec(subject) ?? [];
  if (prefix === 'node' || prefix === 'lrm' || prefix === 'restart')
    return plainText(changeTextMessages.node({ name }), 80);
  if (prefix === 'backup-job') return plainText(historyPageMessages.backupJob({ name }), 80);
  if (prefix === 'rule' || prefix === 'group') return plainText(changeTextMessages[prefix]({ name }), 80);
  return plainText(clusterSubjectLabels[subject]?.() ?? subject.replace(':', ' '), 80);
}

const clusterSubjectLabels: Readonly<Record<string, () => string>> = {
  quorum: historyPageMessages.quorum,
  quorumDevice: historyPageMessages.quorumDevice,
  master: historyPageMessages.haManager,
  arming: historyPageMessages.haStack,
  reading: historyPageMessages.connection,
};

/** Returns the state after an event, or the result of a change. */
export function stateAfter(event: HistoryEntry): StateView {
  if (isChange(event)) return changeResult(event);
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
export function stateBefore(event: HistoryEntry): StateView | null {
  if (event.from === null || isChange(event)) return null;
  return formatRecordedState({ ...event, state: event.from, node: event.fromNode });
}

/** Formats the state change of an event: "Online → Offline", "New: Started on pve1". */
export function changeText(event: HistoryEntry): string {
  if (isChange(event)) return describeChange(event);
  const after = stateAfter(event);
  const before = stateBefore(event);
  if (event.kind === pollingEventName || event.subject.startsWith('restart:')) return after.label;
  if (isReplicationSubject(event.subject))
    return event.to === 'enabled' && event.from !== 'disabled'
      ? recordedStateMessages.jobAdded()
      : after.label;
  if (before === null) return historyPageMessages.newState({ state: after.label });
  return before.label === after.label ? after.label : `${before.label} → ${after.label}`;
}

/** If an event may have occurred more than this long before it was detected, its row says so. */
const maxTimeUncertaintyMs = 60_000;

/** Returns an event's detail text. For a lost connection, the recorded error code is converted to a message. */
function recordedDetail({ kind, to, detail }: HistoryEntry): string | null {
  if (isChange({ kind }) || detail === null || detail === recordingStartSubject) return null;
  if (kind !== pollingEventName || to !== 'lost') return detail;
  const code = fleetErrorCodeSchema.parse(fromWire(fleetErrorCodeSchema, detail));
  return code === 'unknown' ? detail : explainFleetError(fleetError(code, ''), proxmoxErrorContext).summary;
}

function detailText(event: HistoryEntry, nowMs: number): string {
  const parts = [
    recordedDetail(event),
    event.kind === 'task' && event.node !== null ? historyPageMessages.onNode({ node: event.node }) : null,
    event.result === 'succeeded' ? null : (event.message ?? null),
    event.endMs === null ? null : historyPageMessages.endedAt({ time: formatTimestamp(event.endMs, nowMs) }),
    event.kind !== pollingEventName &&
    event.afterMs !== null &&
    event.atMs - event.afterMs > maxTimeUncertaintyMs
      ? historyPageMessages.notBefore({ time: formatTimestamp(event.afterMs, nowMs) })
      : null,
  ];
  return plainText(parts.filter((part) => part !== null && part !== '').join(' · '), 200);
}

/** Converts an event to a table row. The event's times must already be local. */
export function eventRow(event: HistoryEntry, context: RowContext): TableRow {
  const state = stateAfter(event);
  return summaryRow(event, context, {
    state: context.isUnexpected ? asUnexpected(state) : state,
    change: changeText(event),
    details: detailText(event, context.nowMs),
    who: whoText(event),
  });
}

/** Marks a guest's state as a warning because the guest stopped unexpectedly. */
function asUnexpected(state: StateView): StateView {
  return { ...state, tone: 'warn', explanation: historyPageMessages.unexpectedStop() };
}

/** Builds a row with the time and subject of an event, and with the given state and texts. */
export function summaryRow(
  event: HistoryEntry,
  { id, recordId, menuTags, open, openLog, parentId, guestOf, nowMs, clusterName }: RowContext,
  {
    state,
    change,
    details,
    who,
  }: { readonly state: StateView } & Readonly<Record<'change' | 'details' | 'who', string>>,
): TableRow {
  const subject = subjectText(event, guestOf);
  const kind = event.kind === 'unknown' ? historyPageMessages.other() : kindLabels[event.kind];
  return {
    id,
    recordId,
    menuTags,
    ...(parentId === null ? {} : { parentId }),
    tone: state.tone,
    groups: { day: formatDay(event.atMs), kind, subject, who, cluster: clusterName },
    cells: {
      time: {
        text: formatTimestamp(event.atMs, nowMs),
        sort: event.atMs,
        ...(openLog && { action: openLog, hint: nodeJournalMessages.openAtThisTime() }),
      },
      what:
        event.vmid === null
          ? { text: subject }
          : guestNameCell(recordedGuest(event.vmid, event.name, guestOf(event.vmid))),
      ...(isChange(event)
        ? changeCells(event, change, state, event.vmid === null ? undefined : guestOf(event.vmid))
        : { who: { text: who }, change: { ...stateCell(state), text: change } }),
      cluster: { text: clusterName },
      details: { text: details },
    },
    ...(open === null ? {} : { open }),
    hasProblem: isProblemTone(state.tone),
    searchText: [subject, change, who, state.label, kind, clusterName, details].join(' ').toLowerCase(),
  };
}

function stateCell({ label, icon, tone, explanation }: StateView): Cell {
  return { text: label, icon, tone, hint: explanation };
}

function changeCells(
  event: HistoryEntry,
  change: string,
  result: StateView,
  guest: NamedGuest | undefined,
): Record<string, Cell> {
  const isUserUnknown = event.kind === 'config' && event.user === null && whoText(event) !== '';
  const reason =
    guest?.kind === 'lxc' ? historyPageMessages.containerUserUnknown() : historyPageMessages.vmUserUnknown();
  const lacksOldValue =
    event.kind === 'config' && event.settings?.some(({ before }) => before === undefined) === true;
  return {
    who: { text: whoText(event), ...(isUserUnknown && { hint: reason }) },
    change: { text: change, ...(lacksOldValue && { hint: historyPageMessages.oldValueUnknown() }) },
    result: stateCell(result),
  };
}
