import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { SessionClient } from '../../../contract/access/accessRoutes.ts';
import {
  sessionIdOf,
  sessionRequestHeader,
  signInRequiredReason,
} from '../../../contract/access/signInRoutes.ts';
import type { ApiKeyVerifier, KeyIdentity } from '../../identity/apiKeys.ts';
import type { SessionVerifier } from '../../identity/sessionVerifier.ts';
import { apiKeyMessages } from '../../store/accounts/apiKeyMessages.ts';
import { ReplyError } from '../replyError.ts';
import { clientGroup } from './clientGroup.ts';
import { Lockout } from './lockout.ts';
import { presentedKey } from './presentedKey.ts';
import { RateLimit } from './rateLimit.ts';
import type { SessionCookies } from './sessionCookies.ts';
import { sessionMessages } from './sessionMessages.ts';

export interface AccessCheckOptions {
  readonly keys: ApiKeyVerifier;
  readonly verifier: Pick<SessionVerifier, 'verify'>;
  readonly cookies: Pick<SessionCookies, 'readSession'>;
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
  readonly #verifier: Pick<SessionVerifier, 'verify'>;
  readonly #cookies: Pick<SessionCookies, 'readSession'>;
  readonly #logger: Logger;
  readonly #rateLimit: RateLimit;
  readonly #lockout: Lockout;

  constructor(options: AccessCheckOptions) {
    this.#keys = options.keys;
    this.#verifier = options.verifier;
    this.#cookies = options.cookies;
    this.#logger = options.logger;
    this.#rateLimit = new RateLimit(options.clock, options.rateLimitPerMinute);
    this.#lockout = new Lockout(options.clock);
  }

  setRateLimit(perMinute: number): void {
    this.#rateLimit.perMinute = perMinute;
  }

  /** Returns the identity of a request's key or session, or throws its rejection. A key takes precedence over a cookie. */
  async check(request: FastifyRequest): Promise<KeyIdentity> {
    const key = presentedKey(request.headers, request.routeOptions.config.acceptsBearerToken);
    if (key)
      return sessionIdOf(key) === null
        ? this.checkKey(request, key)
        : this.#checkSession(request, key, 'editor');
    const token = this.#cookies.readSession(request);
    const isFromConsole = token !== undefined || request.headers[sessionRequestHeader] !== undefined;
    return isFromConsole ? this.#checkSession(request, token, 'browser') : this.checkKey(request, null);
  }

  /** Returns the identity of a key, or throws a 401 or 429. For a write, revocation is checked in the store. */
  async checkKey(request: FastifyRequest, key: string | null): Promise<KeyIdentity> {
    const address = addressOf(request);
    const client = clientGroup(address);
    const identity = key === null ? null : await this.#keys.verify(key, !isReadOnly(request));
    this.#count(request, identity);
    if (identity !== null) {
      this.#lockout.recordSuccess(client);
      return identity;
    }
    if (key !== null && this.#keys.isSuspended?.(key))
      throw ReplyError.detail(401, apiKeyMessages.suspended());
    const lockoutSeconds = this.#lockout.remainingLockoutSeconds(client);
    if (lockoutSeconds !== null) {
      throw ReplyError.detail(429, `Too many failed attempts. Try again in ${lockoutSeconds} s.`, {
        'retry-after': String(lockoutSeconds),
      });
    }
    if (!this.#keys.isConfigured) {
      throw ReplyError.detail(401, 'No API key configured. Add one to the configuration of the aggregator.');
    }
    const bearer = request.routeOptions.config.acceptsBearerToken === true ? ' or Authorization: Bearer' : '';
    const reason = key === null ? `API key required in header X-Proxbox-API-Key${bearer}` : 'Invalid API key';
    // Browsers and other clients look for files such as icons, which is no attempt to guess a key.
    if (key === null && request.is404) throw ReplyError.detail(401, `${reason}.`);
    const remaining = this.#lockout.recordFailure(client);
    if (remaining === 0)
      this.#logger.warn('locked out a client address after repeated invalid keys', { address, client });
    throw ReplyError.detail(401, `${reason}. ${remaining} attempts remaining before this address is locked.`);
  }

  /** An ended session is normal and a token cannot be guessed, so failures do not count toward the lockout. */
  async #checkSession(
    request: FastifyRequest,
    token: string | undefined,
    kind: SessionClient,
  ): Promise<KeyIdentity> {
    const verdict =
      token === undefined ? null : await this.#verifier.verify(token, kind, !isReadOnly(request));
    if (verdict === 'unconfirmed')
      throw ReplyError.rejection(503, 'session_unconfirmed', sessionMessages.unconfirmed());
    this.#count(request, verdict);
    if (verdict !== null) return verdict;
    throw ReplyError.rejection(
      401,
      signInRequiredReason,
      token === undefined ? sessionMessages.notSignedIn() : sessionMessages.ended(),
    );
  }

  #count(request: FastifyRequest, identity: KeyIdentity | null): void {
    if (identity !== null && request.routeOptions.config.isFilePart === true) return;
    const client = clientGroup(addressOf(request));
    const waitSeconds = this.#rateLimit.take(identity === null ? client : `${identity.id} ${client}`);
    if (waitSeconds === null) return;
    throw ReplyError.detail(429, `Rate limit exceeded. Try again in ${waitSeconds} s.`, {
      'retry-after': String(waitSeconds),
    });
  }
}

/** Whether a request cannot change anything. */
export function isReadOnly({ method, routeOptions }: FastifyRequest): boolean {
  return method === 'GET' || routeOptions.config.isReadOnly === true;
}

function addressOf(request: FastifyRequest): string {
  return request.socket.remoteAddress ?? 'unknown';
}
