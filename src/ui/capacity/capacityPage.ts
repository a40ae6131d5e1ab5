import { joinSentences } from '../../base/text.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import { monitorsNodes, singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { headerBanners } from '../banners/headerBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import { liveTable, text } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import { withUnmonitoredClusters } from '../pages/notMonitored.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { AllocationCache } from './allocationCache.ts';
import { backupJobTable } from './backupJobTable.ts';
import { capacityMessages } from './capacityMessages.ts';
import { clusterTable, storageTable } from './capacityTables.ts';
import { diskTable } from './diskTable.ts';
import { ForecastReads } from './forecastReads.ts';
import { openStoragePage } from './storagePage.ts';

/** Opens the Capacity page for one cluster or for {@link allClusters}, or the storage page for a storage id. */
export function openCapacityPage(pageKey: string, services: PageServices): PageController | null {
  return pageKey.startsWith('storage:')
    ? openStoragePage(pageKey, services)
    : new CapacityPage(pageKey === '' ? allClusters : pageKey, services);
}

class CapacityPage extends BasePage implements PageController {
  readonly #services: PageServices;
  readonly #clusters: DiffedTable;
  readonly #storages: DiffedTable;
  readonly #backupJobs: DiffedTable;
  readonly #disks: DiffedTable;
  readonly #forecasts: ForecastReads;
  #selected: string;

  constructor(selected: string, services: PageServices) {
    super();
    const { model, clock } = services;
    this.#services = services;
    this.#selected = selected;
    const showsCluster = () => this.#selected === allClusters && singleNodeOf(model) === undefined;
    const entries = () => selectedClusters(model, this.#selected).filter(monitorsNodes);
    const allocations = new AllocationCache(model);
    this.#clusters = new DiffedTable(() => clusterTable(model, entries(), allocations, clock.now()));
    this.#forecasts = this.disposables.add(new ForecastReads(services, () => this.changed.fire()));
    this.#storages = new DiffedTable(() =>
      storageTable(model, entries(), showsCluster(), (entry) => this.#forecasts.forCluster(entry)),
    );
    this.#backupJobs = new DiffedTable(() => backupJobTable(model, entries(), showsCluster()));
    this.#disks = new DiffedTable(() => diskTable(model, entries(), showsCluster()));
    this.disposables.add(
      model.onDidChange((change) => {
        allocations.invalidate(change);
        this.changed.fire();
      }),
    );
  }

  get pageKey(): string {
    return this.#selected;
  }

  build(): PageContent {
    const { model } = this.#services;
    // A single node has fewer columns, and only a new key sends them again.
    const contentKey = singleNodeOf(model) === undefined ? this.#selected : 'node';
    return withUnmonitoredClusters(model, this.#selected, {
      tab: capacityMessages.title(),
      title: capacityMessages.title(),
      subtitle: capacityMessages.subtitle(),
      state: '',
      choices: [clusterDropdown(model, this.#selected)],
      buttons: [],
      banners: headerBanners(model, this.#selected),
      summary: '',
      blocks: [
        liveTable('clusters', contentKey, this.#clusters),
        {
          id: 'legend',
          ...text([
            {
              muted: joinSentences(
                capacityMessages.memoryLegend(),
                contentKey === 'node' ? null : capacityMessages.headroomLegend(),
              ),
            },
          ]),
        },
        liveTable('storages', contentKey, this.#storages),
        liveTable('backupJobs', contentKey, this.#backupJobs),
        liveTable('disks', contentKey, this.#disks),
      ],
    });
  }

  setVisible(isVisible: boolean): void {
    this.#forecasts.setVisible(isVisible);
  }

  handle({ name, value }: PageInput): void {
    if (name !== 'cluster') return;
    this.#selected = value;
    this.changed.fire();
  }
}
