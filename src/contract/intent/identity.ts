import * as z from 'zod';
import { clusterListSchema, grantSchema } from '../access/accessSchemas.ts';
import { roleListSchema } from '../access/roles.ts';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';
import { actorSchema, permissionListSchema, permissionSchema } from './permissions.ts';

/** Schemas and routes for the caller's identity and for managing API keys. */

/** Not in proxbox-api: the clusters that a key is limited to, or `null` for all clusters. */
const keyClusters = z.array(z.string()).nullable().optional().catch(undefined);

/** Reply of `GET /me`: the identity of the calling key and what it may do. */
export const meSchema = lazyObject(() => ({
  actor: lenientText,
  key_id: lenientText,
  label: lenientText,
  /** Permissions that this version does not know are dropped, because it has no features that use them. */
  permissions: lenientRows(permissionSchema),
  clusters: keyClusters,
  grants: z
    .array(grantSchema)
    .optional()
    .catch(undefined)
    .describe(
      "A signed-in person's permissions by cluster. `permissions` lists only those that apply to all of their clusters.",
    ),
  session_id: z.string().optional().catch(undefined).describe('Present if the caller uses a session.'),
  is_demo: z.boolean().optional().catch(undefined).describe('Present if the aggregator belongs to the demo.'),
  /** Whether the aggregator has a store, which all changes require. Defaults to false. */
  intent_available: z.boolean().catch(false).default(false),
  /** Whether the aggregator enforces the two-person rule: requester and approver must differ. Defaults to false. */
  four_eyes: z.boolean().catch(false).default(false),
  /** Whether the administrator allows users to approve their own requests. */
  self_approval_allowed: lenientFlag,
  works_alone: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Present if the caller is the only person who can approve requests, and may allow self-approval.',
    ),
  /** Not in proxbox-api: the actions that require approval. An empty list means deletions only. */
  guarded_actions: lenientRows(z.string()),
  /** Not in proxbox-api: whether the aggregator offers guest and node consoles. Defaults to false. */
  consoles_available: z.boolean().catch(false).default(false),
  /** Whether write access is enabled globally; `null` when not reported, such as while the store is down. */
  writes_enabled: lenientFlag,
  /** Keys of the clusters that have write access enabled. */
  writable_clusters: lenientRows(z.string()),
}));
export type Me = z.infer<typeof meSchema>;

/** The metadata of a key, without its secret. Times are seconds since the epoch. */
export const keyRowSchema = lazyObject(() => ({
  id: z.string(),
  label: lenientText,
  actor: lenientText,
  permissions: lenientRows(permissionSchema),
  clusters: keyClusters,
  /** Defaults to false. */
  is_active: z.boolean().catch(false).default(false),
  created_at: lenientNumber,
  created_by: lenientText,
  rotated_at: lenientNumber,
  /** Not in proxbox-api: the actor who last rotated the key and therefore saw its secret. */
  rotated_by: lenientText,
  last_used_at: lenientNumber,
  expires_at: lenientNumber,
  revoked_at: lenientNumber,
}));
export type KeyRow = z.infer<typeof keyRowSchema>;

/** A key that was just created or rotated. This is the only reply that contains its secret. */
export const newKeyReplySchema = lazyObject(() => ({
  ...keyRowSchema.shape,
  raw_key: z.string(),
  /** Not in proxbox-api: a warning about the key. */
  note: lenientText,
}));

export const newKeySchema = z
  .strictObject({
    actor: actorSchema,
    roles: roleListSchema.optional(),
    /** Added to those of the roles. */
    permissions: permissionListSchema.optional(),
    /** Limits the key to these clusters. Defaults to the clusters of the calling key. */
    clusters: clusterListSchema.optional(),
    label: z.string().max(80).optional(),
    expires_in_days: z.number().int().min(1).max(3_650).optional(),
  })
  .refine((key) => key.roles !== undefined || key.permissions !== undefined, {
    path: ['permissions'],
    error: intentValidationMessages.rolesOrPermissions(),
  });

const keyId = z.strictObject({
  id: z.string().regex(/^[0-9a-f]{12}$/, intentValidationMessages.invalidKeyId()),
});

/** Routes for identity and key management. */
export const identityRoutes = {
  me: route({
    method: 'GET',
    path: '/me',
    isPublic: false,
    permission: null,
    scope: 'filtered',
    summary: 'Returns the identity and permissions of the caller',
    params: noParams,
    query: noQuery,
    reply: meSchema,
  }),
  bootstrapStatus: route({
    method: 'GET',
    path: '/auth/bootstrap-status',
    isPublic: true,
    scope: 'none',
    summary: 'Reports whether the first key still has to be registered',
    params: noParams,
    query: noQuery,
    reply: z.object({ needs_bootstrap: z.boolean(), has_db_keys: z.boolean() }),
  }),
  registerKey: route({
    method: 'POST',
    path: '/auth/register-key',
    isPublic: true,
    scope: 'none',
    summary:
      'Registers the first key. Works once, and requires the bootstrap secret from the file named in the startup log. A client that cannot send a separate secret, such as NetBox, registers the secret itself as its key',
    params: noParams,
    query: noQuery,
    body: z.strictObject({
      api_key: z.string().min(32).max(255),
      label: z.string().max(80).optional(),
      actor: actorSchema.optional(),
      /** Not in proxbox-api: the secret that the aggregator wrote to a file that only its owner can read. */
      bootstrap_secret: z.string().max(255).optional(),
    }),
    // Small, because the route is unauthenticated.
    maxBodyBytes: 4 * 1024,
    statuses: [201],
    reply: z.object({ detail: z.string() }),
  }),
  keys: route({
    method: 'GET',
    path: '/auth/keys',
    isPublic: false,
    permission: null,
    scope: 'filtered',
    summary:
      'Lists all keys, including revoked ones, newest first. With netbox_plugin instead of admin, lists only the calling key',
    params: noParams,
    query: noQuery,
    oneOf: ['admin', 'netbox_plugin'],
    reply: z.object({
      keys: lenientRows(keyRowSchema),
      configured_keys: lenientRows(
        keyRowSchema.pick({ id: true, label: true, actor: true, permissions: true, clusters: true }),
      ).describe(
        'The keys in the configuration file of an aggregator with a store. They can be changed only there.',
      ),
    }),
  }),
  createKey: route({
    method: 'POST',
    path: '/auth/keys',
    isPublic: false,
    permission: 'admin',
    scope: 'filtered',
    summary: 'Creates a key and returns its secret once',
    params: noParams,
    query: noQuery,
    body: newKeySchema,
    statuses: [201],
    reply: newKeyReplySchema,
  }),
  rotateKey: route({
    method: 'POST',
    path: '/auth/keys/{id}/rotate',
    isPublic: false,
    permission: 'admin',
    scope: 'filtered',
    summary: 'Replaces the secret of a key; the old secret stops working immediately',
    params: keyId,
    query: noQuery,
    reply: newKeyReplySchema,
  }),
  revokeKey: route({
    method: 'DELETE',
    path: '/auth/keys/{id}',
    isPublic: false,
    permission: 'admin',
    scope: 'filtered',
    summary: 'Revokes a key permanently',
    params: keyId,
    query: noQuery,
    statuses: [204],
    reply: z.unknown(),
  }),
} as const;
