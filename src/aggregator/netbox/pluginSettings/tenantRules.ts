import * as z from 'zod';
import type { Message } from '../../../base/messageCatalog.ts';
import { plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import {
  createOnlyField,
  type DesiredObject,
  type DesiredObjects,
  fillIfEmptyField,
  type Ref,
} from '../../../netbox/desired/desired.ts';
import type { PluginFeatures } from '../../../netbox/pluginFeatures.ts';
import { slugOf } from '../../../netbox/slug.ts';
import type { NetBoxClient } from '../netboxClient.ts';
import { listRows, nullIfUnavailable } from '../read/listRows.ts';
import { queryChunks } from '../read/queryChunks.ts';
import { compilePythonPattern, testNames } from './namePatterns.ts';
import { pluginRuleMessages } from './pluginRuleMessages.ts';

/** Assigns NetBox tenants to VMs according to the plugin's rules. */

/** A guest with its desired VM. */
export interface DesiredGuest {
  readonly guest: Guest;
  readonly vm: DesiredObject;
}

export interface TenantRuleOptions {
  readonly client: NetBoxClient;
  readonly desired: DesiredObjects;
  readonly features: PluginFeatures;
  /** ID of the tenant of the guests' cluster in NetBox. */
  readonly clusterTenant: number | null;
}

const customerTag = 'cloud-customer';
const tenantTagPrefix = 'tenant-';
const customerGroup = { name: 'Cloud Customers', slug: 'cloud-customers' };
const tenantSchema = z.object({ id: z.number(), slug: z.string() });

/**
 * Fills in the empty tenants of one cluster's VMs in the plugin's order: the first matching name pattern, then the
 * tags, then the cluster's tenant. If a rule fails for a VM, later rules are not tried, because the sync never
 * overwrites a tenant once it is set.
 */
export async function assignTenants(
  guests: readonly DesiredGuest[],
  options: TenantRuleOptions,
): Promise<void> {
  const { client, desired, features, clusterTenant } = options;
  const slugs = new Map<DesiredObject, string>();
  const taggedVms = new Set<DesiredObject>();
  const report = ({ cluster, label }: DesiredObject, reason: Message): void =>
    desired.addProblem(cluster, label, reason);
  let unassigned = guests;
  for (const { pattern, tenantSlug } of unassigned.length === 0 ? [] : features.tenantRules) {
    const patternText = plainText(pattern, 80);
    const compiled = tryCompile(pattern);
    if (compiled === null) {
      desired.addProblem(
        guests[0]?.guest.cluster ?? null,
        pluginRuleMessages.tenantRules(),
        pluginRuleMessages.patternInvalid.message({ pattern: patternText }),
      );
      continue;
    }
    const results = await testNames(
      compiled,
      unassigned.map(({ vm }) => vm.label),
    );
    for (const [index, { vm }] of unassigned.entries()) {
      if (results[index] === true) slugs.set(vm, tenantSlug);
      if (results[index] === null)
        report(vm, pluginRuleMessages.patternTooSlow.message({ pattern: patternText }));
    }
    unassigned = unassigned.filter((_guest, index) => results[index] === false);
  }
  for (const { guest, vm } of unassigned) {
    const [slug, other] = features.assignsTenantByTag ? taggedTenants(guest) : [];
    if (other !== undefined)
      report(vm, pluginRuleMessages.multipleTenantTags.message({ prefix: tenantTagPrefix }));
    else if (slug !== undefined) {
      slugs.set(vm, slug);
      taggedVms.add(vm);
    } else if (features.inheritsClusterTenant && clusterTenant !== null)
      desired.setFields(vm.key, { tenant: fillIfEmptyField(clusterTenant) });
  }
  const lists = await nullIfUnavailable(
    Promise.all(
      queryChunks('slug', [...new Set(slugs.values())]).map((query) =>
        listRows(client, '/tenancy/tenants/', tenantSchema, query),
      ),
    ),
  );
  const ids = new Map(lists?.flat().map(({ slug, id }) => [slug, id]));
  let group: number | Ref | undefined;
  for (const [vm, slug] of slugs) {
    const id = ids.get(slug);
    if (id !== undefined) desired.setFields(vm.key, { tenant: fillIfEmptyField(id) });
    else if (lists === null) report(vm, pluginRuleMessages.tenantsForbidden.message());
    else if (taggedVms.has(vm)) {
      group ??= await findCustomerGroup(client, desired);
      if (group === undefined) report(vm, pluginRuleMessages.tenantGroupsForbidden.message());
      else desired.setFields(vm.key, { tenant: fillIfEmptyField(addTenant(slug, group, desired)) });
    } else report(vm, pluginRuleMessages.tenantNotFound.message({ slug: plainText(slug, 100) }));
  }
}

/** Returns the group of the tenants that are created for tags, or `undefined` if the token may not view tenant groups. */
async function findCustomerGroup(
  client: NetBoxClient,
  desired: DesiredObjects,
): Promise<number | Ref | undefined> {
  const { name, slug } = customerGroup;
  const groups = await nullIfUnavailable(
    listRows(client, '/tenancy/tenant-groups/', tenantSchema, [['slug', slug]]),
  );
  if (groups === null) return undefined;
  return (
    groups.find((group) => group.slug === slug)?.id ??
    desired.add({
      kind: 'tenantGroup',
      key: `tenantGroup:${slug}`,
      label: name,
      isCreatedOnDemand: true,
      fields: { name: createOnlyField(name), slug: createOnlyField(slug) },
    })
  );
}

/** Adds a tenant with the name that the plugin would give it: `acme-corp` becomes `Acme-Corp`. */
function addTenant(slug: string, group: number | Ref, desired: DesiredObjects): Ref {
  const name = slug.replace(/(?<![a-z])[a-z]/g, (letter) => letter.toUpperCase());
  return desired.add({
    kind: 'tenant',
    key: `tenant:${slug}`,
    label: name,
    isCreatedOnDemand: true,
    fields: { name: createOnlyField(name), slug: createOnlyField(slug), group: createOnlyField(group) },
  });
}

function tryCompile(pattern: string): RegExp | null {
  try {
    return compilePythonPattern(pattern);
  } catch {
    return null;
  }
}

function taggedTenants({ tags }: Guest): string[] {
  const slugs = tags.map(slugOf);
  return slugs.includes(customerTag)
    ? slugs.flatMap((slug) => (slug.startsWith(tenantTagPrefix) ? slug.slice(tenantTagPrefix.length) : []))
    : [];
}
