import path from 'node:path';
import type { Logger } from '../base/logger.ts';
import type { ApprovalsConfig } from '../contract/config/aggregatorConfig.ts';
import type { AggregatorOptions, WriteServices } from './aggregatorOptions.ts';
import { createPermissionCheck } from './changes/facts/actorLookup.ts';
import type { ReadIntentSettings } from './changes/facts/intentSettings.ts';
import { decidePermission } from './changes/workflows/approvals/decidePermission.ts';
import { wasSelfApprovalOn } from './changes/workflows/notices/selfApprovalNotices.ts';
import type { ResolvedConfig } from './config/config.ts';
import type { ConfiguredKeys } from './identity/apiKeys.ts';
import { BootstrapSecret } from './identity/bootstrapSecret.ts';
import { IdentityProvider } from './identity/identityProvider.ts';
import { KeyRing } from './identity/keyRing.ts';
import { hasSingleUser, wasOnlyUser } from './identity/singleUser.ts';
import type { Store } from './store/store.ts';
import { StoreHealth } from './store/storeHealth.ts';

export interface WriteServicesOptions extends Pick<AggregatorOptions, 'allowedHosts'> {
  readonly config: ResolvedConfig;
  readonly logger: Logger;
  /**
   * The folder for files that the administrator must be able to find, such as the bootstrap secret. With SQLite, the
   * store's folder is used instead. Default: the temporary folder, which may be private to the service.
   */
  readonly stateFolder?: string | undefined;
}

/** Assembles the services that need a store: stored keys, single sign-on and the write settings. */
export async function openWriteServices(
  store: Store,
  { config, logger, allowedHosts, stateFolder }: WriteServicesOptions,
  configuredKeys: ConfiguredKeys,
): Promise<WriteServices> {
  const { clock } = store;
  const keyRing = new KeyRing({ keys: store.keys, changes: store.changes, clock, logger });
  await keyRing.start();
  const provider = new IdentityProvider(config.oidc, store.people);
  const hasAnyPermission = createPermissionCheck(configuredKeys, store.keys, provider, clock);
  // On a network listener, the first caller could gain control of the server, so only the command line can create the
  // first key in that case.
  const allowsBootstrap = !configuredKeys.isConfigured && !keyRing.isConfigured && allowedHosts !== null;
  const folder =
    config.store?.kind === 'sqlite' ? path.dirname(path.resolve(config.store.file)) : stateFolder;
  const bootstrapSecret = allowsBootstrap ? createBootstrapSecret(logger, folder) : null;
  keyRing.onDidAdd(() => bootstrapSecret?.dispose());
  return {
    store,
    requiresPersonToApprove: config.approvals.peopleOnly,
    hasSingleUser: () =>
      hasSingleUser({ ...config, apiKeys: configuredKeys.identities }, keyRing.keys, clock.now()),
    requesters: {
      canSelfApprove: async (actor, cluster, atMs) =>
        ((atMs === undefined ? null : await wasSelfApprovalOn(store.audit, atMs)) ??
          (await store.settings.read()).intent_apply_authorization_self_approve_allowed) &&
        hasAnyPermission(actor, [decidePermission], cluster),
      wasAlone: async (actor, fromMs, toMs) =>
        wasOnlyUser(actor, { ...config, apiKeys: configuredKeys.identities }, await store.keys.list(), {
          fromMs,
          toMs,
        }),
    },
    storeHealth: new StoreHealth(store, clock, logger),
    keyRing,
    configuredKeys,
    provider,
    hasAnyPermission,
    readSettings: readIntentSettings(store, config.approvals),
    bootstrapSecret,
  };
}

function createBootstrapSecret(logger: Logger, folder: string | undefined): BootstrapSecret | null {
  try {
    const secret = new BootstrapSecret(folder);
    logger.warn(
      'no API key exists yet; create one with "keys bootstrap", or register one with the secret in this file',
      {
        file: secret.file,
      },
    );
    return secret;
  } catch (error) {
    logger.warn('no API key exists yet; create one with "keys bootstrap"', { error });
    return null;
  }
}

/** Maps the stored settings to the form that the change services use. */
function readIntentSettings({ settings, people }: Store, approvals: ApprovalsConfig): ReadIntentSettings {
  return async () => {
    const current = await settings.read();
    return {
      writesEnabled: current.netbox_to_proxmox_enabled,
      selfApprovalAllowed: current.intent_apply_authorization_self_approve_allowed,
      people: await people.list(),
      requiresPersonToApprove: approvals.peopleOnly,
      trustedNetBoxActors: approvals.trustedNetBoxActors,
      warnPlaintextPassword: current.intent_warn_plaintext_password,
      requestTtlDays: current.intent_deletion_request_ttl_days,
      allowsWrites: ({ key }) =>
        current.endpoints.some((row) => row.cluster === key && row.allow_writes === 1),
    };
  };
}
