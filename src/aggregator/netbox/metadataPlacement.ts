import * as z from 'zod';
import { type ActualObject, fieldOf, sourceInfoOf, textOf } from '../../netbox/actual.ts';
import {
  authoritativeField,
  createOnlyField,
  type DesiredObject,
  type DesiredObjects,
  isRef,
} from '../../netbox/desired/desired.ts';
import { keyToName } from '../../netbox/matching/match.ts';
import type { ObjectMatches } from '../../netbox/matching/objectMatches.ts';
import type { NetBoxClient } from './netboxClient.ts';
import { pluginRuleMessages } from './pluginSettings/pluginRuleMessages.ts';
import { listRowsByIds, nullIfUnavailable, relationId } from './read/listRows.ts';

/** Applies the cluster, device and site from the metadata in a guest's notes to its NetBox VM. */

/** The metadata keys that set a VM's placement. NetBox checks their values against each other. */
export const placementFields: readonly string[] = ['cluster', 'device', 'site'];

/** The NetBox data that placement metadata is checked against. */
export interface PlacementContext {
  readonly desired: DesiredObjects;
  readonly objectMatches: ObjectMatches;
  readonly clusters: ReadonlyMap<number, ActualObject>;
  readonly devices: ReadonlyMap<number, ActualObject>;
  readonly siteIds: ReadonlySet<number>;
  /** Site IDs by location ID. */
  readonly locationSites: ReadonlyMap<number, number | null>;
}

/** Returns the site of each location that one of the clusters is scoped to. */
export async function readLocationSites(
  client: NetBoxClient,
  clusters: readonly ActualObject[],
): Promise<Map<number, number | null>> {
  const ids = clusters
    .filter((cluster) => fieldOf(cluster, 'scope_type') === 'dcim.location')
    .map((cluster) => Number(fieldOf(cluster, 'scope_id')));
  const schema = z.object({ id: z.number(), site: relationId });
  const rows = await nullIfUnavailable(listRowsByIds(client, '/dcim/locations/', schema, 'id', ids));
  return new Map(rows?.map(({ id, site }) => [id, site]));
}

/**
 * Applies the `cluster`, `device` and `site` of a guest's metadata to its VM. Returns the reason for each key that was skipped because
 * NetBox would reject the whole VM with it.
 */
export function applyPlacement(
  vm: DesiredObject,
  ids: ReadonlyMap<string, number>,
  context: PlacementContext,
): string[] {
  const { desired } = context;
  const errors: string[] = [];
  const ownCluster = matchedObject(vm.parent, context);
  const nodeRef = vm.fields.device?.value;
  const nodeKey = isRef(nodeRef) ? nodeRef.ref : null;
  const otherCluster = requestedCluster(ids.get('cluster'), ownCluster, context, errors);
  const cluster = otherCluster ?? ownCluster;
  const device = requestedDevice(ids.get('device'), vm, { cluster, otherCluster }, context, errors);
  // The node's device cannot host a VM of another cluster.
  const host = device ?? (otherCluster === null ? matchedObject(nodeKey, context) : null);
  const impliedSite = host === null ? clusterSiteId(cluster, context) : Number(fieldOf(host, 'site'));
  const site = requestedSite(ids.get('site'), impliedSite, context, errors);
  const isOtherDevice = device !== null && device !== matchedObject(nodeKey, context);
  if (otherCluster === null && !isOtherDevice) return errors;

  desired.setFields(vm.key, {
    ...(otherCluster === null ? {} : { cluster: authoritativeField(otherCluster.id) }),
    device: authoritativeField(device?.id ?? null),
    site: site === null ? createOnlyField(impliedSite) : authoritativeField(site),
  });
  if (otherCluster !== null)
    // The VLANs belong to the site of the Proxmox cluster, and NetBox rejects them in another site.
    for (const { key, parent } of desired.listByKind('vmInterface'))
      if (parent === vm.key) desired.removeField(key, 'untagged_vlan');
  if (otherCluster === null && device !== null && nodeKey !== null)
    desired.addNote(
      vm.cluster,
      vm.label,
      pluginRuleMessages.deviceDiffers.message({ node: keyToName(nodeKey), device: textOf(device, 'name') }),
    );
  return errors;
}

/** Returns the requested cluster if it is usable and differs from the guest's own. */
function requestedCluster(
  id: number | undefined,
  ownCluster: ActualObject | null,
  context: PlacementContext,
  errors: string[],
): ActualObject | null {
  if (id === undefined || id === ownCluster?.id) return null;
  const cluster = context.clusters.get(id);
  if (cluster === undefined) errors.push(pluginRuleMessages.idNotFound({ field: 'cluster', id }));
  // The sync of that cluster would treat the VM as one of its own guests, or as a deleted one.
  else if (sourceInfoOf(cluster) !== null || isMatched(cluster, context))
    errors.push(pluginRuleMessages.clusterInUse({ cluster: textOf(cluster, 'name') }));
  else return cluster;
  return null;
}

function requestedDevice(
  id: number | undefined,
  vm: DesiredObject,
  { cluster, otherCluster }: Readonly<Record<'cluster' | 'otherCluster', ActualObject | null>>,
  context: PlacementContext,
  errors: string[],
): ActualObject | null {
  if (id === undefined) return null;
  const device = context.devices.get(id);
  if (device === undefined) {
    errors.push(pluginRuleMessages.idNotFound({ field: 'device', id }));
    return null;
  }
  // Accept a node of the guest's cluster even if NetBox does not list its device there yet. This sync will assign it.
  const isNode =
    otherCluster === null &&
    context.desired
      .listByKind('device')
      .some(({ key, parent }) => parent === vm.parent && matchedObject(key, context) === device);
  if (isNode || (cluster !== null && fieldOf(device, 'cluster') === cluster.id)) return device;
  errors.push(pluginRuleMessages.deviceOutsideCluster({ device: textOf(device, 'name') }));
  return null;
}

function requestedSite(
  id: number | undefined,
  impliedSite: number | null,
  { siteIds }: PlacementContext,
  errors: string[],
): number | null {
  if (id === undefined) return null;
  if (!siteIds.has(id)) errors.push(pluginRuleMessages.idNotFound({ field: 'site', id }));
  else if (impliedSite !== null && impliedSite !== id) errors.push(pluginRuleMessages.siteConflict({ id }));
  else return id;
  return null;
}

function clusterSiteId(cluster: ActualObject | null, { locationSites }: PlacementContext): number | null {
  if (cluster === null) return null;
  const scopeType = fieldOf(cluster, 'scope_type');
  const scopeId = Number(fieldOf(cluster, 'scope_id'));
  if (scopeType === 'dcim.location') return locationSites.get(scopeId) ?? null;
  return scopeType === 'dcim.site' ? scopeId : null;
}

function matchedObject(key: string | null, { objectMatches }: PlacementContext): ActualObject | null {
  const match = objectMatches.get(key);
  return match.state === 'found' ? match.object : null;
}

function isMatched(cluster: ActualObject, context: PlacementContext): boolean {
  return context.desired.listByKind('cluster').some(({ key }) => matchedObject(key, context) === cluster);
}
