import { createHash, timingSafeEqual } from 'node:crypto';
import { deepEqual } from '../../base/deepEqual.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { ClusterLimit } from '../../contract/access/clusterLimit.ts';
import type { Access } from '../../contract/access/grants.ts';
import type { Permission } from '../../contract/intent/permissions.ts';

/** API key verification, and the keys from the configuration file. */

/** The identity behind an API key or a session. It never includes the secret. */
export interface KeyIdentity extends Access {
  /** Identifies the credential, which owns streams and consoles. */
  readonly id: string;
  readonly label: string | null;
  /** The person or service that uses the key. */
  readonly actor: string;
  /** Identifies a configured key across restarts, which can change its ID. */
  readonly fingerprint?: string;
  /** Set for a session. */
  readonly owner?: SessionOwner;
  /** Who created or last rotated the key, and therefore saw it. `null` for a configured key. */
  readonly issuedBy: string | null;
  /** Everyone who could have obtained this key: its issuer, the issuer of that person's key, and so on. */
  readonly issuers: readonly string[];
}

/** The key or person that started a session. Runs and the journal refer to the owner, so they outlive the session. */
export interface SessionOwner {
  readonly id: string;
  /** Returns the owner's current identity, or `null` if they no longer have access. */
  find(): Promise<KeyIdentity | null>;
}

/** Returns the ID of the key or person behind a credential. */
export function ownerIdOf({ id, owner }: KeyIdentity): string {
  return owner?.id ?? id;
}

/**
 * Whether a key belongs to the NetBox plugin, which gets some responses in its own format. Admin keys never count as
 * plugin keys.
 */
export function isPluginKey({ permissions }: Pick<KeyIdentity, 'permissions'>): boolean {
  return permissions.includes('netbox_plugin') && !permissions.includes('admin');
}

/** Verifies API keys from one source. */
export interface ApiKeyVerifier {
  /** False while no key exists. All protected requests are rejected then. */
  readonly isConfigured: boolean;
  /**
   * Returns the identity of a valid key, or `null`. Throws if the key cannot be checked.
   *
   * @param bypassCache also reject a key that another process has just revoked. Use it for writes.
   */
  verify(presented: string, bypassCache: boolean): Promise<KeyIdentity | null>;
  /** Like {@link verify}, for the digest of a key that was verified earlier. */
  findByDigest(digest: string, bypassCache: boolean): Promise<KeyIdentity | null>;
  /** Whether {@link verify} has rejected a key only because a restore of the store suspended it. */
  isSuspended?(presented: string): boolean;
  /** Fires with the ID of a key that became invalid, so that its streams can be closed. */
  readonly onDidRevoke: Event<string>;
}

export interface ConfiguredKey extends Partial<ClusterLimit> {
  readonly key: string;
  /** Default: derived from the key. */
  readonly fingerprint?: string;
  readonly label: string | null;
  readonly actor: string;
  readonly permissions: readonly Permission[];
}

/** The keys in the configuration file. Their IDs are `key-1`, `key-2` and so on, in the order of the file at startup. */
export interface ConfiguredKeys extends ApiKeyVerifier {
  readonly identities: readonly KeyIdentity[];
  /**
   * Replaces the keys after a reload. A key keeps its ID, so that its runs continue. A key that was removed, or whose
   * access has changed, is reported as revoked.
   */
  replace(keys: readonly ConfiguredKey[]): void;
}

/**
 * Creates a verifier for the keys in the configuration. They are random and at least 32 characters long, so a single
 * SHA-256 is as safe as a slow hash and does not cost 250ms per request. All digests are compared in constant time,
 * so timing reveals neither which key matched nor how closely.
 */
export function createConfiguredKeys(keys: readonly ConfiguredKey[]): ConfiguredKeys {
  let count = 0;
  let stored: { readonly identity: KeyIdentity; readonly digest: Buffer }[] = [];
  const revoked = new Emitter<string>();
  const replace = (next: readonly ConfiguredKey[]): void => {
    const before = stored;
    const unclaimed = new Set(before);
    stored = next.map(({ key, clusters = null, ...rest }) => {
      const digest = sha256(key);
      const known = [...unclaimed].find((candidate) => candidate.digest.equals(digest));
      if (known === undefined) count += 1;
      else unclaimed.delete(known);
      const id = known?.identity.id ?? `key-${count}`;
      const fingerprint = sha256(digest.toString('hex')).toString('hex').slice(0, 16);
      return { identity: { id, fingerprint, issuedBy: null, issuers: [], clusters, ...rest }, digest };
    });
    for (const { identity } of before)
      if (!stored.some((current) => hasSameAccess(current.identity, identity))) revoked.fire(identity.id);
  };
  replace(keys);
  return {
    get isConfigured() {
      return stored.length > 0;
    },
    get identities() {
      return stored.map(({ identity }) => identity);
    },
    async verify(presented) {
      const digest = sha256(presented);
      let match: KeyIdentity | null = null;
      for (const candidate of stored) {
        if (timingSafeEqual(candidate.digest, digest)) match ??= candidate.identity;
      }
      return match;
    },
    findByDigest: async (digest) =>
      stored.find((key) => key.digest.toString('hex') === digest)?.identity ?? null,
    replace,
    onDidRevoke: revoked.event,
  };
}

function hasSameAccess(a: KeyIdentity, b: KeyIdentity): boolean {
  return deepEqual({ ...a, label: null }, { ...b, label: null });
}

/** Combines two verifiers. The first one that recognizes a key wins. */
export function combineVerifiers(first: ApiKeyVerifier, second: ApiKeyVerifier): ApiKeyVerifier {
  return {
    get isConfigured() {
      return first.isConfigured || second.isConfigured;
    },
    async verify(presented, bypassCache) {
      return (await first.verify(presented, bypassCache)) ?? second.verify(presented, bypassCache);
    },
    async findByDigest(digest, bypassCache) {
      return (await first.findByDigest(digest, bypassCache)) ?? second.findByDigest(digest, bypassCache);
    },
    isSuspended: (presented) => [first, second].some((each) => each.isSuspended?.(presented)),
    onDidRevoke: (listener) => {
      const subscriptions = [first.onDidRevoke(listener), second.onDidRevoke(listener)];
      return { dispose: () => subscriptions.forEach((subscription) => void subscription.dispose()) };
    },
  };
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text, 'utf8').digest();
}
