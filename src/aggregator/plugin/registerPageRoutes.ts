import { randomUUID } from 'node:crypto';
import type { FastifyRequest } from 'fastify';
import type { GuestKind } from '../../contract/intent/guestPayload.ts';
import { anyGuest } from '../../contract/intent/guestPayload.ts';
import { pluginPageRoutes, pluginTagRoutes } from '../../contract/plugin/pluginPageRoutes.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { parseTags } from '../changes/execution/guestCalls/tags.ts';
import { toWireRun } from '../changes/execution/runs/runView.ts';
import { ChangeRejectedError } from '../changes/facts/changeRejectedError.ts';
import { ClusterProbe } from '../changes/facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../changes/facts/clusterAccess.ts';
import type { IntentService } from '../changes/workflows/intentService.ts';
import type { ActorOf } from '../serve/access/requestActor.ts';
import { ReplyError } from '../serve/replyError.ts';
import type { RouteRegistrar } from '../serve/routeRegistrar.ts';
import { translateErrors } from '../serve/routes/changeRequests.ts';
import { type Payload, withoutUnset } from './changes/pluginPayload.ts';
import type { Plugin } from './plugin.ts';
import { pluginBackendMessages } from './pluginBackendMessages.ts';
import { readContainerTemplates, readVmTemplates } from './readTemplates.ts';

interface PageRoutesOptions {
  readonly plugin: Plugin;
  readonly intent: IntentService;
  readonly actorOf: ActorOf;
}

/** The plugin gives up after 30 seconds. */
const tagWaitMs = 20_000;

/** Registers the routes of the NetBox plugin's _Backend Logs_ and _Templates_ pages, and of its tag API. */
export function registerPageRoutes(registrar: RouteRegistrar, options: PageRoutesOptions): void {
  const { plugin, intent } = options;
  const readEndpoint = async <T>(id: number, read: (api: ClusterApi) => Promise<T>): Promise<T> => {
    const cluster = intent.clusterOf((await plugin.endpoints.clustersById()).get(id) ?? '');
    if (cluster === null) throw ReplyError.detail(404, pluginBackendMessages.endpointNotFound({ id }));
    try {
      return await read(cluster.api);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      plugin.log.add('WARNING', 'proxmox', 'could not read the templates', { cluster: cluster.key, error });
      throw ReplyError.application(
        502,
        pluginBackendMessages.noResponse({ clusters: cluster.key }),
        error.message,
      );
    }
  };

  registrar.route(pluginPageRoutes.backendLogs, ({ query }) => plugin.log.list(query));
  registrar.route(pluginPageRoutes.vmTemplates, async ({ query }) => {
    const results = (await readEndpoint(query.endpoint_id, readVmTemplates)).filter(
      (template) =>
        query.cloud_init_only === 'false' ||
        template.cloud_init_drives.length > 0 ||
        template.cicustom !== null,
    );
    return { count: results.length, results };
  });
  registrar.route(pluginPageRoutes.containerTemplates, ({ query }) =>
    readEndpoint(query.endpoint_id, readContainerTemplates),
  );
  for (const kind of ['qemu', 'lxc'] as const) {
    registrar.route(
      pluginTagRoutes[kind].replace,
      translateErrors(async ({ params, query, body }, request) =>
        updateTags(options, request, { ...params, ...query, kind }, { tags: body.tags }),
      ),
    );
    registrar.route(
      pluginTagRoutes[kind].edit,
      translateErrors(async ({ params, query, body }, request) =>
        updateTags(
          options,
          request,
          { ...params, ...query, kind },
          { add_tags: body.add, remove_tags: body.remove },
        ),
      ),
    );
  }
}

/** Changes tags as an ordinary update, so its permission, write switches and journal apply. */
async function updateTags(
  { plugin, intent, actorOf }: PageRoutesOptions,
  request: FastifyRequest,
  {
    endpoint_id: endpointId,
    kind,
    vmid,
  }: { readonly endpoint_id: number; readonly kind: GuestKind; readonly vmid: number },
  fields: Payload,
) {
  const cluster = await plugin.changes.clusterOfOperation(endpointId, vmid);
  const runUuid = randomUUID();
  const started = await intent.apply.start(cluster, actorOf(request, cluster.key), {
    runUuid,
    diffs: [{ op: 'update', kind, payload: withoutUnset({ ...fields, vmid, identity: anyGuest }) }],
    planHash: null,
  });
  await intent.runs.waitUntilSettled(runUuid, tagWaitMs);
  const run = toWireRun((await intent.store.runs.find(runUuid)) ?? started);
  const [result] = run.results;
  const unconfirmed = pluginBackendMessages.tagsUnconfirmed({ run: runUuid });
  if (run.state === 'running') throw new ChangeRejectedError(502, 'not_confirmed', unconfirmed);
  if ((run.overall !== 'succeeded' && run.overall !== 'no_op') || result?.node == null)
    throw new ChangeRejectedError(409, result?.reason ?? 'not_confirmed', result?.message ?? unconfirmed);
  const { values } = await new ClusterProbe(cluster.api).guestConfig(result.node, kind, vmid);
  return { vmid, vm_type: kind, node: result.node, tags_after: parseTags(values.tags ?? '') };
}
