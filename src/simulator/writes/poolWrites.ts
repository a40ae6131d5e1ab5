import { flag, required, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import type { WriteContext, WriteRoute } from './writeContext.ts';

const rules = { poolid: required(text()) };

/** Routes that create and delete pools, and change their guests. */
export const poolWriteRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/pools',
    rules,
    privileges: [],
    handle(context) {
      const { pools } = context.view.cluster;
      const pool = requestedPool(context);
      if (pools.has(pool)) throw new PveError(500, `create pool failed: pool '${pool}' already exists\n`);
      const parent = /^(.*)\//.exec(pool)?.[1];
      if (parent !== undefined && !pools.has(parent))
        throw new PveError(500, `create pool failed: parent '${parent}' of pool '${pool}' does not exist\n`);
      pools.set(pool, '');
    },
  },
  {
    method: 'DELETE',
    template: '/pools',
    rules,
    privileges: [],
    handle(context) {
      const { pools, guests } = context.view.cluster;
      const pool = requestedPool(context);
      if ([...guests.values()].some((guest) => guest.pool === pool))
        throw new PveError(500, `delete pool failed: pool '${pool}' is not empty\n`);
      if (!pools.delete(pool)) throw new PveError(500, `delete pool failed: pool '${pool}' does not exist\n`);
    },
  },
  {
    method: 'PUT',
    template: '/pools',
    rules: { ...rules, vms: text(), 'allow-move': flag, delete: flag },
    privileges: [],
    handle: changeMembers,
  },
];

function requirePrivilege({ hasPrivilege }: WriteContext, path: string, privilege: string): void {
  if (!hasPrivilege(path, privilege))
    throw new PveError(403, `Permission check failed (${path}, ${privilege})\n`);
}

function requestedPool(context: WriteContext): string {
  const pool = String(context.params.poolid);
  requirePrivilege(context, `/pool/${pool}`, 'Pool.Allocate');
  return pool;
}

function changeMembers(context: WriteContext): undefined {
  const { params, view } = context;
  const pool = requestedPool(context);
  const failure = (reason: string): PveError => new PveError(500, `update pools failed: ${reason}\n`);
  if (!view.cluster.pools.has(pool)) throw failure(`pool '${pool}' does not exist`);
  const isRemoval = Number(params.delete) === 1;
  for (const guest of String(params.vms ?? '')
    .split(',')
    .flatMap((vmid) => view.cluster.guests.get(Number(vmid)) ?? [])) {
    requirePrivilege(context, `/vms/${guest.vmid}`, 'VM.Allocate');
    if (isRemoval !== (guest.pool === pool))
      throw failure(`VM ${guest.vmid} is ${isRemoval ? 'not' : 'already'} a pool member`);
    if (!isRemoval && guest.pool !== null) {
      if (Number(params['allow-move']) !== 1)
        throw failure(`VM ${guest.vmid} belongs already to pool '${guest.pool}' and 'allow-move' is not set`);
      requirePrivilege(context, `/pool/${guest.pool}`, 'Pool.Allocate');
    }
    guest.pool = isRemoval ? null : pool;
  }
  view.cluster.revision += 1;
}
