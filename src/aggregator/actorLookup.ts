import type { Clock } from '../base/clock.ts';
import type { ActorLookup } from './changes/intentActor.ts';
import { type ConfiguredKey, configuredKeyId, type KeyIdentity } from './identity/apiKeys.ts';
import { issuerOf, issuersOf } from './identity/keyIssuers.ts';
import { isUsable, type KeyRepository } from './identity/keyRepository.ts';

/** Creates a lookup of actors by key ID, for runs that continue after the request that started them has ended. */
export function createActorLookup(
  configured: readonly ConfiguredKey[],
  keys: Pick<KeyRepository, 'list'>,
  clock: Clock,
): ActorLookup {
  const find = async (id: string): Promise<Omit<KeyIdentity, 'id'> | null> => {
    const configuredKey = configured.find((_key, index) => configuredKeyId(index) === id);
    if (configuredKey !== undefined) return { clusters: null, ...configuredKey, issuedBy: null, issuers: [] };
    const all = await keys.list();
    const stored = all.find((key) => key.id === id && isUsable(key, clock.now()));
    return stored === undefined
      ? null
      : { ...stored, issuedBy: issuerOf(stored), issuers: issuersOf(stored, all) };
  };
  const findActor: ActorLookup = async (keyId, actor) => {
    const key = await find(keyId);
    if (key?.actor !== actor) return null;
    return {
      actor,
      keyId,
      keyIssuer: key.issuedBy,
      keyIssuers: key.issuers,
      has: (permission) => key.permissions.some((granted) => granted === permission),
      refresh: () => findActor(keyId, actor),
    };
  };
  return findActor;
}
