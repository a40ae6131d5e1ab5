import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';

/*
 * The endpoints that the NetBox plugin registers with its backend. Unknown fields from newer plugins are ignored.
 * Known fields are validated strictly, because the plugin compares the response with what it sent.
 */

const text = z.string().max(255);
const optionalText = text.nullable().optional();
const optionalId = z.number().int().nullable().optional();
const secret = z.string().max(4_096).nullable().optional();
const port = z.number().int().min(1).max(65_535);

/** The domain takes precedence over the IP address. */
const address = { ip_address: optionalText, domain: optionalText };

/** A Proxmox endpoint in NetBox. The name ends in `(nb:ID)`, which the plugin uses to recognize its endpoints. */
export const pluginProxmoxEndpointSchema = lazyObject(() => ({
  name: text.min(1),
  ...address,
  port,
  username: text.min(1),
  /** Either a password, or an API token's name (without the user) and secret. */
  password: secret,
  token_name: optionalText,
  token_value: secret,
  verify_ssl: z.boolean().optional(),
  enabled: z.boolean().optional(),
  node_device_name_template: optionalText,
  timeout: z.number().nullable().optional(),
  max_retries: z.number().nullable().optional(),
  retry_backoff: z.number().nullable().optional(),
  access_methods: optionalText,
  allow_packer_template_builds: z.boolean().optional(),
  site_id: optionalId,
  site_slug: optionalText,
  site_name: optionalText,
  tenant_id: optionalId,
  tenant_slug: optionalText,
  tenant_name: optionalText,
}));
export type PluginProxmoxEndpoint = z.infer<typeof pluginProxmoxEndpointSchema>;
/** A partial update. For a disabled endpoint, the plugin sends little more than `enabled`. */
export const pluginProxmoxUpdateSchema = pluginProxmoxEndpointSchema.partial();

/** NetBox's own address and token. */
export const pluginNetBoxEndpointSchema = lazyObject(() => ({
  name: text.min(1),
  ...address,
  port,
  /** If true, HTTPS is used. Port 443 also selects HTTPS. */
  verify_ssl: z.boolean().optional(),
  enabled: z.boolean().optional(),
  token_version: z.enum(['v1', 'v2']),
  token: secret,
  /** The public part of a v2 token. */
  token_key: optionalText,
}));
export type PluginNetBoxEndpoint = z.infer<typeof pluginNetBoxEndpointSchema>;
export const pluginNetBoxUpdateSchema = pluginNetBoxEndpointSchema.partial();

/** An endpoint in a response: without secrets, and with the ID that the plugin uses for it from then on. */
export const pluginProxmoxRowSchema = lazyObject(() => ({
  ...pluginProxmoxEndpointSchema.omit({ password: true, token_name: true, token_value: true }).shape,
  id: z.number().int(),
  enabled: z.boolean(),
  /** Whether the aggregator's settings allow changes to the cluster. */
  allow_writes: z.boolean(),
}));
export type PluginProxmoxRow = z.infer<typeof pluginProxmoxRowSchema>;

export const pluginNetBoxRowSchema = z.object({
  ...pluginNetBoxEndpointSchema.omit({ token: true, token_key: true }).shape,
  id: z.number().int(),
  enabled: z.boolean(),
});
export type PluginNetBoxRow = z.infer<typeof pluginNetBoxRowSchema>;
