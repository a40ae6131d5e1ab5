import { hash, randomBytes, timingSafeEqual } from 'node:crypto';

/** Generates and hashes API keys. */

const keyPattern = /^pbx_([0-9a-f]{12})_[\w-]{43}$/;

/** A new key and its public ID. */
export interface GeneratedKey {
  readonly id: string;
  /** Shown to the requester once, and never stored. */
  readonly key: string;
}

/** Generates the public ID of a key, a session or a person. */
export function generateId(): string {
  return randomBytes(6).toString('hex');
}

/** Generates a session token with 256 random bits. It starts like a key, so that it is redacted like one. */
export function generateSessionToken(id: string): string {
  return `pbx_${id}_session-${randomBytes(32).toString('base64url')}`;
}

/** Generates a key `pbx_<id>_<secret>` with 256 random bits. A rotated key keeps its ID. */
export function generateApiKey(id: string = generateId()): GeneratedKey {
  return { id, key: `pbx_${id}_${randomBytes(32).toString('base64url')}` };
}

/**
 * Returns the ID under which a key is stored: its middle part, or the start of its digest if the client chose the key
 * at registration.
 */
export function keyIdOf(presented: string): string {
  return keyPattern.exec(presented)?.[1] ?? sha256(presented).toString('hex', 0, 6);
}

/**
 * Returns the digest that is stored in place of a key. Keys are long and random, so a single SHA-256 cannot be
 * reversed. A slow hash would add 250ms per request without any benefit.
 */
export function hashKey(key: string): string {
  return sha256(key).toString('hex');
}

/** Compares in constant time. */
export function matchesDigest(presented: string, digest: string): boolean {
  const stored = Buffer.from(digest, 'hex');
  const actual = sha256(presented);
  return stored.length === actual.length && timingSafeEqual(stored, actual);
}

function sha256(text: string): Buffer {
  return hash('sha256', text, 'buffer');
}
