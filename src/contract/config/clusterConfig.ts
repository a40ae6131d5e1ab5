import * as z from 'zod';
import { clusterNameSchema } from '../access/accessSchemas.ts';
import { objectNameSchema } from '../model/alarms/acknowledgement.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { configSchemaMessages } from './configSchemaMessages.ts';
import { formatPveToken, parsePveToken } from './pveToken.ts';
import { thresholdsConfigSchema } from './thresholdsConfig.ts';
import { tlsFields } from './tlsFields.ts';

/** The settings of a cluster and its endpoints in the aggregator's configuration. */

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
    url: z
      .url({ protocol: /^https?$/ })
      .refine(isOrigin, {
        error: configSchemaMessages.urlNotOrigin(),
      })
      .refine((url) => !/:0+\/?$/.test(url), { error: configSchemaMessages.portZero() })
      .describe('Address of a node, as `https://host:port`. The port defaults to 8006.'),
    token: pveTokenSchema
      .optional()
      .describe('API token, as `user@realm!tokenid=secret`. Set one of `token`, `tokenEnv` and `username`.'),
    tokenEnv: z.string().min(1).optional().describe('Variable that holds the token.'),
    username: z.string().min(1).optional().describe('`user@realm`, for ticket authentication.'),
    password: z.string().min(1).optional().describe('Password of `username`.'),
    passwordEnv: z.string().min(1).optional().describe('Variable that holds the password.'),
    noCredential: z
      .literal(true)
      .optional()
      .describe(
        'Marks an endpoint whose credential is missing. No requests are sent to it, and it is reported as failing.',
      ),
    ...tlsFields,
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
  nodes: z.array(objectNameSchema).max(200).optional().describe('Node names.'),
  storages: z.array(objectNameSchema).max(200).optional().describe('Storage names.'),
});

export type IntentionallyOffConfig = z.infer<typeof intentionallyOffConfigSchema>;

export const clusterConfigSchema = lazyStrictObject(() => ({
  name: clusterNameSchema.describe('Identifies the cluster in IDs and routes.'),
  endpoints: z.array(endpointConfigSchema).min(1).describe('Addresses of the same cluster, for failover.'),
  ca: z
    .string()
    .min(1)
    .optional()
    .describe(
      'The cluster CA as PEM text (`/etc/pve/pve-root-ca.pem`). Endpoints without their own TLS settings are trusted under any host name if this CA signed their certificate.',
    ),
  onlyMyGuests: z
    .boolean()
    .optional()
    .describe(
      'Shows only the guests that the token can see, for a token that is limited to a pool. Nodes, quorum, HA, storages and backup jobs are not monitored.',
    ),
  intentionallyOff: intentionallyOffConfigSchema
    .optional()
    .describe('Nodes and storages that may be off without raising an alarm.'),
  thresholds: thresholdsConfigSchema.optional().describe('Overrides the global thresholds for this cluster.'),
}));
