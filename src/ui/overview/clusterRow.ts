import { formatCount, formatPercent } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import { type Tone, toneRank } from '../../contract/stateView.ts';
import { timedText } from '../../contract/timedText.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { alarmTone, countedAlarms } from '../../domain/alarms/alarmProminence.ts';
import { severityCountsText } from '../../domain/alarms/alarmStatus.ts';
import { hasCephStorage } from '../../domain/fleet/cephStorage.ts';
import { cpuText, freeCapacityText, ratioOf, type Usage } from '../../domain/fleet/clusterCapacity.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { healthTone } from '../../domain/summary/clusterState.ts';
import type { ClusterStats } from '../../domain/summary/clusterStats.ts';
import { lastKnownStats } from '../../domain/summary/clusterStats.ts';
import { areBackupsHidden } from '../../domain/summary/countBackups.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { allClearState } from '../alarms/noAlarmsLine.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { linkTo } from '../pages/blocks.ts';
import { memoryTone, usageBar, usageTone } from '../pages/usageSpans.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons } from '../text/rowFormatting.ts';
import type { ClusterTableRow, SortableCell } from './clusterTable.ts';
import { nodeStatusMarkers } from './nodeMarkers.ts';
import { overviewMessages as messages } from './overviewMessages.ts';
import {
  backedUpFraction,
  backupVerdict,
  cephVerdict,
  notMonitored,
  toleranceVerdict,
  type Verdict,
} from './verdicts.ts';

/** Builds the row of one cluster on the Overview. */

/** A cluster's statistics and the cells that show them. The cells are built when they are first read. */
export interface ClusterRow extends ClusterStats, ClusterTableRow {
  /** The state of its backup jobs. Guests without a backup or a job are counted separately. */
  readonly backupTone: Tone;
  /** Whether its failure tolerance, Ceph health and backups are all known. */
  readonly isFullyChecked: boolean;
  /** Whether the token may not list its backups. */
  readonly hasHiddenBackups: boolean;
}

const dataAge = timedText((age) => messages.dataAge({ age }));

/** Builds the row of a cluster. */
export function clusterRow(model: FleetModel, stats: ClusterStats): ClusterRow {
  const { id } = stats.entry;
  const verdicts = {
    backups: backupVerdict(stats),
    tolerance: toleranceVerdict(model, stats),
    ceph: cephVerdict(model, stats),
  };
  const tones = Object.values(verdicts).map(({ tone }) => tone);
  const hasHiddenBackups = areBackupsHidden(model, stats.entry);

  let cells: ClusterRow['cells'] | undefined;
  let tags: string | undefined;
  return {
    ...stats,
    id,
    tone: healthTone(stats),
    backupTone: verdicts.backups.query === undefined ? verdicts.backups.tone : 'notice',
    isFullyChecked: !tones.includes('unknown') && stats.backups.unknown === 0,
    hasHiddenBackups,
    unusedColumns: [
      ...(hasHiddenBackups && verdicts.backups.label === null ? (['backups'] as const) : []),
      ...(isClustered(stats.entry) ? [] : (['tolerance'] as const)),
      ...(stats.entry.record.ceph === null && !hasCephStorage(model, id) ? (['ceph'] as const) : []),
    ],
    get menuTags() {
      tags ??= menuTags(model, id);
      return tags;
    },
    get cells() {
      cells ??= clusterCells(model, stats, verdicts);
      return cells;
    },
  };
}

function clusterCells(
  model: FleetModel,
  stats: ClusterStats,
  { backups, tolerance, ceph }: Readonly<Record<'backups' | 'tolerance' | 'ceph', Verdict>>,
): ClusterRow['cells'] {
  const { entry, context, cpu, memory, guests } = stats;
  const { id, record } = entry;
  const unknown = (part: 'guests' | 'load' | 'storages'): SortableCell =>
    record.onlyMyGuests && part !== 'guests'
      ? verdictCell(notMonitored)
      : unknownCell(
          context.staleReason === null
            ? (explainHiddenData(record, part) ?? messages.valueUnknown())
            : messages.valueStale(),
        );
  const usage = (value: Usage | null, toneOf: (ratio: number) => Tone | null, hint: string | null) => {
    const ratio = value === null ? null : ratioOf(value);
    return ratio === null ? unknown('load') : usageCell(ratio, toneOf(ratio), { hint: hint ?? '' });
  };
  const runningAction: PageAction = { kind: 'guests', id, query: 'is:running' };
  return {
    cluster: { line: [healthIcon(model, stats), ' ', linkTo(id, stats.name)], key: 0 },
    nodes: record.onlyMyGuests ? verdictCell(notMonitored) : nodesCell(model, stats),
    tolerance: verdictCell(tolerance, { kind: 'whatIf', id }),
    running:
      guests === null
        ? unknown('guests')
        : countCell(guests.running, 'neutral', {
            hint: messages.guestCounts({ ...guests }),
            action: runningAction,
          }),
    down: downCell(stats),
    cpu: usage(cpu, (ratio) => usageTone(ratio, record.thresholds.cpu), cpuText(cpu)),
    memory: usage(memory, () => memoryTone(model, entry), freeCapacityText(memory)),
    storage: storageCell(stats) ?? unknown('storages'),
    ceph: verdictCell(ceph, { kind: 'open', id, tab: 'storage' }),
    backups: verdictCell(
      backups,
      backups.query === undefined
        ? { kind: 'open', id, tab: 'backups' }
        : { kind: 'guests', id, query: backups.query },
    ),
    alarms: alarmsCell(stats),
    ...lastKnownCells(model, stats),
  };
}

/** Shows the figures of a stale cluster in gray. They sort like unknown values. */
function lastKnownCells(model: FleetModel, { entry, backups }: ClusterStats): Record<string, SortableCell> {
  const last = entry.record.onlyMyGuests ? null : lastKnownStats(model, entry);
  if (last === null) return {};
  const percent = (ratio: number | null) => (ratio === null ? null : formatPercent(ratio));
  const texts = {
    running: last.running === null ? null : formatCount(last.running),
    cpu: percent(last.cpu && ratioOf(last.cpu)),
    memory: percent(last.memory && ratioOf(last.memory)),
    storage: percent(last.storage?.ratio ?? null),
    backups: last.backedUp === null ? null : backedUpFraction(last.backedUp, backups.total),
  };
  const icon: Span = { icon: 'history', tone: 'unknown', label: messages.lastKnown() };
  return Object.fromEntries(
    Object.entries(texts).flatMap(([id, muted]) =>
      muted === null ? [] : [[id, { line: [icon, ' ', { muted }], key: null }]],
    ),
  );
}

function healthIcon(model: FleetModel, stats: ClusterStats): Span {
  const { icon, tone, label, explanation } = stats.health;
  const allClear = tone === 'ok' ? allClearState(model, stats.entry.id, []) : null;
  if (allClear?.tone === 'unknown')
    return { icon: toneIcons.unknown, tone: 'unknown', label: allClear.label };
  return { icon, tone, label: tone === 'ok' ? label : `${label}: ${explanation}` };
}

function unknownCell(label: string): SortableCell {
  return { line: [{ icon: 'question', tone: 'unknown', label }], key: null };
}

/** Only results that need attention are links, so that a healthy row has few tab stops. */
function verdictCell({ label, tone, hint, isStale }: Verdict, action?: PageAction): SortableCell {
  // Use an icon, because "Not checked" in every cell of a stale cluster would make the row too wide.
  if (label === null && isStale === true) return unknownCell(hint);
  if (label === null) return { line: [{ coloredText: commonMessages.unknown(), tone, hint }], key: null };
  const isLink = action !== undefined && toneRank[tone] >= toneRank.notice;
  const color = tone === 'notice' || tone === 'off' ? 'unknown' : tone;
  return {
    line: [{ coloredText: label, tone: color, hint, ...(isLink ? { action } : {}) }],
    key: toneRank[tone],
  };
}

interface CellDetails {
  readonly hint?: string;
  readonly action?: PageAction;
}

function countCell(count: number, tone: Tone, details: CellDetails): SortableCell {
  return { line: [{ coloredText: formatCount(count), tone, ...details }], key: count };
}

function nodesCell(
  model: FleetModel,
  { entry, nodes, context, alarms: [alarm] }: ClusterStats,
): SortableCell {
  if (alarm?.isPlaceholder) return unmonitoredCell(alarm);
  const { freshness, staleReason } = context;
  // For stale data, show its age instead of an "unknown" marker for every node.
  if (staleReason === 'stale') return { line: [{ state: { ...freshness, timedLabel: dataAge } }], key: null };
  const markers = nodeStatusMarkers(model, entry.id);
  if (markers.length === 0) return { line: [{ state: freshness }], key: null };
  const label = nodes === null ? messages.nodesUnknown() : messages.nodesSummary({ ...nodes });
  const count = nodes?.maintenance ?? 0;
  const maintenance: Span[] =
    count === 0 ? [] : [' ', { icon: 'tools', tone: 'notice', label: messages.maintenanceCount({ count }) }];
  return { line: [{ statusMarkers: markers, label }, ...maintenance], key: markers.length };
}

function unmonitoredCell({ lastProblem, explanation: hint }: Alarm): SortableCell {
  const text =
    lastProblem === undefined
      ? clusterLabelMessages.notMonitored()
      : clusterLabelMessages.lastProblem({ problem: alarmKind(lastProblem.kind).name });
  return { line: [{ coloredText: text, tone: 'unknown', hint }], key: null };
}

function downCell(stats: ClusterStats): SortableCell {
  const { downCount: count, mayBeDownCount: uncertain, frozenCount: frozen } = stats;
  const action: PageAction = { kind: 'guests', id: stats.entry.id, query: 'is:outage' };
  if (uncertain > 0) {
    const down = count ?? 0;
    const text = messages.downRange({ min: formatCount(down), max: formatCount(down + uncertain) });
    const hint = messages.downRangeHint({ down, uncertain });
    return {
      line: [{ coloredText: text, tone: down > 0 ? 'fail' : 'warn', hint, action }],
      key: down + uncertain,
    };
  }
  if (count === null) return unknownCell(messages.downUnknown());
  if (frozen > 0) {
    const hint = messages.downAndFrozenHint({ down: count, frozen });
    return {
      line: [{ coloredText: formatCount(count + frozen), tone: 'fail', hint, action }],
      key: count + frozen,
    };
  }
  if (count === 0) return { line: [{ muted: '0' }], key: 0 };
  const countText = formatCount(count);
  const text = stats.guests !== null ? countText : messages.minimumCount({ count: countText });
  return {
    line: [{ coloredText: text, tone: stats.state.tone === 'notice' ? 'notice' : 'fail', action }],
    key: count,
  };
}

function usageCell(ratio: number, tone: Tone | null, details: CellDetails): SortableCell {
  return {
    line: [usageBar(ratio, tone), { coloredText: formatPercent(ratio), tone: tone ?? 'neutral', ...details }],
    key: ratio,
  };
}

function storageCell({ storage, entry }: ClusterStats): SortableCell | null {
  if (storage === null) return null;
  const { id, record, ratio, unknownCount: count } = storage;
  const name = nameText(record.name);
  const hint = joinSentences(
    record.node === null
      ? messages.fullestHint({ storage: name })
      : messages.fullestOnNodeHint({ storage: name, node: nameText(record.node) }),
    count === 0 ? null : messages.storagesUnknown({ count }),
  );
  return usageCell(ratio, usageTone(ratio, entry.record.thresholds.storage), {
    hint,
    action: { kind: 'open', id },
  });
}

/** The sort key ranks clusters by their health first, and then by their number of alarms. */
function alarmsCell(stats: ClusterStats): SortableCell {
  const alarms = countedAlarms(stats.alarms);
  const key = alarms.length;
  const [worst] = alarms;
  if (worst === undefined) return { line: '', key };
  const badge: Span = {
    badge: String(alarms.length),
    tone: alarmTone(worst),
    hint: severityCountsText(alarms),
    action: { kind: 'alarms', id: stats.entry.id },
  };
  return { line: [badge], key };
}
