import * as z from 'zod';
import { WorldCommandError } from '../world/behavior.ts';
import { installUpdates, publishUpdates } from '../world/packages.ts';
import { type AdminRoute, post, runCommand } from './adminRoute.ts';

/** The admin route that simulates package and kernel updates on a node. */

const packageChangeSchema = z.strictObject({
  /** `pin` pins the running kernel. */
  action: z.enum(['offer', 'offerKernel', 'install', 'pin', 'unpin']),
});

/** The admin route that makes updates available on a node, installs them, or pins its kernel. */
export const packageAdminRoutes: readonly AdminRoute[] = [
  post('/clusters/{name}/nodes/{node}/packages', packageChangeSchema, (services, segments, { action }) =>
    runCommand(services, segments, () => {
      const { name = '', node = '' } = segments;
      const packages = services.world.clusters.get(name)?.world.nodes.get(node)?.packages;
      if (packages === undefined) throw new WorldCommandError(`'${name}' has no node '${node}'.`);
      if (action === 'install') installUpdates(packages);
      else if (action === 'pin' || action === 'unpin')
        packages.pinnedKernel = action === 'pin' ? packages.runningKernel : null;
      else publishUpdates(packages, { withKernel: action === 'offerKernel' });
    }),
  ),
];
