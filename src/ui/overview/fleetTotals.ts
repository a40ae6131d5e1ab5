import { formatBytes, formatCount, formatPercent } from '../../base/format.ts';
import { navigationInput } from '../../contract/pages/navigationInputs.ts';
import type { Line, Span, Tile } from '../../contract/pages/page.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';
import { missingBackupQuery } from '../../domain/backups/backupHealth.ts';
import { backupHealthMessages } from '../../domain/backups/backupHealthMessages.ts';
import { displayedStateMessages, quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { ratioOf, type Usage } from '../../domain/fleet/clusterCapacity.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isPartlyChecked } from '../../domain/summary/clusterHealth.ts';
import { isEveryBackupUnchecked } from '../../domain/summary/countBackups.ts';
import { summaryMessages } from '../../domain/summary/summaryMessages.ts';
import { backupAccessLink } from '../access/accessButton.ts';
import { joinWithCommas } from '../pages/joinWithCommas.ts';
import { usageBar } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type ClusterFilter, clusterFilters } from './clusterFilters.ts';
import type { ClusterRow } from './clusterRow.ts';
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
const notChecked: Line = [{ muted: commonMessages.unknown() }];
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
 */
export function fleetTotals(model: FleetModel, rows: readonly ClusterRow[]): Tile[] {
  const uncounted = (kind: 'nodes' | 'guests'): number =>
    rows.reduce((count, row) => count + row.uncounted[kind], 0);
  const whole = rows.filter(({ entry }) => !entry.record.onlyMyGuests);
  if (whole.length === 0) return [guestsTile(rows, uncounted('guests'))];
  const missing = rows.every(({ health }) => health.health === 'loading')
    ? [{ muted: commonMessages.checking() }]
    : notChecked;
  return [
    clustersTile(model, rows),
    totalTile(
      messages.nodesOnline(),
      whole.map(({ nodes }) => nodes),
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
      whole.map(({ cpu }) => cpu),
      (cores) => messages.ofCores({ cores: formatCount(cores) }),
    ),
    usageTile(
      commonMessages.memory(),
      whole.map(({ memory }) => memory),
      (bytes) => messages.ofTotal({ total: formatBytes(bytes) }),
    ),
    backupTile(whole),
  ].map((tile) => (tile.value === notChecked ? { ...tile, value: missing } : tile));
}

function counts(...details: readonly Detail[]): Span[] {
  return details.flatMap(([count, format, action, tone = 'neutral']) =>
    count === 0
      ? []
      : { coloredText: format({ count: formatCount(count) }), tone, ...(action && { action }) },
  );
}

function totalTile<Key extends string>(
  label: string,
  clusterValues: readonly (Readonly<Record<Key, number>> | null)[],
  format: (sum: (key: Key) => number) => readonly [value: Line, detail: readonly Span[]],
): Tile {
  const knownValues = clusterValues.filter((values) => values !== null);
  if (knownValues.length === 0) return { label, value: notChecked };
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

function clustersTile(model: FleetModel, rows: readonly ClusterRow[]): Tile {
  const servers = model.connections.map(({ connection }) => connection);
  const missingConnections = servers.filter(
    ({ state, store }) => state.kind !== 'live' && store.list('clusters').size === 0,
  );
  const pendingCount = servers.reduce((sum, { store }) => sum + store.missingClusterCount, 0);
  const count = (filter: ClusterFilter): number =>
    rows.filter((row) => clusterFilters.get(filter)?.(row)).length;
  const detail = (filter: ClusterFilter, format: Detail[1], tone: Tone = 'neutral'): Detail => [
    count(filter),
    format,
    clusters(filter),
    tone,
  ];
  const problems = counts(
    detail('is:critical', messages.criticalCount, 'fail'),
    detail('is:warning', messages.warningCount, 'warn'),
    detail('is:unknown', messages.unknownCount),
    detail('is:planned', messages.plannedCount),
    [missingConnections.length, messages.missingConnections, null, 'warn'],
  );
  const details = [
    ...problems,
    ...counts(
      ...(problems.length > 0 && !rows.some(({ health }) => isPartlyChecked(health))
        ? []
        : [detail('is:unchecked', messages.uncheckedCount)]),
      [count('is:loading') + pendingCount, messages.loadingCount, clusters('is:loading')],
    ),
  ];
  return {
    label: messages.clusters(),
    value: [linked(formatCount(rows.length + pendingCount), clusters(''))],
    detail: details.length === 0 ? [summaryMessages.ok()] : joinWithCommas(details),
  };
}

/** Counts the running guests, and the others by their state. */
export function guestsTile(rows: readonly ClusterRow[], unknownCount: number): Tile {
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
  const unknown = counts([unknownCount, messages.unknownCount, guests('is:unknown'), 'unknown']);
  const tile = totalTile(
    messages.guestsRunning(),
    rows.map((row) => row.guests),
    (sum) => [
      [linked(formatCount(sum('running')), guests('is:running'))],
      [
        ...outages,
        ...unknown,
        ...counts(
          [sum('stopped'), messages.stoppedCount, guests('is:stopped')],
          [sum('paused'), messages.pausedCount, guests('is:paused')],
        ),
      ],
    ],
  );
  // Outages are known even if no cluster reports how many guests are running.
  const known = [...outages, ...unknown];
  return tile.detail === undefined && known.length > 0 ? { ...tile, detail: joinWithCommas(known) } : tile;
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

/** Counts the guests by their backup result, like the Backups page. */
export function backupTile(rows: readonly ClusterRow[]): Tile {
  const coverage = rows.map(({ backups, guests, entry }) =>
    guests === null && backups.total === 0
      ? null
      : { ...backups, uncovered: entry.record.backups?.uncoveredCount ?? 0 },
  );
  const isChecking = rows.every(
    ({ backups, health, hasHiddenBackups }) =>
      backups.unknown === 0 || (health.health === 'loading' && !hasHiddenBackups),
  );
  const missing = isChecking ? commonMessages.checking() : commonMessages.unknown();
  const hidden = rows.filter(({ hasHiddenBackups }) => hasHiddenBackups);
  const failingCount = rows.filter(({ backupTone }) => backupTone === 'warn').length;
  return totalTile(backupHealthMessages.ok(), coverage, (sum) => [
    [
      linked(
        isEveryBackupUnchecked({ unknown: sum('unknown'), total: sum('total') })
          ? missing
          : messages.onlineOfTotal({ online: formatCount(sum('ok')), total: formatCount(sum('total')) }),
        {
          kind: 'input',
          name: navigationInput,
          value: 'proxbox.backups',
        },
      ),
    ],
    [
      ...counts(
        [
          sum('missing'),
          messages.withoutBackupCount,
          guests(missingBackupQuery(sum('awaitingFirst') > 0)),
          'warn',
        ],
        [sum('atRisk'), backupHealthMessages.atRiskCount, guests('is:backup-at-risk'), 'warn'],
        [
          failingCount,
          rows.length > 1 ? messages.backupProblems : () => messages.jobProblems(),
          rows.length > 1 ? clusters('backups:failing') : null,
          'warn',
        ],
        [
          // The tile's value already says so.
          hidden.length === rows.length ? 0 : sum('unknown'),
          isChecking ? messages.loadingCount : messages.unknownCount,
          guests('is:backup-unknown'),
          'unknown',
        ],
        [sum('awaitingFirst'), messages.awaitingBackup, guests('is:awaiting-backup')],
        [sum('uncovered'), messages.withoutJob, guests('is:no-backup-job')],
      ),
      ...hidden.slice(0, 1).map(({ entry }) => backupAccessLink(entry.id)),
    ],
  ]);
}
