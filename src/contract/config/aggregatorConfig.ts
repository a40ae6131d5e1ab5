import * as z from 'zod';
import {
  isSecureUrl,
  oidcConfigSchema,
  sessionsConfigSchema,
  tlsConfigSchema,
} from '../access/accessConfig.ts';
import { clusterListSchema } from '../access/accessSchemas.ts';
import { roleListSchema } from '../access/roles.ts';
import { actorSchema, permissionListSchema } from '../intent/permissions.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { backupServerListSchema } from './backupServerConfig.ts';
import { clusterConfigSchema } from './clusterConfig.ts';
import { configSchemaMessages } from './configSchemaMessages.ts';
import { locationSchema } from './locationConfig.ts';
import { netboxConfigSchema } from './netboxConfig.ts';
import { notificationsConfigSchema } from './notificationConfig.ts';
import { thresholdsConfigSchema } from './thresholdsConfig.ts';

/** The schema of the aggregator's configuration file. */

export const apiKeyConfigSchema = z
  .strictObject({
    key: z
      .string()
      .min(32)
      .optional()
      .describe('The key, of at least 32 characters. Set either this or `keyEnv`.'),
    keyEnv: z.string().min(1).optional().describe('Variable that holds the key.'),
    label: z.string().max(80).optional().describe('Describes the key in lists.'),
    actor: actorSchema
      .optional()
      .describe(
        "The user of this key. Two keys of one person have the same actor. Default: the label or the key's number.",
      ),
    roles: roleListSchema.optional().describe('Roles, which are named sets of permissions.'),
    permissions: permissionListSchema
      .optional()
      .describe('Permissions in addition to those of the roles. Default: `view`.'),
    clusters: clusterListSchema
      .optional()
      .describe('Limits the key to these clusters. Default: all clusters.'),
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
    sqlite: z
      .string()
      .min(1)
      .optional()
      .describe('Path of a SQLite file, which is created at the first start.'),
    postgres: z
      .string()
      .min(1)
      .optional()
      .describe('A PostgreSQL connection string. Several aggregators can share this store.'),
    postgresEnv: z.string().min(1).optional().describe('Variable that holds the connection string.'),
    mustExist: z
      .boolean()
      .optional()
      .describe(
        'Reports a missing store even at the first start. Use it if only the volume of the store is writable, as in a container. Default: `false`.',
      ),
  })
  .refine(
    ({ mustExist: _, ...locations }) =>
      Object.values(locations).filter((value) => value !== undefined).length === 1,
    {
      error: configSchemaMessages.oneStore(),
    },
  );

/** Timeline settings. Events are saved in the store, or only the newest ones in memory if there is none. */
export const historyConfigSchema = lazyStrictObject(() => ({
  retentionDays: z
    .number()
    .int()
    .min(1)
    .max(3_650)
    .default(30)
    .describe('Days to keep timeline events and ended alarms.'),
  maxRows: z
    .number()
    .int()
    .min(100)
    .max(10_000_000)
    .default(200_000)
    .describe(
      'Beyond this number, the oldest events are removed regardless of their age. Changed guest settings are counted separately.',
    ),
  runRetentionDays: z
    .number()
    .int()
    .min(30)
    .max(3_650)
    .optional()
    .describe(
      'Days to keep finished runs, after which their IDs can be used again. Their journal entries stay. Changed guest settings are kept as long. `init` sets 365. Default: forever.',
    ),
  readAlways: z
    .boolean()
    .default(false)
    .describe('Polls the clusters even when no client is connected, so that the timeline has no gaps.'),
}));
export type HistoryConfig = z.infer<typeof historyConfigSchema>;

/** Settings for the NetBox plugin as a client. Exactly one form of the encryption key must be set. */
export const netboxPluginConfigSchema = z
  .strictObject({
    encryptionKey: z
      .string()
      .min(32)
      .optional()
      .describe('Encrypts the stored credentials that NetBox sends. It must be long and random.'),
    encryptionKeyEnv: z.string().min(1).optional().describe('Variable that holds the encryption key.'),
    publicLogOrigin: z
      .url({ protocol: /^https?$/ })
      .optional()
      .describe(
        "NetBox's address in the browser, for the Backend Logs page of a plugin before 0.0.33.post6. Anyone who can reach the aggregator can then read that log without a key.",
      ),
  })
  .refine((plugin) => (plugin.encryptionKey === undefined) !== (plugin.encryptionKeyEnv === undefined), {
    error: configSchemaMessages.oneEncryptionKey(),
  });

/** Limits on the two-person rule. They are in the configuration file so that no key can change them. */
export const approvalsConfigSchema = lazyStrictObject(() => ({
  strict: z
    .boolean()
    .optional()
    .describe('Removed in 0.10.0. Delete it after the upgrade, which keeps self-approval off if it is set.'),
  peopleOnly: z
    .boolean()
    .default(false)
    .describe('Accepts approvals only from people who have signed in through `oidc`, and from no key.'),
  trustedNetBoxActors: z
    .array(actorSchema)
    .default([])
    .describe(
      'The actor names of the plugin keys for which an approval that is read from NetBox is sufficient for a deletion.',
    ),
}));
export type ApprovalsConfig = z.infer<typeof approvalsConfigSchema>;

const listenConfigSchema = lazyStrictObject(() => ({
  host: z
    .string()
    .min(1)
    .optional()
    .describe(
      'Address to listen on: `0.0.0.0` for all IPv4 addresses, or `::` for IPv6 too. Default: `127.0.0.1`.',
    ),
  port: z
    .number()
    .int()
    .min(0)
    .max(65_535)
    .optional()
    .describe('TCP port, or 0 for a free one. Default: 8800.'),
}));
export type ListenConfig = z.infer<typeof listenConfigSchema>;

/** The host names under which the aggregator is reached. */
const hostConfigFields = {
  publicUrl: z
    .url({ protocol: /^https?$/, error: configSchemaMessages.invalidPublicUrl() })
    .optional()
    .describe('The URL under which people reach the aggregator, such as `https://aggregator.example.net`.'),
  allowedHosts: z
    .array(
      z.string().regex(/^([A-Za-z0-9_.-]{1,253}|\[[0-9a-fA-F:.]+\])$/, configSchemaMessages.invalidHost()),
    )
    .default([])
    .describe('Additional host names to accept, without a scheme or port.'),
};
export const hostConfigSchema = z.object(hostConfigFields);

/** The aggregator's configuration file (YAML or JSON). Unknown keys are rejected with their path. */
export const aggregatorConfigSchema = z
  .strictObject({
    $schema: z
      .string()
      .optional()
      .describe('Location of the JSON Schema, for editors. The aggregator ignores it.'),
    clusters: z.array(clusterConfigSchema).describe('The Proxmox VE clusters to monitor.'),
    backupServers: backupServerListSchema
      .optional()
      .describe('The Proxmox Backup Servers to monitor. They are only read.'),
    locations: z
      .array(locationSchema)
      .max(1_000)
      .optional()
      .describe('Declares the hardware below storages and backup servers, where Proxmox does not reveal it.'),
    apiKeys: z.array(apiKeyConfigSchema).default([]).describe('API keys in addition to those in the store.'),
    store: storeConfigSchema
      .optional()
      .describe(
        'The database. Set one of `sqlite`, `postgres` and `postgresEnv`. Without a store, the aggregator is read-only.',
      ),
    secretsFile: z
      .string()
      .min(1)
      .optional()
      .describe(
        'File with `NAME=value` lines for the `…Env` settings, relative to the configuration. Values may be quoted, and comments need their own line. It takes precedence over the environment.',
      ),
    listen: listenConfigSchema
      .optional()
      .describe('Where the aggregator listens. `--host` and `--port` take precedence.'),
    ...hostConfigFields,
    tls: tlsConfigSchema.optional().describe('Serves HTTPS instead of HTTP.'),
    oidc: oidcConfigSchema
      .optional()
      .describe('Single sign-on through OpenID Connect. Requires `store` and `publicUrl`.'),
    sessions: sessionsConfigSchema.prefault({}).describe('How long a sign-in lasts.'),
    history: historyConfigSchema.prefault({}).describe('How much history is recorded and kept.'),
    approvals: approvalsConfigSchema.prefault({}).describe('Approval rules that no API key can change.'),
    thresholds: thresholdsConfigSchema.optional().describe('The alarm thresholds of all clusters.'),
    notifications: notificationsConfigSchema.prefault({}).describe('Where alarms are sent.'),
    netbox: netboxConfigSchema.optional().describe('The NetBox instance to sync.'),
    netboxPlugin: netboxPluginConfigSchema
      .optional()
      .describe(
        'Lets the NetBox plugin register clusters. Without it, the credentials that the plugin sends are rejected.',
      ),
    pollIntervalMs: z
      .number()
      .int()
      .min(500)
      .max(600_000)
      .default(5_000)
      .describe('Delay between polls of a cluster. It grows under load.'),
    callDeadlineMs: z
      .number()
      .int()
      .min(100)
      .max(120_000)
      .default(5_000)
      .describe(
        'Timeout of one Proxmox call. For consistently slow lists, it grows up to sixfold, to at most 30s. Below 3000, an invalid token is reported as a timeout.',
      ),
    rateLimitPerMinute: z
      .number()
      .int()
      .min(1)
      .default(300)
      .describe(
        'Requests per minute for each combination of key and client address. Further requests get 429.',
      ),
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
    if (config.oidc === undefined) {
      if (config.approvals.peopleOnly)
        context.addIssue({
          code: 'custom',
          path: ['oidc'],
          message: configSchemaMessages.requiredForPeopleOnly(),
        });
      return;
    }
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
