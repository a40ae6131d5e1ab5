import { formatAge, formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { AuditEntry } from '../../contract/intent/audit.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { TaskReference } from '../../domain/model/taskReference.ts';
import { stateView } from '../../domain/states/states.ts';
import { actorName } from '../../domain/text/actorName.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { itemStatus } from '../changes/itemStatus.ts';
import { type ListRow, messageRow } from '../changes/listRow.ts';
import { itemLabel, operationName, runTitle } from '../changes/operationText.ts';
import { runState } from '../changes/runStates.ts';
import { taskOfRequest, taskOfRun } from '../changes/taskLogText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { descriptionAndTooltip, joinFacts } from '../tree/rowDescription.ts';
import { stateFact } from '../tree/shortLabels.ts';
import { activityMessages } from './activityMessages.ts';
import { journalActionLabel, journalState, taskOfEntry } from './journalStates.ts';
import { rollingUpdateRow } from './rollingUpdateRows.ts';

/**
 * Returns the rows of the Activity view: runs with their items, then the audit journal, newest first.
 *
 * @param serverNowMs returns the current time on a connection's server, whose clock produced the timestamps.
 */
export function activityRows(
  snapshots: readonly ChangesSnapshot[],
  serverNowMs: (connectionId: string) => number,
): ListRow[] {
  const supported = snapshots.filter(({ supportsChanges }) => supportsChanges !== false);
  const runs = supported
    .flatMap((snapshot) => {
      const nowMs = serverNowMs(snapshot.connectionId);
      return [
        ...snapshot.runs.map((run) => ({ sortTime: run.created_at ?? 0, row: runRow(snapshot, run, nowMs) })),
        // A rolling update stays above the runs of its operations.
        ...(snapshot.rollingUpdates ?? []).map((run) => ({
          sortTime: run.ended_at ?? Number.MAX_SAFE_INTEGER,
          row: rollingUpdateRow(snapshot, run, nowMs),
        })),
      ];
    })
    .sort((a, b) => b.sortTime - a.sortTime);
  const entries = supported
    .flatMap((snapshot) => snapshot.entries.map((entry) => ({ snapshot, entry })))
    .sort((a, b) => (b.entry.at ?? 0) - (a.entry.at ?? 0));
  const failures = supported.flatMap(({ connectionId, connectionName, failure }) =>
    failure === null
      ? []
      : [
          messageRow(
            `failure/${connectionId}`,
            activityMessages.connectionUnavailable({ connection: plainText(connectionName, 60) }),
            stateView(commonMessages.unknown, 'unknown', 'warning', failure, activityMessages.refreshHint()),
            failure,
          ),
        ],
  );
  if (runs.length === 0 && entries.length === 0)
    return failures.length > 0 ? failures : [messageRow('activity/none', activityMessages.empty())];
  return [
    ...failures,
    ...runs.map(({ row }) => row),
    ...(entries.length === 0 ? [] : [journalRow(entries, serverNowMs)]),
  ];
}

/** Returns the rows of the runs and rolling updates that have not ended. */
export function activeRunRows(
  snapshots: readonly ChangesSnapshot[],
  serverNowMs: (connectionId: string) => number,
): ListRow[] {
  return snapshots.flatMap((snapshot) => {
    const { runs, rollingUpdates = [], connectionId } = snapshot;
    const nowMs = serverNowMs(connectionId);
    return [
      ...rollingUpdates
        .filter((run) => run.ended_at === null)
        .map((run) => rollingUpdateRow(snapshot, run, nowMs)),
      ...runs.filter(({ state }) => state !== 'done').map((run) => runRow(snapshot, run, nowMs)),
    ];
  });
}

function itemName(item: IntentRun['results'][number]): string {
  return `${operationName(item.op)} ${itemLabel(item)}`.trim();
}

function runRow(snapshot: ChangesSnapshot, run: IntentRun, nowMs: number): ListRow {
  const { connectionId } = snapshot;
  const state = runState(run);
  const cluster = plainText(snapshot.clusterNameOf(run.cluster ?? ''), 60);
  const count = run.results.length;
  const [first] = run.results;
  const operation = runTitle(run) ?? (count === 1 && first !== undefined ? itemName(first) : null);
  const label =
    operation === null
      ? activityMessages.applyRun({ count, cluster })
      : activityMessages.operationRun({ operation, cluster });
  const startMs = run.created_at === null ? null : run.created_at * 1000;
  const time =
    startMs === null
      ? ''
      : run.state === 'done'
        ? commonMessages.ago({ age: formatAge(nowMs - startMs) })
        : formatDuration(Math.max(0, nowMs - startMs));
  const facts = [time, activityMessages.byActor({ actor: actorName(run.actor) })];
  return {
    id: `run/${connectionId}/${run.run_uuid}`,
    label,
    ...descriptionAndTooltip(label, [stateFact(state), ...facts], state.explanation),
    state,
    accessibleLabel: `${label}, ${joinFacts([state.label, ...facts])}`,
    contextValue: run.state === 'done' ? 'run' : run.is_paused ? 'run+paused' : 'run+active',
    isExpanded: run.state !== 'done',
    open: { command: 'proxbox.intent.openRun', argument: { connectionId, runUuid: run.run_uuid } },
    task: taskOfRun(connectionId, run),
    children: run.results.map((item): ListRow => {
      const { state: itemState, message, upid } = itemStatus(item, snapshot);
      const task = taskOfRequest(connectionId, { cluster: run.cluster, upid });
      const name = itemName(item);
      const itemMessage = plainText(message ?? '', 200);
      return {
        id: `item/${connectionId}/${run.run_uuid}/${item.index}`,
        label: name,
        ...descriptionAndTooltip(
          name,
          [stateFact(itemState), itemMessage],
          itemMessage === '' ? itemState.explanation : '',
        ),
        state: itemState,
        accessibleLabel: `${name}, ${itemState.label}${itemMessage === '' ? '' : `, ${itemMessage}`}`,
        contextValue: 'runItem',
        children: [],
        isExpanded: false,
        task,
        open:
          item.deletion_request_id === null
            ? openLogCommand(task)
            : {
                command: 'proxbox.deletion.open',
                argument: { connectionId, requestId: item.deletion_request_id },
              },
      };
    }),
  };
}

function journalRow(
  entries: readonly { readonly snapshot: ChangesSnapshot; readonly entry: AuditEntry }[],
  serverNowMs: (connectionId: string) => number,
): ListRow {
  const description = activityMessages.journalCount({ count: entries.length });
  return {
    id: 'journal',
    label: activityMessages.journal(),
    description,
    state: stateView(activityMessages.journal, 'neutral', 'book', activityMessages.journalExplanation()),
    accessibleLabel: `${activityMessages.journal()}, ${description}`,
    tooltip: activityMessages.journalExplanation(),
    contextValue: 'journal',
    isExpanded: false,
    open: null,
    children: entries.map(({ snapshot: { connectionId, clusterNameOf }, entry }): ListRow => {
      const state = journalState(entry);
      const task = taskOfEntry(connectionId, entry);
      const age =
        entry.at === null
          ? ''
          : commonMessages.ago({ age: formatAge(serverNowMs(connectionId) - entry.at * 1000) });
      const label = journalActionLabel({
        ...entry,
        cluster: entry.cluster && clusterNameOf(entry.cluster),
      });
      const facts = [activityMessages.byActor({ actor: actorName(entry.actor) }), age];
      return {
        id: `entry/${connectionId}/${entry.entry_id}`,
        label,
        ...descriptionAndTooltip(
          label,
          [stateFact(state), ...facts],
          plainText(entry.message ?? state.explanation, 300),
        ),
        state,
        accessibleLabel: `${label}, ${joinFacts([state.label, ...facts])}`,
        contextValue: 'entry',
        children: [],
        isExpanded: false,
        task,
        open: openLogCommand(task),
      };
    }),
  };
}

function openLogCommand(task: TaskReference | null): ListRow['open'] {
  return task === null ? null : { command: 'proxbox.intent.openTaskLog', argument: task };
}
