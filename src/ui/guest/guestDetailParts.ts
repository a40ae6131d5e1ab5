import { formatTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { configSections } from './guestConfig.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestDetailResult, GuestPageInput, GuestPart } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';
import { taskRow } from './guestTasks.ts';

/** Builds the load, snapshot, task and configuration sections of the guest page. */

/**
 * The error context for guest details. They come from the cluster, so a denied request concerns its token and not the
 * aggregator's API key.
 */
export const proxmoxErrorContext = { connectionName: '', clusterName: '' };

/** Returns the load over a timeframe, in local time. */
export function guestLoadPart(input: GuestPageInput, timeframe: LoadTimeframe): GuestPageModel['load'] {
  const { detail, result, entry, model } = input;
  if (detail === null) return { timeframe, points: [], notice: loadingNotice(result) };
  const cachedAtMs = cachedAt(result, 'load');
  if (detail.loadTimeframe !== timeframe)
    return { timeframe, points: [], notice: guestPageMessages.loadingTimeframe({ timeframe }) };
  const offsetS = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id) / 1000;
  const points = detail.load.map((point) => ({ ...point, timeS: point.timeS + offsetS }));
  if (detail.loadError !== null)
    return { timeframe, points, notice: errorNotice(detail.loadError, cachedAtMs) };
  if (detail.guest === null) return { timeframe, points, notice: notListedText(entry) };
  return {
    timeframe,
    points,
    notice: points.length === 0 ? guestPageMessages.noLoadData({ timeframe }) : ageNotice(cachedAtMs),
  };
}

/** Returns the snapshots, newest first, in local time. */
export function guestSnapshotsPart(input: GuestPageInput): GuestPageModel['snapshots'] {
  const { detail, result, entry, model } = input;
  if (detail === null) return { rows: [], notice: loadingNotice(result) };
  const offsetS = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id) / 1000;
  const rows = [...(detail.snapshots ?? [])]
    .reverse()
    .map((row) => ({ ...row, takenS: row.takenS === null ? null : row.takenS + offsetS }));
  const cachedAtMs = cachedAt(result, 'snapshots');
  if (detail.snapshotsError !== null) return { rows, notice: errorNotice(detail.snapshotsError, cachedAtMs) };
  if (detail.guest === null) return { rows, notice: notListedText(entry) };
  if (detail.snapshots === null) return { rows, notice: guestPageMessages.snapshotsNotReported() };
  return { rows, notice: rows.length === 0 ? guestPageMessages.noSnapshots() : ageNotice(cachedAtMs) };
}

/** Returns the recent tasks, newest first. */
export function guestTasksPart(input: GuestPageInput): GuestPageModel['tasks'] {
  const { detail, result, entry, model } = input;
  if (detail === null) return { rows: [], notice: loadingNotice(result) };
  const clockOffsetMs = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id);
  const rows = [...detail.tasks]
    .sort((a, b) => (b.startS ?? 0) - (a.startS ?? 0))
    .map((task) => taskRow(task, clockOffsetMs, entry?.id ?? null));
  const cachedAtMs = cachedAt(result, 'tasks');
  if (detail.tasksError !== null) return { rows, notice: errorNotice(detail.tasksError, cachedAtMs) };
  if (detail.guest === null) return { rows, notice: notListedText(entry) };
  // Without this privilege, Proxmox lists only the token's own tasks.
  const hiddenReason = entry === undefined ? null : explainHiddenData(entry.record, 'load');
  const age = ageNotice(cachedAtMs);
  if (hiddenReason !== null)
    return { rows, notice: [hiddenReason, age].filter((text) => text !== null).join(' ') };
  return { rows, notice: rows.length === 0 ? guestPageMessages.noTasks() : age };
}

/** Returns the configuration sections and the pending changes. */
export function guestConfigPart(input: GuestPageInput): GuestPageModel['config'] {
  const { detail, result, guest, entry } = input;
  if (detail === null) return { sections: [], pending: [], notice: loadingNotice(result) };
  const sections = detail.config === null ? [] : configSections(detail.config, guest?.kind ?? 'unknown');
  const pending = (detail.pending ?? []).map(({ key, now, next }) => ({
    key: plainText(key, 60),
    value: `${plainText(now ?? changeTextMessages.notSet(), 300)} → ${plainText(next ?? changeTextMessages.notSet(), 300)}`,
  }));
  const cachedAtMs = cachedAt(result, 'config');
  if (detail.configError !== null)
    return { sections, pending, notice: errorNotice(detail.configError, cachedAtMs) };
  if (detail.guest === null) return { sections, pending, notice: notListedText(entry) };
  return {
    sections,
    pending,
    notice: detail.config === null ? guestPageMessages.configNotReported() : ageNotice(cachedAtMs),
  };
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
    : guestPageMessages.loading();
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
  return result.state === 'reading' ? null : (result.cachedAtMs?.[part] ?? null);
}
