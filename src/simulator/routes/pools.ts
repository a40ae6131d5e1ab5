import { PveError } from '../pveError.ts';
import { type GuestRow, guestRow } from './clusterResources.ts';
import { get, type Route, type RouteContext, reply } from './route.ts';

/** Routes that list the resource pools and the members of a pool (`/pools`). */
export const poolRoutes: readonly Route[] = [
  get('/pools', null, (context) => {
    const requestedPool = context.query.get('poolid');
    if (requestedPool !== null) return reply([{ poolid: requestedPool, ...poolOf(context, requestedPool) }]);
    return reply(
      [...context.view.cluster.pools]
        .filter(([pool]) => context.hasPrivilege(`/pool/${pool}`, 'Pool.Audit'))
        .map(([poolid, comment]) => ({ poolid, ...(comment === '' ? {} : { comment }) })),
    );
  }),
  get('/pools/{poolid}', ['/pool/{poolid}', 'Pool.Audit'], (context) =>
    reply(poolOf(context, context.parameters.poolid ?? '')),
  ),
];

function poolOf(
  { view }: RouteContext,
  pool: string,
): { readonly comment?: string; readonly members: GuestRow[] } {
  const comment = view.cluster.pools.get(pool);
  if (comment === undefined) throw new PveError(500, `pool '${pool}' does not exist\n`);
  const members = [...view.cluster.guests.values()].filter((guest) => guest.pool === pool);
  return {
    ...(comment === '' ? {} : { comment }),
    members: members.map((guest) => guestRow(view, guest)),
  };
}
