import { hash } from 'node:crypto';
import type { CookieSerializeOptions } from '@fastify/cookie';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { sessionRequestHeader } from '../../../contract/access/signInRoutes.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';
import { sessionMessages } from './sessionMessages.ts';

/** `sign-in` holds a sign-in that is in progress at the identity provider. */
type CookieKind = 'session' | 'sign-in';

/** Reads and writes the aggregator's cookies. */
export class SessionCookies {
  readonly #publicUrl: () => string | null;

  constructor(publicUrl: () => string | null) {
    this.#publicUrl = publicUrl;
  }

  /** Returns the session token of a request. Throws a 403 if a page of another origin could have sent it. */
  readSession(request: FastifyRequest): string | undefined {
    const token = request.cookies[this.#name('session', request)];
    if (token === undefined || request.headers[sessionRequestHeader] === '1') return token;
    // A WebSocket cannot have custom headers, but always has an origin.
    if (request.headers.upgrade?.toLowerCase() !== 'websocket')
      throw ReplyError.rejection(403, 'request_header_missing', sessionMessages.headerRequired());
    if (!this.#isOwnOrigin(request)) throw ReplyError.detail(403, apiErrorMessages.crossOrigin());
    return token;
  }

  /** Returns a cookie without checking which site sent the request. */
  readSignIn(request: FastifyRequest): string | undefined {
    return request.cookies[this.#name('sign-in', request)];
  }

  set(kind: CookieKind, reply: FastifyReply, value: string, maxAgeSeconds: number): void {
    reply.setCookie(this.#name(kind, reply.request), value, {
      ...this.#attributes(kind, reply.request),
      maxAge: Math.ceil(maxAgeSeconds),
    });
  }

  clear(kind: CookieKind, reply: FastifyReply): void {
    reply.clearCookie(this.#name(kind, reply.request), this.#attributes(kind, reply.request));
  }

  /**
   * Stricter than the check of all requests, which compares the origin with the Host header. A proxy may remove the
   * port from that header, and browsers send cookies to every port.
   */
  #isOwnOrigin({ headers: { origin } }: FastifyRequest): boolean {
    const publicUrl = this.#publicUrl();
    if (origin === undefined || !URL.canParse(origin)) return false;
    const expected = new URL(publicUrl ?? origin);
    return origin === expected.origin || new URL(origin).hostname !== expected.hostname;
  }

  /** The prefix keeps other hosts of the domain from setting the cookie. The suffix separates aggregators on one host. */
  #name(kind: CookieKind, request: FastifyRequest): string {
    const suffix = hash('sha256', this.#publicUrl() ?? request.host).slice(0, 8);
    return `${this.#isHttps(request) ? '__Host-' : ''}proxbox-${kind}-${suffix}`;
  }

  #attributes(kind: CookieKind, request: FastifyRequest): CookieSerializeOptions {
    return {
      path: '/',
      httpOnly: true,
      secure: this.#isHttps(request) || request.headers.origin?.startsWith('https:') === true,
      // The provider's redirect is a request from another site.
      sameSite: kind === 'session' ? 'strict' : 'lax',
    };
  }

  #isHttps(request: FastifyRequest): boolean {
    return request.protocol === 'https' || /^https:/i.test(this.#publicUrl() ?? '');
  }
}
