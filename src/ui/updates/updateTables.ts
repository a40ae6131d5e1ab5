import { formatAge, formatNameList } from '../../base/format.ts';
import type { NodeUpdates } from '../../contract/model/updateStatus.ts';
import type { Line, ListBlock, Tile } from '../../contract/pages/page.ts';
import type { Cell, TableModel, TableRow } from '../../contract/pages/pageElements.ts';
import { type StateView, type Tone, toneRank } from '../../contract/stateView.ts';
import { rebootButton } from '../../domain/alarms/advisories/advisoryFixes.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { lastKnownState } from '../../domain/states/states.ts';
import { singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { linkTo } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { updateMessages as messages } from './updateMessages.ts';
import { differenceTexts, newerVersionIn, pendingState, readErrorText, rebootState } from './updateStates.ts';
import type { ClusterUpdateResult } from './updateStatusPoller.ts';

/** The tiles and tables of the Updates page. */

/** The maximum number of reasons listed above the table. The rest appear only in its tooltips. */
const maxReasons = 3;

/** A node with its evaluated states. */
export interface NodeView {
  readonly status: NodeUpdates;
  readonly pending: StateView;
  readonly reboot: StateView;
}

export interface ClusterView {
  readonly entry: ClusterEntry;
  readonly name: string;
  readonly result: ClusterUpdateResult | null;
  readonly nodes: readonly NodeView[];
  /** Includes the nodes whose status has not arrived. */
  readonly nodeCount: number;
}

/** Evaluates a node. If the last request failed, its states become "last known". */
export function toNodeView(status: NodeUpdates, { serverTimeMs, isStale }: ClusterUpdateResult): NodeView {
  const markIfStale = (state: StateView): StateView => (isStale ? lastKnownState(state) : state);
  return {
    status,
    pending: markIfStale(pendingState(status, serverTimeMs)),
    reboot: markIfStale(rebootState(status)),
  };
}

export function toClusterView(
  model: FleetModel,
  entry: ClusterEntry,
  result: ClusterUpdateResult | null,
): ClusterView {
  const nodes = result?.status.nodes.map((status) => toNodeView(status, result)) ?? [];
  const nodeCount = Math.max(nodes.length, model.index(entry.id).ids.node.size);
  return { entry, name: clusterDisplayName(model, entry), result, nodes, nodeCount };
}

/** Counts the nodes of these clusters. A node whose state is unknown is never counted as up to date. */
export function countNodes(clusters: readonly ClusterView[]) {
  const nodes = clusters.flatMap((cluster) => cluster.nodes);
  const total = clusters.reduce((sum, { nodeCount }) => sum + nodeCount, 0);
  const count = (test: (node: NodeView) => boolean): number => nodes.filter(test).length;
  const isKnown = ({ tone }: StateView): boolean => tone !== 'unknown';
  return {
    total,
    updates: count(({ status, pending }) => isKnown(pending) && status.pending.length > 0),
    unknownUpdateCount: total - count(({ pending }) => isKnown(pending)),
    reboots: count(({ status, reboot }) => isKnown(reboot) && status.reboot === 'needed'),
    unknownRebootCount: total - count(({ reboot }) => isKnown(reboot)),
    unknown:
      total -
      count(
        ({ status, pending, reboot }) => isKnown(pending) && isKnown(reboot) && status.pendingScope === 'all',
      ),
  };
}

/** Returns the summary tiles. */
export function updateTiles(clusters: readonly ClusterView[]): Tile[] {
  const { total, updates, reboots, unknown } = countNodes(clusters);
  const hasData = clusters.some(({ nodes }) => nodes.some(({ status }) => status.readAtMs !== null));
  const countLine = (count: number, total: number): Line =>
    hasData ? messages.countOfTotal({ count, total }) : [{ muted: commonMessages.unknown() }];
  const mixedCount = clusters.filter(({ result }) => (result?.status.differences.length ?? 0) > 0).length;
  return [
    { label: messages.nodesWithUpdates(), value: countLine(updates, total) },
    { label: messages.nodesToReboot(), value: countLine(reboots, total) },
    ...(total === clusters.length
      ? []
      : [{ label: messages.mixedClusters(), value: countLine(mixedCount, clusters.length) }]),
    ...(unknown === 0 ? [] : [{ label: messages.nodesNotChecked(), value: countLine(unknown, total) }]),
  ];
}

/** Explains why some nodes could not be fully checked, with one line per reason, up to `maxReasons`. */
export function notCheckedReasons(clusters: readonly ClusterView[]): string[] {
  const nodesByReason = new Map<string, string[]>();
  for (const { name: cluster, result, nodes } of clusters) {
    // The page has a notice for a failed request.
    if (result?.isStale === true) continue;
    for (const { status, pending } of nodes) {
      const isLoading = status.readAtMs === null && status.error === null;
      const isChecked = pending.tone !== 'unknown' && status.pendingScope === 'all';
      if (isLoading || isChecked || pending.explanation === '') continue;
      const names = nodesByReason.get(pending.explanation) ?? [];
      names.push(messages.nodeInCluster({ node: nameText(status.node), cluster }));
      nodesByReason.set(pending.explanation, names);
    }
  }
  return [...nodesByReason]
    .slice(0, maxReasons)
    .map(([reason, names]) => messages.notCheckedReason({ nodes: formatNameList(names, 3), reason }));
}

/** @param rollingUpdateOf returns the cluster's running rolling update, or the link that starts one. */
export function clusterList(
  clusters: readonly ClusterView[],
  rollingUpdateOf: (entry: ClusterEntry) => Line,
): ListBlock {
  return {
    kind: 'list',
    caption: messages.clusters(),
    columns: [
      { title: commonMessages.cluster() },
      { title: messages.versions() },
      { title: messages.nodesWithUpdates(), isTitleRequired: true, priority: 2 },
      { title: messages.nodesToReboot(), isTitleRequired: true, priority: 2 },
      { title: messages.rollingUpdate() },
    ],
    rows: clusters.map((cluster) => {
      const { total, updates, unknownUpdateCount, reboots, unknownRebootCount } = countNodes([cluster]);
      const countLine = (count: number, unknownCount: number): Line => {
        if (unknownCount === total) return [{ muted: commonMessages.unknown() }];
        return unknownCount === 0
          ? messages.countOfTotal({ count, total })
          : messages.countAndUnknown({ count, total, unknown: unknownCount });
      };
      return {
        id: cluster.entry.id,
        record: cluster.entry.id,
        cells: [
          [linkTo(cluster.entry.id, cluster.name)],
          versionsLine(cluster),
          countLine(updates, unknownUpdateCount),
          countLine(reboots, unknownRebootCount),
          rollingUpdateOf(cluster.entry),
        ],
      };
    }),
  };
}

function versionsLine({ result, nodes }: ClusterView): Line {
  if (result?.status.error != null)
    return [
      { coloredText: commonMessages.unknown(), tone: 'unknown', hint: readErrorText(result.status.error) },
    ];
  const [first, ...others] = result === null ? [] : differenceTexts(result.status);
  if (first !== undefined) return [{ coloredText: first, tone: 'warn' }, ...others.map((note) => ({ note }))];
  const isKnown =
    result?.isStale === false &&
    nodes.length > 0 &&
    nodes.every(
      ({ status }) =>
        status.error === null && status.managerVersion !== null && status.runningKernel !== null,
    );
  return isKnown ? messages.sameVersions() : [{ muted: commonMessages.unknown() }];
}

/** Returns one row per node. */
export function nodeTable(model: FleetModel, clusters: readonly ClusterView[]): TableModel {
  return {
    id: 'updates',
    title: commonMessages.nodes(),
    columns: [
      { id: 'node', title: commonMessages.node(), priority: 1 },
      ...(singleNodeOf(model) === undefined
        ? [{ id: 'cluster', title: commonMessages.cluster(), priority: 2 } as const]
        : []),
      { id: 'version', title: messages.proxmoxVersion(), priority: 2 },
      { id: 'kernel', title: messages.kernel(), priority: 2 },
      { id: 'updates', title: messages.title(), priority: 1 },
      { id: 'reboot', title: messages.reboot(), priority: 1 },
      { id: 'refreshed', title: messages.packageLists(), priority: 3 },
    ],
    rows: clusters.flatMap((cluster) => {
      const { result } = cluster;
      return result === null ? [] : cluster.nodes.map((node) => nodeRow(model, cluster, result, node));
    }),
    emptyText: clusters.some(({ result }) => result === null) ? messages.loading() : messages.noNodes(),
    notice: null,
    sortedBy: 'cluster',
    isAscending: true,
    groupings: [{ key: 'cluster', label: commonMessages.cluster() }],
  };
}

function nodeRow(
  model: FleetModel,
  { entry, name: cluster }: ClusterView,
  result: ClusterUpdateResult,
  { status, pending, reboot }: NodeView,
): TableRow {
  const id = model.nodeId(entry.id, status.node);
  const open = { kind: 'open', id, tab: 'versions' } as const;
  const versionCell = (component: 'manager' | 'kernel', version: string | null): Cell => {
    const newerVersion = newerVersionIn(result.status, component, version);
    const text = version === null ? commonMessages.unknown() : nameText(version);
    return newerVersion === null
      ? { text }
      : { text, icon: 'arrow-down', tone: 'warn', hint: messages.newestInCluster({ version: newerVersion }) };
  };
  const offlineState = model.isOffline(entry.id, status.node) ? displayedState(model, id) : undefined;
  const cells = {
    node: { text: nameText(status.node), action: open },
    cluster: { text: cluster },
    version: versionCell('manager', status.managerVersion),
    kernel: versionCell('kernel', status.runningKernel),
    updates: { ...stateCell(offlineState ?? pending), sort: status.pending.length },
    reboot: {
      ...stateCell(offlineState === undefined ? reboot : lastKnownState(reboot)),
      ...(offlineState === undefined &&
        status.reboot === 'needed' && { action: rebootButton(model, entry.id, [status.node]).action }),
    },
    refreshed: refreshCell(status, result.serverTimeMs),
  };
  const tone: Tone =
    toneRank[reboot.tone] > toneRank[pending.tone] && reboot.tone !== 'ok' ? reboot.tone : pending.tone;
  return {
    id,
    tone: offlineState?.tone ?? tone,
    groups: { cluster },
    cells,
    open,
    hasProblem: offlineState !== undefined || pending.tone !== 'ok' || reboot.tone !== 'ok',
    searchText: Object.values(cells)
      .map(({ text }) => text)
      .join(' ')
      .toLowerCase(),
  };
}

function stateCell({ label, icon, tone, explanation }: StateView): Cell {
  return { text: label, icon, tone, hint: explanation };
}

function refreshCell({ refreshedAtMs, hasRefreshFailed }: NodeUpdates, serverTimeMs: number): Cell {
  if (hasRefreshFailed === true)
    return {
      text: messages.refreshFailed(),
      icon: 'warning',
      tone: 'warn',
      hint: messages.refreshFailedExplanation(),
    };
  return refreshedAtMs === null
    ? { text: commonMessages.unknown() }
    : { text: messages.refreshedAgo({ age: formatAge(serverTimeMs - refreshedAtMs) }), sort: refreshedAtMs };
}
