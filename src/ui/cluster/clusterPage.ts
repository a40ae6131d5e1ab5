import { toDisposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { connectingContent } from '../banners/connectingContent.ts';
import { GuestTable } from '../guestTable/guestTable.ts';
import { HaTab } from '../haStatus/haTab.ts';
import { RecentTasks } from '../history/recentTasks.ts';
import { BasePage } from '../pages/basePage.ts';
import { tabInput, text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { backupsTab } from './backupsTab.ts';
import { clusterHeader, headerCommands, missingClusterHeader } from './clusterHeader.ts';
import {
  type ClusterPageParams,
  type ClusterTab,
  clusterPageKey,
  parseClusterPageKey,
  parseClusterTab,
} from './clusterPageKey.ts';
import { clusterPageMessages } from './clusterPageMessages.ts';
import type { ClusterTabView } from './clusterTabView.ts';
import { nodesTab } from './nodesTab.ts';
import { storageTab } from './storageTab.ts';

/** The cluster page, which hosts the tabs of one cluster. */

type CreateTab = (services: PageServices, clusterId: string, onChange: () => void) => ClusterTabView;

const tabFactories: Readonly<Record<ClusterTab, CreateTab>> = {
  nodes: nodesTab,
  guests: guestsTab,
  ha: ({ model }, clusterId, onChange) => new HaTab(model, clusterId, onChange),
  storage: storageTab,
  backups: backupsTab,
  tasks: tasksTab,
};

/**
 * Opens the cluster page. If the key has no cluster ID, as for the all-clusters page that earlier releases saved, the
 * Overview opens instead.
 */
export function openClusterPage(pageKey: string, services: PageServices): PageController | null {
  const params = parseClusterPageKey(pageKey);
  if (params !== null) return new ClusterPage(params, services);
  void services.run('proxbox.showOverview');
  return null;
}

/** Only one instance is open at a time, and the user switches clusters within it. */
class ClusterPage extends BasePage implements PageController {
  readonly #services: PageServices;
  /** The tabs that have been shown for the current cluster. They are cached to preserve their filters. */
  readonly #tabs = new Map<ClusterTab, ClusterTabView>();
  #params: ClusterPageParams;
  #isVisible = true;

  constructor(params: ClusterPageParams, services: PageServices) {
    super();
    this.#params = params;
    this.#services = services;
    this.disposables.add(
      services.model.onDidChange((change) => {
        // A hidden page is rebuilt in full when it becomes visible again.
        if (!this.#isVisible) return;
        this.#tabs.get(this.#params.tab)?.invalidate?.(change);
        this.changed.fire();
      }),
    );
    this.disposables.add(toDisposable(() => this.#closeTabs()));
  }

  get pageKey(): string {
    return clusterPageKey(this.#params);
  }

  navigateTo(pageKey: string): void {
    const params = parseClusterPageKey(pageKey);
    if (params === null) return;
    if (params.clusterId !== this.#params.clusterId) this.#closeTabs();
    this.#params = params;
    this.#updateVisibility();
    this.changed.fire();
  }

  build(nowMs: number): PageContent {
    const { model } = this.#services;
    if (model.cluster(this.#params.clusterId)?.onlyMyGuests)
      this.#params = { ...this.#params, tab: 'guests' };
    const { clusterId, tab } = this.#params;
    const entry = model.clusterEntry(clusterId);
    const context = model.context(clusterId, nowMs);
    if (entry === undefined || context === undefined)
      return {
        ...missingClusterHeader(model, clusterId),
        blocks: [{ id: 'missing', ...text(clusterPageMessages.notLoaded()) }],
        ...connectingContent(model, clusterId, nowMs),
      };
    const view = { entry, context, nowMs };
    return {
      ...clusterHeader(model, view, tab),
      blocks: this.#openTab().blocks(view),
    };
  }

  handle(input: PageInput): void | Promise<void> {
    const { name, value } = input;
    const { clusterId, tab } = this.#params;
    const command = headerCommands.get(name);
    if (command !== undefined) return this.#services.run(command, clusterId);
    if (name === tabInput) this.navigateTo(clusterPageKey({ clusterId, tab: parseClusterTab(value) ?? tab }));
    else if (name === 'cluster') this.navigateTo(clusterPageKey({ clusterId: value, tab }));
    else return this.#tabs.get(tab)?.handle?.(input);
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#updateVisibility();
  }

  /** Returns the selected tab, and creates it on first use. */
  #openTab(): ClusterTabView {
    const { clusterId, tab } = this.#params;
    const existingTab = this.#tabs.get(tab);
    if (existingTab !== undefined) return existingTab;
    // Ignore changes that a tab reports during its construction. They would re-enter `build`.
    let isReady = false;
    const view = tabFactories[tab](this.#services, clusterId, () => {
      if (isReady) this.changed.fire();
    });
    this.#tabs.set(tab, view);
    view.setVisible?.(this.#isVisible);
    isReady = true;
    return view;
  }

  #updateVisibility(): void {
    for (const [tab, view] of this.#tabs) view.setVisible?.(this.#isVisible && tab === this.#params.tab);
  }

  #closeTabs(): void {
    for (const view of this.#tabs.values()) view.dispose?.();
    this.#tabs.clear();
  }
}

/** Creates the Guests tab. */
function guestsTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  return embed(new GuestTable(services, { clusterId }, onChange));
}

/** Creates the History tab, which lists the tasks. */
function tasksTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  return embed(new RecentTasks(services, clusterId, onChange));
}

function embed(part: GuestTable | RecentTasks): ClusterTabView {
  return {
    blocks: ({ nowMs }) => part.blocks(nowMs),
    handle: (input) => (part.handles(input) ? part.handle(input) : undefined),
    setVisible: (isVisible) => part.setVisible(isVisible),
    dispose: () => part.dispose(),
  };
}
