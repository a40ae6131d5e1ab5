import * as z from 'zod';
import { matchesWords } from '../../base/matchesWords.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { PageBlock, PageInput, Span } from '../../contract/page.ts';
import type { Banner } from '../../contract/pageElements.ts';
import { toneRank } from '../../contract/stateView.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { announceAlarms } from '../alarms/alarmAnnouncement.ts';
import { AlarmList } from '../alarms/alarmList.ts';
import { emptyConnectionBanners, noticeBanners } from '../banners/pageBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import { pageButton, section, text, tiles } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { type RankingOptions, Rankings } from '../rankings/rankings.ts';
import { rollingBadge } from '../text/rollingProgress.ts';
import { AttentionList, type SetDismissed } from './attentionList.ts';
import { clusterFilters } from './clusterFilters.ts';
import type { ClusterRow } from './clusterRow.ts';
import { ClusterRowCache } from './clusterRowCache.ts';
import { nodesOf } from './clusterStats.ts';
import { type ClusterOrder, clusterTable, columnIds, defaultOrder, nextOrder } from './clusterTable.ts';
import { fleetTotals } from './fleetTotals.ts';
import { alarmSection, emptyConnectionLine, noticeSection, welcomeSection } from './overviewBlocks.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** The Overview page, which summarizes all clusters. */

const orderSchema = z.object({ column: z.enum(columnIds), isDescending: z.boolean() });

/** The commands of the page's buttons, by the name of their input. */
const commands: ReadonlyMap<string, CommandId> = new Map<string, CommandId>([
  ['addConnection', 'proxbox.connection.add'],
  ['startDemo', 'proxbox.demo.start'],
  ['stageFailure', 'proxbox.demo.stageFailure'],
]);

const topCpu = 'topCpu';

const rankingOptions: RankingOptions = {
  location: 'cluster',
  lists: [
    { name: 'guestCpu', showAll: { kind: 'input', name: topCpu, value: '' } },
    { name: 'nodeMemory', showAll: { kind: 'capacity', id: allClusters } },
  ],
};

/** Opens the Overview. Its key holds the order of the clusters, so that the order survives a reload. */
export function openOverviewPage(
  pageKey: string,
  services: PageServices,
  setDismissed: SetDismissed = async () => undefined,
): PageController {
  return new OverviewPage(parsePageParams(pageKey, orderSchema) ?? defaultOrder, services, setDismissed);
}

/** The start page: fleet totals, active alarms, what needs attention, and one row per cluster. */
class OverviewPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #alarms: AlarmList;
  readonly #attention: AttentionList;
  readonly #rows: ClusterRowCache;
  readonly #rankings: Rankings;
  #order: ClusterOrder;
  #filter = '';

  constructor(order: ClusterOrder, services: PageServices, setDismissed: SetDismissed) {
    super();
    const { model, clock } = services;
    this.#services = services;
    this.#order = order;
    this.#alarms = new AlarmList(services);
    this.#attention = this.disposables.add(
      new AttentionList(services, setDismissed, () => this.changed.fire()),
    );
    this.#rows = new ClusterRowCache(model, clock);
    this.#rankings = new Rankings(model, rankingOptions);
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
    const entries = this.#filtered(this.#rows.rows()).map(({ entry }) => entry);
    yield* this.#rankings.prepare(entries, this.#services.clock.now());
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
    const hasDemo = model.connections.some(({ kind }) => kind === 'demo');
    const missingConnections = model.connections.filter(
      ({ connection }) => connection.state.kind !== 'live' && connection.store.list('clusters').size === 0,
    );
    return {
      ...head,
      state: [...headerState(rows, notices), ...rows.flatMap(({ entry, name }) => rollingBadge(entry, name))],
      banners: notices.filter(({ badge }) => badge !== undefined),
      filter: { name: 'filter', label: messages.filter(), value: this.#filter },
      buttons: hasDemo
        ? [{ ...pageButton('stageFailure', messages.simulateFailure()), isPrimary: true }]
        : [],
      summary: announceAlarms(model, alarms),
      blocks: [
        ...(rows.length === 0 ? [] : [tiles('totals', ...fleetTotals(rows, missingConnections.length))]),
        alarmSection(model, alarms, this.#alarms),
        ...(entries.length === 0 ? [] : [this.#attention.block(entries)]),
        this.#clusterSection(rows, visibleRows, nowMs),
        ...(entries.length === 0 ? [] : [this.#rankings.block(entries, nowMs)]),
        ...(notices.length === 0 ? [] : [noticeSection(notices)]),
      ],
    };
  }

  async handle(input: PageInput): Promise<void> {
    const { name, value } = input;
    const { run } = this.#services;
    const command = commands.get(name);
    if (command !== undefined) return run(command);
    if (name === topCpu) return run('proxbox.showGuests', { preset: name });
    const column = name === 'sort' ? columnIds.find((id) => id === value) : undefined;
    if (column !== undefined) this.#order = nextOrder(this.#order, column);
    else if (name === 'filter') this.#filter = value;
    else await (this.#attention.handles(input) ? this.#attention : this.#alarms).handle(input);
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#attention.setVisible(isVisible);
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

function headerState(rows: readonly ClusterRow[], notices: readonly Banner[]): Span[] {
  const current = rows.filter(({ context }) => context.staleReason !== 'stale');
  const loaded = current.filter(({ context }) => context.staleReason !== 'neverLoaded');
  const warnings = notices.filter(({ tone }) => tone !== 'neutral');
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
  if (warnings.length > 0) {
    const hint = warnings
      .slice(0, 10)
      .map(({ summary }) => summary)
      .join('\n');
    spans.push({ badge: messages.noticeCount({ count: warnings.length }), tone: 'warn', hint });
  }
  return spans.flatMap((span) => [span, ' ']);
}
