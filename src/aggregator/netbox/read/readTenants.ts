import { isRecord } from '../../../base/parseJson.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';

/** Looks up the configured tenants. Returns the ID for each cluster, or an error message if the lookup failed. */
export async function readTenants(
  client: NetBoxClient,
  slugs: Readonly<Record<string, string>>,
): Promise<Map<string, number | string>> {
  const filter = [...new Set(Object.values(slugs))].map((slug) => ['slug', slug] as const);
  if (filter.length === 0) return new Map();
  const response = await client
    .list('/tenancy/tenants/', [['fields', 'id,slug'], ...filter])
    .catch((error: unknown) => {
      if (error instanceof NetBoxRejectionError) return error;
      throw error;
    });
  return new Map(
    Object.entries(slugs).map(([cluster, slug]): [string, number | string] => {
      if (response instanceof NetBoxRejectionError)
        return [cluster, netboxSyncMessages.tenantsUnreadable({ reason: response.message })];
      const id = response.filter(isRecord).find((row) => row.slug === slug)?.id;
      return [cluster, typeof id === 'number' ? id : netboxSyncMessages.tenantNotFound({ slug })];
    }),
  );
}
