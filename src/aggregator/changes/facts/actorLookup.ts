import type { Clock } from '../../../base/clock.ts';
import { canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { type ConfiguredKeys, type KeyIdentity, ownerIdOf } from '../../identity/apiKeys.ts';
import { authorize } from '../../identity/authorize.ts';
import type { IdentityProvider } from '../../identity/identityProvider.ts';
import { issuerOf, traceIssuers } from '../../identity/keyIssuers.ts';
import { isSameActor } from '../../store/accounts/actorNames.ts';
import { isUsable, type KeyRepository } from '../../store/accounts/keyRepository.ts';
import type { ActorLookup, IntentActor, PermissionCheck } from './intentActor.ts';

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
    keyFingerprint: identity.fingerprint,
    keyIssuer: issuedBy,
    keyIssuers: issuers,
    has: (permission) => authorize(identity, permission, { cluster }),
    canView: (other) => canAccessCluster(identity, other),
    refresh: async () => {
      const current = await findOwner();
      const isValid = current?.id === keyId && current.actor === actor && canAccessCluster(current, cluster);
      return isValid ? toActor(current, cluster, findOwner) : null;
    },
  };
}

/** Creates a lookup of actors by the ID of a key or person, for runs that continue after the request that started them has ended. */
export function createActorLookup(
  configured: ConfiguredKeys,
  keys: Pick<KeyRepository, 'list'>,
  provider: IdentityProvider,
  clock: Clock,
): ActorLookup {
  const find = async (id: string): Promise<KeyIdentity | null> => {
    const configuredKey = configured.identities.find((key) => key.id === id);
    if (configuredKey !== undefined) return configuredKey;
    const all = await keys.list();
    const stored = all.find((key) => key.id === id && isUsable(key, clock.now()));
    return stored === undefined
      ? ((await provider.identities()).find((person) => person.id === id) ?? null)
      : { ...stored, issuedBy: issuerOf(stored), issuers: traceIssuers(stored, all) };
  };
  return async (keyId, actor, cluster) => {
    const key = await find(keyId);
    return key?.actor === actor && canAccessCluster(key, cluster)
      ? toActor(key, cluster, () => find(keyId))
      : null;
  };
}

/** Creates the check of an actor's current permissions, across all of the actor's keys. */
export function createPermissionCheck(
  configured: ConfiguredKeys,
  keys: Pick<KeyRepository, 'list'>,
  provider: IdentityProvider,
  clock: Clock,
): PermissionCheck {
  return async (actor, permissions, cluster, credential) => {
    const usedAtMs = credential?.usedAtMs ?? Number.POSITIVE_INFINITY;
    const usable = (await keys.list()).filter(
      (key) => isUsable(key, clock.now()) && (key.rotatedAtMs ?? 0) <= usedAtMs,
    );
    const candidates = [
      ...configured.identities.map((key) => ({ ...key, id: key.fingerprint })),
      ...usable,
      ...(await provider.identities()),
    ];
    return candidates.some(
      (key) =>
        (credential === undefined ? isSameActor(key.actor, actor) : key.id === credential.id) &&
        permissions.some((permission) => authorize(key, permission, { cluster })),
    );
  };
}
