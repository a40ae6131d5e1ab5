import { type AuditActor, KeyChangeError, type KeyRepository } from '../store/accounts/keyRepository.ts';
import { hasLink, type Person } from '../store/accounts/personRepository.ts';
import type { ConfiguredKeys } from './apiKeys.ts';
import type { IdentityProvider } from './identityProvider.ts';
import type { KeyRing } from './keyRing.ts';

/** Everything through which a person can have access. */
export interface PersonAccess {
  readonly provider: IdentityProvider;
  readonly store: { readonly keys: KeyRepository };
  readonly keyRing: KeyRing;
  readonly configuredKeys: ConfiguredKeys;
}

/** Revokes a person's sessions, permissions and linked keys. Returns the IDs of the linked keys that remain valid. */
export async function revokePerson(
  { provider, store, keyRing, configuredKeys }: PersonAccess,
  person: Person,
  by: AuditActor,
): Promise<string[]> {
  const isLinked = ({ actor }: { readonly actor: string }): boolean => hasLink(person, 'key', actor);
  await provider.people.revoke(person, by);
  const remaining = configuredKeys.identities.filter(isLinked).map(({ id }) => id);
  for (const key of await store.keys.list()) {
    if (key.revokedAtMs !== null || !isLinked(key)) continue;
    await store.keys.revoke(key.id, by, true).catch((error: unknown) => {
      if (!(error instanceof KeyChangeError)) throw error;
      if (error.code === 'last_active_api_key_required') remaining.push(key.id);
    });
  }
  await keyRing.refresh();
  return remaining;
}
