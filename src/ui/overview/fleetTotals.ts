import { formatBytes, formatCount, formatPercent } from '../../base/format.ts';
import type { Line, Span, Tile } from '../../contract/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { displayedStateMessages, quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { ratioOf, type Usage } from '../../domain/fleet/clusterCapacity.ts';
import { usageWithBar } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type ClusterRow, healthTone } from './clusterRow.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** Builds the tiles with the totals of all clusters on the Overview. */

/** A count in the second line of a tile, which is omitted if it is zero. */
type Detail = readonly [count: number, format: (params: { count: string }) => string, tone?: Tone];

/**
 * Returns the totals of the fleet. A total includes only the clusters whose value is known, and notes how many are
 * missing.
 *
 * @param missingConnections the number of connections whose clusters are not known.
 */
export function fleetTotals(rows: readonly ClusterRow[], missingConnections: number): Tile[] {
  const uncounted = (kind: 'nodes' | 'guests'): number =>
    rows.reduce((count, row) => count + row.uncounted[kind], 0);
  return [
    clustersTile(rows, missingConnections),
    totalTile(
      messages.nodesOnline(),
      rows.map(({ nodes }) => nodes),
      (sum) => [
        messages.onlineOfTotal({
          online: formatCount(sum('online')),
          total: formatCount(sum('total') + uncounted('nodes')),
        }),
        counts(
          [sum('offline'), messages.offlineCount, 'fail'],
          [sum('unreachable'), messages.unreachableCount, 'fail'],
          [sum('withoutQuorum'), messages.withoutQuorumCount, 'fail'],
          [uncounted('nodes'), messages.unknownCount, 'unknown'],
          [sum('maintenance'), messages.maintenanceCount],
          [sum('intentionallyOff'), messages.offCount],
        ),
      ],
    ),
    guestsTile(rows, uncounted('guests')),
    usageTile(
      commonMessages.cpu(),
      rows.map(({ cpu }) => cpu),
      (cores) => messages.ofCores({ cores: formatCount(cores) }),
    ),
    usageTile(
      commonMessages.memory(),
      rows.map(({ memory }) => memory),
      (bytes) => messages.ofTotal({ total: formatBytes(bytes) }),
    ),
    backupTile(rows),
  ];
}

function counts(...details: readonly Detail[]): Span[] {
  return details.flatMap(([count, format, tone]) => {
    const text = format({ count: formatCount(count) });
    return count === 0 ? [] : [tone === undefined ? text : { coloredText: text, tone }];
  });
}

function joinWithCommas(spans: readonly Span[]): Span[] {
  return spans.flatMap((span, index) => (index === 0 ? [span] : [', ', span]));
}

function totalTile<Key extends string>(
  label: string,
  clusterValues: readonly (Readonly<Record<Key, number>> | null)[],
  format: (sum: (key: Key) => number) => readonly [value: Line, detail: readonly Span[]],
): Tile {
  const knownValues = clusterValues.filter((values) => values !== null);
  if (knownValues.length === 0) return { label, value: [{ muted: commonMessages.unknown() }] };
  const [value, detail] = format((key) => knownValues.reduce((sum, values) => sum + values[key], 0));
  const count = clusterValues.length - knownValues.length;
  return {
    label,
    value,
    detail: [
      ...(count === 0
        ? []
        : [{ icon: 'question', tone: 'unknown', label: messages.partial({ count }) } as const, ' ']),
      ...joinWithCommas(detail),
    ],
  };
}

function clustersTile(rows: readonly ClusterRow[], missingConnections: number): Tile {
  const count = (tone: Tone): number => rows.filter((row) => healthTone(row) === tone).length;
  const problems = counts(
    [count('fail'), messages.criticalCount, 'fail'],
    [count('warn'), messages.warningCount, 'warn'],
    [count('unknown'), messages.unknownCount],
    [count('notice'), messages.plannedCount],
    [count('busy'), messages.loadingCount],
    [missingConnections, messages.missingConnections, 'warn'],
  );
  const unchecked = rows.filter(({ isFullyChecked }) => !isFullyChecked).length;
  const atRisk = rows.filter(({ isAtRisk }) => isAtRisk).length;
  const details =
    problems.length > 0
      ? problems
      : counts([atRisk, messages.atRiskCount], [unchecked, messages.uncheckedCount]);
  return {
    label: messages.clusters(),
    value: formatCount(rows.length),
    detail:
      details.length === 0 ? [{ coloredText: messages.allHealthy(), tone: 'ok' }] : joinWithCommas(details),
  };
}

function guestsTile(rows: readonly ClusterRow[], unknownCount: number): Tile {
  const outages = counts(
    [rows.reduce((sum, { downCount }) => sum + (downCount ?? 0), 0), messages.downCount, 'fail'],
    [rows.reduce((sum, { frozenCount }) => sum + frozenCount, 0), displayedStateMessages.frozenCount, 'fail'],
    [
      rows.reduce((sum, { mayBeDownCount }) => sum + mayBeDownCount, 0),
      quorumLossMessages.mayBeDownCount,
      'warn',
    ],
  );
  const tile = totalTile(
    messages.guestsRunning(),
    rows.map(({ guests }) => guests),
    (sum) => [
      formatCount(sum('running')),
      [
        ...outages,
        ...counts([unknownCount, messages.unknownCount, 'unknown'], [sum('stopped'), messages.stoppedCount]),
      ],
    ],
  );
  // Outages are known even if no cluster reports how many guests are running.
  return tile.detail === undefined && outages.length > 0
    ? { ...tile, detail: joinWithCommas(outages) }
    : tile;
}

function usageTile(
  label: string,
  usages: readonly (Omit<Usage, 'free'> | null)[],
  describe: (max: number) => string,
): Tile {
  return totalTile(label, usages, (sum) => {
    const ratio = ratioOf({ used: sum('used'), max: sum('max') });
    return [ratio === null ? commonMessages.unknown() : usageWithBar(ratio, null), [describe(sum('max'))]];
  });
}

function backupTile(rows: readonly ClusterRow[]): Tile {
  const coverage = rows.map(({ entry, guests }) => {
    const uncovered = entry.record.backups?.uncoveredCount ?? null;
    const { withoutBackupCount = 0, uncheckedCount = 0 } = entry.record.backups ?? {};
    return guests === null || uncovered === null
      ? null
      : { total: guests.total, uncovered, withoutBackupCount, uncheckedCount };
  });
  return totalTile(messages.inBackupJob(), coverage, (sum) => {
    const covered = Math.max(0, sum('total') - sum('uncovered'));
    // Rounded down, so that 100% means every guest.
    const value = sum('total') === 0 ? '–' : formatPercent(Math.floor((100 * covered) / sum('total')) / 100);
    // Clusters without coverage data are counted separately.
    const count = (tone: Tone): number =>
      rows.filter(
        ({ backupTone }, index) => backupTone === tone && (tone === 'warn' || coverage[index] !== null),
      ).length;
    const details = counts(
      [count('warn'), messages.backupProblems, 'warn'],
      [sum('withoutBackupCount'), messages.withoutBackupCount, 'warn'],
      [count('unknown'), messages.backupsUnknownCount, 'unknown'],
      [sum('uncovered'), messages.withoutJob],
      [sum('uncheckedCount'), messages.backupsNotCheckedCount],
    );
    // Dim the value if some backup states are unknown, so that 100% is not mistaken for "all backed up".
    const valueLine: Line =
      count('unknown') === 0
        ? value
        : [{ icon: 'question', tone: 'unknown', label: commonMessages.unknown() }, ' ', { muted: value }];
    return [
      valueLine,
      details.length > 0 ? details : [messages.ofGuests({ count: formatCount(sum('total')) })],
    ];
  });
}
