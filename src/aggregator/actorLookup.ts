import type { Clock } from '../base/clock.ts';
import { canAccessCluster } from '../contract/clusterLimit.ts';
import { isSameActor } from './actorNames.ts';
import type { ActorLookup, PermissionCheck } from './changes/intentActor.ts';
import type { ConfiguredKeys, KeyIdentity } from './identity/apiKeys.ts';
import { issuerOf, traceIssuers } from './identity/keyIssuers.ts';
import { isUsable, type KeyRepository } from './identity/keyRepository.ts';

/** Creates a lookup of actors by key ID, for runs that continue after the request that started them has ended. */
export function createActorLookup(
  configured: ConfiguredKeys,
  keys: Pick<KeyRepository, 'list'>,
  clock: Clock,
): ActorLookup {
  const find = async (id: string): Promise<Omit<KeyIdentity, 'id'> | null> => {
    const configuredKey = configured.identities.find((key) => key.id === id);
    if (configuredKey !== undefined) return configuredKey;
    const all = await keys.list();
    const stored = all.find((key) => key.id === id && isUsable(key, clock.now()));
    return stored === undefined
      ? null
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
      has: (permission) => key.permissions.some((granted) => granted === permission),
      refresh: () => findActor(keyId, actor, cluster),
    };
  };
  return findActor;
}

/** Creates the check of an actor's current permissions, across all of the actor's keys. */
export function createPermissionCheck(
  configured: ConfiguredKeys,
  keys: Pick<KeyRepository, 'list'>,
  clock: Clock,
): PermissionCheck {
  return async (actor, permissions, cluster) => {
    const usable = (await keys.list()).filter((key) => isUsable(key, clock.now()));
    return [...configured.identities, ...usable].some(
      (key) =>
        isSameActor(key.actor, actor) &&
        canAccessCluster(key, cluster) &&
        key.permissions.some((permission) => permissions.includes(permission)),
    );
  };
}
