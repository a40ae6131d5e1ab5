import * as z from 'zod';
import { connectionUrl } from '../../client/connectionUrl.ts';
import { netboxConfigSchema } from '../../contract/netboxConfig.ts';
import { hostSchema, issueText, portSchema, tlsChoices } from './connectionSettings.ts';

const kept = netboxConfigSchema.shape;

/**
 * The NetBox that built-in aggregators keep up to date, as it stands in the settings. Its token lies in SecretStorage. Use
 * HTTPS decides the scheme, Verify SSL only whether the certificate is checked.
 */
const netboxSettingSchema = z.strictObject({
  host: hostSchema,
  port: portSchema.default(443),
  /** Path that NetBox is served under. */
  path: z
    .string()
    .regex(/^(?:\/[\w.~-]+)*\/?$/, 'expected a path such as /netbox')
    .default(''),
  useHttps: z.boolean().default(true),
  ...tlsChoices,
  sites: kept.sites,
  tenants: kept.tenants,
  vrfs: kept.vrfs,
  mappings: kept.mappings,
  excludePrefixes: kept.excludePrefixes,
  includeTemplates: kept.includeTemplates,
  overwrite: kept.overwrite,
  branch: kept.branch,
  everyMinutes: kept.everyMinutes,
  followChanges: kept.followChanges,
  followOwnChanges: kept.followOwnChanges,
});
export type NetBoxSetting = z.infer<typeof netboxSettingSchema>;

/** The setting, `null` when there is none, or what is wrong with it in words for the operator. */
export function parseNetBoxSetting(value: unknown): NetBoxSetting | null | { readonly fault: string } {
  if (value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0))
    return null;
  const parsed = netboxSettingSchema.safeParse(value);
  if (!parsed.success) return { fault: issueText(parsed.error) };
  // An aggregator that is told what it does not take would not start, and its clusters would be gone as well.
  const input = netboxConfigSchema.safeParse(toNetBoxInput(parsed.data, 'token', []));
  return input.success ? parsed.data : { fault: issueText(input.error) };
}

/** What an embedded aggregator over these clusters is configured with for the setting. */
export function toNetBoxInput(setting: NetBoxSetting, token: string, clusters: readonly string[]) {
  const { host, port, path, useHttps, verifySsl, sites, tenants, vrfs, mappings, ...rest } = setting;
  const ofClusters = <T>(entries: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(
      Object.entries(entries).filter(([name]) => clusters.includes(name.split('/', 1)[0] ?? '')),
    );
  return {
    ...rest,
    sites: ofClusters(sites),
    tenants: ofClusters(tenants),
    vrfs: ofClusters(vrfs),
    mappings: ofClusters(mappings),
    url: `${connectionUrl({ host, port, useHttps })}${path.replace(/\/$/, '')}`,
    token,
    verifyTls: verifySsl,
  };
}
