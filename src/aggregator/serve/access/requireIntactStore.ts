import type { FastifyRequest } from 'fastify';
import type { StoreHealth } from '../../store/storeHealth.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';

/** The routes that only hold a change back. */
const stoppingRoutes = /\/(?:cancel|pause|reject)$/;

/** Refuses a change while the store is damaged, even if the tables that it needs still accept writes. */
export function requireIntactStore({ method, routeOptions }: FastifyRequest, health: StoreHealth): void {
  if (health.isDamaged && method !== 'GET' && !stoppingRoutes.test(routeOptions.url ?? ''))
    throw ReplyError.rejection(503, 'store_unavailable', apiErrorMessages.changesNeedIntactStore());
}
