import { formatBytes, formatPercent } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { type DiskHealth, wornOutPercent } from '../../contract/model/storage/diskHealth.ts';
import { zfsPoolCondition } from '../../contract/model/storage/zfsPoolCondition.ts';
import type { Cell, TableModel, TableRow } from '../../contract/pages/pageElements.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { linkCell, listText, unknownCell } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { storageHealthMessages as messages } from './storageHealthMessages.ts';

type Part = DiskHealth['readErrors'][number]['part'];
type Disks = NonNullable<DiskHealth['disks']>;

/** Builds the table of each node's ZFS pools and physical disks, worst first. */
export function diskTable(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  isAllClusters: boolean,
): TableModel {
  return {
    id: 'disks',
    title: messages.disks(),
    columns: [
      { id: 'node', title: commonMessages.node(), priority: 1 },
      ...(isAllClusters ? [{ id: 'cluster', title: commonMessages.cluster(), priority: 1 } as const] : []),
      { id: 'pools', title: messages.zfsPools(), priority: 1 },
      { id: 'smart', title: messages.smart(), priority: 1 },
      { id: 'ssdLife', title: messages.ssdLife(), priority: 2, align: 'end' },
      { id: 'cache', title: messages.zfsCache(), priority: 3, align: 'end' },
    ],
    rows: entries.flatMap((entry) =>
      [...model.index(entry.id).ids.node].flatMap((id) => {
        const node = model.node(id);
        return node?.diskHealth == null ? [] : nodeRow(model, entry, id, node, node.diskHealth);
      }),
    ),
    emptyText: messages.noDisks(),
    notice: null,
    sortedBy: 'pools',
    groupings: [],
  };
}

function nodeRow(
  model: FleetModel,
  entry: ClusterEntry,
  id: string,
  node: ClusterNode,
  health: DiskHealth,
): TableRow {
  const staleReason = model.isOffline(entry.id, node.name)
    ? messages.nodeOffline()
    : model.staleReason(entry.id) === null
      ? null
      : messages.outOfDate();
  /** If the data is stale or failed to load, a healthy value becomes unknown, but a problem stays visible. */
  const cellOf = (part: Part, cell: Cell | null): Cell => {
    const reason = health.readErrors.find((failure) => failure.part === part)?.reason;
    const problem =
      staleReason ?? (reason === undefined ? null : messages.readFailed({ reason: plainText(reason, 200) }));
    if (cell === null) return unknownCell(problem ?? messages.notLoaded());
    return problem === null || cell.tone !== undefined ? cell : unknownCell(problem);
  };
  const { zfsPools, disks } = health;
  const cells = {
    pools: cellOf('zfsPools', zfsPools && poolsCell(zfsPools)),
    smart: cellOf('disks', disks && smartCell(disks)),
    ssdLife: cellOf('disks', disks && ssdLifeCell(disks)),
    cache: cellOf('zfsCache', cacheCell(node.zfsCacheBytes, zfsPools)),
  };
  const tones = Object.values(cells).map(({ tone }) => tone);
  const tone = tones.includes('fail') ? 'fail' : tones.includes('warn') ? 'warn' : 'neutral';
  const cluster = clusterDisplayName(model, entry);
  return {
    id,
    tone,
    groups: {},
    cells: { node: { text: nameText(node.name) }, cluster: linkCell(entry.id, cluster), ...cells },
    open: { kind: 'open', id },
    hasProblem: tone !== 'neutral',
    searchText: `${node.name} ${cluster}`.toLowerCase(),
  };
}

function poolsCell(pools: NonNullable<DiskHealth['zfsPools']>): Cell {
  const conditions = pools.map(({ health }) => zfsPoolCondition(health));
  const names = pools.map(({ name, health }) =>
    messages.pool({ pool: name, health: health ?? commonMessages.unknown() }),
  );
  const text = pools.length === 0 ? commonMessages.none() : listText(names);
  if (conditions.includes('failed')) return { text, tone: 'fail', sort: 2 };
  return conditions.includes('degraded') ? { text, tone: 'warn', sort: 1 } : { text, sort: 0 };
}

function smartCell({ count, unknownCount, flagged }: Disks): Cell {
  const failed = flagged.filter(({ smartFailure }) => smartFailure !== null).map(({ path }) => path);
  if (failed.length > 0)
    return { text: messages.smartFailed({ disks: listText(failed) }), tone: 'warn', sort: 1 };
  if (unknownCount === count) return unknownCell(messages.smartPartialExplanation());
  return unknownCount === 0
    ? { text: messages.smartPassed({ count }), sort: 0 }
    : {
        text: messages.smartPartial({ passed: count - unknownCount, unknown: unknownCount }),
        hint: messages.smartPartialExplanation(),
        sort: 0,
      };
}

function ssdLifeCell({ minLifeLeftPercent: percent }: Disks): Cell {
  if (percent === null) return unknownCell(messages.lifeNotReported());
  return {
    text: formatPercent(percent / 100),
    sort: percent,
    ...(percent <= wornOutPercent ? { tone: 'warn' } : {}),
  };
}

function cacheCell(bytes: number | null, pools: DiskHealth['zfsPools']): Cell {
  if (bytes !== null) return { text: formatBytes(bytes), sort: bytes };
  return pools?.length === 0
    ? { text: commonMessages.none(), sort: 0 }
    : unknownCell(messages.cacheNotReported());
}
