import type { StageQuery } from '../../../contract/plugin/stageRoutes.ts';
import { toSyncOptions } from '../../netbox/pluginSettings/syncOptions.ts';
import { ReplyError } from '../../serve/replyError.ts';
import type { Plugin } from '../plugin.ts';
import { netboxIdOf } from '../pluginEndpoints.ts';
import { RegistrationError } from '../registrationError.ts';
import type { StageRequest } from './stageRequest.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/**
 * Returns the clusters that a plugin request selects, each with its NetBox settings.
 *
 * @throws ReplyError if there are none, or NetBox is not registered
 */
export async function resolveStageTargets(
  plugin: Plugin,
  query: StageQuery,
): Promise<Pick<StageRequest, 'cluster' | 'netboxIdsByCluster' | 'netbox' | 'branch' | 'jobId'>[]> {
  const netbox = await plugin.netbox.resolve().catch((error: unknown) => {
    throw error instanceof RegistrationError ? ReplyError.application(422, error.message) : error;
  });
  const endpoints = await plugin.endpoints.list();
  const clusters = await plugin.endpoints.clustersById();
  const selected = new Set(
    [...(parseIds(query.proxmox_endpoint_ids) ?? clusters.keys())].flatMap((id) => clusters.get(id) ?? []),
  );
  if (selected.size === 0) throw ReplyError.application(422, syncStageMessages.noEndpoint());
  const netboxIdsByCluster = new Map<string, number | null>();
  const sites = { ...netbox.sites };
  for (const { id, fields } of endpoints) {
    const cluster = clusters.get(id);
    if (cluster === undefined) continue;
    // If a cluster has several endpoints, their settings may conflict, so store `null` instead of picking one.
    netboxIdsByCluster.set(cluster, netboxIdsByCluster.has(cluster) ? null : netboxIdOf(String(fields.name)));
    if (typeof fields.site_slug === 'string' && fields.site_slug !== '') sites[cluster] = fields.site_slug;
  }
  return [...selected].map((cluster) => ({
    cluster,
    netboxIdsByCluster,
    branch: query.netbox_branch_schema_id || null,
    jobId: query.run_id || null,
    netbox: {
      ...netbox,
      // The plugin's jobs send every flag and mode, so they also work if the settings cannot be read.
      followsPlugin: false,
      parsesMetadata: query.parse_description_metadata === 'true',
      requested: toSyncOptions((name) => query[name as keyof StageQuery]),
      sites,
    },
  }));
}

/** Parses comma-separated IDs. Returns `null`, meaning all, if there are none. */
export function parseIds(text: string | undefined): ReadonlySet<number> | null {
  if (text === undefined || text.trim() === '') return null;
  const ids = text.split(',').map((part) => part.trim());
  if (ids.some((id) => !/^\d{1,15}$/.test(id)))
    throw ReplyError.application(422, syncStageMessages.invalidIds());
  return new Set(ids.map(Number));
}
