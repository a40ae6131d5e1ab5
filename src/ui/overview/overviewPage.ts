import * as z from 'zod';
import { matchesWords } from '../../base/matchesWords.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { MapBlock } from '../../contract/pages/clusterMap.ts';
import type { PageBlock, PageInput, Span } from '../../contract/pages/page.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { toneRank } from '../../contract/stateView.ts';
import { monitorsNodes, singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { announceAlarms } from '../alarms/alarmAnnouncement.ts';
import { emptyConnectionBanners, noticeBanners } from '../banners/pageBanners.ts';
import { tourBlocks } from '../demo/demoTour.ts';
import { GuestTable } from '../guestTable/guestTable.ts';
import { RecentTasks } from '../history/recentTasks.ts';
import { liveMap } from '../map/liveMap.ts';
import { BasePage } from '../pages/basePage.ts';
import { columns, section, text, tiles } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { ProblemList } from '../problems/problemList.ts';
import { rollingBadge } from '../text/rollingProgress.ts';
import { clusterFilters } from './clusterFilters.ts';
import type { ClusterRow } from './clusterRow.ts';
import { ClusterRowCache } from './clusterRowCache.ts';
import { type ClusterOrder, clusterTable, columnIds, defaultOrder, nextOrder } from './clusterTable.ts';
import { fleetTotals } from './fleetTotals.ts';
import { nodesOf } from './nodeMarkers.ts';
import { emptyConnectionLine, welcomeSection } from './overviewBlocks.ts';
import { overviewMessages as messages } from './overviewMessages.ts';
import { singleNodeHeader, singleNodeTiles } from './singleNode.ts';

/** The Overview page, which summarizes all clusters. */

const maxMaps = 4;
const maxNodesWithTasks = 3;

const orderSchema = z.object({ column: z.enum(columnIds), isDescending: z.boolean() });

/** The commands of the page's buttons, by the name of their input. */
const commands: ReadonlyMap<string, CommandId> = new Map<string, CommandId>([
  ['addConnection', 'proxbox.connection.add'],
  ['createVm', 'proxbox.guest.createVm'],
  ['createContainer', 'proxbox.guest.createContainer'],
  ['updates', 'proxbox.showUpdates'],
  ['startDemo', 'proxbox.demo.start'],
]);

/** Opens the Overview. Its key holds the order of the clusters, so that the order survives a reload. */
export function openOverviewPage(pageKey: string, services: PageServices): PageController {
  return new OverviewPage(parsePageParams(pageKey, orderSchema) ?? defaultOrder, services);
}

/** The start page: fleet totals, problems, and the clusters or the guests of a single node. */
class OverviewPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #problems: ProblemList;
  readonly #rows: ClusterRowCache;
  readonly #maps = new WeakMap<ClusterRow, MapBlock>();
  /** Created when the fleet turns out to be one node. */
  #guests: GuestTable | null = null;
  #tasks: { readonly clusterId: string; readonly list: RecentTasks } | null = null;
  #isVisible = false;
  #order: ClusterOrder;
  #filter = '';

  constructor(order: ClusterOrder, services: PageServices) {
    super();
    const { model, clock } = services;
    this.#services = services;
    this.#order = order;
    this.#problems = this.disposables.add(new ProblemList(services, () => this.changed.fire()));
    this.#rows = new ClusterRowCache(model, clock);

    this.disposables.add(model.onDidChangeSync((change) => this.#rows.invalidate(change)));
    this.disposables.add(model.onDidChange(() => this.changed.fire()));
  }

  get pageKey(): string {
    return JSON.stringify(this.#order);
  }

  /** Showing the Overview again clears its filter, so that no cluster is hidden. */
  navigateTo(): void {
    this.#filter = '';
    this.changed.fire();
  }

  *prepare(): Iterable<void> {
    yield* this.#rows.prepare();
    for (const row of mappedRows(this.#filtered(this.#rows.rows()))) {
      this.#compactMap(row);
      yield;
    }
  }

  build(nowMs: number): PageContent {
    const { model } = this.#services;
    const head = { tab: messages.title(), title: messages.title(), subtitle: '', banners: [] };
    if (model.connections.length === 0)
      return { ...head, state: '', buttons: [], summary: '', blocks: [welcomeSection()] };
    const rows = this.#rows.rows();
    const visibleRows = this.#filtered(rows);
    const entries = visibleRows.map(({ entry }) => entry);
    const alarms = model.alarms.all();
    const notices = [...noticeBanners(model, model.clusters(), nowMs), ...emptyConnectionBanners(model)];
    const [node] = singleNodeOf(model) === undefined ? [] : rows;
    if (node !== undefined) return this.#singleNodeContent(node, notices, nowMs);
    this.#guests?.setVisible(false);
    return {
      ...head,
      state: [...headerState(rows), ...rows.flatMap(({ entry, name }) => rollingBadge(entry, name))],
      banners: notices.filter(({ badge }) => badge !== undefined),
      filter: { name: 'filter', label: messages.filter(), value: this.#filter },
      buttons: [],
      summary: announceAlarms(model, alarms),
      blocks: [
        ...tourBlocks(model),
        ...(rows.length === 0 ? [] : [tiles('totals', ...fleetTotals(model, rows))]),
        this.#problems.block(entries, { notices }),
        this.#clusterSection(rows, visibleRows, nowMs),
        ...this.#mapBlocks(visibleRows),
        ...this.#taskBlocks(nowMs),
      ],
    };
  }

  async handle(input: PageInput): Promise<void> {
    const { name, value } = input;
    const { run } = this.#services;
    const command = commands.get(name);
    if (command !== undefined) return run(command);
    if (this.#guests?.handles(input)) return this.#guests.handle(input);
    const column = name === 'sort' ? columnIds.find((id) => id === value) : undefined;
    if (column !== undefined) this.#order = nextOrder(this.#order, column);
    else if (name === 'filter') this.#filter = value;
    else await this.#problems.handle(input);
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#guests?.setVisible(isVisible && singleNodeOf(this.#services.model) !== undefined);
    this.#problems.setVisible(isVisible);
    this.#tasks?.list.setVisible(isVisible);
  }

  /** Lists the latest tasks if the fleet is one small cluster. Reading them takes a request to each node. */
  #taskBlocks(nowMs: number): PageBlock[] {
    const { model } = this.#services;
    const [only, other] = model.clusters();
    const isSmall =
      only !== undefined &&
      other === undefined &&
      monitorsNodes(only) &&
      model.index(only.id).ids.node.size <= maxNodesWithTasks;
    const clusterId = isSmall ? only.id : undefined;
    if (clusterId !== this.#tasks?.clusterId) {
      this.#tasks?.list.dispose();
      this.#tasks =
        clusterId === undefined
          ? null
          : { clusterId, list: new RecentTasks(this.#services, clusterId, () => this.changed.fire()) };
      this.#tasks?.list.setVisible(this.#isVisible);
    }
    return this.#tasks === null ? [] : [this.#tasks.list.summary(nowMs)];
  }

  override dispose(): void {
    this.#tasks?.list.dispose();
    super.dispose();
  }

  #singleNodeContent(row: ClusterRow, notices: readonly Banner[], nowMs: number): PageContent {
    const { model } = this.#services;
    const alarms = model.alarms.all();
    this.#guests ??= this.disposables.add(new GuestTable(this.#services, {}, () => this.changed.fire()));
    this.#guests.setVisible(this.#isVisible);
    return {
      ...singleNodeHeader(model, row),
      banners: notices,
      summary: announceAlarms(model, alarms),
      blocks: [
        tiles('totals', ...singleNodeTiles(model, row)),
        this.#problems.block([row.entry], { isBrief: true, notices: [] }),
        ...this.#guests.blocks(nowMs, { isCompact: true }),
        ...this.#taskBlocks(nowMs),
      ],
    };
  }

  #mapBlocks(rows: readonly ClusterRow[]): PageBlock[] {
    const [first] = mappedRows(rows);
    if (first === undefined) return [];
    if (rows.length === 1) return [{ id: 'maps', ...liveMap(this.#services.model, first.entry) }];
    return [
      columns(
        'maps',
        ...mappedRows(rows).map((row) => ({
          ...section(row.id, '', this.#compactMap(row)),
          title: [
            row.name,
            ' ',
            {
              link: messages.openCluster(),
              accessibleLabel: row.name,
              action: { kind: 'open', id: row.id } as const,
            },
          ],
        })),
      ),
    ];
  }

  #compactMap(row: ClusterRow): MapBlock {
    const map = this.#maps.get(row) ?? liveMap(this.#services.model, row.entry, { isCompact: true });
    this.#maps.set(row, map);
    return map;
  }

  #filtered(rows: readonly ClusterRow[]): ClusterRow[] {
    const matchesTotal = clusterFilters.get(this.#filter.trim());
    return rows.filter(
      matchesTotal ??
        (({ id, name, entry }) =>
          matchesWords(this.#filter, () => [
            name,
            entry.record.name,
            ...nodesOf(this.#services.model, id).map((node) => node.name),
          ])),
    );
  }

  #clusterSection(rows: readonly ClusterRow[], visibleRows: readonly ClusterRow[], nowMs: number): PageBlock {
    const emptyConnections = this.#services.model.connections.filter(
      ({ connection }) => connection.store.list('clusters').size === 0,
    );
    return section(
      'clusters',
      visibleRows.length === rows.length
        ? messages.clusters()
        : messages.filteredClusters({ count: visibleRows.length, total: rows.length }),
      visibleRows.length === 0 ? null : clusterTable(visibleRows, this.#order),
      visibleRows.length === 0 && rows.length > 0 ? text(messages.noMatch()) : null,
      ...emptyConnections.map((connection) => text(emptyConnectionLine(connection, nowMs))),
    );
  }
}

/** Returns the most urgent clusters, which get a map. */
function mappedRows(rows: readonly ClusterRow[]): ClusterRow[] {
  return rows.filter(({ entry }) => entry.record.mode === 'cluster').slice(0, maxMaps);
}

function headerState(rows: readonly ClusterRow[]): Span[] {
  const current = rows.filter(({ context }) => context.staleReason !== 'stale');
  const loaded = current.filter(({ context }) => context.staleReason !== 'neverLoaded');
  const spans: Span[] = [];
  // One unreachable cluster does not make the whole page stale.
  const [oldest] = (loaded.length > 0 ? loaded : rows)
    .map(({ context }) => context)
    .sort(
      (a, b) =>
        toneRank[b.freshness.tone] - toneRank[a.freshness.tone] || (a.readAtMs ?? 0) - (b.readAtMs ?? 0),
    );
  if (oldest !== undefined) spans.push({ state: oldest.freshness });
  if (loaded.length > 0 && current.length < rows.length)
    spans.push({ badge: messages.staleClusters({ count: rows.length - current.length }), tone: 'warn' });
  return spans.flatMap((span) => [span, ' ']);
}
