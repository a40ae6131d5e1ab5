import * as z from 'zod';
import { clusterListSchema } from '../clusterLimit.ts';
import { configSchemaMessages } from '../config/configSchemaMessages.ts';
import { roleListSchema } from './roles.ts';

/** The configuration of single sign-on, sessions and TLS. */

/** Whether credentials may be sent to a URL: it uses HTTPS, or does not leave the machine. */
export function isSecureUrl(url: string): boolean {
  return /^(https:|http:\/\/(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?(\/|$))/i.test(url);
}

const groupMappingSchema = z.strictObject({
  /** Exactly as it appears in the groups claim. */
  group: z.string().min(1),
  roles: roleListSchema,
  /** Defaults to all clusters. */
  clusters: clusterListSchema.optional(),
});

export const oidcConfigSchema = z
  .strictObject({
    /** The provider's name on the sign-in button. */
    name: z.string().min(1).max(40).default('SSO'),
    issuer: z
      .url()
      .refine(isSecureUrl, { error: configSchemaMessages.httpsRequired() })
      // Given the address of a discovery document, the client library would accept any issuer in it.
      .refine((url) => !url.includes('/.well-known/'), { error: configSchemaMessages.issuerIsDocument() }),
    clientId: z.string().min(1),
    /** Omitted for a public client. */
    clientSecret: z.string().min(1).optional(),
    clientSecretEnv: z.string().min(1).optional(),
    /** A PEM file with the CAs to trust for the provider. */
    caFile: z.string().min(1).optional(),
    /** Requested in addition to `openid`. Defaults to the usual ones that the provider supports. */
    scopes: z.array(z.string().regex(/^\S+$/)).optional(),
    /** The name of a claim, or a path such as `realm_access.roles`. */
    groupsClaim: z.string().min(1).default('groups'),
    groups: z.array(groupMappingSchema).min(1),
  })
  .refine((oidc) => oidc.clientSecret === undefined || oidc.clientSecretEnv === undefined, {
    error: configSchemaMessages.oneClientSecret(),
  });
export type OidcConfig = z.infer<typeof oidcConfigSchema>;

const hours = z
  .number()
  .min(0.1)
  .max(24 * 365);

export const sessionsConfigSchema = z.strictObject({
  /** A session ends after this time without a request, an open stream or an open console. */
  idleHours: hours.default(72),
  /** A session ends this long after signing in. */
  maxHours: hours.default(336),
});
export type SessionsConfig = z.infer<typeof sessionsConfigSchema>;

/** PEM files with which the aggregator serves HTTPS. */
export const tlsConfigSchema = z.strictObject({
  /** The certificate, followed by any intermediate certificates. */
  certFile: z.string().min(1),
  keyFile: z.string().min(1),
});
export type TlsConfig = z.infer<typeof tlsConfigSchema>;
