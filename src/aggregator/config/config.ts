import type { OidcConfig, SessionsConfig } from '../../contract/access/accessConfig.ts';
import { expandRoles } from '../../contract/access/roles.ts';
import {
  type AggregatorConfig,
  type ApprovalsConfig,
  apiKeyConfigSchema,
  type HistoryConfig,
  type ListenConfig,
} from '../../contract/config/aggregatorConfig.ts';
import type { BackupServerConfig } from '../../contract/config/backupServerConfig.ts';
import type { EndpointConfig, IntentionallyOffConfig } from '../../contract/config/clusterConfig.ts';
import { configFileMessages } from '../../contract/config/configFileMessages.ts';
import type { DeclaredLocation } from '../../contract/config/locationConfig.ts';
import { parsePbsToken } from '../../contract/config/pbsToken.ts';
import { formatPveToken, parsePveToken } from '../../contract/config/pveToken.ts';
import {
  notificationSecrets,
  type ResolvedNotifications,
  resolveNotifications,
  withPublicUrl,
} from '../alarms/notifications/resolveNotifications.ts';
import { type FleetThresholds, resolveThresholds } from '../collect/fleetThresholds.ts';
import type { ConfiguredKey } from '../identity/apiKeys.ts';
import { readServerCertificate, type ServerCertificate } from '../identity/serverCertificate.ts';
import { type ResolvedNetBox, resolveNetBox } from '../netbox/resolveNetBox.ts';
import type { ResolvedStore } from '../store/store.ts';
import { ConfigError } from './parseConfig.ts';

/** Parses and validates the aggregator's configuration, and resolves its secrets from the environment. */

/** The credential for an endpoint, with its secret resolved. */
export type EndpointCredential =
  | { readonly kind: 'token'; readonly token: string }
  | { readonly kind: 'password'; readonly username: string; readonly password: string }
  /** No credential is configured, so no requests are sent. */
  | { readonly kind: 'missing' };

export interface ResolvedEndpoint {
  readonly url: string;
  readonly credential: EndpointCredential;
  readonly verifyTls: boolean;
  /** The pinned SHA-256 fingerprint of the certificate, or `null`. A pin applies regardless of the issuer. */
  readonly fingerprint: string | null;
  /** The file with the trusted CA certificates, or `null` for the system's. */
  readonly caFile: string | null;
  /** The cluster's CA certificate in PEM format, or `null`. */
  readonly clusterCa: string | null;
}

export interface ResolvedCluster {
  readonly name: string;
  readonly endpoints: readonly ResolvedEndpoint[];
  readonly onlyMyGuests?: boolean;
  readonly intentionallyOff?: IntentionallyOffConfig;
}

/** A backup server with its token resolved. */
export type ResolvedBackupServer = Omit<BackupServerConfig, 'token' | 'tokenEnv'> & {
  readonly token: string;
};

/** A validated configuration with all secrets resolved. */
export interface ResolvedConfig {
  readonly clusters: readonly ResolvedCluster[];
  readonly backupServers: readonly ResolvedBackupServer[];
  readonly locations: readonly DeclaredLocation[];
  readonly apiKeys: readonly ConfiguredKey[];
  /** `null` makes the aggregator read-only. */
  readonly store: ResolvedStore | null;
  readonly listen: ListenConfig;
  /** The URL under which people reach the aggregator, or `null`. */
  readonly publicUrl: string | null;
  readonly allowedHosts: readonly string[];
  readonly servesTls: boolean;
  /** The contents of the certificate files. */
  readonly tls: ServerCertificate | null;
  readonly oidc: OidcConfig | null;
  readonly sessions: SessionsConfig;
  readonly history: HistoryConfig;
  readonly approvals: ApprovalsConfig;
  readonly thresholds: FleetThresholds;
  readonly notifications: ResolvedNotifications;
  /** `null` if no NetBox is configured. */
  readonly netbox: ResolvedNetBox | null;
  /** Encrypts the credentials that the NetBox plugin sends. If `null`, they are not accepted. */
  readonly pluginEncryptionKey: string | null;
  /** The origin whose requests may read the plugin's log without a key. */
  readonly publicLogOrigin: string | null;
  readonly pollIntervalMs: number;
  readonly callDeadlineMs: number;
  readonly rateLimitPerMinute: number;
}

/**
 * Substitutes the values of the environment variables that the configuration names, and reads its certificate.
 *
 * @throws ConfigError that lists every missing or invalid variable.
 */
export function resolveConfig(
  config: AggregatorConfig,
  environment: Readonly<Record<string, string | undefined>>,
): ResolvedConfig {
  const problems: string[] = [];
  const readVariable = (name: string, path: string): string => {
    const value = environment[name];
    if (value === undefined || value === '') {
      problems.push(
        value === undefined
          ? describeUnsetVariable(name, path)
          : configFileMessages.variableEmpty({ path, name }),
      );
      return '';
    }
    return value;
  };
  const resolveCredential = (endpoint: EndpointConfig, path: string): EndpointCredential => {
    if (endpoint.noCredential === true) return { kind: 'missing' };
    if (endpoint.username !== undefined) {
      const password = endpoint.password ?? readVariable(endpoint.passwordEnv ?? '', `${path}.passwordEnv`);
      return { kind: 'password', username: endpoint.username, password };
    }
    if (endpoint.token !== undefined) return { kind: 'token', token: endpoint.token };
    const name = endpoint.tokenEnv ?? '';
    const text = readVariable(name, `${path}.tokenEnv`);
    const token = parsePveToken(text);
    if (token !== null) return { kind: 'token', token: formatPveToken(token) };
    if (text !== '') problems.push(configFileMessages.variableNotToken({ path: `${path}.tokenEnv`, name }));
    return { kind: 'missing' };
  };

  const clusters = config.clusters.map((cluster, clusterIndex) => ({
    name: cluster.name,
    ...(cluster.onlyMyGuests === true && { onlyMyGuests: true }),
    ...(cluster.intentionallyOff === undefined ? {} : { intentionallyOff: cluster.intentionallyOff }),
    endpoints: cluster.endpoints.map((endpoint, index) => ({
      url: endpoint.url,
      credential: resolveCredential(endpoint, `clusters[${clusterIndex}].endpoints[${index}]`),
      verifyTls: endpoint.verifyTls ?? true,
      fingerprint: endpoint.fingerprint ?? null,
      caFile: endpoint.caFile ?? null,
      clusterCa: cluster.ca ?? null,
    })),
  }));
  const backupServers = (config.backupServers ?? []).map(({ token, tokenEnv = '', ...server }, index) => {
    const path = `backupServers[${index}].tokenEnv`;
    const text = token ?? readVariable(tokenEnv, path);
    const parsed = parsePbsToken(text);
    if (text !== '' && parsed === null)
      problems.push(configFileMessages.variableNotPbsToken({ path, name: tokenEnv }));
    return { ...server, token: parsed?.token ?? '' };
  });
  const apiKeys = config.apiKeys.map((entry, index) => {
    const path = `apiKeys[${index}].keyEnv`;
    const key = entry.key ?? readVariable(entry.keyEnv ?? '', path);
    if (key !== '' && !apiKeyConfigSchema.safeParse({ key }).success) {
      problems.push(configFileMessages.variableTooShort({ path, name: entry.keyEnv ?? '' }));
    }
    const label = entry.label ?? null;
    return {
      key,
      label,
      // The default actor name is stored in approval requests and the journal, so it must not change.
      actor: entry.actor ?? label ?? `key ${index + 1} of the configuration`,
      permissions: expandRoles({ ...entry, permissions: entry.permissions ?? ['view'] }),
      ...(entry.clusters === undefined ? {} : { clusters: entry.clusters }),
    };
  });
  const store = resolveStore(config, readVariable, environment.PROXBOX_UPGRADE_BACKUP_DIR);
  const netbox = config.netbox === undefined ? null : resolveNetBox(config.netbox, readVariable);
  const notifications = resolveNotifications(config.notifications, {
    readVariable,
    report: (problem) => problems.push(problem),
  });
  const oidc = resolveOidc(config, readVariable);
  const tls =
    config.tls === undefined ? null : readServerCertificate(config.tls, (problem) => problems.push(problem));
  const pluginEncryptionKey = resolvePluginKey(config, readVariable);
  if (pluginEncryptionKey !== null && pluginEncryptionKey !== '' && pluginEncryptionKey.length < 32)
    problems.push(
      configFileMessages.variableTooShort({
        path: 'netboxPlugin.encryptionKeyEnv',
        name: config.netboxPlugin?.encryptionKeyEnv ?? '',
      }),
    );
  if (problems.length > 0) throw new ConfigError(problems);
  return {
    clusters,
    backupServers,
    locations: config.locations ?? [],
    apiKeys,
    store,
    listen: config.listen ?? {},
    publicUrl: config.publicUrl ?? null,
    allowedHosts: config.allowedHosts,
    servesTls: tls !== null,
    tls,
    oidc,
    sessions: config.sessions,
    history: config.history,
    approvals: config.approvals,
    notifications: withPublicUrl(notifications, config.publicUrl),
    thresholds: resolveThresholds(config),
    netbox,
    pluginEncryptionKey,
    publicLogOrigin:
      config.netboxPlugin?.publicLogOrigin === undefined
        ? null
        : new URL(config.netboxPlugin.publicLogOrigin).origin,
    pollIntervalMs: config.pollIntervalMs,
    callDeadlineMs: config.callDeadlineMs,
    rateLimitPerMinute: config.rateLimitPerMinute,
  };
}

/**
 * Quotes the name only if it looks like that of a variable. Otherwise it may be the secret itself, entered in the `…Env`
 * setting by mistake.
 */
function describeUnsetVariable(name: string, path: string): string {
  const isConventional = /^(?:[A-Z_][A-Z0-9_]*|[a-z_]+)$/.test(name);
  const hasLongWord = /[^_]{24}/.test(name);
  return isConventional && !hasLongWord
    ? configFileMessages.variableNotSet({ path, name })
    : configFileMessages.notVariableName({ path });
}

function resolvePluginKey(
  { netboxPlugin: plugin }: AggregatorConfig,
  readVariable: (name: string, path: string) => string,
): string | null {
  if (plugin === undefined) return null;
  return (
    plugin.encryptionKey ?? readVariable(plugin.encryptionKeyEnv ?? '', 'netboxPlugin.encryptionKeyEnv')
  ).trim();
}

function resolveOidc(
  { oidc }: AggregatorConfig,
  readVariable: (name: string, path: string) => string,
): OidcConfig | null {
  if (oidc?.clientSecretEnv === undefined) return oidc ?? null;
  return { ...oidc, clientSecret: readVariable(oidc.clientSecretEnv, 'oidc.clientSecretEnv') };
}

function resolveStore(
  { store }: AggregatorConfig,
  readVariable: (name: string, path: string) => string,
  upgradeBackupDir: string | undefined,
): ResolvedStore | null {
  if (store === undefined) return null;
  const options = {
    ...(store.mustExist === true && { mustExist: true }),
    ...(upgradeBackupDir ? { upgradeBackupDir } : {}),
  };
  if (store.sqlite !== undefined) return { kind: 'sqlite', file: store.sqlite, ...options };
  return {
    kind: 'postgres',
    url: store.postgres ?? readVariable(store.postgresEnv ?? '', 'store.postgresEnv'),
    ...options,
  };
}

/** Returns all secrets of a configuration, so that they can be redacted from logs. */
export function secretsOf(config: ResolvedConfig): string[] {
  return [
    ...config.apiKeys.map(({ key }) => key),
    ...(config.oidc?.clientSecret === undefined ? [] : [config.oidc.clientSecret]),
    ...notificationSecrets(config.notifications),
    ...config.backupServers.flatMap(({ token }) => [token, parsePbsToken(token)?.secret ?? token]),
    ...(config.netbox === null ? [] : [config.netbox.token]),
    ...(config.pluginEncryptionKey === null ? [] : [config.pluginEncryptionKey]),
    ...(config.store?.kind === 'postgres' ? urlSecrets(config.store.url) : []),
    ...config.clusters.flatMap((cluster) =>
      cluster.endpoints.flatMap(({ credential }) => credentialSecrets(credential)),
    ),
  ];
}

function credentialSecrets(credential: EndpointCredential): string[] {
  switch (credential.kind) {
    case 'password':
      return [credential.password];
    case 'token':
      return [credential.token, parsePveToken(credential.token)?.secret ?? credential.token];
    case 'missing':
      return [];
  }
}

function urlSecrets(url: string): string[] {
  try {
    const { password } = new URL(url);
    return password === '' ? [url] : [...new Set([url, password, decodeURIComponent(password)])];
  } catch {
    return [url];
  }
}
