import * as z from 'zod';
import { configSchemaMessages } from '../config/configSchemaMessages.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { clusterListSchema } from './accessSchemas.ts';
import { roleListSchema } from './roles.ts';

/** The configuration of single sign-on, sessions and TLS. */

/** Whether credentials may be sent to a URL: it uses HTTPS, or does not leave the machine. */
export function isSecureUrl(url: string): boolean {
  return /^(https:|http:\/\/(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?(\/|$))/i.test(url);
}

const groupMappingSchema = lazyStrictObject(() => ({
  group: z.string().min(1).describe('The group, exactly as it appears in the groups claim.'),
  roles: roleListSchema.describe("The roles of the group's members."),
  clusters: clusterListSchema
    .optional()
    .describe('Limits the roles to these clusters. Default: all clusters.'),
}));

/** The parameters of a sign-in request that the aggregator sets itself. */
const reservedParameters =
  /^(client_id|code_challenge.*|nonce|redirect_uri|request(_uri)?|response_(mode|type)|scope|state)$/;

export const oidcConfigSchema = z
  .strictObject({
    name: z.string().min(1).max(40).default('SSO').describe("The provider's name on the sign-in button."),
    issuer: z
      .url()
      .refine(isSecureUrl, { error: configSchemaMessages.httpsRequired() })
      // Given the address of a discovery document, the client library would accept any issuer in it.
      .refine((url) => !url.includes('/.well-known/'), { error: configSchemaMessages.issuerIsDocument() })
      .describe("The provider's issuer URL, without `/.well-known/…`."),
    clientId: z.string().min(1).describe('The client ID at the provider.'),
    clientSecret: z.string().min(1).optional().describe('The client secret. Omit it for a public client.'),
    clientSecretEnv: z.string().min(1).optional().describe('Variable that holds the client secret.'),
    clientAuthentication: z
      .enum(['client_secret_basic', 'client_secret_post'])
      .optional()
      .describe('How the secret is sent. Default: `client_secret_post` if the provider supports it.'),
    caFile: z
      .string()
      .min(1)
      .optional()
      .describe("PEM file with the CAs to trust. Default: the system's CAs."),
    scopes: z
      .array(z.string().regex(/^\S+$/))
      .optional()
      .describe('Requested in addition to `openid`. Default: the usual ones that the provider supports.'),
    authorizationParameters: z
      .record(z.string().min(1), z.string().max(1_000))
      .refine((parameters) => !Object.keys(parameters).some((name) => reservedParameters.test(name)), {
        error: configSchemaMessages.reservedParameter(),
      })
      .optional()
      .describe(
        'Additional parameters of the sign-in request. An empty value removes a default one, such as `prompt`.',
      ),
    groupsClaim: z
      .string()
      .min(1)
      .default('groups')
      .describe(
        'The claim that lists the groups, or a path such as `realm_access.roles`. The keys of an object count as a list.',
      ),
    groups: z.array(groupMappingSchema).min(1).describe("Maps the provider's groups to roles."),
  })
  .refine((oidc) => oidc.clientSecret === undefined || oidc.clientSecretEnv === undefined, {
    error: configSchemaMessages.oneClientSecret(),
  });
export type OidcConfig = z.infer<typeof oidcConfigSchema>;

const hours = z
  .number()
  .min(0.1)
  .max(24 * 365);

export const sessionsConfigSchema = lazyStrictObject(() => ({
  idleHours: hours
    .default(72)
    .describe('A session ends after this time without a request, an open stream or an open console.'),
  maxHours: hours.default(336).describe('A session ends this long after signing in.'),
}));
export type SessionsConfig = z.infer<typeof sessionsConfigSchema>;

/** PEM files with which the aggregator serves HTTPS. */
export const tlsConfigSchema = lazyStrictObject(() => ({
  certFile: z
    .string()
    .min(1)
    .describe('PEM file with the certificate, followed by any intermediate certificates.'),
  keyFile: z.string().min(1).describe('PEM file with the private key.'),
}));
export type TlsConfig = z.infer<typeof tlsConfigSchema>;
