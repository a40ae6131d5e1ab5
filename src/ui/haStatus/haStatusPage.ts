import type { PageBlock, PageInput, SectionBlock } from '../../contract/page.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { haStackButtons } from '../operations/operationButtons.ts';
import { BasePage } from '../pages/basePage.ts';
import { liveTable } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import type { LiveTable, PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { FindingsTable } from './findingsTable.ts';
import type { CardGroup } from './haCards.ts';
import { HaRecordTable } from './haRecordTable.ts';
import { haStatusHeader } from './haStatusHeader.ts';
import { haStatusMessages } from './haStatusMessages.ts';
import { haRecordTableIds } from './haTableIds.ts';
import { tableKinds } from './haTables.ts';

/** Provides the permissions that determine whether the user may change HA. */
type PermissionSource = Pick<ChangesPoller, 'snapshot' | 'onDidChange'>;

/** Opens the HA status page for one cluster or for {@link allClusters}. */
export function openHaStatusPage(
  pageKey: string,
  { model }: PageServices,
  permissions: Promise<PermissionSource> | null = null,
): PageController {
  return new HaStatusPage(model, pageKey === '' ? allClusters : pageKey, permissions);
}

/** The HA status page. Only one instance is open at a time, and the user switches clusters within it. */
class HaStatusPage extends BasePage implements PageController {
  readonly #model: FleetModel;
  readonly #records: readonly HaRecordTable[];
  readonly #findings: FindingsTable;
  #selected: string;
  #isVisible = true;
  #permissions: PermissionSource | null = null;

  /** @param permissions only the buttons need these, so the page renders without waiting for them. */
  constructor(model: FleetModel, selected: string, permissions: Promise<PermissionSource> | null) {
    super();
    this.#model = model;
    this.#selected = selected;
    this.#records = haRecordTableIds.map((table) => new HaRecordTable(model, table));
    this.#findings = new FindingsTable(model);
    void permissions?.then(
      (source) => {
        if (this.disposables.isDisposed) return;
        this.#permissions = source;
        this.disposables.add(source.onDidChange(() => this.changed.fire()));
        this.changed.fire();
      },
      () => undefined,
    );
    this.disposables.add(
      model.onDidChange((change) => {
        // A hidden page is rebuilt in full when it becomes visible again.
        if (!this.#isVisible) return;
        this.#invalidate(change);
        this.changed.fire();
      }),
    );
  }

  get about(): string {
    return this.#selected;
  }

  navigateTo(pageKey: string): void {
    this.#selected = pageKey;
    this.changed.fire();
  }

  build(nowMs: number): PageContent {
    const header = haStatusHeader(this.#model, this.#selected, nowMs);
    const { cardGroups, freshness } = header;
    const [only] = cardGroups.length === 1 ? cardGroups : [];
    return {
      tab: header.tab,
      title: header.title,
      subtitle: '',
      state: [{ state: freshness }],
      choices: [clusterDropdown(this.#model, this.#selected, haStatusMessages.show())],
      buttons: [
        { label: haStatusMessages.timeline(), action: { kind: 'timeline', id: this.#selected } },
        { label: commonMessages.refresh(), action: { kind: 'refresh' } },
      ],
      banners: header.banners,
      summary: header.announcement,
      blocks: [
        ...cardGroups.map((group) => ({
          ...cardsBlock(this.#withButtons(group, group === only), group === only),
          unfit: menuTags(this.#model, group.clusterId),
        })),
        ...this.#tables(),
      ],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name === 'cluster') this.navigateTo(value);
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
  }

  /** Adds the arm and disarm buttons to the HA stack card of a single-cluster page. */
  #withButtons(group: CardGroup, isSingleCluster: boolean): CardGroup {
    const entry = this.#model.clusterEntry(group.clusterId);
    if (!isSingleCluster || entry === undefined || this.#permissions === null) return group;
    const buttons = haStackButtons(entry, this.#permissions.snapshot(entry.connection.id));
    return {
      ...group,
      cards: group.cards.map((card) => (card.id === 'stack' ? { ...card, buttons } : card)),
    };
  }

  #tables(): LiveTable[] {
    const isAllClusters = this.#selected === allClusters;
    const clusters = (): readonly ClusterEntry[] => selectedClusters(this.#model, this.#selected);
    return [
      ...this.#records.map((table) =>
        liveTable(table.id, this.#selected, {
          hasMore: () => table.hasMore,
          full: () => table.full(clusters(), isAllClusters),
          patch: () => table.patch(new Map(clusters().map((entry) => [entry.id, entry]))),
        }),
      ),
      liveTable('findings', this.#selected, {
        hasMore: () => false,
        full: () => this.#findings.full(clusters(), isAllClusters),
        patch: () => this.#findings.patch(clusters()),
      }),
    ];
  }

  /** Invalidates the rows of changed records, and all rows of clusters whose context changed. */
  #invalidate(change: ModelChange): void {
    const shown = new Set(selectedClusters(this.#model, this.#selected).map(({ id }) => id));
    for (const id of [...change.changed, ...change.removed]) {
      if (id.startsWith('cluster:')) {
        // The master is marked in the nodes table.
        if (shown.has(id)) this.#invalidateAll('nodes', id);
        continue;
      }
      const table = this.#records.find((candidate) => id.startsWith(`${tableKinds[candidate.id]}:`));
      table?.invalidate(id, shown.has(this.#model.clusterIdOf(id) ?? ''));
    }
    for (const clusterId of change.contexts) if (shown.has(clusterId)) this.#invalidateAll(null, clusterId);
  }

  /** @param only the table to invalidate, or `null` for all tables. */
  #invalidateAll(only: HaRecordTable['id'] | null, clusterId: string): void {
    for (const table of this.#records)
      if (only === null || table.id === only)
        for (const id of this.#model.index(clusterId).ids[tableKinds[table.id]]) table.invalidate(id, true);
  }
}

/** Returns the block with a cluster's cards. If the page shows several clusters, its title links to the cluster. */
function cardsBlock(
  { clusterId, name, mode, cards }: CardGroup,
  isSingleCluster: boolean,
): PageBlock & SectionBlock {
  return {
    id: `cards ${clusterId}`,
    kind: 'section',
    title: isSingleCluster
      ? name
      : [
          { link: name, action: { kind: 'open', id: clusterId } },
          ' ',
          { badge: mode.label, tone: mode.tone },
        ],
    isTitleHidden: isSingleCluster,
    record: clusterId,
    blocks: [{ kind: 'cards', perRow: isSingleCluster ? 3 : 4, cards }],
  };
}
