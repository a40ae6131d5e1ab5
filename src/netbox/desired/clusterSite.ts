import { type ActualObject, fieldOf } from '../actual.ts';
import { deferred, type Match } from '../matching/match.ts';
import type { MatchResults } from '../matching/matchResults.ts';
import type { ObjectMatches } from '../matching/objectMatches.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import {
  authoritativeField,
  createOnlyField,
  type DesiredField,
  type DesiredObject,
  type DesiredObjects,
  isRef,
  type Ref,
} from './desired.ts';

/** Determines the NetBox site and tenant of clusters, devices and VMs. */

/** The ID of an existing site, or a reference to a desired one. */
type Site = number | Ref;

/**
 * Returns the site that a cluster is scoped to, or `null` for none. A new cluster without a configured site gets the
 * site of its nodes' devices, unless they are in several sites or only one of several nodes has a device.
 */
export function clusterSite(key: string, desired: DesiredObjects, matching: MatchResults): Site | null {
  const cluster = matching.objectOf(key);
  if (cluster !== null)
    return fieldOf(cluster, 'scope_type') === 'dcim.site' ? Number(fieldOf(cluster, 'scope_id')) : null;
  const hasDevices = nodesOf(key, desired).some((node) => matching.objectOf(node.key) !== null);
  return hasConfiguredSite(key, desired) || !hasDevices
    ? desiredSite(key, desired)
    : commonSite(key, desired, matching);
}

/** Returns the site for a new device in a cluster. */
export function memberSite(key: string, desired: DesiredObjects, matching: MatchResults): Site | null {
  // If a cluster is scoped to a location or region, NetBox rejects devices from sites outside it.
  const cluster = matching.objectOf(key);
  const isScoped = cluster !== null && fieldOf(cluster, 'scope_type') !== null;
  return (
    clusterSite(key, desired, matching) ??
    commonSite(key, desired, matching) ??
    (isScoped && !hasConfiguredSite(key, desired) ? deviceSites(key, desired, matching)[0] : undefined) ??
    desiredSite(key, desired)
  );
}

/** Returns a cluster, device or VM with the site and tenant that the existing NetBox objects imply. */
export function withPlacement(
  object: DesiredObject,
  actualObject: ActualObject | null,
  desired: DesiredObjects,
  matching: MatchResults,
): DesiredObject {
  if (object.kind === 'cluster') {
    const { scope_type: _type, scope_id: _id, ...fields } = object.fields;
    const site = clusterSite(object.key, desired, matching);
    return {
      ...object,
      fields: site === null ? fields : { ...object.fields, scope_id: createOnlyField(site) },
    };
  }
  const cluster = matching.objectOf(object.parent);
  const tenant = cluster === null ? null : fieldOf(cluster, 'tenant');
  return {
    ...object,
    fields: {
      ...(typeof tenant === 'number' ? { tenant: createOnlyField(tenant) } : {}),
      ...object.fields,
      ...(object.kind === 'device'
        ? { site: createOnlyField(deviceSite(object, desired, matching)) }
        : fieldsForMovedVm(object, actualObject, desired, matching)),
    },
  };
}

/** Defers new clusters and devices whose site depends on a device that awaits adoption. */
export function deferUndecidedSites(
  desired: DesiredObjects,
  objectMatches: ObjectMatches,
): Map<string, Match> {
  const matches = new Map<string, Match>();
  for (const { key } of desired.listByKind('cluster')) {
    const nodes = nodesOf(key, desired);
    const match = objectMatches.get(key);
    const isScoped = match.state === 'found' && fieldOf(match.object, 'scope_type') === 'dcim.site';
    if (
      isScoped ||
      hasConfiguredSite(key, desired) ||
      !nodes.some((node) => objectMatches.get(node.key).state === 'possibleMatch')
    )
      continue;
    if (match.state === 'missing')
      matches.set(key, {
        state: 'skipped',
        reason: netboxFindingMessages.siteUndecided.message(),
      });
    for (const node of nodes) {
      const nodeMatch = objectMatches.get(node.key);
      if (nodeMatch.state === 'missing') matches.set(node.key, deferred);
      else if (nodeMatch.state === 'possibleMatch') matches.set(node.key, nodeMatch);
    }
  }
  return matches;
}

/** Returns the site and device of a VM that moves. NetBox rejects values that conflict with the new cluster or device. */
function fieldsForMovedVm(
  vm: DesiredObject,
  actualObject: ActualObject | null,
  desired: DesiredObjects,
  matching: MatchResults,
): Record<string, DesiredField> {
  if (actualObject === null) return {};
  const ref = vm.fields.device?.value;
  // A desired VM has a site only if the `netbox-metadata` block in its notes sets one.
  if (vm.fields.site !== undefined) {
    const cluster = vm.fields.cluster?.value;
    const clusterId = isRef(cluster) ? matching.idOf(cluster.ref) : cluster;
    const isMoved = fieldOf(actualObject, 'cluster') !== clusterId || fieldOf(actualObject, 'device') !== ref;
    return isMoved ? { site: authoritativeField(vm.fields.site.value) } : {};
  }
  const node =
    isRef(ref) && ['found', 'missing'].includes(matching.get(ref.ref).state)
      ? desired.get(ref.ref)
      : undefined;
  const changesCluster = fieldOf(actualObject, 'cluster') !== matching.idOf(vm.parent ?? '');
  const site =
    node === undefined
      ? clusterSite(vm.parent ?? '', desired, matching)
      : deviceSite(node, desired, matching);
  const changesDevice = node !== undefined && fieldOf(actualObject, 'device') !== matching.idOf(node.key);
  return {
    ...((changesCluster || changesDevice) && fieldOf(actualObject, 'site') !== null
      ? { site: authoritativeField(site) }
      : {}),
    ...(changesCluster && node === undefined ? { device: authoritativeField(null) } : {}),
  };
}

function deviceSite(node: DesiredObject, desired: DesiredObjects, matching: MatchResults): Site | null {
  const device = matching.objectOf(node.key);
  return device === null ? memberSite(node.parent ?? '', desired, matching) : Number(fieldOf(device, 'site'));
}

function commonSite(key: string, desired: DesiredObjects, matching: MatchResults): number | null {
  const sites = deviceSites(key, desired, matching);
  const [firstSite = null, secondSite] = new Set(sites);
  return secondSite === undefined && (sites.length > 1 || nodesOf(key, desired).length === 1)
    ? firstSite
    : null;
}

function deviceSites(key: string, desired: DesiredObjects, matching: MatchResults): number[] {
  return nodesOf(key, desired)
    .flatMap((node) => matching.objectOf(node.key) ?? [])
    .map((device) => Number(fieldOf(device, 'site')));
}

function nodesOf(key: string, desired: DesiredObjects): DesiredObject[] {
  return desired.listByKind('device').filter(({ parent }) => parent === key);
}

function desiredSite(key: string, desired: DesiredObjects): Ref | null {
  const site = desired.get(key)?.fields.scope_id?.value;
  return isRef(site) ? site : null;
}

function hasConfiguredSite(key: string, desired: DesiredObjects): boolean {
  return desired.get(desiredSite(key, desired)?.ref ?? '')?.mustExist === true;
}
