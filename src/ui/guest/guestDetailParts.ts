import { clockText } from '../../base/clockText.ts';
import { capitalized, plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { whyHidden } from '../../ha/checks/hiddenParts.ts';
import { configSections } from './guestConfig.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestPageFacts, GuestPart, GuestReading } from './guestPageFacts.ts';
import { taskRow } from './guestTasks.ts';

/** Parts of a guest are read from its cluster: what is refused there is refused to the token, not to our key. */
export const ofProxmox = { connectionName: '', clusterName: '' };

/** Load over a timeframe, on the console's clock. */
export function guestLoadPart(facts: GuestPageFacts, timeframe: LoadTimeframe): GuestPageModel['load'] {
  const { detail, reading, entry, model } = facts;
  if (detail === null) return { timeframe, points: [], notice: absentNotice(reading, 'load') };
  const keptMs = keptFrom(reading, 'load');
  if (detail.loadTimeframe !== timeframe)
    return { timeframe, points: [], notice: `Reading the last ${timeframe}…` };
  const offsetS = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id) / 1000;
  const points = detail.load.map((point) => ({ ...point, timeS: point.timeS + offsetS }));
  if (detail.loadError !== null)
    return { timeframe, points, notice: partNotice('Load', detail.loadError, keptMs) };
  if (detail.guest === null) return { timeframe, points, notice: whyNotListed(entry) };
  return {
    timeframe,
    points,
    notice:
      points.length === 0 ? `No load was recorded for the last ${timeframe}.` : ageNotice('Load', keptMs),
  };
}

/** Snapshots, the newest first, on the console's clock. */
export function guestSnapshotsPart(facts: GuestPageFacts): GuestPageModel['snapshots'] {
  const { detail, reading, entry, model } = facts;
  if (detail === null) return { rows: [], notice: absentNotice(reading, 'snapshots') };
  const offsetS = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id) / 1000;
  const rows = [...(detail.snapshots ?? [])]
    .reverse()
    .map((row) => ({ ...row, takenS: row.takenS === null ? null : row.takenS + offsetS }));
  const keptMs = keptFrom(reading, 'snapshots');
  if (detail.snapshotsError !== null)
    return { rows, notice: partNotice('Snapshots', detail.snapshotsError, keptMs) };
  if (detail.guest === null) return { rows, notice: whyNotListed(entry) };
  if (detail.snapshots === null) return { rows, notice: 'Snapshots are not reported.' };
  return { rows, notice: rows.length === 0 ? 'No snapshots.' : ageNotice('Snapshots', keptMs) };
}

/** Recent tasks, newest first. */
export function guestTasksPart(facts: GuestPageFacts): GuestPageModel['tasks'] {
  const { detail, reading, entry, model } = facts;
  if (detail === null) return { rows: [], notice: absentNotice(reading, 'tasks') };
  const clockOffsetMs = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id);
  const rows = [...detail.tasks]
    .sort((a, b) => (b.startS ?? 0) - (a.startS ?? 0))
    .map((task) => taskRow(task, clockOffsetMs, entry?.id ?? null));
  const keptMs = keptFrom(reading, 'tasks');
  if (detail.tasksError !== null) return { rows, notice: partNotice('Tasks', detail.tasksError, keptMs) };
  if (detail.guest === null) return { rows, notice: whyNotListed(entry) };
  // Without this right Proxmox lists the tasks of the token alone.
  const hidden = entry === undefined ? null : whyHidden(entry.record, 'load');
  const age = ageNotice('Tasks', keptMs);
  if (hidden !== null) return { rows, notice: [hidden, age].filter((text) => text !== null).join(' ') };
  return { rows, notice: rows.length === 0 ? 'No recent tasks.' : age };
}

/** Configuration in sections. */
export function guestConfigPart(facts: GuestPageFacts): GuestPageModel['config'] {
  const { detail, reading, guest, entry } = facts;
  if (detail === null) return { sections: [], pending: [], notice: absentNotice(reading, 'configuration') };
  const sections = detail.config === null ? [] : configSections(detail.config, guest?.kind ?? 'unknown');
  const pending = (detail.pending ?? []).map(({ key, now, next }) => ({
    key: plainText(key, 60),
    value: `${plainText(now ?? 'not set', 300)} → ${plainText(next ?? 'not set', 300)}`,
  }));
  const keptMs = keptFrom(reading, 'config');
  if (detail.configError !== null)
    return { sections, pending, notice: partNotice('Configuration', detail.configError, keptMs) };
  if (detail.guest === null) return { sections, pending, notice: whyNotListed(entry) };
  return {
    sections,
    pending,
    notice:
      detail.config === null ? 'The configuration is not reported.' : ageNotice('Configuration', keptMs),
  };
}

/** Why nothing was asked about a guest that the list of its cluster does not name. */
export function whyNotListed(entry: ClusterEntry | undefined): string {
  const hidden = entry === undefined ? null : whyHidden(entry.record, 'guests');
  return `Not reported. ${hidden ?? 'No guest with this VMID is in the last known list.'}`;
}

function absentNotice(reading: GuestReading, part: string): string {
  return reading.state === 'failed'
    ? `${capitalized(part)} not readable: ${explainFleetError(reading.error, { connectionName: '' }).what}`
    : `Reading ${part}…`;
}

function partNotice(part: string, error: FleetError, keptMs: number | null): string {
  const { what, why, next } = explainFleetError(error, ofProxmox);
  const kept = keptMs === null ? '' : ` Showing what was read at ${clockText(keptMs)}.`;
  return `${part} not readable: ${[what, why, next].filter((text) => text !== null).join(' ')}${kept}`;
}

function ageNotice(part: string, keptMs: number | null): string | null {
  return keptMs === null ? null : `${part} as read at ${clockText(keptMs)}.`;
}

/** When what is shown of a part was read; `null` for a part of the newest reading. */
export function keptFrom(reading: GuestReading, part: GuestPart): number | null {
  return reading.state === 'reading' ? null : (reading.keptFromMs?.[part] ?? null);
}
