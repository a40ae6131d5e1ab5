import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientRows, openEnum } from '../schemas/lenient.ts';
import { grantSchema } from './accessSchemas.ts';
import { clusterAccessRoute } from './clusterAccess.ts';

/** The routes for sessions, people and missing rights. */

const sessionClients = ['browser', 'editor'] as const;
export type SessionClient = (typeof sessionClients)[number];

const sessionSchema = lazyObject(() => ({
  id: z.string(),
  actor: z.string(),
  client: openEnum(sessionClients),
  keyId: z.string().nullable().describe('The key that signed in, or null for single sign-on.'),
  grants: lenientRows(grantSchema),
  createdAtMs: z.number(),
  lastUsedAtMs: z.number().describe('Accurate to about a minute.'),
  expiresAtMs: z.number().describe('When the session will end unless it is used again.'),
}));
export type SessionSummary = z.infer<typeof sessionSchema>;

export const personLinkSchema = lazyStrictObject(() => ({
  type: z.enum(['key', 'netbox']),
  name: z
    .string()
    .trim()
    .regex(/^[^()\p{C}]{1,150}$/u)
    .describe("The actor name of the person's keys, or their user name in NetBox."),
}));
export type PersonLink = z.infer<typeof personLinkSchema>;

const keyReferenceSchema = z.object({ id: z.string(), actor: z.string() });
export type KeyReference = z.infer<typeof keyReferenceSchema>;

const personSchema = lazyObject(() => ({
  id: z.string(),
  actor: z.string().describe('The name in runs, requests and the journal. It is unique and never changes.'),
  issuer: z.string(),
  subject: z.string(),
  grants: lenientRows(grantSchema),
  links: lenientRows(z.object(personLinkSchema.shape)),
  personalKeys: lenientRows(keyReferenceSchema).describe(
    'The stored keys that are linked to the person or have their user name. Revoking the person revokes them.',
  ),
  otherKeys: lenientRows(keyReferenceSchema).describe(
    'The keys that the person may know, but that revoking the person leaves valid.',
  ),
  approvals: lenientRows(z.number()).describe(
    'The IDs of the requests that the person has approved and that have not been executed.',
  ),
  confirmedAtMs: z.number().describe('When the identity provider last confirmed the account.'),
}));
export type PersonSummary = z.infer<typeof personSchema>;

const revocationSchema = lazyObject(() => ({
  revokedKeys: lenientRows(z.string()).describe('The IDs of the keys that were revoked.'),
  remainingKeys: lenientRows(z.string()).describe(
    'The IDs of the keys that the person may know and that are still valid: those that they issued, those whose name another person shares, those in the configuration file, and the last admin key.',
  ),
  withdrawnApprovals: lenientRows(z.number()).describe('The IDs of the requests that returned to pending.'),
  openRequests: lenientRows(z.number()).describe(
    'The IDs of the other open requests that the person, or a key that they may know, created or approved.',
  ),
}));
export type Revocation = z.infer<typeof revocationSchema>;

const idParams = z.strictObject({ id: z.string().regex(/^[0-9a-f]{12}$/) });

export const accessRoutes = {
  clusterAccess: clusterAccessRoute,
  sessions: route({
    method: 'GET',
    path: '/auth/sessions',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the active sessions, newest first',
    params: noParams,
    query: noQuery,
    permission: 'admin',
    reply: z.object({ sessions: lenientRows(sessionSchema) }),
  }),
  revokeSession: route({
    method: 'DELETE',
    path: '/auth/sessions/{id}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Ends a session, with its streams and consoles',
    params: idParams,
    query: noQuery,
    permission: 'admin',
    statuses: [204],
    reply: z.unknown(),
  }),
  people: route({
    method: 'GET',
    path: '/auth/people',
    isPublic: false,
    scope: 'fleet',
    summary: 'Lists the people who have used single sign-on',
    params: noParams,
    query: noQuery,
    permission: 'admin',
    reply: z.object({
      people: lenientRows(personSchema),
      unownedApproverKeys: lenientRows(keyReferenceSchema).describe(
        'The keys that can approve but belong to no person. Empty without single sign-on, and with `approvals.peopleOnly`.',
      ),
    }),
  }),
  linkPerson: route({
    method: 'POST',
    path: '/auth/people/{id}/links',
    isPublic: false,
    scope: 'fleet',
    summary: 'Links keys or a NetBox user to a person, for the two-person rule',
    params: idParams,
    query: noQuery,
    permission: 'admin',
    body: personLinkSchema,
    statuses: [204],
    reply: z.unknown(),
  }),
  revokePerson: route({
    method: 'POST',
    path: '/auth/people/{id}/revoke',
    isPublic: false,
    scope: 'fleet',
    summary:
      "Ends a person's sessions, revokes their keys, withdraws their approvals, and stops their runs before the next step",
    params: idParams,
    query: noQuery,
    permission: 'admin',
    reply: revocationSchema,
  }),
} as const;
