import type { OverwriteFlags } from '../../../contract/config/netboxConfig.ts';
import { overwriteParameters, type StageQuery } from '../../../contract/plugin/stageRoutes.ts';
import { disabledSyncModes } from '../../../netbox/syncModes.ts';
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
): Promise<
  Pick<StageRequest, 'cluster' | 'netboxIdsByCluster' | 'netbox' | 'branch' | 'disabledModes' | 'jobId'>[]
> {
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
    disabledModes: disabledSyncModes(query),
    jobId: query.run_id || null,
    netbox: {
      ...netbox,
      // The request already contains the overwrite flags and sync modes.
      readsSyncOptions: false,
      parsesMetadata: query.parse_description_metadata === 'true',
      overwrite: mergeOverwriteFlags(netbox.overwrite, query),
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

/** Returns the request's overwrite flags, with the configured ones as defaults. */
function mergeOverwriteFlags(configured: OverwriteFlags, query: StageQuery): OverwriteFlags {
  const provided = Object.keys(overwriteParameters.shape).flatMap((name) => {
    const value = query[name as keyof StageQuery];
    return value === undefined ? [] : [[name.replace('overwrite_', ''), value === 'true']];
  });
  return { ...configured, ...Object.fromEntries(provided) };
}
