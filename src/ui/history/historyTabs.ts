import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { activityRows } from '../activity/activityRows.ts';
import { ChangeList } from '../activity/changeList.ts';
import { openAlarmsPage } from '../alarms/alarmsPage.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import { tabInput, text } from '../pages/blocks.ts';
import { clusterDropdown } from '../pages/clusterDropdown.ts';
import type { ContentBlock, PageServices } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { historyPageMessages as messages } from './historyPageMessages.ts';
import { RecentTasks } from './recentTasks.ts';

/** The tabs of the History page other than its first. Each exists only while it is selected. */

export interface HistoryTab extends Disposable {
  blocks(nowMs: number): readonly ContentBlock[];
  handle(input: PageInput): void | Promise<void>;
  setVisible(isVisible: boolean): void;
}

interface TabContext {
  readonly services: PageServices;
  readonly poller: ChangesPoller;
  /** The ID of the selected cluster, or `allClusters`. */
  readonly cluster: string;
  readonly onChange: () => void;
}

/** Creates each tab, by its name in the page's address. */
export const historyTabs: ReadonlyMap<string, (context: TabContext) => HistoryTab> = new Map([
  ['tasks', tasksTab],
  ['runs', runsTab],
  ['alarms', alarmsTab],
]);

/** Every node is asked for its tasks, so the tab shows one cluster at a time. */
function tasksTab({ services, cluster, onChange }: TabContext): HistoryTab {
  const { model } = services;
  const id = (model.clusterEntry(cluster) ?? model.clusters()[0])?.id ?? '';
  const tasks = new RecentTasks(services, id, onChange);
  return {
    blocks(nowMs) {
      const clusters = clusterDropdown(model, id);
      return tasks.blocks(nowMs, { ...clusters, options: clusters.options.slice(1) });
    },
    handle: (input) => tasks.handle(input),
    setVisible: (isVisible) => tasks.setVisible(isVisible),
    dispose: () => tasks.dispose(),
  };
}

function runsTab({ services, poller, onChange }: TabContext): HistoryTab {
  const runs = new ChangeList(activityRows, services, poller, onChange);
  const emptyText = () => (runs.isLoaded ? messages.noRuns() : commonMessages.checking());
  return {
    blocks: () => [{ id: 'allRuns', ...(runs.hasRows ? runs.build(messages.runsTab()) : text(emptyText())) }],
    handle: (input) => runs.handle(input),
    setVisible: (isVisible) => runs.setVisible(isVisible),
    dispose: () => runs.dispose(),
  };
}

function alarmsTab({ services, cluster, onChange }: TabContext): HistoryTab {
  const page = openAlarmsPage(cluster, services);
  void page.handle({ kind: 'input', name: tabInput, value: 'history' });
  const subscription = page.onDidChange(onChange);
  return {
    blocks: (nowMs) => page.build(nowMs).blocks,
    handle: (input) => page.handle(input),
    setVisible: (isVisible) => page.setVisible?.(isVisible),
    dispose() {
      subscription.dispose();
      page.dispose();
    },
  };
}
