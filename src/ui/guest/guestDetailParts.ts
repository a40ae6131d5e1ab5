import { formatAge } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { GuestSnapshotRow, GuestTask } from '../../contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { oldSnapshotDays } from '../../domain/snapshots/removalDate.ts';
import { stateView } from '../../domain/states/states.ts';
import { explainFleetError, proxmoxErrorContext } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { taskName } from '../../domain/text/taskNames.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { taskState } from '../changes/guestTasks.ts';
import { hardwareRows, optionFacts } from '../hardware/guestHardware.ts';
import { taskList, taskUserText } from '../history/taskList.ts';
import { tabInput } from '../pages/blocks.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { configSections } from './guestConfig.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestDetailResult, GuestPageInput, GuestPart } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';

/** Builds the load, snapshot, task and configuration sections of the guest page. */

/** An older data point is not shown as the current value. Proxmox's finest resolution is one minute. */
const maxCurrentPointAgeSeconds = 300;

/** Returns the load over a timeframe, in local time. */
export function guestLoadPart(input: GuestPageInput, timeframe: LoadTimeframe): GuestPageModel['load'] {
  const { detail, result, nowMs } = input;
  const empty = { timeframe, points: [], current: null, isLoading: result.state !== 'failed' };
  if (detail === null) return { ...empty, notice: empty.isLoading ? null : loadingNotice(result) };
  if (detail.loadTimeframe !== timeframe)
    return {
      ...empty,
      notice: empty.isLoading ? guestPageMessages.loadingTimeframe({ timeframe }) : loadingNotice(result),
    };
  const offsetSeconds = clockOffsetMs(input) / 1000;
  const points = detail.load.map((point) => ({ ...point, timeSeconds: point.timeSeconds + offsetSeconds }));
  const latest = points.findLast(({ cpuRatio }) => cpuRatio !== null);
  const isCurrent =
    latest !== undefined &&
    cachedAt(result, 'load') === null &&
    nowMs / 1000 - latest.timeSeconds <= maxCurrentPointAgeSeconds;
  return {
    timeframe,
    points,
    current: isCurrent ? latest : null,
    isLoading: false,
    notice: partNotice(
      input,
      'load',
      points.length === 0 ? guestPageMessages.noLoadData({ timeframe }) : null,
    ),
  };
}

/** Returns the snapshots, newest first, in local time. */
export function guestSnapshotsPart(input: GuestPageInput): GuestPageModel['snapshots'] {
  const snapshots = input.detail?.snapshots ?? null;
  const offsetSeconds = clockOffsetMs(input) / 1000;
  const rows = [...(snapshots ?? [])].reverse().map((row) => ({
    ...row,
    takenAtSeconds: row.takenAtSeconds === null ? null : row.takenAtSeconds + offsetSeconds,
  }));
  const emptyText =
    snapshots === null ? guestPageMessages.snapshotsNotReported() : guestPageMessages.noSnapshots();
  return {
    rows,
    count: snapshots?.length ?? null,
    oldest: {
      label: guestPageMessages.oldestSnapshot(),
      ...oldestSnapshot(input, snapshots === null ? null : rows),
    },
    notice: partNotice(input, 'snapshots', rows.length === 0 ? emptyText : null),
  };
}

function oldestSnapshot(
  { result, nowMs }: GuestPageInput,
  rows: readonly GuestSnapshotRow[] | null,
): Omit<Fact, 'label'> {
  if (rows === null)
    return { value: result.state === 'loading' ? commonMessages.checking() : commonMessages.unknown() };
  const oldest = rows.findLast(({ takenAtSeconds }) => takenAtSeconds !== null) ?? rows.at(-1);
  if (oldest === undefined) return { value: commonMessages.none() };
  const name = plainText(oldest.name, 40);
  const action = { kind: 'input', name: tabInput, value: 'snapshots' } as const;
  if (oldest.takenAtSeconds === null) return { value: name, action };
  const ageMs = nowMs - oldest.takenAtSeconds * 1000;
  const label = guestPageMessages.snapshotWithAge.message({ name, age: formatAge(ageMs) });
  return ageMs > oldSnapshotDays * 86_400_000
    ? {
        value: label.text,
        action,
        state: stateView(label, 'warn', 'warning', guestPageMessages.oldSnapshotExplanation()),
      }
    : { value: label.text, action };
}

/** Returns the recent tasks, newest first. */
export function guestTasksPart(input: GuestPageInput): GuestPageModel['tasks'] {
  const { detail, result, entry, model, nowMs } = input;
  const tasks = detail?.tasks ?? [];
  // Without Sys.Audit on the nodes, Proxmox lists only the token's own tasks.
  const missingPrivilege = entry === undefined ? null : explainHiddenData(entry.record, 'load');
  const hiddenReason =
    missingPrivilege !== null && entry?.record.onlyMyGuests
      ? guestPageMessages.onlyOwnTasks()
      : missingPrivilege;
  const notice =
    hiddenReason === null
      ? partNotice(input, 'tasks', tasks.length === 0 ? guestPageMessages.noTasks() : null)
      : partNotice(input, 'tasks', joinSentences(hiddenReason, ageNotice(cachedAt(result, 'tasks'))));
  return {
    list: entry === undefined ? null : taskList(model, entry, tasks, { nowMs, showsNode: true }),
    recent: entry !== undefined ? recentTasks(tasks, entry.id, nowMs - clockOffsetMs(input)) : [],
    notice,
  };
}

const maxRecentTasks = 5;

/** Returns the latest tasks. Console sessions are omitted, because they do not change the guest. */
function recentTasks(tasks: readonly GuestTask[], clusterId: string, serverNowMs: number): Fact[] {
  return tasks
    .filter(({ type }) => !/(proxy|shell)$/.test(type))
    .sort((a, b) => (b.startSeconds ?? 0) - (a.startSeconds ?? 0))
    .slice(0, maxRecentTasks)
    .map((task) => {
      const state = withHealthyTone(taskState(task));
      const value = guestPageMessages.taskByUser({ task: taskName(task.type), user: taskUserText(task) });
      return {
        label:
          task.startSeconds === null
            ? commonMessages.unknown()
            : commonMessages.ago({ age: formatAge(serverNowMs - task.startSeconds * 1000) }),
        value:
          state.tone === 'ok'
            ? value
            : guestPageMessages.taskWithResult({ task: value, result: state.label }),
        action: { kind: 'taskLog', id: clusterId, upid: task.upid },
        state,
      };
    });
}

/** Returns the devices, the configuration sections and the pending changes. */
export function guestConfigPart(input: GuestPageInput): GuestPageModel['config'] {
  const { detail, guest } = input;
  const config = detail?.config ?? null;
  const kind = guest?.kind ?? 'unknown';
  const notes = (config?.description ?? '').replace(/\s+/g, ' ').trim();
  return {
    hardware: config === null ? [] : hardwareRows(config, kind),
    notes: notes === '' ? null : { label: guestPageMessages.notes(), value: plainText(notes, 300) },
    options: config === null ? [] : optionFacts(config, kind),
    sections: config === null ? [] : configSections(config, kind),
    pending: (detail?.pending ?? []).map(({ key, currentValue, next }) => ({
      key: plainText(key, 60),
      value: `${plainText(currentValue ?? changeTextMessages.notSet(), 300)} → ${plainText(next ?? changeTextMessages.notSet(), 300)}`,
    })),
    notice: partNotice(input, 'config', config === null ? guestPageMessages.configNotReported() : null),
  };
}

function clockOffsetMs({ model, entry }: GuestPageInput): number {
  return entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id);
}

/**
 * Explains why a part is missing or stale.
 *
 * @param emptyText the text for a part that was loaded but is empty; `null` if it has content
 */
function partNotice(
  { detail, result, entry, model, guest, context }: GuestPageInput,
  part: GuestPart,
  emptyText: string | null,
): string | null {
  if (detail === null) return loadingNotice(result);
  const error = detail[`${part}Error`];
  const cachedAtMs = cachedAt(result, part);
  const node = guest?.node ?? null;
  if (error !== null && node !== null && entry !== undefined && model.isOffline(entry.id, node))
    return joinSentences(guestPageMessages.nodeOffline({ node: nameText(node) }), ageNotice(cachedAtMs));
  if (error !== null && context?.staleReason === 'stale')
    return joinSentences(guestPageMessages.clusterStale(), ageNotice(cachedAtMs));
  if (error?.code === 'unsupported') return requestErrorText(error, entry?.connection);
  if (error !== null) return errorNotice(error, cachedAtMs);
  return detail.guest === null ? notListedText(entry) : (emptyText ?? ageNotice(cachedAtMs));
}

/** Explains why no details were requested for a guest that is missing from its cluster's guest list. */
export function notListedText(entry: ClusterEntry | undefined): string {
  const hiddenReason = entry === undefined ? null : explainHiddenData(entry.record, 'guests');
  return guestPageMessages.sectionNotReported({ reason: hiddenReason ?? guestPageMessages.notListed() });
}

function loadingNotice(result: GuestDetailResult): string {
  return result.state === 'failed'
    ? guestPageMessages.sectionUnavailable({
        reason: explainFleetError(result.error, { connectionName: '' }).summary,
      })
    : commonMessages.checking();
}

function errorNotice(error: FleetError, cachedAtMs: number | null): string {
  const { summary, cause, nextStep } = explainFleetError(error, proxmoxErrorContext);
  return joinSentences(
    guestPageMessages.sectionUnavailable({ reason: summary }),
    cause,
    nextStep,
    ageNotice(cachedAtMs),
  );
}

function ageNotice(cachedAtMs: number | null): string | null {
  return cachedAtMs === null ? null : guestPageMessages.cachedAt({ time: formatTime(cachedAtMs) });
}

/** Returns when the cached data of a part was loaded; `null` if the part is current. */
export function cachedAt(result: GuestDetailResult, part: GuestPart): number | null {
  return result.state === 'loading' ? null : (result.cachedAtMs?.[part] ?? null);
}
