import * as z from 'zod';
import { connectionUrl } from '../../client/connectionUrl.ts';
import { netboxConfigSchema } from '../../contract/config/netboxConfig.ts';
import { hostSchema, issueText, portSchema, tlsFields } from './connectionSettings.ts';
import { settingMessages } from './settingMessages.ts';

/** Schema and parser for the `proxbox.netbox` setting. */

const configFields = netboxConfigSchema.shape;

/**
 * The NetBox instance that built-in aggregators sync. Its token is stored in SecretStorage. `useHttps` determines the
 * scheme, and `verifySsl` only whether the certificate is verified.
 */
const netboxSettingSchema = z.strictObject({
  host: hostSchema,
  port: portSchema.default(443),
  /** The base path of NetBox. */
  path: z
    .string()
    .regex(/^(?:\/[\w.~-]+)*\/?$/, settingMessages.invalidPath())
    .default(''),
  useHttps: z.boolean().default(true),
  ...tlsFields,
  sites: configFields.sites,
  tenants: configFields.tenants,
  vrfs: configFields.vrfs,
  mappings: configFields.mappings,
  excludePrefixes: configFields.excludePrefixes,
  includeTemplates: configFields.includeTemplates,
  overwrite: configFields.overwrite,
  branch: configFields.branch,
  everyMinutes: configFields.everyMinutes,
  followChanges: configFields.followChanges,
  followOwnChanges: configFields.followOwnChanges,
});
export type NetBoxSetting = z.infer<typeof netboxSettingSchema>;

/** Returns the parsed setting, `null` if it is empty, or a validation error. */
export function parseNetBoxSetting(
  value: unknown,
): NetBoxSetting | null | { readonly validationError: string } {
  if (value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0))
    return null;
  const parsed = netboxSettingSchema.safeParse(value);
  if (!parsed.success) return { validationError: issueText(parsed.error) };
  // Also validate the resulting configuration. If it were invalid, the aggregator would not start and its clusters
  // would be unavailable too.
  const input = netboxConfigSchema.safeParse(toNetBoxInput(parsed.data, 'token', []));
  return input.success ? parsed.data : { validationError: issueText(input.error) };
}

/** Converts the setting into the NetBox configuration of an embedded aggregator for these clusters. */
export function toNetBoxInput(setting: NetBoxSetting, token: string, clusters: readonly string[]) {
  const { host, port, path, useHttps, verifySsl, sites, tenants, vrfs, mappings, ...rest } = setting;
  const filterByCluster = <T>(entries: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(
      Object.entries(entries).filter(([name]) => clusters.includes(name.split('/', 1)[0] ?? '')),
    );
  return {
    ...rest,
    sites: filterByCluster(sites),
    tenants: filterByCluster(tenants),
    vrfs: filterByCluster(vrfs),
    mappings: filterByCluster(mappings),
    url: `${connectionUrl({ host, port, useHttps })}${path.replace(/\/$/, '')}`,
    token,
    verifyTls: verifySsl,
  };
}
