import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import { type NodeSubject, nodes } from '../nodeSubject.ts';
import type { Operation } from '../operation.ts';

/** Creates a pool unless it exists. */
export const ensurePool: Operation<NodeSubject, { readonly pool: string }> = {
  subjectKind: nodes,
  taskTypes: [],
  isIdempotent: true,
  sharedList: 'pools',
  blocker: () => null,
  successMessage: guestStepMessages.poolExists,
  noOpMessage: guestStepMessages.poolExists,
  isInDesiredState: async (_node, { pool }, api, sent) =>
    sent?.isConfirmed === true || (await pveApi.pools.read(api)).rows.includes(pool),
  call: (_node, { pool }) => ({ path: '/pools', params: { poolid: pool } }),
};
