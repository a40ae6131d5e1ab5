import * as z from 'zod';
import { WorldCommandError } from '../world/behavior.ts';
import type { SimCeph } from '../world/cephModel.ts';
import { type AdminRoute, post, runCommand } from './adminRoute.ts';

const cephChangeSchema = z.strictObject({
  stoppedOsds: z.array(z.int()).optional(),
  recoveringOsds: z.array(z.int()).optional(),
  stoppedMonitors: z.array(z.string()).optional(),
  areManagersStopped: z.boolean().optional(),
  size: z.int().min(1).max(10).optional(),
  minSize: z.int().min(1).max(10).optional(),
  flags: z.array(z.string().regex(/^[a-z-]+$/)).optional(),
  checks: z
    .array(
      z.strictObject({
        code: z.string().min(1),
        severity: z.enum(['HEALTH_WARN', 'HEALTH_ERR']),
        message: z.string(),
      }),
    )
    .optional(),
});

/** The admin route that changes a cluster's Ceph state. Omitted fields keep their values. */
export const cephAdminRoutes: readonly AdminRoute[] = [
  post('/clusters/{name}/ceph', cephChangeSchema, (services, segments, change) =>
    runCommand(services, segments, () => {
      const ceph = services.world.clusters.get(segments.name ?? '')?.world.ceph ?? null;
      if (ceph === null) throw new WorldCommandError(`'${segments.name}' has no Ceph.`);
      changeCeph(ceph, change);
    }),
  ),
];

function changeCeph(ceph: SimCeph, change: z.infer<typeof cephChangeSchema>): void {
  const { stoppedOsds, recoveringOsds, stoppedMonitors } = change;
  const missing = [
    ...[...(stoppedOsds ?? []), ...(recoveringOsds ?? [])].filter((id) => ceph.osds[id] === undefined),
    ...(stoppedMonitors ?? []).filter((name) => !ceph.monitors.includes(name)),
  ];
  if (missing.length > 0) throw new WorldCommandError(`There is no OSD or monitor '${missing[0]}'.`);
  for (const osd of ceph.osds) {
    osd.isStopped = stoppedOsds?.includes(osd.id) ?? osd.isStopped;
    osd.isRecovering = recoveringOsds?.includes(osd.id) ?? osd.isRecovering;
  }
  for (const pool of ceph.pools) {
    pool.size = change.size ?? pool.size;
    pool.minSize = Math.min(pool.size, change.minSize ?? pool.minSize);
  }
  ceph.stoppedMonitors = stoppedMonitors ?? ceph.stoppedMonitors;
  ceph.areManagersStopped = change.areManagersStopped ?? ceph.areManagersStopped;
  ceph.flags = change.flags ?? ceph.flags;
  ceph.checks = change.checks ?? ceph.checks;
}
