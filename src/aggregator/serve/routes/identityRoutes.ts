import type { FastifyRequest } from 'fastify';
import { dayMs } from '../../../base/units.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { expandRoles } from '../../../contract/access/roles.ts';
import { allRequestActions } from '../../../contract/intent/approvalRequest.ts';
import { identityRoutes } from '../../../contract/intent/identity.ts';
import { actorSchema, permissionWarning } from '../../../contract/intent/permissions.ts';
import type { PluginKeyRow } from '../../../contract/plugin/pluginKeys.ts';
import {
  type ApiKeyVerifier,
  type ConfiguredKeys,
  isPluginKey,
  type KeyIdentity,
  ownerIdOf,
} from '../../identity/apiKeys.ts';
import { authorize, wholeFleet } from '../../identity/authorize.ts';
import type { BootstrapSecret } from '../../identity/bootstrapSecret.ts';
import type { KeyRing } from '../../identity/keyRing.ts';
import { apiKeyMessages } from '../../store/accounts/apiKeyMessages.ts';
import {
  type AuditActor,
  isUsable,
  KeyChangeError,
  type StoredKey,
} from '../../store/accounts/keyRepository.ts';
import type { Settings } from '../../store/repositories/settingsRepository.ts';
import type { Store } from '../../store/store.ts';
import { isStoreFailure } from '../../store/storeFailure.ts';
import { requireAccess } from '../access/clusterScope.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { sendJson } from '../sendJson.ts';

/** Registers `GET /me` and the routes that manage API keys. */

export interface IdentityRoutesOptions {
  readonly isDemo: boolean;
  /** `null` on a read-only aggregator. */
  readonly store: Store | null;
  readonly keyRing: KeyRing | null;
  readonly configuredKeys: ConfiguredKeys | null;
  /** All keys, including those in the configuration. */
  readonly keys: Pick<ApiKeyVerifier, 'isConfigured'>;
  /** The current clusters. */
  readonly clusters: readonly { readonly key: string }[];
  readonly hasSingleUser: () => boolean;
  /** Called when a stored key is no longer valid. */
  readonly withdrawVoidApprovals: () => Promise<void>;
  readonly bootstrapSecret: BootstrapSecret | null;
}

const settingsTimeoutMs = 4_000;

/** Registers `GET /me` and, if there is a store, the routes for managing API keys. */
export function registerIdentityRoutes(registrar: RouteRegistrar, options: IdentityRoutesOptions): void {
  const { store } = options;
  registrar.route(identityRoutes.me, async (_input, request) => {
    const { id, actor, label, permissions, clusters, grants, owner } = identityOf(request);
    const settings = store === null ? null : await readSettingsIfAvailable(store);
    return {
      actor,
      key_id: owner?.id ?? id,
      session_id: owner && id,
      label,
      permissions,
      clusters,
      grants,
      ...(options.isDemo && { is_demo: true }),
      intent_available: store !== null,
      four_eyes: store !== null,
      guarded_actions: store === null ? [] : [...allRequestActions],
      consoles_available: store !== null,
      self_approval_allowed: settings?.intent_apply_authorization_self_approve_allowed ?? null,
      ...(authorize(identityOf(request), 'admin', wholeFleet) &&
        options.hasSingleUser() && { works_alone: true }),
      writes_enabled: settings?.netbox_to_proxmox_enabled ?? null,
      writable_clusters: (settings?.endpoints ?? [])
        .filter((row) => row.allow_writes === 1 && canAccessCluster({ clusters }, row.cluster))
        .map(({ cluster }) => cluster),
    };
  });
  registrar.route(identityRoutes.bootstrapStatus, async () => {
    const hasAny = (await store?.keys.hasAny()) === true || options.keys.isConfigured;
    return { needs_bootstrap: !hasAny, has_db_keys: hasAny };
  });

  registrar.route(identityRoutes.keys, async (_input, request, reply) => {
    const identity = identityOf(request);
    // The plugin expects its own row format, which is not part of this route's schema.
    if (isPluginKey(identity))
      return sendJson(request, reply, { keys: [await toPluginRow(identity, store)] });
    const administrator = requireAccess(identity, 'admin');
    const stored = (await store?.keys.list()) ?? [];
    return {
      keys: stored
        .filter((key) => authorize(administrator, 'admin', key))
        .map((key) => toRow(key, store?.clock.now() ?? 0)),
      configured_keys: (options.configuredKeys?.identities ?? [])
        .filter((key) => authorize(administrator, 'admin', key))
        .map(({ id, label, actor, permissions, clusters }) => ({ id, label, actor, permissions, clusters })),
    };
  });
  if (store !== null && options.keyRing !== null)
    registerKeyRoutes(registrar, store, options.keyRing, options);
}

/** Returns `null` if the store fails or hangs, because clients need `GET /me` before they show anything. */
async function readSettingsIfAvailable({ settings, clock }: Store): Promise<Settings | null> {
  let current: Settings | null = null;
  const read = async (): Promise<void> => {
    try {
      current = await settings.read();
    } catch (error) {
      if (!isStoreFailure(error)) throw error;
    }
  };
  await waitWithTimeout(read(), clock, settingsTimeoutMs);
  return current;
}

/** Returns the caller's key in the format of the NetBox plugin. The creation time of a configured key is 0. */
async function toPluginRow({ id, label, actor }: KeyIdentity, store: Store | null): Promise<PluginKeyRow> {
  const stored = (await store?.keys.find(id)) ?? null;
  return {
    // Key IDs are hexadecimal, but the plugin expects a small integer.
    id: Number.parseInt(id.replace(/[^0-9a-f]/g, '').slice(0, 7), 16) || 1,
    label: label ?? actor,
    is_active: true,
    created_at: (stored?.createdAtMs ?? 0) / 1000,
  };
}

function registerKeyRoutes(
  registrar: RouteRegistrar,
  { keys, clock }: Store,
  keyRing: KeyRing,
  { bootstrapSecret, keys: allKeys, clusters, withdrawVoidApprovals }: IdentityRoutesOptions,
): void {
  /** Reports a key as not found if it can access clusters that the caller cannot. A key's clusters never change. */
  const requireManageable = async (id: string, request: FastifyRequest): Promise<void> => {
    const key = await keys.find(id);
    if (key !== null && !authorize(identityOf(request), 'admin', key))
      throw new KeyChangeError('unknown_key', apiKeyMessages.unknownKey());
  };

  registrar.route(identityRoutes.registerKey, async ({ body }, _request, reply) => {
    // Reject bootstrapping if any key exists, even in the configuration file, because its holder can create more.
    if (allKeys.isConfigured)
      throw ReplyError.detail(409, {
        code: 'bootstrap_consumed',
        message: apiKeyMessages.alreadyBootstrapped(),
      });
    // NetBox cannot send a separate secret, so the user enters the secret itself as the key.
    const isPlugin = body.bootstrap_secret === undefined;
    // Require the secret, which only the administrator can read. Otherwise any local program could register the first
    // key.
    if (bootstrapSecret?.matches(body.bootstrap_secret ?? body.api_key) !== true)
      throw ReplyError.detail(403, apiKeyMessages.bootstrapSecretRequired());
    const label = body.label ?? null;
    const parsedActor = actorSchema.safeParse(label);
    const actor = body.actor ?? (isPlugin ? 'NetBox' : parsedActor.success ? parsedActor.data : 'first key');
    await translateErrors(() =>
      keys.bootstrap(
        body.api_key,
        { actor, label, permissions: ['view', isPlugin ? 'netbox_plugin' : 'admin'], expiresAtMs: null },
        { actor, keyId: null },
      ),
    );
    await keyRing.refresh();
    reply.code(201);
    return { detail: 'API key registered.' };
  });

  registrar.route(identityRoutes.createKey, async ({ body }, request, reply) => {
    const { actor, label, expires_in_days: days } = body;
    const permissions = expandRoles(body);
    const caller = identityOf(request);
    const available = clusters
      .map(({ key }) => key)
      .filter((cluster) => authorize(caller, 'admin', { cluster }));
    const unknown = body.clusters?.find((name) => !available.includes(name));
    if (unknown !== undefined) {
      const msg = apiErrorMessages.unknownClusterInSettings({
        cluster: unknown,
        clusters: available.join(', '),
      });
      throw ReplyError.detail(422, [{ type: 'value_error', loc: ['body', 'clusters'], msg }]);
    }
    const { key, stored } = await translateErrors(() =>
      keys.create(
        {
          actor,
          permissions,
          clusters: body.clusters ?? caller.clusters,
          label: label ?? null,
          expiresAtMs: days === undefined ? null : clock.now() + days * dayMs,
        },
        auditActorOf(request),
      ),
    );
    await keyRing.refresh();
    reply.code(201);
    return { ...toRow(stored, clock.now()), raw_key: key, note: permissionWarning(permissions) };
  });

  registrar.route(identityRoutes.rotateKey, async ({ params }, request) => {
    await translateErrors(() => requireManageable(params.id, request));
    const { key, stored } = await translateErrors(() => keys.rotate(params.id, auditActorOf(request)));
    await keyRing.refresh();
    await withdrawVoidApprovals();
    return { ...toRow(stored, clock.now()), raw_key: key, note: permissionWarning(stored.permissions) };
  });

  registrar.route(identityRoutes.revokeKey, async ({ params }, request, reply) => {
    await translateErrors(() => requireManageable(params.id, request));
    await translateErrors(() => keys.revoke(params.id, auditActorOf(request), true));
    await keyRing.refresh();
    await withdrawVoidApprovals();
    await reply.code(204).send();
  });
}

/** Returns the identity of a request. Every route that is not public has one. */
export function identityOf(request: FastifyRequest): NonNullable<FastifyRequest['identity']> {
  if (request.identity === null) throw ReplyError.detail(401, 'API key required in header X-Proxbox-API-Key');
  return request.identity;
}

/** Returns the caller as the audit journal records it. */
export function auditActorOf(request: FastifyRequest): AuditActor {
  const identity = identityOf(request);
  return { actor: identity.actor, keyId: ownerIdOf(identity) };
}

/** Converts key errors to the format of proxbox-api: a code and a message. */
async function translateErrors<T>(change: () => Promise<T>): Promise<T> {
  try {
    return await change();
  } catch (error) {
    if (!(error instanceof KeyChangeError)) throw error;
    throw ReplyError.detail(error.code === 'unknown_key' ? 404 : 409, {
      code: error.code,
      message: error.message,
    });
  }
}

function toRow(key: StoredKey, nowMs: number) {
  const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000);
  return {
    id: key.id,
    label: key.label,
    actor: key.actor,
    permissions: key.permissions,
    clusters: key.clusters,
    is_active: isUsable(key, nowMs),
    created_at: seconds(key.createdAtMs),
    created_by: key.createdBy,
    rotated_at: seconds(key.rotatedAtMs),
    rotated_by: key.rotatedBy,
    last_used_at: seconds(key.lastUsedAtMs),
    expires_at: seconds(key.expiresAtMs),
    revoked_at: seconds(key.revokedAtMs),
  };
}
