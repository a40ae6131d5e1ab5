import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { ApiKeyVerifier, KeyIdentity } from '../../identity/apiKeys.ts';
import { ReplyError } from '../replyError.ts';
import { clientGroup } from './clientGroup.ts';
import { Lockout } from './lockout.ts';
import { RateLimit } from './rateLimit.ts';

export interface AccessCheckOptions {
  readonly keys: ApiKeyVerifier;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly rateLimitPerMinute: number;
}

/**
 * Authenticates protected requests, and applies the rate limit and the lockout. Unlike proxbox-api, it never lets
 * other clients at the same address block a valid key. Each valid key has its own rate limit per address, and
 * requests without one share the address's limit. The error texts follow proxbox-api, and clients match on them.
 */
export class AccessCheck {
  readonly #keys: ApiKeyVerifier;
  readonly #logger: Logger;
  readonly #rateLimit: RateLimit;
  readonly #lockout: Lockout;

  constructor(options: AccessCheckOptions) {
    this.#keys = options.keys;
    this.#logger = options.logger;
    this.#rateLimit = new RateLimit(options.clock, options.rateLimitPerMinute);
    this.#lockout = new Lockout(options.clock);
  }

  setRateLimit(perMinute: number): void {
    this.#rateLimit.perMinute = perMinute;
  }

  /**
   * Returns the identity of the key, or throws a 401 or 429.
   *
   * @param address the client's address. IPv6 clients are grouped by their /64.
   * @param isWrite whether the request changes something, in which case revocation is checked in the store.
   */
  async check(address: string, presented: string | undefined, isWrite: boolean): Promise<KeyIdentity> {
    const client = clientGroup(address);
    const key = presented === undefined || presented === '' ? null : presented;
    const identity = key === null ? null : await this.#keys.verify(key, isWrite);
    const waitSeconds = this.#rateLimit.take(identity === null ? client : `${identity.id} ${client}`);
    if (waitSeconds !== null) {
      throw ReplyError.detail(429, `Rate limit exceeded. Try again in ${waitSeconds} s.`, {
        'retry-after': String(waitSeconds),
      });
    }
    if (identity !== null) {
      this.#lockout.recordSuccess(client);
      return identity;
    }
    const lockoutSeconds = this.#lockout.remainingLockoutSeconds(client);
    if (lockoutSeconds !== null) {
      throw ReplyError.detail(429, `Too many failed attempts. Try again in ${lockoutSeconds} s.`, {
        'retry-after': String(lockoutSeconds),
      });
    }
    if (!this.#keys.isConfigured) {
      throw ReplyError.detail(401, 'No API key configured. Add one to the configuration of the aggregator.');
    }
    const remaining = this.#lockout.recordFailure(client);
    if (remaining === 0)
      this.#logger.warn('locked out a client address after repeated invalid keys', { address, client });
    const reason = key === null ? 'API key required in header X-Proxbox-API-Key' : 'Invalid API key';
    throw ReplyError.detail(401, `${reason}. ${remaining} attempts remaining before this address is locked.`);
  }
}
