import type { Store } from '../../store/store.ts';
import type { WorkInProgress } from '../clusterAccess.ts';
import { migrationTargetOf } from '../runs/runView.ts';
import { parseRunState, updatingNode } from './rollingState.ts';

/** Reads a cluster's unfinished rolling update, reboots, shutdowns and migrations from the store. */
export async function readWorkInProgress(
  { runs, rolling }: Pick<Store, 'runs' | 'rolling'>,
  cluster: string,
): Promise<WorkInProgress> {
  const [[update], outages, migrations] = await Promise.all([
    rolling.list({ clusters: null, cluster, isActive: true, limit: 1 }),
    runs.listActiveOutages(cluster),
    runs.listActiveMigrations(cluster),
  ]);
  return {
    updatingNode: update === undefined ? null : updatingNode(parseRunState(update)),
    shuttingDownNodes: outages.flatMap(({ node }) => node ?? []),
    migrations: migrations.flatMap((item) =>
      item.vmid === null ? [] : { vmid: item.vmid, source: item.node, target: migrationTargetOf(item) },
    ),
  };
}
