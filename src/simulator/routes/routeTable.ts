import { accessRoutes } from './access.ts';
import { cephRoutes } from './ceph.ts';
import { certificateRoutes } from './certificates.ts';
import { clusterResourceRoutes } from './clusterResources.ts';
import { clusterStatusRoutes } from './clusterStatus.ts';
import { diskRoutes } from './disks.ts';
import { firewallRoutes } from './firewall.ts';
import { guestAgentRoutes } from './guestAgent.ts';
import { guestRoutes } from './guests.ts';
import { haConfigRoutes } from './haConfig.ts';
import { haStatusRoutes } from './haStatus.ts';
import { jobRoutes } from './jobs.ts';
import { journalRoutes } from './journal.ts';
import { mappingRoutes } from './mappings.ts';
import { migrationRoutes } from './migration.ts';
import { networkRoutes } from './network.ts';
import { nodeRoutes } from './nodes.ts';
import { packageRoutes } from './packages.ts';
import { poolDiskRoutes } from './poolDisks.ts';
import { poolRoutes } from './pools.ts';
import { replicationRoutes } from './replication.ts';
import type { Route } from './route.ts';
import { serviceRoutes } from './services.ts';
import { storageRoutes } from './storageContent.ts';
import { taskRoutes } from './tasks.ts';

/** All GET routes of the simulated Proxmox API. The other methods are in `writes/writeRoutes.ts`. */
const routes: readonly Route[] = [
  ...accessRoutes,
  ...clusterStatusRoutes,
  ...clusterResourceRoutes,
  ...haStatusRoutes,
  ...haConfigRoutes,
  ...nodeRoutes,
  ...cephRoutes,
  ...certificateRoutes,
  ...mappingRoutes,
  ...networkRoutes,
  ...serviceRoutes,
  ...packageRoutes,
  ...journalRoutes,
  ...jobRoutes,
  ...replicationRoutes,
  ...diskRoutes,
  ...poolDiskRoutes,
  ...poolRoutes,
  ...firewallRoutes,
  ...guestAgentRoutes,
  ...storageRoutes,
  ...guestRoutes,
  ...migrationRoutes,
  ...taskRoutes,
];

/** A route and the values of its path parameters. */
export interface RouteMatch<R> {
  readonly route: R;
  readonly parameters: Record<string, string>;
}

interface RouteSignature {
  readonly method: string;
  readonly template: string;
}

/** Routes indexed by method and segment count, for fast matching. */
export type PreparedRoutes<R> = ReadonlyMap<
  string,
  readonly { readonly route: R; readonly segments: readonly string[] }[]
>;

export function prepareRoutes<R extends RouteSignature>(list: readonly R[]): PreparedRoutes<R> {
  const buckets = new Map<string, { route: R; segments: string[] }[]>();
  for (const route of list) {
    const segments = route.template.split('/').slice(1);
    const key = `${route.method} ${segments.length}`;
    const bucket = buckets.get(key) ?? [];
    bucket.push({ route, segments });
    buckets.set(key, bucket);
  }
  return buckets;
}

const readRouteIndex = prepareRoutes(routes);

/** Finds the route for a method and a path below `/api2/json`. */
export function matchRoute(method: string, path: string): RouteMatch<Route> | null {
  return findRoute(readRouteIndex, method, path);
}

/** Finds the route for a method and a path among prepared ones. */
export function findRoute<R>(
  prepared: PreparedRoutes<R>,
  method: string,
  path: string,
): RouteMatch<R> | null {
  // Proxmox skips empty parts of a path.
  const parts = joinVolumeSegments(path.split('/').filter((part) => part !== ''));
  for (const { route, segments } of prepared.get(`${method} ${parts.length}`) ?? []) {
    const parameters = matchSegments(segments, parts);
    if (parameters !== null) return { route, parameters };
  }
  return null;
}

/** Joins the final segments into one volume ID, which can contain slashes: `…/content/nas:backup/vzdump-…`. */
function joinVolumeSegments(parts: string[]): string[] {
  const isVolume = parts[0] === 'nodes' && parts[2] === 'storage' && parts[4] === 'content';
  return isVolume && parts.length > 6 ? [...parts.slice(0, 5), parts.slice(5).join('/')] : parts;
}

function matchSegments(segments: readonly string[], parts: readonly string[]): Record<string, string> | null {
  const parameters: Record<string, string> = {};
  for (const [index, segment] of segments.entries()) {
    const part = parts[index] ?? '';
    if (!segment.startsWith('{')) {
      if (segment !== part) return null;
      continue;
    }
    try {
      parameters[segment.slice(1, -1)] = decodeURIComponent(part);
    } catch {
      return null;
    }
  }
  return parameters;
}
