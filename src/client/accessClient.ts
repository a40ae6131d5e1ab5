import type * as z from 'zod';
import {
  accessRoutes,
  type KeyReference,
  type PersonLink,
  type PersonSummary,
  type Revocation,
  type SessionSummary,
} from '../contract/access/accessRoutes.ts';
import type { AccessNeed, RightsCheck } from '../contract/access/clusterAccess.ts';
import { limitedKeyReason } from '../contract/access/clusterLimit.ts';
import { identityRoutes, type newKeyReplySchema, type newKeySchema } from '../contract/intent/identity.ts';
import { createApiCaller, isUnsupportedRoute, ServerRejectionError } from './apiCaller.ts';
import type { HttpClient } from './httpClient.ts';

/** Everything that gives access to an aggregator, as far as the caller administers it. */
export interface AccessList extends z.output<typeof identityRoutes.keys.reply> {
  readonly sessions: readonly SessionSummary[];
  readonly people: readonly PersonSummary[];
  readonly unownedApproverKeys: readonly KeyReference[];
}

/** A new or rotated key, with its secret. */
export type IssuedKey = z.output<typeof newKeyReplySchema>;

/** The client for rights, keys, sessions and people. Its promises reject like those of {@link createApiCaller}. */
export interface AccessClient {
  list(): Promise<AccessList>;
  /** Checks a need, or every feature. Resolves to `null` for an aggregator before 0.8.0. */
  check(cluster: string, need?: AccessNeed): Promise<readonly RightsCheck[] | null>;
  createKey(key: z.input<typeof newKeySchema>): Promise<IssuedKey>;
  rotateKey(id: string): Promise<IssuedKey>;
  revokeKey(id: string): Promise<unknown>;
  revokeSession(id: string): Promise<unknown>;
  revokePerson(id: string): Promise<Revocation>;
  link(personId: string, link: PersonLink): Promise<unknown>;
}

/** Creates the client. `client` is called for each request. */
export function createAccessClient(client: () => Promise<HttpClient>): AccessClient {
  const { call, callText } = createApiCaller(client);
  return {
    async list() {
      const [keys, sessions, people] = await Promise.all([
        call(identityRoutes.keys),
        call(accessRoutes.sessions).catch(nullIfUnavailable),
        call(accessRoutes.people).catch(nullIfUnavailable),
      ]);
      return {
        ...keys,
        sessions: sessions?.sessions ?? [],
        people: people?.people ?? [],
        unownedApproverKeys: people?.unownedApproverKeys ?? [],
      };
    },
    check: (cluster, need) =>
      call(accessRoutes.clusterAccess, { params: { cluster }, query: { for: need } }).then(
        ({ checks }) => checks,
        nullIfUnavailable,
      ),
    createKey: (body) => call(identityRoutes.createKey, { body }),
    rotateKey: (id) => call(identityRoutes.rotateKey, { params: { id } }),
    revokeKey: (id) => callText(identityRoutes.revokeKey, { params: { id } }),
    revokeSession: (id) => callText(accessRoutes.revokeSession, { params: { id } }),
    revokePerson: (id) => call(accessRoutes.revokePerson, { params: { id } }),
    link: (id, body) => callText(accessRoutes.linkPerson, { params: { id }, body }),
  };
}

/** An older aggregator has only keys, and only an administrator of all clusters can list people. */
function nullIfUnavailable(error: unknown): null {
  if (isUnsupportedRoute(error)) return null;
  if (error instanceof ServerRejectionError && error.reason === limitedKeyReason) return null;
  throw error;
}
