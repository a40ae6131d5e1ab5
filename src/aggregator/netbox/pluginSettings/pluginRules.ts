import * as z from 'zod';
import { plainText } from '../../../base/text.ts';
import type { OverwriteFlags } from '../../../contract/config/netboxConfig.ts';
import { type ActualObject, type ActualObjects, fieldOf, sourceInfoOf } from '../../../netbox/actual.ts';
import { parseDescriptionMetadata } from '../../../netbox/desired/descriptionMetadata.ts';
import type { DesiredObjects } from '../../../netbox/desired/desired.ts';
import type { MatchOptions } from '../../../netbox/matching/match.ts';
import { pluginSettingMessages } from '../../../netbox/netboxFindingMessages.ts';
import type { NetBoxSettings } from '../../../netbox/settings.ts';
import type { FleetSource } from '../../../netbox/source.ts';
import {
  applyPlacement,
  type PlacementContext,
  placementFields,
  readLocationSites,
} from '../metadataPlacement.ts';
import type { NetBoxClient } from '../netboxClient.ts';
import { listRowsByIds, nullIfUnavailable } from '../read/listRows.ts';
import { readDevices, readRelocatedVms, tentativeMatches } from '../read/readNetBox.ts';
import { pluginRuleMessages } from './pluginRuleMessages.ts';
import { assignTenants, type DesiredGuest } from './tenantRules.ts';

/** Applies the NetBox plugin's tenant rules and description metadata to the desired VMs. */

export interface PluginRuleOptions {
  readonly client: NetBoxClient;
  readonly source: FleetSource;
  readonly settings: NetBoxSettings;
  /** The NetBox objects read so far, including the clusters' devices and VMs. */
  readonly actual: ActualObjects;
  readonly matchOptions: MatchOptions;
  /** True if the plugin's request enables description metadata, regardless of its settings. */
  readonly parsesMetadata: boolean;
}

/** Fields that description metadata can set, with the route of their objects and the overwrite flag that guards them. */
const metadataFields: ReadonlyMap<string, { readonly path: string; readonly flag?: keyof OverwriteFlags }> =
  new Map([
    ['tenant', { path: '/tenancy/tenants/' }],
    ['role', { path: '/dcim/device-roles/', flag: 'vm_role' }],
    ['platform', { path: '/dcim/platforms/', flag: 'vm_platform' }],
    ['virtual_machine_type', { path: '/virtualization/virtual-machine-types/', flag: 'vm_type' }],
  ]);

/** Applies the plugin's tenant rules and description metadata to the desired VMs, and reports unsupported settings. */
export async function applyPluginRules(desired: DesiredObjects, options: PluginRuleOptions): Promise<void> {
  const { client, source, settings, actual } = options;
  const endpoints = [...(settings.endpoints?.values() ?? [])];
  const warnings = endpoints.flatMap(({ features }) => features?.unsupported ?? []);
  for (const warning of new Map(
    warnings.map((message) => [JSON.stringify(message.params), message]),
  ).values())
    desired.addNote(null, pluginSettingMessages.label(), warning);
  const syncedObjects = new Map<string, ActualObject>();
  for (const object of (['cluster', 'device', 'vm'] as const).flatMap((kind) => actual.all(kind)))
    syncedObjects.set(`${object.kind}:${sourceInfoOf(object)?.id}`, object);
  const relatedId = (key: string, field: string): number | null => {
    const object = syncedObjects.get(key);
    const id = object === undefined ? null : fieldOf(object, field);
    return typeof id === 'number' ? id : null;
  };
  const guestsWithMetadata: DesiredGuest[] = [];
  let parsesMetadata = false;
  for (const { key } of source.records.clusters) {
    const features = settings.endpoints?.get(key)?.features;
    const guests = source.records.guests.flatMap((guest): DesiredGuest[] => {
      const vm = guest.cluster === key ? desired.get(`vm:${key}/${guest.vmid}`) : undefined;
      return vm === undefined ? [] : [{ guest, vm }];
    });
    if (features !== undefined)
      await assignTenants(
        guests.filter(({ vm }) => relatedId(vm.key, 'tenant') === null),
        { client, desired, features, clusterTenant: relatedId(`cluster:${key}`, 'tenant') },
      );
    if (options.parsesMetadata || features?.parsesMetadata === true) {
      parsesMetadata = true;
      guestsWithMetadata.push(...guests);
    }
  }
  if (!parsesMetadata) return;
  await readRelocatedVms(client, actual);
  await applyMetadata(guestsWithMetadata, desired, options);
}

async function applyMetadata(
  guests: readonly DesiredGuest[],
  desired: DesiredObjects,
  options: PluginRuleOptions,
): Promise<void> {
  const { client, source, settings } = options;
  const blocks = guests.map(({ guest, vm }) => {
    const parts = source.guests.get(guest.id);
    return {
      guest,
      vm,
      ...parseDescriptionMetadata(parts === undefined || 'readError' in parts ? null : parts.notes),
    };
  });
  // An unknown ID would make NetBox reject the whole VM.
  const existing = new Set<string>();
  for (const [field, { path }] of metadataFields) {
    const ids = [...new Set(blocks.flatMap((block) => block.ids.get(field) ?? []))];
    const rows = await nullIfUnavailable(
      listRowsByIds(client, path, z.object({ id: z.number() }), 'id', ids),
    );
    for (const { id } of rows ?? []) existing.add(`${field}:${id}`);
  }
  const placement = await readPlacementContext(
    blocks.map(({ ids }) => ids),
    desired,
    options,
  );
  for (const { guest, vm, ids, errors } of blocks) {
    const { overwrite } = settings.endpoints?.get(guest.cluster)?.syncOptions ?? settings;
    const errorMessages = [...errors, ...(placement === null ? [] : applyPlacement(vm, ids, placement))];
    for (const [field, id] of ids) {
      const target = metadataFields.get(field);
      if (placementFields.includes(field)) continue;
      if (target === undefined)
        errorMessages.push(pluginRuleMessages.unsupportedKey({ key: field.slice(0, 40) }));
      else if (!existing.has(`${field}:${id}`))
        errorMessages.push(pluginRuleMessages.idNotFound({ field, id }));
      else {
        const updatePolicy =
          target.flag === undefined || overwrite[target.flag] !== false ? 'ifOwned' : 'once';
        desired.setFields(vm.key, { [field]: { value: id, updatePolicy, isAuthoritative: true } });
      }
    }
    if (errorMessages.length > 0)
      desired.addProblem(
        guest.cluster,
        vm.label,
        pluginRuleMessages.metadataInvalid.message({ errors: plainText(errorMessages.join(' '), 300) }),
      );
  }
}

/** Reads the devices and sites that the metadata blocks name. Returns `null` if no block has a placement key. */
async function readPlacementContext(
  blocks: readonly ReadonlyMap<string, number>[],
  desired: DesiredObjects,
  { client, actual, matchOptions }: PluginRuleOptions,
): Promise<PlacementContext | null> {
  const idsForField = (field: string): number[] => [
    ...new Set(blocks.flatMap((ids) => ids.get(field) ?? [])),
  ];
  if (placementFields.every((field) => idsForField(field).length === 0)) return null;
  await readDevices(client, actual, idsForField('device'));
  const sites = await nullIfUnavailable(
    listRowsByIds(client, '/dcim/sites/', z.object({ id: z.number() }), 'id', idsForField('site')),
  );
  const byId = (kind: 'cluster' | 'device') => new Map(actual.all(kind).map((object) => [object.id, object]));
  return {
    desired,
    objectMatches: tentativeMatches(desired, actual, matchOptions),
    clusters: byId('cluster'),
    devices: byId('device'),
    siteIds: new Set(sites?.map(({ id }) => id)),
    locationSites: await readLocationSites(
      client,
      idsForField('cluster').flatMap((id) => actual.get('cluster', id) ?? []),
    ),
  };
}
