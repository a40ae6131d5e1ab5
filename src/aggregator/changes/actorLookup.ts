import type { Clock } from '../../base/clock.ts';
import { hasPermission } from '../../contract/access/grants.ts';
import { canAccessCluster } from '../../contract/clusterLimit.ts';
import type { ConfiguredKeys, KeyIdentity } from '../identity/apiKeys.ts';
import type { IdentityProvider } from '../identity/identityProvider.ts';
import { issuerOf, traceIssuers } from '../identity/keyIssuers.ts';
import { isSameActor } from '../store/accounts/actorNames.ts';
import { isUsable, type KeyRepository } from '../store/accounts/keyRepository.ts';
import type { ActorLookup, PermissionCheck } from './intentActor.ts';

/** Creates a lookup of actors by the ID of a key or person, for runs that continue after the request that started them has ended. */
export function createActorLookup(
  configured: ConfiguredKeys,
  keys: Pick<KeyRepository, 'list'>,
  provider: IdentityProvider,
  clock: Clock,
): ActorLookup {
  const find = async (id: string): Promise<Omit<KeyIdentity, 'id'> | null> => {
    const configuredKey = configured.identities.find((key) => key.id === id);
    if (configuredKey !== undefined) return configuredKey;
    const all = await keys.list();
    const stored = all.find((key) => key.id === id && isUsable(key, clock.now()));
    return stored === undefined
      ? ((await provider.identities()).find((person) => person.id === id) ?? null)
      : { ...stored, issuedBy: issuerOf(stored), issuers: traceIssuers(stored, all) };
  };
  const findActor: ActorLookup = async (keyId, actor, cluster) => {
    const key = await find(keyId);
    if (key?.actor !== actor || !canAccessCluster(key, cluster)) return null;
    return {
      actor,
      keyId,
      keyIssuer: key.issuedBy,
      keyIssuers: key.issuers,
      has: (permission) => hasPermission(key, permission, cluster),
      refresh: () => findActor(keyId, actor, cluster),
    };
  };
  return findActor;
}

/** Creates the check of an actor's current permissions, across all of the actor's keys. */
export function createPermissionCheck(
  configured: ConfiguredKeys,
  keys: Pick<KeyRepository, 'list'>,
  provider: IdentityProvider,
  clock: Clock,
): PermissionCheck {
  return async (actor, permissions, cluster) => {
    const usable = (await keys.list()).filter((key) => isUsable(key, clock.now()));
    return [...configured.identities, ...usable, ...(await provider.identities())].some(
      (key) =>
        isSameActor(key.actor, actor) &&
        canAccessCluster(key, cluster) &&
        permissions.some((permission) => hasPermission(key, permission, cluster)),
    );
  };
}
