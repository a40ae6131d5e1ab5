import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';

const ivBytes = 12;
const tagBytes = 16;

/**
 * Encrypts credentials that cannot be hashed, because the aggregator has to send them. The secret is never in the
 * store, so a copy or backup of the database gives no access.
 */
export class CredentialVault {
  readonly #key: Buffer;

  /** @param secret a long random value */
  constructor(secret: string, purpose: 'netbox plugin' | 'session' = 'netbox plugin') {
    this.#key = Buffer.from(hkdfSync('sha256', secret, '', `proxbox ${purpose} credentials`, 32));
  }

  /**
   * Encrypts a text.
   *
   * @param scope the scope that the text is bound to; decryption requires the same value
   */
  seal(text: string, scope: string): string {
    const iv = randomBytes(ivBytes);
    const cipher = createCipheriv('aes-256-gcm', this.#key, iv).setAAD(Buffer.from(scope));
    const encrypted = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
    return Buffer.concat([iv, cipher.getAuthTag(), encrypted]).toString('base64');
  }

  /** Decrypts a text. Returns `null` if it was encrypted with another key or for another scope. */
  open(sealed: string, scope: string): string | null {
    const bytes = Buffer.from(sealed, 'base64');
    try {
      const decipher = createDecipheriv('aes-256-gcm', this.#key, bytes.subarray(0, ivBytes), {
        authTagLength: tagBytes,
      })
        .setAAD(Buffer.from(scope))
        .setAuthTag(bytes.subarray(ivBytes, ivBytes + tagBytes));
      return Buffer.concat([decipher.update(bytes.subarray(ivBytes + tagBytes)), decipher.final()]).toString(
        'utf8',
      );
    } catch {
      return null;
    }
  }
}
