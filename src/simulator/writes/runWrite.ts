import type { Identity } from '../auth.ts';
import { checkParamsWithVmid, type Params } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import type { ReceivedFile } from '../receiveUpload.ts';
import type { RouteMatch } from '../routes/routeTable.ts';
import type { ClusterView } from '../world/clusterView.ts';
import { StorageError } from '../world/volumes.ts';
import type { LiveCluster } from '../world/world.ts';
import { requirePrivileges, type WriteContext, type WriteRoute } from './writeContext.ts';

/** Authorizes, validates and performs a write call to the simulated API. */

/** A write call as it was received. */
export interface WriteCall {
  readonly match: RouteMatch<WriteRoute>;
  /** The view of the node that handles the call. */
  readonly view: ClusterView;
  readonly live: LiveCluster;
  readonly identity: Identity;
  /** The form or query parameters, before validation. */
  readonly rawParams: Params;
  readonly file?: ReceivedFile | undefined;
}

/** Checks privileges, validates parameters and performs the write, in the API server's order. Returns `data`. */
export function runWrite({ match, view, live, identity, rawParams, file }: WriteCall): unknown {
  const { route, parameters } = match;
  live.writes.fire({
    method: route.method,
    template: route.template,
    pathParameters: parameters,
    params: rawParams,
  });
  const context: WriteContext = {
    view,
    parameters,
    query: new URLSearchParams(),
    random: live.random,
    grantedPaths: identity.grantedPaths,
    hasPrivilege: identity.hasPrivilege,
    live,
    user: identity.user,
    file,
    params: rawParams,
  };
  const rejection = live.workers.faults.take('refuse', '', ...affectedVmids(parameters, rawParams));
  if (rejection !== null)
    throw new PveError(rejection.status ?? 500, `${rejection.error ?? 'got timeout'}\n`);
  for (const check of route.privileges ?? []) requirePrivileges(context, check);
  const params = checkParamsWithVmid(parameters.vmid, rawParams, route.rulesFor?.(rawParams) ?? route.rules);
  if (params.skiplock === '1' && identity.user !== 'root@pam')
    throw parameterError({ skiplock: 'Only root may use this option.' });
  try {
    return route.handle({ ...context, params }) ?? null;
  } catch (error) {
    if (error instanceof StorageError) throw new PveError(500, `${error.message}\n`);
    throw error;
  } finally {
    // A write that fails late may still have changed something.
    live.world.revision += 1;
  }
}

/** Returns the guests that a call affects, including one that it creates. */
function affectedVmids({ vmid, sid }: Readonly<Record<string, string>>, rawParams: Params): number[] {
  return [vmid, (sid ?? rawParams.sid)?.replace(/^\w+:/, ''), rawParams.vmid, rawParams.newid]
    .filter((id) => id !== undefined)
    .map(Number);
}
