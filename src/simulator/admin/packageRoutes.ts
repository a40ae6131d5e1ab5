import * as z from 'zod';
import { WorldCommandError } from '../world/behavior.ts';
import { installQemu } from '../world/machineVersions.ts';
import { installUpdates, publishUpdates } from '../world/packages.ts';
import { type AdminRoute, post, runCommand } from './adminRoute.ts';

/** The admin routes that simulate package and kernel updates on a node. */

const packageChangeSchema = z.strictObject({
  /** `pin` pins the running kernel. */
  action: z.enum(['offer', 'offerKernel', 'install', 'pin', 'unpin']),
});

/** The admin routes that offer and install updates on a node, pin its kernel, or set its QEMU version. */
export const packageAdminRoutes: readonly AdminRoute[] = [
  post('/clusters/{name}/nodes/{node}/packages', packageChangeSchema, (services, segments, { action }) =>
    runCommand(services, segments, (_behavior, nowMs) => {
      const { name = '', node = '' } = segments;
      const packages = services.world.clusters.get(name)?.world.nodes.get(node)?.packages;
      if (packages === undefined) throw new WorldCommandError(`'${name}' has no node '${node}'.`);
      if (action === 'install') installUpdates(packages, nowMs);
      else if (action === 'pin' || action === 'unpin')
        packages.pinnedKernel = action === 'pin' ? packages.runningKernel : null;
      else publishUpdates(packages, { withKernel: action === 'offerKernel' });
    }),
  ),
  post(
    '/clusters/{name}/nodes/{node}/qemu',
    z.strictObject({ version: z.string().regex(/^\d\d?\.\d\.\d$/) }),
    (services, segments, { version }) =>
      runCommand(services, segments, () => {
        const { name = '', node = '' } = segments;
        const cluster = services.world.clusters.get(name)?.world;
        if (!cluster?.nodes.has(node)) throw new WorldCommandError(`'${name}' has no node '${node}'.`);
        installQemu(cluster, node, version);
      }),
  ),
];
