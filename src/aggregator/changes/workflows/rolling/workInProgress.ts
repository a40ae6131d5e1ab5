import type { Store } from '../../../store/store.ts';
import { migrationTargetOf } from '../../execution/runs/runView.ts';
import type { WorkInProgress } from '../../facts/clusterAccess.ts';
import { currentStep, parseRunState, updatingNode } from './rollingState.ts';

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
  const state = update && parseRunState(update);
  const current = state?.pause === null ? currentStep(state) : null;
  return {
    updatingNode: state === undefined ? null : updatingNode(state),
    runningUpdate: state && current ? { actor: state.actor, node: current.node.name } : undefined,
    shuttingDownNodes: outages.flatMap(({ node }) => node ?? []),
    migrations: migrations.flatMap((item) =>
      item.vmid === null ? [] : { vmid: item.vmid, source: item.node, target: migrationTargetOf(item) },
    ),
  };
}
