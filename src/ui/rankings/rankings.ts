import { formatPercent } from '../../base/format.ts';
import type { Block, ListRow, PageBlock, Span } from '../../contract/page.ts';
import type { PageAction } from '../../contract/pageElements.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { linkTo, section, text } from '../pages/blocks.ts';
import { usageBar } from '../pages/usageSpans.ts';
import { type RankedRecord, type RankingName, rankers, topByUsage } from './rankedRecords.ts';
import { rankingMessages as messages } from './rankingMessages.ts';

/** Builds the lists of the guests and nodes with the highest usage. */

/** The minimum time between re-rankings, so that rows do not jump while the user points at them. */
export const rankingIntervalMs = 15_000;

interface ListOptions {
  readonly name: RankingName;
  /** The action that shows all of the list's records. */
  readonly showAll?: PageAction;
}

export interface RankingOptions {
  /** Whether the Location column shows the cluster or the node. */
  readonly location: 'cluster' | 'node';
  /** The lists, in display order. */
  readonly lists: readonly ListOptions[];
}

/** A list that is ranked one cluster at a time. */
interface PendingList {
  /** Ranks the next cluster, and returns whether there was one. */
  rankNext(): boolean;
  /** Ranks the remaining clusters, and returns the list. */
  finish(): Block;
}

/** Short lists of the records with the highest usage. Clusters whose data is not current are left out. */
export class Rankings {
  readonly #model: FleetModel;
  readonly #options: RankingOptions;
  #cached: { readonly key: string; readonly atMs: number; readonly lists: readonly PendingList[] } | null =
    null;

  constructor(model: FleetModel, options: RankingOptions) {
    this.#model = model;
    this.#options = options;
  }

  /** Returns the lists. They are rebuilt immediately if a cluster, node or guest appears or disappears. */
  block(clusters: readonly ClusterEntry[], nowMs: number): PageBlock {
    const lists = this.#lists(clusters, nowMs);
    return {
      id: 'rankings',
      kind: 'columns',
      // In a large fleet, the block is not part of the first render.
      get blocks() {
        return lists.map((list) => list.finish());
      },
    };
  }

  /** Ranks the records for a following call of {@link block}, one cluster per step. */
  *prepare(clusters: readonly ClusterEntry[], nowMs: number): Iterable<void> {
    for (const list of this.#lists(clusters, nowMs)) while (list.rankNext()) yield;
  }

  #lists(clusters: readonly ClusterEntry[], nowMs: number): readonly PendingList[] {
    const model = this.#model;
    const entries = clusters.filter(
      ({ id, record }) => model.staleReason(id) === null && record.sections.resources.state === 'read',
    );
    const key = entries
      .map(({ id }) => [id, model.index(id).ids.guest.size, ...model.offlineNodes(id)].join())
      .join('\n');
    if (this.#cached?.key !== key || Math.abs(nowMs - this.#cached.atMs) >= rankingIntervalMs) {
      const isComplete = entries.length === clusters.length;
      const lists = this.#options.lists.map((options) => this.#pendingList(options, entries, isComplete));
      this.#cached = { key, atMs: nowMs, lists };
    }
    return this.#cached.lists;
  }

  #pendingList(options: ListOptions, entries: readonly ClusterEntry[], isComplete: boolean): PendingList {
    const remaining = entries.values();
    let top: readonly RankedRecord[] = [];
    let block: Block | undefined;
    const rankNext = (): boolean => {
      const { value: entry } = remaining.next();
      if (entry !== undefined) top = topByUsage([...top, ...rankers[options.name](this.#model, entry)]);
      return entry !== undefined;
    };
    return {
      rankNext,
      finish: () => {
        while (rankNext());
        block ??= this.#section(options, top, entries, isComplete);
        return block;
      },
    };
  }

  #section(
    { name, showAll }: ListOptions,
    top: readonly RankedRecord[],
    entries: readonly ClusterEntry[],
    isComplete: boolean,
  ): Block {
    const title = messages[name]();
    const rows = top.map((record) => this.#row(record));
    const link: Span[] =
      showAll === undefined
        ? []
        : [' ', { link: messages.showAll(), accessibleLabel: title, action: showAll }];
    const list: Block = {
      kind: 'list',
      caption: title,
      isDense: true,
      isHeaderHidden: true,
      columns: [
        { title: messages.name(), isWide: true },
        { title: messages.location() },
        { title: messages.usage(), align: 'end' },
      ],
      rows,
    };
    return {
      ...section(
        name,
        title,
        rows.length === 0
          ? text([{ muted: isComplete ? this.#emptyText(name, entries) : messages.noData() }])
          : list,
      ),
      title: [title, ...link],
    };
  }

  /** Distinguishes clusters without guests from clusters whose guests are unknown. */
  #emptyText(name: RankingName, entries: readonly ClusterEntry[]): string {
    const hasNoGuests = ({ id, record }: ClusterEntry): boolean =>
      this.#model.index(id).ids.guest.size === 0 && explainHiddenData(record, 'guests') === null;
    const isGuestList = name === 'guestCpu' || name === 'guestMemory';
    return isGuestList && entries.length > 0 && entries.every(hasNoGuests)
      ? messages.noGuests()
      : messages.noData();
  }

  #row({ id, entry, label, node, ratio, tone }: RankedRecord): ListRow {
    const model = this.#model;
    const location =
      this.#options.location === 'cluster' ? clusterDisplayName(model, entry) : nameText(node ?? '');
    return {
      id,
      record: id,
      menuTags: menuTags(model, id),
      cells: [
        [linkTo(id, label())],
        [{ muted: location }],
        [usageBar(ratio, tone), { coloredText: formatPercent(ratio), tone: tone ?? 'neutral' }],
      ],
    };
  }
}
