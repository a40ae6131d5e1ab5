import * as z from 'zod';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../../netbox/netboxClient.ts';
import type { JobScope, StageRequest } from './stageRequest.ts';
import { stageOrder } from './stageScope.ts';

/** Looks up which clusters and stages the NetBox plugin's running sync job covers. */

/** Returns the scope of a _Full Update_: all registered clusters and all stages. */
export function fullUpdateScope({ netboxIdsByCluster }: Pick<StageRequest, 'netboxIdsByCluster'>): JobScope {
  return {
    clusters: [...netboxIdsByCluster].flatMap(([key, id]) => (id === null ? [] : key)),
    stages: stageOrder,
  };
}

/** A job of the plugin in `/core/jobs/`. An empty list of endpoints means all. */
const jobSchema = z.object({
  status: z.object({ value: z.literal('running') }),
  data: z.object({ proxbox_sync: z.object({ params: z.unknown() }) }),
});
const parametersSchema = z.object({
  sync_types: z.array(z.string()),
  proxmox_endpoint_ids: z.array(z.coerce.number()),
  netbox_vm_ids: z.array(z.unknown()).default([]),
  batch_object_ids: z.array(z.unknown()).default([]),
});

/**
 * Searches NetBox's job list for the job that sent this request, and returns its clusters and stages. The request does
 * not identify its job, so with several candidates the result is their intersection.
 *
 * @returns `null` if the scope cannot be determined, or the token cannot view jobs
 */
export async function readRunningJob(
  client: NetBoxClient,
  { cluster, stage, netboxIdsByCluster }: Pick<StageRequest, 'cluster' | 'stage' | 'netboxIdsByCluster'>,
): Promise<JobScope | null> {
  const scopes: JobScope[] = [];
  for (const row of await listRunningJobs(client)) {
    const job = jobSchema.safeParse(row).data;
    if (job === undefined) continue;
    const parameters = parametersSchema.safeParse(job.data.proxbox_sync.params).data;
    if (parameters === undefined) return null;
    const { sync_types: types, proxmox_endpoint_ids: endpoints } = parameters;
    const clusters = [...netboxIdsByCluster].flatMap(([key, id]) =>
      id !== null && (endpoints.length === 0 || endpoints.includes(id)) ? key : [],
    );
    const isForSingleObjects = parameters.netbox_vm_ids.length + parameters.batch_object_ids.length > 0;
    if (!isForSingleObjects && clusters.includes(cluster))
      scopes.push({
        clusters,
        stages: stageOrder.filter((name) => types.includes('all') || types.includes(name)),
      });
  }
  const [first] = scopes;
  if (first === undefined) return null;
  const clusters = first.clusters.filter((key) => scopes.every((scope) => scope.clusters.includes(key)));
  const stages = first.stages.filter((name) => scopes.every((scope) => scope.stages.includes(name)));
  return stages.includes(stage) ? { clusters, stages } : null;
}

async function listRunningJobs(client: NetBoxClient): Promise<unknown[]> {
  try {
    return await client.list('/core/jobs/', [
      ['status', 'running'],
      ['fields', 'id,status,data'],
    ]);
  } catch (error) {
    // A proxy in front of NetBox may block the route with its own error page.
    const isRejected = error instanceof HttpFailure && error.httpStatus !== null;
    if (error instanceof NetBoxRejectionError || isRejected) return [];
    throw error;
  }
}
