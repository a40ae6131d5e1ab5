import { formatAge, formatBytes, formatNameList, formatPercent } from '../../base/format.ts';
import { formatDay, formatTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import { needsBackup } from '../../contract/model/guests/testCopy.ts';
import type { GridCell, Span } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { hasOldSnapshot } from '../../domain/snapshots/removalDate.ts';
import { backupStateMessages } from '../../domain/states/backupStateMessages.ts';
import { guestBackupState, hasCorruptBackup, hasUsableBackup } from '../../domain/states/backupStates.ts';
import { guestStateMessages } from '../../domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../domain/states/haResourceStateMessages.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { linkTo } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { listText } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { toneIcons } from '../text/rowFormatting.ts';
import type { BackupSummary } from './backupSummary.ts';
import { backupOf, lastBackupMsOf } from './backupSummary.ts';
import type { GuestRow } from './guestRow.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** Builds the cells of the guest table. */

/** A guest's CPU usage is highlighted at or above this ratio. */
const highCpuRatio = 0.9;
const highDiskRatio = 0.8;

/** More tags than fit into a cell. */
const maxTags = 8;

function mutedCell(text: string, hint: string | null): GridCell {
  return { line: [{ muted: text }], hint: plainText(hint ?? text, 500) };
}

const notApplicableCell = (hint: string): GridCell => mutedCell('–', hint);
/** The columns with figures are too narrow for words. */
const unknownFigureCell = (hint: string): GridCell => ({
  line: [{ icon: 'question', tone: 'unknown', label: commonMessages.unknown() }],
  hint,
});
const unknownCell = (reason: string | null): GridCell => mutedCell(commonMessages.unknown(), reason);

/** Returns the cell of a guest that the server has not reported details for. */
function missingCell(response: unknown): GridCell {
  if (response === undefined) return mutedCell(messages.pending(), null);
  return response === null
    ? unknownCell(messages.detailsNotLoaded())
    : mutedCell(messages.notLoadedCell(), messages.detailsNotLoaded());
}

function warning(text: string): Span[] {
  return [
    { icon: 'warning', tone: 'warn', label: commonMessages.toneWarning() },
    ' ',
    { coloredText: text, tone: 'warn' },
  ];
}

/** The states that a cell shows as unknown. */
const unknownCodes = [
  stateMessages.lastKnown.code,
  stateMessages.lastSeen.code,
  guestStateMessages.unknown.code,
  guestStateMessages.haUnknown.code,
];

/** Replaces the labels that do not fit into a cell, by state code. */
const shortLabels = new Map([
  ...unknownCodes.map((code) => [code, commonMessages.unknown()] as const),
  [guestStateMessages.locked.code, messages.lockedState()],
  [haResourceStateMessages.awaitingFencing.code, messages.fencingState()],
  [haResourceStateMessages.noEligibleNode.code, messages.noNodeState()],
  [haResourceStateMessages.ignored.code, messages.ignoredState()],
]);

function stateCell(state: StateView, customLabel?: string): GridCell {
  const label = customLabel ?? shortLabels.get(state.code) ?? state.shortLabel;
  const isUnknown = customLabel === undefined && unknownCodes.includes(state.code);
  // The tooltip is the only place where a long label is shown in full.
  const explanation = `${state.label}\n${joinSentences(state.explanation, state.nextStep)}`;
  return {
    line: [
      {
        state: {
          ...withLabel(withHealthyTone(state), label),
          ...(isUnknown ? { icon: toneIcons.unknown } : {}),
          explanation,
          sinceMs: null,
        },
      },
    ],
    hint: explanation,
  };
}

export function nameCell(row: GuestRow): GridCell {
  return { line: guestNameLine(row.guest, row.id), hint: guestLabel(row.guest) };
}

export function statusCell({ state, wasStopped }: GuestRow): GridCell {
  return wasStopped
    ? stateCell({ ...state, icon: 'history' }, commonMessages.wasStopped())
    : stateCell(state);
}

export function clusterCell({ owner }: GuestRow): GridCell {
  return { line: [linkTo(owner.entry.id, owner.name)], hint: owner.name };
}

export function nodeCell({ owner, guest: { node } }: GuestRow): GridCell {
  if (node === null) return unknownCell(null);
  const id = `node:${owner.entry.id.slice('cluster:'.length)}/${node}`;
  return { line: [linkTo(id, nameText(node))], hint: plainText(node) };
}

/** Returns a usage value, or `null` if the guest is stopped or the value is not current. */
export function usageOf({ guest, isCurrent }: GuestRow, field: 'cpuRatio' | 'memoryBytes'): number | null {
  return isCurrent && guest.status !== 'stopped' && !guest.template ? guest[field] : null;
}

function noUsageCell({ id, owner, guest, isCurrent }: GuestRow): GridCell {
  return guest.template ||
    ((isCurrent || owner.outages.get(id)?.tone === 'fail') && guest.status === 'stopped')
    ? notApplicableCell(messages.notRunning())
    : unknownFigureCell(messages.loadUnknown());
}

export function cpuCell(row: GuestRow): GridCell {
  const ratio = usageOf(row, 'cpuRatio');
  if (ratio === null) return noUsageCell(row);
  const percent = formatPercent(ratio);
  const count = row.guest.maxCpu;
  return {
    line: [percent, { meter: ratio, tone: ratio >= highCpuRatio ? 'warn' : 'busy' }],
    hint: count === null ? percent : messages.cpuOfCores({ percent, count }),
  };
}

export function memoryCell(row: GuestRow): GridCell {
  const bytes = usageOf(row, 'memoryBytes');
  if (bytes === null) return noUsageCell(row);
  const used = formatBytes(bytes);
  const total = row.guest.maxMemoryBytes;
  return total === null || total <= 0
    ? { line: used, hint: used }
    : {
        line: [used, { meter: bytes / total }],
        hint: commonMessages.usedOfTotal({ used, total: formatBytes(total) }),
      };
}

/** Returns a value that is read on demand, or `null` if the guest is stopped or the value is not current. */
export function polledUsageOf(
  { guest, owner, isCurrent }: GuestRow,
  field: 'diskRatio' | 'uptimeSeconds',
): number | null {
  return isCurrent && guest.status !== 'stopped' ? (owner.usage?.get(guest.vmid)?.[field] ?? null) : null;
}

function noPolledUsageCell(row: GuestRow, reason: string): GridCell {
  if (!row.isCurrent || row.guest.status === 'stopped') return noUsageCell(row);
  if (row.owner.usage === undefined) return mutedCell('…', commonMessages.checking());
  return row.owner.usage === null
    ? unknownFigureCell(messages.detailsNotLoaded())
    : notApplicableCell(reason);
}

export function diskCell(row: GuestRow): GridCell {
  const ratio = polledUsageOf(row, 'diskRatio');
  if (ratio === null) return noPolledUsageCell(row, messages.noDiskUsage());
  const percent = formatPercent(ratio);
  return {
    line: [percent, { meter: ratio, tone: ratio >= highDiskRatio ? 'warn' : 'busy' }],
    hint: (row.guest.kind === 'lxc' ? messages.rootDiskUsage : messages.fullestFilesystem)({ percent }),
  };
}

export function uptimeCell(row: GuestRow): GridCell {
  const seconds = polledUsageOf(row, 'uptimeSeconds');
  if (!seconds) return noPolledUsageCell(row, commonMessages.unknown());
  const age = formatAge(seconds * 1000);
  return { line: age, hint: age };
}

export function addressCell({ addresses, owner }: GuestRow): GridCell {
  if (addresses === undefined) return missingCell(owner.addresses);
  const [first, ...others] = addresses.ips.map(nameText);
  if (first === undefined) return notApplicableCell(messages.noAddress());
  const more = others.length === 0 ? [] : [' ', { muted: messages.moreAddresses({ count: others.length }) }];
  return { line: [first, ...more], hint: [first, ...others.slice(0, 20)].join('\n') };
}

export function tagsCell({ guest }: GuestRow): GridCell {
  return {
    line: guest.tags
      .slice(0, maxTags)
      .flatMap((tag) => [' ', { tag: nameText(tag) }])
      .slice(1),
    hint: listText(guest.tags),
  };
}

export function haCell({ guest, haState }: GuestRow): GridCell {
  return guest.haManaged === 'notManaged' ? notApplicableCell(haState.label) : stateCell(haState);
}

/** Returns the text for the age of the last backup, which names the problem if there is one. */
function backupAgeMessage(
  jobState: BackupSummary['jobState'],
  hasProblem: boolean,
): typeof commonMessages.ago {
  if (jobState === 'failed') return messages.ageJobFailed;
  if (jobState === 'stalled') return messages.ageJobStalled;
  if (jobState === 'missed') return messages.ageJobMissed;
  return jobState === 'noJob' && hasProblem ? messages.ageNoJob : commonMessages.ago;
}

export function backupCell(row: GuestRow, nowMs: number): GridCell {
  const { guest, backupSummary, owner } = row;
  if (backupSummary === undefined) return missingCell(owner.backupSummaries);
  const { jobState } = backupSummary;
  const result = backupOf(row);
  const state = guestBackupState({ ...result, intended: guest.intended });
  const isUsable = hasUsableBackup(result);
  const lastMs = lastBackupMsOf(row);
  const problem = !needsBackup(guest) && jobState === 'noJob' ? null : backupSummary.warning;
  const taken =
    lastMs === null ? null : messages.lastBackupAt({ time: `${formatDay(lastMs)} ${formatTime(lastMs)}` });
  const cell = (text: string, isWarning = problem !== null): GridCell => ({
    line: isWarning ? warning(text) : isUsable ? text : [{ muted: text }],
    hint: plainText(joinSentences(taken, state.tone === 'neutral' ? null : state.explanation, problem), 600),
  });
  const age = lastMs === null ? null : formatAge(Math.max(60_000, nowMs - lastMs));
  if (hasCorruptBackup(result))
    return cell(age === null ? state.shortLabel : messages.ageCorrupt({ age }), true);
  if (isUsable === false)
    return cell(
      result.backup?.state === 'none' ? commonMessages.none() : state.shortLabel,
      needsBackup(guest),
    );
  if (age === null)
    return cell(jobState === 'noJob' && !guest.template ? messages.noJob() : state.shortLabel);
  const format = backupAgeMessage(jobState, problem !== null);
  return cell(
    isUsable === null && format === commonMessages.ago ? backupStateMessages.notChecked() : format({ age }),
  );
}

export function snapshotCell({ backupSummary, owner }: GuestRow, nowMs: number): GridCell {
  if (backupSummary === undefined) return missingCell(owner.backupSummaries);
  const {
    snapshotNames: names,
    oldestSnapshotName,
    oldestSnapshotMs,
    snapshotsUnknownReason,
  } = backupSummary;
  if (names === null) return unknownCell(snapshotsUnknownReason);
  const count = names.length;
  if (count === 0) return notApplicableCell(messages.noSnapshots());
  const name = nameText(oldestSnapshotName ?? '');
  const age =
    oldestSnapshotMs === null
      ? commonMessages.unknown()
      : formatAge(Math.max(60_000, nowMs - oldestSnapshotMs));
  return {
    line: [
      ...(hasOldSnapshot(backupSummary, nowMs) ? warning(age) : [age]),
      ' ',
      { muted: count > 1 ? `${name} +${count - 1}` : name },
    ],
    hint: messages.snapshotHint({ names: nameText(formatNameList(names, 5)), count }),
  };
}
