import type { FastifyRequest } from 'fastify';
import { hasPermission } from '../../../contract/access/grants.ts';
import { canAccessCluster } from '../../../contract/clusterLimit.ts';
import type { IntentActor } from '../../changes/intentActor.ts';
import { type KeyIdentity, ownerIdOf } from '../../identity/apiKeys.ts';

/** Returns the caller with their permissions in one cluster. `null` is for a change that may affect any cluster. */
export type ActorOf = (request: FastifyRequest, cluster: string | null) => IntentActor;

/**
 * Builds the actor from the key or session alone. Nothing else in a request affects it.
 *
 * @param findOwner returns the current identity of the key or person.
 */
export function toActor(
  identity: KeyIdentity,
  cluster: string | null,
  findOwner: () => Promise<KeyIdentity | null>,
): IntentActor {
  const { actor, issuedBy, issuers } = identity;
  const keyId = ownerIdOf(identity);
  return {
    actor,
    keyId,
    keyIssuer: issuedBy,
    keyIssuers: issuers,
    has: (permission) => canAccessCluster(identity, cluster) && hasPermission(identity, permission, cluster),
    refresh: async () => {
      const current = await findOwner();
      const isValid = current?.id === keyId && current.actor === actor && canAccessCluster(current, cluster);
      return isValid ? toActor(current, cluster, findOwner) : null;
    },
  };
}
