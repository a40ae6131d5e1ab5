import type { PageInput } from '../../contract/page.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import { leadingBanners } from '../banners/leadingBanners.ts';
import { BasePage } from '../pages/basePage.ts';
import { liveTable } from '../pages/blocks.ts';
import { clusterChoice } from '../pages/clusterChoice.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { ListedTable } from '../table/listedTable.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { capacityMessages } from './capacityMessages.ts';
import { clusterTable, storageTable } from './capacityTables.ts';
import { openStoragePage } from './storagePage.ts';

/** Opens the Capacity page for one cluster or for {@link allClusters}, or the storage page for a storage id. */
export function openCapacityPage(about: string, surroundings: PageSurroundings): ConsolePage | null {
  return about.startsWith('storage:')
    ? openStoragePage(about, surroundings)
    : new CapacityPage(about === '' ? allClusters : about, surroundings);
}

class CapacityPage extends BasePage implements ConsolePage {
  readonly #surroundings: PageSurroundings;
  readonly #clusters: ListedTable;
  readonly #storages: ListedTable;
  #selected: string;

  constructor(selected: string, surroundings: PageSurroundings) {
    super();
    const { model, clock } = surroundings;
    this.#surroundings = surroundings;
    this.#selected = selected;
    const entries = () => selectedClusters(model, this.#selected);
    this.#clusters = new ListedTable(() => clusterTable(model, entries(), clock.now()));
    this.#storages = new ListedTable(() => storageTable(model, entries(), this.#selected === allClusters));
    this.owned.add(model.onDidChange(() => this.changed.fire()));
  }

  get about(): string {
    return this.#selected;
  }

  build(): PageContent {
    const { model } = this.#surroundings;
    return {
      tab: capacityMessages.title(),
      title: capacityMessages.title(),
      subtitle: capacityMessages.subtitle(),
      state: '',
      choices: [clusterChoice(model, this.#selected)],
      buttons: [{ label: commonMessages.refresh(), action: { kind: 'refresh' } }],
      banners: leadingBanners(model, this.#selected),
      summary: '',
      blocks: [
        liveTable('clusters', this.#selected, this.#clusters),
        liveTable('storages', this.#selected, this.#storages),
      ],
    };
  }

  handle({ name, value }: PageInput): void {
    if (name !== 'cluster') return;
    this.#selected = value;
    this.changed.fire();
  }
}
