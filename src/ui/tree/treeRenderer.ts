import type { Clock } from '../../base/clock.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isTourCluster } from '../demo/demoSetup.ts';
import { withAlarmIcon } from './alarmIcons.ts';
import { branchRow } from './branchRows.ts';
import { clusterRow, connectionRow } from './clusterRows.ts';
import { memberRow } from './memberRows.ts';
import { nodeRow } from './nodeRow.ts';
import { placeholderRow } from './placeholderAndCategoryRows.ts';
import { categoryNames, type PlaceholderKind, renderPlaceholder } from './treeCategories.ts';
import { branchOfMoreRow, clusterKeyOf } from './treeIds.ts';
import { maxBranchRows, noMatchId, type TreeLists } from './treeLists.ts';
import type { TreeMembers } from './treeMembers.ts';
import { treeMessages } from './treeMessages.ts';
import type { TreeRow } from './treeRow.ts';
import type { RenderedRow } from './treeRowParts.ts';

/** Renders any row of the Clusters tree from its id. */
export class TreeRenderer {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #lists: TreeLists;
  readonly #members: TreeMembers;
  readonly #initialCollapsible = new Map<string, TreeRow['collapsible']>();

  constructor(model: FleetModel, clock: Clock, lists: TreeLists, members: TreeMembers) {
    this.#model = model;
    this.#clock = clock;
    this.#lists = lists;
    this.#members = members;
  }

  /** Renders a row. Returns `undefined` if its object no longer exists. */
  render(id: string): RenderedRow | undefined {
    const nowMs = this.#clock.now();
    if (id === noMatchId) return { row: noMatchRow, isTimeDependent: false };
    if (id.startsWith('connection:')) {
      const connection = this.#model.connection(id.slice('connection:'.length));
      return connection === undefined ? undefined : connectionRow(connection, nowMs);
    }
    if (id.startsWith('cluster:')) {
      const entry = this.#model.clusterEntry(id);
      return entry === undefined
        ? undefined
        : clusterRow(
            this.#model,
            entry,
            clusterDisplayName(this.#model, entry),
            this.#collapsible(id),
            nowMs,
          );
    }
    if (id.startsWith('cat:')) return staticRow(this.#renderCategory(id));
    if (id.startsWith('row:')) return staticRow(this.#renderPlaceholder(id));
    const clusterId = this.#model.clusterIdOf(id);
    if (clusterId === undefined) return undefined;
    const rowContext = { clusterId, nowMs, hasCombinedGuestList: this.#members.hasCombinedGuestList };
    const rendered = id.startsWith('node:')
      ? nodeRow(
          this.#model,
          id,
          rowContext,
          this.#lists.isStandaloneNode(id) ? null : this.#members.guestsUnder(clusterId, id),
        )
      : memberRow(this.#model, id, rowContext);
    return rendered === undefined ? undefined : withAlarmIcon(this.#model, clusterId, rendered);
  }

  /**
   * Returns a cluster's initial expansion state. It is determined once, so that a refresh never expands or collapses
   * a row.
   */
  #collapsible(clusterId: string): TreeRow['collapsible'] {
    const cached = this.#initialCollapsible.get(clusterId);
    if (cached !== undefined) return cached;
    const initial =
      this.#model.clusters().length === 1 || isTourCluster(this.#model.clusterEntry(clusterId))
        ? 'expanded'
        : 'collapsed';
    this.#initialCollapsible.set(clusterId, initial);
    return initial;
  }

  #renderCategory(id: string): TreeRow | undefined {
    const branch = this.#lists.branch(id);
    return branch === undefined ? undefined : branchRow(this.#model, this.#members, id, branch);
  }

  #renderPlaceholder(id: string): TreeRow | undefined {
    const clusterId = this.#lists.clusterOfRow(id);
    const entry = clusterId === undefined ? undefined : this.#model.clusterEntry(clusterId);
    if (clusterId === undefined || entry === undefined) return undefined;
    const rest = id.slice(`row:${clusterKeyOf(clusterId)}/`.length);
    const parts = rest.split('/');
    const last = parts.at(-1) ?? '';
    const truncatedBranch = branchOfMoreRow(id);
    if (truncatedBranch !== null) {
      const branch = this.#lists.branch(truncatedBranch);
      if (branch === undefined) return undefined;
      const { name, group } = branch;
      const all =
        group === null
          ? this.#members.members(clusterId, name)
          : this.#members.groups.guests(clusterId, group.kind, group.key);
      return placeholderRow(id, {
        label: treeMessages.moreRows({ count: (all.length - maxBranchRows).toLocaleString('en') }),
        tone: 'off',
        icon: 'ellipsis',
        contextValue: 'row+more',
        open: { kind: 'command', command: 'proxbox.view.filter', argument: '' },
      });
    }
    const name = categoryNames.find((candidate) => candidate === parts[0]);
    if (name === undefined) return undefined;
    return renderPlaceholder(id, last as PlaceholderKind, entry.record, name, (serverMs) =>
      this.#model.toLocalTime(entry.connection.id, serverMs),
    );
  }
}

const noMatchRow = placeholderRow(noMatchId, {
  label: treeMessages.noMatches(),
  tone: 'off',
  icon: 'clear-all',
  contextValue: 'row+clearFilter',
  open: { kind: 'command', command: 'proxbox.view.clearFilter', argument: '' },
});

function staticRow(row: TreeRow | undefined): RenderedRow | undefined {
  return row === undefined ? undefined : { row, isTimeDependent: false };
}
