import * as z from 'zod';
import { attachBackups, moveConfiguration, reinstall } from '../world/disasters.ts';
import { type AdminRoute, emptyBody, post, requireCluster, runCommand } from './adminRoute.ts';

/** The admin routes that prepare a recovery. */
export const disasterAdminRoutes: readonly AdminRoute[] = [
  post(
    '/clusters/{name}/attach-backups',
    z.strictObject({ from: z.string(), storage: z.string() }),
    (services, segments, { from, storage }) =>
      runCommand(services, segments, () => {
        requireCluster(services, from);
        attachBackups(
          services.world.cluster(segments.name ?? '').world,
          services.world.cluster(from).world,
          storage,
        );
      }),
  ),
  post(
    '/clusters/{name}/move-configuration',
    z.strictObject({ vmid: z.number(), node: z.string() }),
    (services, segments, { vmid, node }) =>
      runCommand(services, segments, () =>
        moveConfiguration(services.world.cluster(segments.name ?? '').world, vmid, node),
      ),
  ),
  post('/clusters/{name}/reinstall', emptyBody, (services, segments) =>
    runCommand(services, segments, (_, nowMs) =>
      reinstall(services.world.cluster(segments.name ?? '').world, nowMs),
    ),
  ),
];
