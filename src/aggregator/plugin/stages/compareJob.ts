import type { NetBoxPlan } from '../../../netbox/reconcile/plan.ts';
import type { PluginEndpoint } from '../../../netbox/settings.ts';
import { compareWithNetBox, type SyncProgress } from '../../netbox/compareWithNetBox.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import type { SyncFleetAccess } from '../../netbox/netboxRun.ts';
import { confirmOrphans } from '../../netbox/orphanConfirmation.ts';
import { SyncOptionsUnreadableError } from '../../netbox/pluginSettings/pluginEndpoints.ts';
import { type ClusterOrphans, marksOrphans } from './orphanTracker.ts';
import { StagedPlan } from './stagedPlan.ts';
import type { JobScope, StageRequest } from './stageRequest.ts';
import { stageOf } from './stageScope.ts';

/** Compares Proxmox with NetBox for all clusters and stages of the NetBox plugin's sync job. */

/** The differences between Proxmox and NetBox for all clusters and stages of a plugin job. */
export interface JobComparisonResult {
  /** Excludes clusters that could not be read, or whose endpoint is not visible in NetBox. */
  readonly scope: JobScope;
  readonly plan: NetBoxPlan;
  /** The part of the plan that the job writes. */
  readonly planToWrite: NetBoxPlan;
  /** The orphaned VMs by cluster. */
  readonly orphans: ReadonlyMap<string, ClusterOrphans>;
  readonly endpoints: ReadonlyMap<string, PluginEndpoint>;
}

export interface CompareJobOptions {
  readonly client: NetBoxClient;
  readonly request: StageRequest;
  readonly scope: JobScope;
  /** The clusters of the scope. */
  readonly fleet: SyncFleetAccess;
  readonly onProgress: (progress: SyncProgress) => void;
}

/** Compares a job's scope without writing. Resolves with `null` if the token cannot view the plugin's settings. */
export async function compareJob(options: CompareJobOptions): Promise<JobComparisonResult | null> {
  const { client, request, scope, fleet, onProgress } = options;
  const comparison = await compareWithNetBox({
    client,
    // The request for one stage has the overwrite flags and sync modes of only one cluster.
    config: {
      ...request.netbox,
      followsPlugin: true,
      requested: request.scope === undefined ? undefined : request.netbox.requested,
    },
    fleet,
    changed: null,
    shouldAdopt: () => false,
    onProgress,
  }).catch((error: unknown) => {
    if (error instanceof SyncOptionsUnreadableError) return null;
    throw error;
  });
  if (comparison === null) return null;
  const { plan, unavailableClusters, endpoints } = comparison;
  const { stages } = scope;
  const clusters = scope.clusters.filter(
    (key) =>
      endpoints.get(key)?.id === request.netboxIdsByCluster.get(key) &&
      !unavailableClusters.some(({ cluster }) => cluster === key),
  );
  const orphans = await confirmOrphans(plan.orphans, fleet.apiClients);
  const orphansOf = (key: string): ClusterOrphans => ({
    orphans: orphans.filter(({ cluster }) => cluster === key),
    marksOrphans: marksOrphans(endpoints.get(key)),
  });
  const planToWrite = new StagedPlan(plan).take((change) => {
    const stage = stageOf(change);
    const belongsToJob = change.cluster === null ? clusters.length > 0 : clusters.includes(change.cluster);
    return belongsToJob && stage !== null && stages.includes(stage);
  });
  return {
    scope: { clusters, stages },
    plan,
    planToWrite,
    endpoints,
    orphans: new Map(clusters.map((key) => [key, orphansOf(key)])),
  };
}
