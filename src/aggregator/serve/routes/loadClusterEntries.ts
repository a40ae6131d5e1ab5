import type { FastifyRequest } from 'fastify';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import { authorize } from '../../identity/authorize.ts';
import { unknownCluster } from '../replyError.ts';
import { identityOf } from './identityRoutes.ts';

/** Returns the cluster with this key, or all clusters that the caller may view, after refreshing their data. */
export async function loadClusterEntries(
  alarms: AlarmEngine,
  request: FastifyRequest,
  key: string | undefined,
): Promise<ClusterEntry[]> {
  await alarms.ensureCurrent(key);
  const entries = alarms
    .entries()
    .filter(
      ({ record }) =>
        (key ?? record.key) === record.key && authorize(identityOf(request), 'view', { cluster: record.key }),
    );
  if (key !== undefined && entries.length === 0) throw unknownCluster();
  return entries;
}
