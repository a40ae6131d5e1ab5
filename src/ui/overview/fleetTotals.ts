import { formatBytes, formatCount, formatPercent } from '../../base/format.ts';
import type { Line, Span, Tile } from '../../contract/page.ts';
import type { PageAction } from '../../contract/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';
import { missingBackupQuery, recordedHealthCounts } from '../../domain/backups/backupHealth.ts';
import { displayedStateMessages, quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { ratioOf, type Usage } from '../../domain/fleet/clusterCapacity.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { usageBar } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type ClusterFilter, clusterFilters } from './clusterFilters.ts';
import { type ClusterRow, healthTone } from './clusterRow.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** Builds the tiles with the totals of all clusters on the Overview. */

/** A count in the second line of a tile, which is omitted if it is zero. It links to what it counts. */
type Detail = readonly [
  count: number,
  format: (params: { count: string }) => string,
  action: PageAction | null,
  tone?: Tone,
];

const guests = (query: string): PageAction => ({ kind: 'guests', id: allClusters, query });
const clusters = (filter: ClusterFilter | ''): PageAction => ({
  kind: 'input',
  name: 'filter',
  value: filter,
});
const capacity: PageAction = { kind: 'capacity', id: allClusters };

/** Returns a link to the map of the only cluster with such nodes, or else to those clusters. */
function nodesAction(rows: readonly ClusterRow[], filter: ClusterFilter): PageAction {
  const [first, second] = rows.filter((row) => clusterFilters.get(filter)?.(row));
  return first !== undefined && second === undefined ? { kind: 'open', id: first.id } : clusters(filter);
}

function linked(text: string, action: PageAction, tone: Tone = 'neutral'): Span {
  return { coloredText: text, tone, action };
}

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
        [
          linked(
            messages.onlineOfTotal({
              online: formatCount(sum('online')),
              total: formatCount(sum('total') + uncounted('nodes')),
            }),
            clusters(''),
          ),
        ],
        counts(
          [sum('offline'), messages.offlineCount, nodesAction(rows, 'node:offline'), 'fail'],
          [sum('unreachable'), messages.unreachableCount, nodesAction(rows, 'node:unreachable'), 'fail'],
          [sum('withoutQuorum'), messages.withoutQuorumCount, nodesAction(rows, 'node:no-quorum'), 'fail'],
          [uncounted('nodes'), messages.unknownCount, nodesAction(rows, 'node:unknown'), 'unknown'],
          [sum('maintenance'), messages.maintenanceCount, nodesAction(rows, 'node:maintenance')],
          [sum('intentionallyOff'), messages.offCount, nodesAction(rows, 'node:off')],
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
  return details.flatMap(([count, format, action, tone = 'neutral']) =>
    count === 0
      ? []
      : { coloredText: format({ count: formatCount(count) }), tone, ...(action && { action }) },
  );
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
    [count('fail'), messages.criticalCount, clusters('is:critical'), 'fail'],
    [count('warn'), messages.warningCount, clusters('is:warning'), 'warn'],
    [count('unknown'), messages.unknownCount, clusters('is:unknown')],
    [count('notice'), messages.plannedCount, clusters('is:planned')],
    [count('busy'), messages.loadingCount, clusters('is:loading')],
    [missingConnections, messages.missingConnections, null, 'warn'],
  );
  const unchecked = rows.filter(({ isFullyChecked }) => !isFullyChecked).length;
  const atRisk = rows.filter(({ isAtRisk }) => isAtRisk).length;
  const details =
    problems.length > 0
      ? problems
      : counts(
          [atRisk, messages.atRiskCount, clusters('is:at-risk'), 'warn'],
          [unchecked, messages.uncheckedCount, clusters('is:unchecked')],
        );
  return {
    label: messages.clusters(),
    value: [linked(formatCount(rows.length), clusters(''))],
    detail:
      details.length === 0 ? [{ coloredText: messages.allHealthy(), tone: 'ok' }] : joinWithCommas(details),
  };
}

function guestsTile(rows: readonly ClusterRow[], unknownCount: number): Tile {
  const outages = counts(
    [
      rows.reduce((sum, { downCount }) => sum + (downCount ?? 0), 0),
      messages.downCount,
      guests('is:down'),
      'fail',
    ],
    [
      rows.reduce((sum, { frozenCount }) => sum + frozenCount, 0),
      displayedStateMessages.frozenCount,
      guests('is:frozen'),
      'fail',
    ],
    [
      rows.reduce((sum, { mayBeDownCount }) => sum + mayBeDownCount, 0),
      quorumLossMessages.mayBeDownCount,
      guests('is:outage -is:down -is:frozen'),
      'warn',
    ],
  );
  const tile = totalTile(
    messages.guestsRunning(),
    rows.map((row) => row.guests),
    (sum) => [
      [linked(formatCount(sum('running')), guests('is:running'))],
      [
        ...outages,
        ...counts(
          [unknownCount, messages.unknownCount, guests('is:unknown'), 'unknown'],
          [sum('stopped'), messages.stoppedCount, guests('is:stopped')],
          [sum('paused'), messages.pausedCount, guests('is:paused')],
        ),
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
    return [
      ratio === null
        ? commonMessages.unknown()
        : [linked(formatPercent(ratio), capacity), usageBar(ratio, null)],
      [describe(sum('max'))],
    ];
  });
}

/** Counts the guests that can be restored, rather than those that a job selects. */
function backupTile(rows: readonly ClusterRow[]): Tile {
  const coverage = rows.map((row) => {
    const { withoutBackupCount, uncheckedCount, uncoveredCount } = row.entry.record.backups ?? {};
    const { missing = 0, atRisk = 0, awaitingFirst = 0 } = recordedHealthCounts(row.entry.record.backups);
    return row.guests === null || withoutBackupCount === undefined || uncheckedCount === undefined
      ? null
      : {
          total: row.guests.total,
          uncovered: uncoveredCount ?? 0,
          missing,
          atRisk,
          awaitingFirst,
          uncheckedCount,
        };
  });
  return totalTile(messages.withBackup(), coverage, (sum) => {
    const usable = Math.max(0, sum('total') - sum('missing') - sum('awaitingFirst') - sum('uncheckedCount'));
    const value = messages.onlineOfTotal({ online: formatCount(usable), total: formatCount(sum('total')) });
    // Clusters without coverage data are counted separately.
    const count = (tone: Tone): number =>
      rows.filter(
        ({ backupTone }, index) => backupTone === tone && (tone === 'warn' || coverage[index] !== null),
      ).length;
    return [
      [linked(value, guests('is:guest -is:template -is:no-backup -is:backup-unknown'))],
      counts(
        [
          sum('missing'),
          messages.withoutBackupCount,
          guests(missingBackupQuery(sum('awaitingFirst') > 0)),
          'warn',
        ],
        [sum('atRisk'), messages.backupsAtRisk, guests('is:backup-at-risk'), 'warn'],
        [count('warn'), messages.backupProblems, clusters('backups:failing'), 'warn'],
        [sum('uncheckedCount'), messages.backupsNotCheckedCount, guests('is:backup-unknown'), 'unknown'],
        [count('unknown'), messages.backupsUnknownCount, clusters('backups:unknown'), 'unknown'],
        [sum('awaitingFirst'), messages.awaitingBackup, guests('is:awaiting-backup')],
        [sum('uncovered'), messages.withoutJob, guests('is:no-backup-job')],
      ),
    ];
  });
}
