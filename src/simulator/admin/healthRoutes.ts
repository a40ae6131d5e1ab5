import * as z from 'zod';
import { WorldCommandError } from '../world/behavior.ts';
import type { SimCluster } from '../world/model.ts';
import type { AdminRoute, PathParameters } from './adminRoute.ts';
import { post, runCommand } from './adminRoute.ts';

const ratio = z.number().min(0).max(1);
const count = z.int().min(0);

const clusterSchema = z.strictObject({ isQdeviceHidden: z.boolean(), tokenExpirySeconds: count }).partial();
const nodeSchema = z
  .strictObject({
    clockOffsetSeconds: z.int(),
    stoppedServices: z.array(z.string()),
    isCorosyncLinkDown: z.boolean(),
    isManagementLinkDown: z.boolean(),
    diskFaults: z
      .strictObject({
        poolHealth: z.string(),
        smartHealth: z.string(),
        dataErrors: count,
        checksumErrors: count,
        systemDiskRatio: ratio,
      })
      .partial(),
  })
  .partial();
const guestSchema = z
  .strictObject({ filesystemRatio: ratio, isAgentStopped: z.boolean(), lock: z.string().nullable() })
  .partial();

function healthRoute(
  path: string,
  schema: z.ZodType<object>,
  find: (cluster: SimCluster, segments: PathParameters) => object | undefined,
): AdminRoute {
  return post(`/clusters/{name}${path}/health`, schema, (services, segments, faults) =>
    runCommand(services, segments, () => {
      const target = find(services.world.cluster(segments.name ?? '').world, segments);
      if (target === undefined)
        throw new WorldCommandError(
          `'${segments.name}' has no node or guest '${segments.node ?? segments.vmid}'.`,
        );
      Object.assign(target, faults);
    }),
  );
}

/** The admin routes that set the faults which the aggregator's background checks detect. */
export const healthAdminRoutes: readonly AdminRoute[] = [
  healthRoute('', clusterSchema, (cluster) => cluster),
  healthRoute('/nodes/{node}', nodeSchema, ({ nodes }, { node = '' }) => nodes.get(node)),
  healthRoute('/guests/{vmid}', guestSchema, ({ guests }, { vmid }) => guests.get(Number(vmid))),
];
