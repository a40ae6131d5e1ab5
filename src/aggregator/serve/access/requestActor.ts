import type { FastifyRequest } from 'fastify';
import { toActor } from '../../changes/facts/actorLookup.ts';
import type { IntentActor } from '../../changes/facts/intentActor.ts';
import type { ApiKeyVerifier } from '../../identity/apiKeys.ts';
import type { StoreHealth } from '../../store/storeHealth.ts';
import { identityOf } from '../routes/identityRoutes.ts';
import { presentedKey } from './presentedKey.ts';
import { requireIntactStore } from './requireIntactStore.ts';

/** Returns the caller with their permissions in one cluster. `null` is for a change that may affect any cluster. */
export type ActorOf = (request: FastifyRequest, cluster: string | null) => IntentActor;

/** Creates an {@link ActorOf} that rejects changes while the store is damaged. */
export function createActorOf(keys: ApiKeyVerifier, storeHealth: StoreHealth): ActorOf {
  return (request, cluster) => {
    requireIntactStore(request, storeHealth);
    const identity = identityOf(request);
    const verifyKey = () => keys.verify(presentedKey(request.headers) ?? '', true);
    return toActor(identity, cluster, identity.owner?.find ?? verifyKey);
  };
}
