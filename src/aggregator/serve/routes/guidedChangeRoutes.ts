import type { FastifyRequest } from 'fastify';
import { guidedChangeRoutes } from '../../../contract/intent/guidedChanges.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { ClusterProbe } from '../../changes/facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../changes/facts/clusterAccess.ts';
import { clusterUnreadable } from '../../changes/facts/clusterUnreadable.ts';
import { exportDocument } from '../../changes/workflows/documents/exportDocument.ts';
import { listCreationSources } from '../../changes/workflows/documents/forms/creationSources.ts';
import {
  checkToken,
  readGuestSettings,
  readNodeResources,
  readTemplateCatalog,
} from '../../changes/workflows/documents/forms/guidedQueries.ts';
import { suggestPlacement } from '../../changes/workflows/documents/forms/suggestPlacement.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { authorize } from '../../identity/authorize.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { resolveCluster, toReplyError } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the read-only routes for the wizards that create and edit guests. */
export function registerGuidedChangeRoutes(registrar: RouteRegistrar, intent: IntentService): void {
  const readCluster = async <T>(
    cluster: string,
    request: FastifyRequest,
    read: (api: ClusterApi) => Promise<T>,
  ): Promise<T> => {
    try {
      return await read(resolveCluster(intent, { cluster }, request).api);
    } catch (error) {
      if (error instanceof ChangeRejectedError) throw toReplyError(error);
      if (!(error instanceof HttpFailure)) throw error;
      throw toReplyError(clusterUnreadable(cluster, error));
    }
  };

  registrar.route(guidedChangeRoutes.creationSources, ({ params, query }, request) =>
    readCluster(params.cluster, request, (api) => listCreationSources(new ClusterProbe(api), query.kind)),
  );
  registrar.route(guidedChangeRoutes.suggestPlacement, ({ params, body }, request) =>
    readCluster(params.cluster, request, async (api) =>
      suggestPlacement(api, body, await intent.previewSources(params.cluster).readSnapshot(new Set())),
    ),
  );
  registrar.route(guidedChangeRoutes.nodeResources, ({ params }, request) =>
    readCluster(params.cluster, request, (api) => readNodeResources(new ClusterProbe(api), params.node)),
  );
  registrar.route(guidedChangeRoutes.templateCatalog, ({ params }, request) =>
    readCluster(params.cluster, request, (api) => readTemplateCatalog(api, params.node)),
  );
  registrar.route(guidedChangeRoutes.tokenCheck, ({ params }, request) =>
    readCluster(params.cluster, request, () => checkToken(resolveCluster(intent, params, request))),
  );
  registrar.route(guidedChangeRoutes.exportDocument, ({ params, query }, request) =>
    readCluster(params.cluster, request, async (api) => ({
      text: await exportDocument(api, params.cluster, {
        pool: query.pool,
        isComplete: query.complete === 'true',
        hasBaseline: query.baseline === 'true',
        vmids: query.vmids?.split(',').map(Number),
      }),
    })),
  );
  registrar.route(guidedChangeRoutes.guestSettings, ({ params }, request) =>
    readCluster(params.cluster, request, async (api) => {
      const settings = await readGuestSettings(api, params.vmid);
      const mayEdit = authorize(identityOf(request), 'intent_update_vm', { cluster: params.cluster });
      return mayEdit ? settings : { ...settings, ssh_keys: undefined };
    }),
  );
}
