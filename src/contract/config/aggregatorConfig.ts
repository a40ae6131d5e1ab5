import * as z from 'zod';
import {
  isSecureUrl,
  oidcConfigSchema,
  sessionsConfigSchema,
  tlsConfigSchema,
} from '../access/accessConfig.ts';
import { roleListSchema } from '../access/roles.ts';
import { clusterListSchema, clusterNameSchema } from '../clusterLimit.ts';
import { fingerprintSchema } from '../fingerprint.ts';
import { actorSchema, permissionListSchema } from '../intent/permissions.ts';
import { objectNameSchema } from '../model/alarms/acknowledgement.ts';
import { configSchemaMessages } from './configSchemaMessages.ts';
import { netboxConfigSchema } from './netboxConfig.ts';
import { notificationsConfigSchema } from './notificationConfig.ts';
import { formatPveToken, parsePveToken } from './pveToken.ts';
import { thresholdsConfigSchema } from './thresholdsConfig.ts';

/** The schema of the aggregator's configuration file. */

/** A Proxmox API token: `user@realm!tokenid=secret`. */
export const pveTokenSchema = z.string().transform((text, context) => {
  const token = parsePveToken(text);
  if (token !== null) return formatPveToken(token);
  context.addIssue({ code: 'custom', message: configSchemaMessages.invalidToken() });
  return z.NEVER;
});

/** Returns whether a URL has only a scheme, host and port. Any other part would be silently ignored. */
function isOrigin(url: string): boolean {
  return /^https?:\/\/[^/?#@]+\/?$/i.test(url);
}

/**
 * One endpoint of a cluster. It needs exactly one of `token`, `tokenEnv`, `username` with a password, or
 * `noCredential`.
 */
export const endpointConfigSchema = z
  .strictObject({
    /** `https://host:port`. The default port is 8006. `http://` is accepted for test listeners. */
    url: z
      .url({ protocol: /^https?$/ })
      .refine(isOrigin, {
        error: configSchemaMessages.urlNotOrigin(),
      })
      .refine((url) => !/:0+\/?$/.test(url), { error: configSchemaMessages.portZero() }),
    token: pveTokenSchema.optional(),
    /** Environment variable that holds the token. */
    tokenEnv: z.string().min(1).optional(),
    /** `user@realm`, for ticket authentication. */
    username: z.string().min(1).optional(),
    password: z.string().min(1).optional(),
    passwordEnv: z.string().min(1).optional(),
    /** Marks an endpoint whose credential is missing. No requests are sent to it, and it is reported as failing. */
    noCredential: z.literal(true).optional(),
    /** Verifies the certificate against the system's CAs or `caFile`. Default true. */
    verifyTls: z.boolean().optional(),
    /** Accepts exactly this certificate, regardless of its issuer. */
    fingerprint: fingerprintSchema.optional(),
    /** A PEM file with the CAs to trust for this endpoint. */
    caFile: z.string().min(1).optional(),
  })
  .refine(
    (endpoint) =>
      [endpoint.token, endpoint.tokenEnv, endpoint.username, endpoint.noCredential].filter(
        (value) => value !== undefined,
      ).length === 1,
    { error: configSchemaMessages.oneCredential() },
  )
  .refine(
    (endpoint) =>
      (endpoint.username !== undefined) ===
      ([endpoint.password, endpoint.passwordEnv].filter((value) => value !== undefined).length === 1),
    { error: configSchemaMessages.onePassword() },
  )
  // Plain HTTP has no certificate to check, so a pinned fingerprint would not protect the credential.
  .refine((endpoint) => endpoint.fingerprint === undefined || !/^http:/i.test(endpoint.url), {
    path: ['fingerprint'],
    error: configSchemaMessages.pinRequiresHttps(),
  });
export type EndpointConfig = z.infer<typeof endpointConfigSchema>;

/** The nodes and storages that may be off without raising an alarm. */
const intentionallyOffConfigSchema = z.strictObject({
  nodes: z.array(objectNameSchema).max(200).optional(),
  storages: z.array(objectNameSchema).max(200).optional(),
});
export type IntentionallyOffConfig = z.infer<typeof intentionallyOffConfigSchema>;

export const clusterConfigSchema = z.strictObject({
  /** Key of the cluster in ids and routes. */
  name: clusterNameSchema,
  endpoints: z.array(endpointConfigSchema).min(1),
  /**
   * The cluster CA as PEM text (`/etc/pve/pve-root-ca.pem`). Endpoints without their own TLS settings are trusted
   * under any host name if this CA signed their certificate.
   */
  ca: z.string().min(1).optional(),
  intentionallyOff: intentionallyOffConfigSchema.optional(),
  /** Overrides the global thresholds for this cluster. */
  thresholds: thresholdsConfigSchema.optional(),
});

export const apiKeyConfigSchema = z
  .strictObject({
    /** At least 32 characters, as proxbox-api requires for registered keys. */
    key: z.string().min(32).optional(),
    keyEnv: z.string().min(1).optional(),
    label: z.string().max(80).optional(),
    /** The user of this key. Two keys of one person have the same actor. Defaults to the label or the key's number. */
    actor: actorSchema.optional(),
    roles: roleListSchema.optional(),
    /** Added to those of the roles. Defaults to `view`. */
    permissions: permissionListSchema.optional(),
    /** Limits the key to these clusters. Defaults to all clusters. */
    clusters: clusterListSchema.optional(),
  })
  .refine((entry) => (entry.key === undefined) !== (entry.keyEnv === undefined), {
    error: configSchemaMessages.oneKey(),
  });

/**
 * The database for keys, settings, the audit log, runs and approval requests. Without a store, the aggregator is
 * read-only. Exactly one location must be set.
 */
export const storeConfigSchema = z
  .strictObject({
    /** Path of a SQLite file, which is created if it does not exist. */
    sqlite: z.string().min(1).optional(),
    /** A PostgreSQL connection string. Several aggregators can share this store. */
    postgres: z.string().min(1).optional(),
    /** Environment variable that holds the connection string. */
    postgresEnv: z.string().min(1).optional(),
    /** Fails at startup if the store does not exist, instead of creating it. */
    mustExist: z.boolean().optional(),
  })
  .refine(
    ({ mustExist: _, ...locations }) =>
      Object.values(locations).filter((value) => value !== undefined).length === 1,
    {
      error: configSchemaMessages.oneStore(),
    },
  );

/** Timeline settings. Events are saved in the store, or only the newest ones in memory if there is none. */
export const historyConfigSchema = z.strictObject({
  /** Older events are removed. */
  retentionDays: z.number().int().min(1).max(3_650).default(30),
  /** Beyond this number, the oldest events are removed regardless of their age. */
  maxRows: z.number().int().min(100).max(10_000_000).default(200_000),
  /** Polls the clusters even when no client is connected, so that the timeline has no gaps. */
  readAlways: z.boolean().default(false),
});
export type HistoryConfig = z.infer<typeof historyConfigSchema>;

/** Settings for the NetBox plugin as a client. Exactly one of the two must be set. */
export const netboxPluginConfigSchema = z
  .strictObject({
    /** Encrypts the stored credentials that NetBox sends. It must be long and random. */
    encryptionKey: z.string().min(32).optional(),
    /** Environment variable that holds the encryption key. */
    encryptionKeyEnv: z.string().min(1).optional(),
  })
  .refine((plugin) => (plugin.encryptionKey === undefined) !== (plugin.encryptionKeyEnv === undefined), {
    error: configSchemaMessages.oneEncryptionKey(),
  });

/** Limits on the two-person rule. They are in the configuration file so that no key can change them. */
export const approvalsConfigSchema = z.strictObject({
  /**
   * Disables self-approval permanently, and accepts requests and approvals only from keys that were issued on the
   * server.
   */
  strict: z.boolean().default(false),
  /**
   * The actor names of the plugin keys for which an approval in NetBox is sufficient for a deletion. Default: all names
   * that contain `netbox`.
   */
  trustedNetBoxActors: z.array(actorSchema).optional(),
});
export type ApprovalsConfig = z.infer<typeof approvalsConfigSchema>;

/** The host names under which the aggregator is reached. */
const hostConfigFields = {
  /** The URL under which people reach the aggregator, such as `https://aggregator.example.net`. */
  publicUrl: z.url({ protocol: /^https?$/, error: configSchemaMessages.invalidPublicUrl() }).optional(),
  /** Additional host names to accept, without a scheme or port. */
  allowedHosts: z
    .array(
      z.string().regex(/^([A-Za-z0-9_.-]{1,253}|\[[0-9a-fA-F:.]+\])$/, configSchemaMessages.invalidHost()),
    )
    .default([]),
};
export const hostConfigSchema = z.object(hostConfigFields);

/** The aggregator's configuration file (YAML or JSON). Unknown keys are rejected with their path. */
export const aggregatorConfigSchema = z
  .strictObject({
    clusters: z.array(clusterConfigSchema),
    apiKeys: z.array(apiKeyConfigSchema).default([]),
    store: storeConfigSchema.optional(),
    /**
     * A file with `NAME=value` lines for the `…Env` settings, relative to the configuration file. It takes precedence
     * over the environment, and is read again on reload.
     */
    secretsFile: z.string().min(1).optional(),
    ...hostConfigFields,
    tls: tlsConfigSchema.optional(),
    oidc: oidcConfigSchema.optional(),
    sessions: sessionsConfigSchema.prefault({}),
    history: historyConfigSchema.prefault({}),
    approvals: approvalsConfigSchema.prefault({}),
    /** Refuses a risky reboot or shutdown of a node even if the request has no `accept_risks`. */
    enforceNodeSafety: z.boolean().default(false),
    /** The alarm thresholds of all clusters. */
    thresholds: thresholdsConfigSchema.optional(),
    notifications: notificationsConfigSchema.prefault({}),
    netbox: netboxConfigSchema.optional(),
    netboxPlugin: netboxPluginConfigSchema.optional(),
    /** The poll interval while a client is watching, in milliseconds. */
    pollIntervalMs: z.number().int().min(500).max(600_000).default(5_000),
    /** Timeout of one Proxmox call, in milliseconds. */
    callDeadlineMs: z.number().int().min(100).max(120_000).default(5_000),
    /** Requests per client address in a sliding minute. proxbox-api also allows 300. */
    rateLimitPerMinute: z.number().int().min(1).default(300),
  })
  .superRefine(({ clusters, netbox }, context) => {
    const names = clusters.map(({ name }) => name);
    for (const key of ['sites', 'tenants', 'vrfs', 'mappings'] as const)
      for (const name of Object.keys(netbox?.[key] ?? {}))
        if (!names.includes(key === 'vrfs' || key === 'mappings' ? name.replace(/\/[^/]+$/, '') : name))
          context.addIssue({
            code: 'custom',
            path: ['netbox', key, name],
            message: configSchemaMessages.unknownCluster(),
          });
    for (const [index, name] of names.entries()) {
      const first = names.indexOf(name);
      if (first !== index)
        context.addIssue({
          code: 'custom',
          path: ['clusters', index, 'name'],
          message: configSchemaMessages.duplicateCluster({ index: first }),
        });
    }
  })
  .superRefine(({ clusters, apiKeys, oidc, notifications, netboxPlugin }, context) => {
    // The NetBox plugin can register clusters that are not in this file.
    if (netboxPlugin !== undefined) return;
    const limited = [
      [['apiKeys'], apiKeys],
      [['oidc', 'groups'], oidc?.groups ?? []],
      [['notifications', 'channels'], notifications.channels],
    ] as const;
    for (const [path, entries] of limited)
      for (const [index, entry] of entries.entries())
        for (const [position, name] of (entry.clusters ?? []).entries())
          if (!clusters.some((cluster) => cluster.name === name))
            context.addIssue({
              code: 'custom',
              path: [...path, index, 'clusters', position],
              message: configSchemaMessages.unknownCluster(),
            });
  })
  .superRefine((config, context) => {
    if (config.oidc === undefined) return;
    for (const key of ['store', 'publicUrl'] as const)
      if (config[key] === undefined)
        context.addIssue({ code: 'custom', path: [key], message: configSchemaMessages.requiredForOidc() });
    if (config.publicUrl !== undefined && !isSecureUrl(config.publicUrl))
      context.addIssue({
        code: 'custom',
        path: ['publicUrl'],
        message: configSchemaMessages.httpsRequired(),
      });
  });
export type AggregatorConfig = z.infer<typeof aggregatorConfigSchema>;
/** The configuration before defaults are applied. */
export type AggregatorConfigInput = z.input<typeof aggregatorConfigSchema>;
