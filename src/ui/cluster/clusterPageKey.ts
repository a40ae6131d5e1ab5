/** The key of the cluster page, which names a cluster and one of its tabs. */

export const clusterTabs = ['nodes', 'guests', 'ha', 'storage', 'backups', 'tasks'] as const;
export type ClusterTab = (typeof clusterTabs)[number];

export interface ClusterPageParams {
  readonly clusterId: string;
  readonly tab: ClusterTab;
}

/** Returns the tab with this name, or `undefined` if there is none. */
export function parseClusterTab(name: unknown): ClusterTab | undefined {
  return clusterTabs.find((tab) => tab === name);
}

/** Returns the page key. For the HA tab, it is the cluster ID, which earlier releases saved for the HA status page. */
export function clusterPageKey({ clusterId, tab }: ClusterPageParams): string {
  return tab === 'ha' ? clusterId : `${tab} ${clusterId}`;
}

/** Parses a page key. Returns `null` if it names no cluster. */
export function parseClusterPageKey(pageKey: string): ClusterPageParams | null {
  const [, name = 'ha', clusterId] = /^(?:(\w+) )?(cluster:.+)$/s.exec(pageKey) ?? [];
  return clusterId === undefined ? null : { clusterId, tab: parseClusterTab(name) ?? 'nodes' };
}
