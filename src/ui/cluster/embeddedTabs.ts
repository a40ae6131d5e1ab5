import { GuestTable } from '../guestTable/guestTable.ts';
import type { PageServices } from '../pages/pageController.ts';
import { RecentTasks } from '../tasks/recentTasks.ts';
import type { ClusterTabView } from './clusterTabView.ts';

/** The Guests and Tasks tabs of the cluster page, which embed the shared guest table and task list. */

/** Creates the Guests tab. */
export function guestsTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  return embed(new GuestTable(services, { clusterId }, onChange));
}

/** Creates the Tasks tab. */
export function tasksTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  return embed(new RecentTasks(services, clusterId, onChange));
}

function embed(part: GuestTable | RecentTasks): ClusterTabView {
  return {
    blocks: ({ nowMs }) => part.blocks(nowMs),
    handle: (input) => (part.handles(input) ? part.handle(input) : undefined),
    refresh: () => part.refresh(),
    setVisible: (isVisible) => part.setVisible(isVisible),
    dispose: () => part.dispose(),
  };
}
