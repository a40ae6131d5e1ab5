import type { NetBoxPlan } from '../../../netbox/plan.ts';
import type { PluginEndpoint } from '../../../netbox/settings.ts';
import { compareWithNetBox, type SyncProgress } from '../../netbox/compareWithNetBox.ts';
import { confirmGone } from '../../netbox/goneGuests.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import type { RunFleet } from '../../netbox/netboxRun.ts';
import { UnreadChoices } from '../../netbox/pluginEndpoints.ts';
import type { GoneOfCluster } from './goneNotices.ts';
import { StagedPlan } from './stagedPlan.ts';
import type { JobScope, StageRequest } from './stageRequest.ts';
import { stageOf } from './stageScope.ts';

/** The difference of all that a job of the plugin is about. */
export interface ComparedJob {
  /** Without the clusters that could not be read, or whose endpoint NetBox does not show. */
  readonly scope: JobScope;
  readonly plan: NetBoxPlan;
  /** What of the plan the job writes. */
  readonly part: NetBoxPlan;
  /** By cluster. */
  readonly gone: ReadonlyMap<string, GoneOfCluster>;
  readonly endpoints: ReadonlyMap<string, PluginEndpoint>;
}

export interface JobComparison {
  readonly client: NetBoxClient;
  readonly request: StageRequest;
  readonly scope: JobScope;
  /** The clusters of the scope. */
  readonly fleet: RunFleet;
  readonly onProgress: (progress: SyncProgress) => void;
}

/** Writes nothing. Resolves with `null` for a token that may not see what the plugin's settings allow. */
export async function compareJob(options: JobComparison): Promise<ComparedJob | null> {
  const { client, request, scope, fleet, onProgress } = options;
  const comparison = await compareWithNetBox({
    client,
    // A request brings what may be written of its own cluster only.
    config: { ...request.netbox, readsPluginChoices: true },
    fleet,
    changed: null,
    adopts: () => false,
    onProgress,
  }).catch((error: unknown) => {
    if (error instanceof UnreadChoices) return null;
    throw error;
  });
  if (comparison === null) return null;
  const { plan, unread, endpoints } = comparison;
  const { stages } = scope;
  const clusters = scope.clusters.filter(
    (key) =>
      endpoints.get(key)?.id === request.registered.get(key) &&
      !unread.some(({ cluster }) => cluster === key),
  );
  const gone = await confirmGone(plan.gone, fleet.paths);
  const goneOf = (key: string): GoneOfCluster => ({
    gone: gone.filter(({ cluster }) => cluster === key),
    isSweepOn: endpoints.get(key)?.isSweepOn === true,
  });
  const part = new StagedPlan(plan).take((change) => {
    const stage = stageOf(change);
    const isOfJob = change.cluster === null ? clusters.length > 0 : clusters.includes(change.cluster);
    return isOfJob && stage !== null && stages.includes(stage);
  });
  return {
    scope: { clusters, stages },
    plan,
    part,
    endpoints,
    gone: new Map(clusters.map((key) => [key, goneOf(key)])),
  };
}
