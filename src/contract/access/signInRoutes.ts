import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';

/** The routes that start and end sessions. */

/** Must be `1` on every request with a session cookie. A page of another site cannot send it. */
export const sessionRequestHeader = 'x-proxbox-request';

/** The `reason` of the 401 for a missing or ended session. */
export const signInRequiredReason = 'sign_in_required';

/** Returns the public ID in a session token, or `null` for any other text, such as an API key. */
export function sessionIdOf(token: string): string | null {
  return /^pbx_([0-9a-f]{12})_session-[\w-]{43}$/.exec(token)?.[1] ?? null;
}

/** Small, because the routes are unauthenticated. */
const maxBodyBytes = 4 * 1024;

export const signInRoutes = {
  signInMethods: route({
    method: 'GET',
    path: '/auth/methods',
    isPublic: true,
    scope: 'none',
    summary: 'Reports whether single sign-on is available',
    params: noParams,
    query: noQuery,
    reply: z.object({
      oidc: z.object({ name: z.string().describe('The name of the identity provider.') }).nullable(),
    }),
  }),
  signInWithKey: route({
    method: 'POST',
    path: '/auth/session',
    isPublic: true,
    // The session has only the access that its key has at each later request.
    isReadOnly: true,
    scope: 'none',
    summary: 'Starts a browser session with an API key, and sets its cookie',
    params: noParams,
    query: noQuery,
    body: z.strictObject({ key: z.string().min(1).max(1_024) }),
    maxBodyBytes,
    statuses: [204],
    reply: z.unknown(),
  }),
  signOut: route({
    method: 'POST',
    path: '/auth/sign-out',
    isPublic: true,
    scope: 'none',
    summary: "Ends the caller's session, if there is one",
    params: noParams,
    query: noQuery,
    statuses: [204],
    reply: z.unknown(),
  }),
  startOidc: route({
    method: 'GET',
    path: '/auth/oidc/start',
    isPublic: true,
    scope: 'none',
    summary: 'Redirects the browser to the identity provider',
    params: noParams,
    query: z.strictObject({
      next: z.string().optional().describe('The page to open afterwards, relative to /ui/.'),
      challenge: z
        .string()
        .regex(/^[\w-]{43}$/)
        .optional()
        .describe('Signs in an editor instead of the browser: the SHA-256 of its verifier, in base64url.'),
    }),
    statuses: [303],
    reply: z.unknown(),
  }),
  finishOidc: route({
    method: 'GET',
    path: '/auth/oidc/callback',
    isPublic: true,
    scope: 'none',
    summary: 'Completes single sign-on, and redirects to the console or shows the code for an editor',
    params: noParams,
    query: z.looseObject({}),
    statuses: [200, 303],
    mediaTypes: ['text/html'],
    reply: z.unknown(),
  }),
  redeemSignInCode: route({
    method: 'POST',
    path: '/auth/oidc/token',
    isPublic: true,
    scope: 'none',
    summary: "Exchanges an editor's single-use code for a session token",
    params: noParams,
    query: noQuery,
    body: z.strictObject({ code: z.string().max(255), verifier: z.string().min(43).max(128) }),
    maxBodyBytes,
    reply: z.object({ token: z.string().describe('Sent in place of an API key.'), actor: z.string() }),
  }),
} as const;
