import { linkedPages } from '../contract/alarms/notificationRoutes.ts';
import { allClusters } from '../domain/fleet/clusterNames.ts';
import { parseClusterPageKey } from '../ui/cluster/clusterPageKey.ts';
import { failuresFilter, historyPageKey, toPageKey } from '../ui/history/historyFilter.ts';
import { type PageType, pageTypes } from '../ui/host/pageTypes.ts';
import { parseRollingPageKey, runPageKey } from '../ui/rolling/rollingPageKey.ts';
import { connectionId } from './connection/connect.ts';

/** Converts between pages and their URLs, which have the form `/ui/NAME?id=ID&tab=TAB`. */

export interface PageAddress {
  readonly type: PageType;
  readonly pageKey: string;
  /** The selected tab, unless it is the first or part of the key. */
  readonly tab?: string | undefined;
}

/** By default, the ID is the page's key. */
interface PageRoute {
  readonly name: string;
  readonly defaultKey?: string;
  readonly toKey?: (id: string) => string;
  readonly toId?: (pageKey: string) => string;
}

function withPrefix(name: string, prefix: string): PageRoute {
  return { name, toKey: (id) => prefix + id, toId: (pageKey) => pageKey.slice(prefix.length) };
}

const routes: Readonly<Record<PageType, PageRoute>> = {
  'proxbox.overview': { name: '' },
  'proxbox.alarms': { name: linkedPages.alarms },
  'proxbox.alarm': withPrefix(linkedPages.alarm, `${connectionId}/`),
  'proxbox.haStatus': { name: 'cluster' },
  'proxbox.node': withPrefix('node', `node:${connectionId}.`),
  'proxbox.guest': withPrefix('guest', `guest:${connectionId}.`),
  'proxbox.guests': { name: 'guests' },
  'proxbox.backups': { name: 'backups' },
  'proxbox.dataLoss': { name: 'data-loss' },
  'proxbox.capacity': { name: 'capacity' },
  'proxbox.updates': { name: 'updates' },
  'proxbox.timeline': { name: 'history', defaultKey: historyPageKey(null, null) },
  'proxbox.whatIf': { name: 'what-if' },
  'proxbox.plan': { name: 'plan' },
  'proxbox.approvalList': { name: 'approvals' },
  'proxbox.deletion': withPrefix(linkedPages.request, `${connectionId}/`),
  'proxbox.access': { name: 'access', defaultKey: connectionId },
  'proxbox.difference': { name: 'netbox', defaultKey: connectionId },
  'proxbox.rollingUpdate': {
    name: linkedPages.rollingUpdate,
    toKey: (id) => (id.startsWith('{') ? id : runPageKey({ connectionId, runUuid: id })),
    toId(pageKey) {
      const address = parseRollingPageKey(pageKey);
      return address !== null && 'runUuid' in address ? address.runUuid : pageKey;
    },
  },
};

/** The addresses of the pages that History replaced, with the key that each has without an ID. */
const formerHistoryKeys = new Map([
  ['timeline', historyPageKey(null, null)],
  [linkedPages.activity, historyPageKey(null, null)],
  ['failed-tasks', toPageKey(failuresFilter(allClusters))],
]);

const maxIdLength = 2_000;

/** Returns the page that a URL names, or `null`. */
export function parseAddress({ pathname, searchParams }: URL): PageAddress | null {
  const type = pageTypes.find((candidate) => routes[candidate].name === pathname.split('/').at(-1));
  const id = searchParams.get('id');
  const formerKey = formerHistoryKeys.get(pathname.split('/').at(-1) ?? '');
  if (formerKey !== undefined)
    return { type: 'proxbox.timeline', pageKey: id?.slice(0, maxIdLength) ?? formerKey };
  if (type === undefined || (id?.length ?? 0) > maxIdLength) return null;
  const { toKey = String, defaultKey = '' } = routes[type];
  return { type, pageKey: id === null ? defaultKey : toKey(id), tab: searchParams.get('tab')?.slice(0, 40) };
}

/** Returns the URL of a page, relative to any other page. */
export function formatAddress({ type, pageKey, tab }: PageAddress): string {
  const { name, toId = String, defaultKey = '' } = routes[type];
  const id = encodeURIComponent(toId(pageKey)).replace(/%2F|%3A|%2C/g, decodeURIComponent);
  const query = [
    pageKey !== defaultKey && `id=${id}`,
    tab !== undefined && `tab=${encodeURIComponent(tab)}`,
  ].filter(Boolean);
  return query.length === 0 ? `./${name}` : `./${name}?${query.join('&')}`;
}

/** Returns the address of a page that is opened without parameters. */
export function defaultAddress(type: PageType): PageAddress {
  return { type, pageKey: routes[type].defaultKey ?? '' };
}

/** Returns the ID of the cluster whose page has this address. */
export function clusterIdAt(address: PageAddress | null): string | undefined {
  return address?.type === 'proxbox.haStatus' ? parseClusterPageKey(address.pageKey)?.clusterId : undefined;
}
