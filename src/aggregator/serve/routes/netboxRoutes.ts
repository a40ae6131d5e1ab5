import { type NetBoxState, netboxRoutes } from '../../../contract/netbox/netboxRoutes.ts';
import { authorize } from '../../identity/authorize.ts';
import { NetBoxRunError } from '../../netbox/netboxRun.ts';
import { NetBoxBusyError, type NetBoxSyncService } from '../../netbox/netboxSyncService.ts';
import { clusterOfId } from '../access/limitedFleet.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the routes that compare and sync Proxmox with NetBox. */

/** Returns the current NetBox sync service, or `null` if no NetBox is configured or registered. */
export type FindSyncService = () => Promise<NetBoxSyncService | null>;

/**
 * Registers the NetBox sync routes. They return 404 without a NetBox. Reads require `view`, and writes
 * `update_netbox`.
 */
export function registerNetBoxRoutes(
  registrar: RouteRegistrar,
  findSyncService: FindSyncService,
  lastPluginWriteMs: () => number | null,
): void {
  const stateOf = ({ state }: NetBoxSyncService): NetBoxState => ({
    ...state,
    lastPluginWriteMs: lastPluginWriteMs(),
  });
  const requireService = async (): Promise<NetBoxSyncService> => {
    const service = await findSyncService();
    if (service === null) throw ReplyError.detail(404, apiErrorMessages.netboxNotConfigured());
    return service;
  };

  registrar.route(netboxRoutes.netboxState, async () => stateOf(await requireService()));

  registrar.route(netboxRoutes.netboxDiff, async () => translateErrors((await requireService()).compare()));

  registrar.route(netboxRoutes.netboxObjects, async (_input, request) => {
    const objects = await translateErrors((await requireService()).objects());
    const identity = identityOf(request);
    return {
      objects: objects.filter(({ subject }) =>
        authorize(identity, 'view', { cluster: clusterOfId(subject) }),
      ),
    };
  });

  registrar.route(netboxRoutes.updateNetBox, async ({ body }, request, reply) => {
    const { adopt = [], subjects = null, sweep } = body;
    const service = await requireService();
    try {
      await service.update({
        adopt,
        subjects,
        sweep: sweep === undefined ? null : { code: sweep.code, shouldDelete: sweep.delete },
        startedBy: identityOf(request).actor,
      });
    } catch (error) {
      if (error instanceof NetBoxBusyError)
        throw ReplyError.rejection(409, 'netbox_busy', apiErrorMessages.netboxBusy());
      throw error;
    }
    reply.code(202);
    return stateOf(service);
  });
}

/** Reports a NetBox failure as 502, because it is not an error in the aggregator. */
async function translateErrors<T>(result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    if (error instanceof NetBoxRunError) throw ReplyError.application(502, error.message);
    throw error;
  }
}
