import { held, type Match } from './match.ts';
import type { MatchResults } from './matchResults.ts';
import { netboxFindingMessages } from './netboxFindingMessages.ts';
import { fieldOf, type ActualObject } from './present.ts';
import type { SubjectMatching } from './subjectMatching.ts';
import {
  atFirst,
  fact,
  isRef,
  type Ref,
  type WantedField,
  type WantedObject,
  type WantedObjects,
} from './wanted.ts';

/** The ID of an existing site, or a reference to a desired one. */
type Site = number | Ref;

/**
 * Returns the site that a cluster is scoped to, or `null` for none. A new cluster without a configured site gets the
 * site of its nodes' devices, unless they are in several sites or only one of several nodes has a device.
 */
export function clusterSite(key: string, wanted: WantedObjects, matching: MatchResults): Site | null {
  const cluster = matching.objectOf(key);
  if (cluster !== null)
    return fieldOf(cluster, 'scope_type') === 'dcim.site' ? Number(fieldOf(cluster, 'scope_id')) : null;
  const hasDevices = nodesOf(key, wanted).some((node) => matching.objectOf(node.key) !== null);
  return hasConfiguredSite(key, wanted) || !hasDevices
    ? wantedSite(key, wanted)
    : commonSite(key, wanted, matching);
}

/** Returns the site for a new device in a cluster. */
export function memberSite(key: string, wanted: WantedObjects, matching: MatchResults): Site | null {
  // If a cluster is scoped to a location or region, NetBox rejects devices from sites outside it.
  const cluster = matching.objectOf(key);
  const isScoped = cluster !== null && fieldOf(cluster, 'scope_type') !== null;
  return (
    clusterSite(key, wanted, matching) ??
    commonSite(key, wanted, matching) ??
    (isScoped && !hasConfiguredSite(key, wanted) ? deviceSites(key, wanted, matching)[0] : undefined) ??
    wantedSite(key, wanted)
  );
}

/** Returns a cluster, device or VM with the site and tenant that the existing NetBox objects imply. */
export function placed(
  object: WantedObject,
  found: ActualObject | null,
  wanted: WantedObjects,
  matching: MatchResults,
): WantedObject {
  if (object.kind === 'cluster') {
    const { scope_type: _type, scope_id: _id, ...fields } = object.fields;
    const site = clusterSite(object.key, wanted, matching);
    return { ...object, fields: site === null ? fields : { ...object.fields, scope_id: atFirst(site) } };
  }
  const cluster = matching.objectOf(object.parent);
  const tenant = cluster === null ? null : fieldOf(cluster, 'tenant');
  return {
    ...object,
    fields: {
      ...(typeof tenant === 'number' ? { tenant: atFirst(tenant) } : {}),
      ...object.fields,
      ...(object.kind === 'device'
        ? { site: atFirst(deviceSite(object, wanted, matching)) }
        : movedFields(object, found, wanted, matching)),
    },
  };
}

/** Defers new clusters and devices whose site depends on a device with an open adoption question. */
export function withoutUndecidedSites(wanted: WantedObjects, subjects: SubjectMatching): Map<string, Match> {
  const matches = new Map<string, Match>();
  for (const { key } of wanted.ofKind('cluster')) {
    const nodes = nodesOf(key, wanted);
    const match = subjects.of(key);
    const isScoped = match.state === 'found' && fieldOf(match.object, 'scope_type') === 'dcim.site';
    if (
      isScoped ||
      hasConfiguredSite(key, wanted) ||
      !nodes.some((node) => subjects.of(node.key).state === 'question')
    )
      continue;
    if (match.state === 'missing')
      matches.set(key, {
        state: 'skipped',
        why: netboxFindingMessages.siteUndecided.message(),
      });
    for (const node of nodes) {
      const own = subjects.of(node.key);
      if (own.state === 'missing') matches.set(node.key, held);
      else if (own.state === 'question') matches.set(node.key, own);
    }
  }
  return matches;
}

/** Returns the site and device of a VM that moves. NetBox rejects values that conflict with the new cluster or device. */
function movedFields(
  vm: WantedObject,
  found: ActualObject | null,
  wanted: WantedObjects,
  matching: MatchResults,
): Record<string, WantedField> {
  if (found === null) return {};
  const ref = vm.fields.device?.value;
  // Only description metadata gives a VM a site.
  if (vm.fields.site !== undefined) {
    const cluster = vm.fields.cluster?.value;
    const clusterId = isRef(cluster) ? matching.idOf(cluster.ref) : cluster;
    const isMoved = fieldOf(found, 'cluster') !== clusterId || fieldOf(found, 'device') !== ref;
    return isMoved ? { site: fact(vm.fields.site.value) } : {};
  }
  const node =
    isRef(ref) && ['found', 'missing'].includes(matching.of(ref.ref).state) ? wanted.get(ref.ref) : undefined;
  const changesCluster = fieldOf(found, 'cluster') !== matching.idOf(vm.parent ?? '');
  const site =
    node === undefined ? clusterSite(vm.parent ?? '', wanted, matching) : deviceSite(node, wanted, matching);
  const changesDevice = node !== undefined && fieldOf(found, 'device') !== matching.idOf(node.key);
  return {
    ...((changesCluster || changesDevice) && fieldOf(found, 'site') !== null ? { site: fact(site) } : {}),
    ...(changesCluster && node === undefined ? { device: fact(null) } : {}),
  };
}

function deviceSite(node: WantedObject, wanted: WantedObjects, matching: MatchResults): Site | null {
  const device = matching.objectOf(node.key);
  return device === null ? memberSite(node.parent ?? '', wanted, matching) : Number(fieldOf(device, 'site'));
}

function commonSite(key: string, wanted: WantedObjects, matching: MatchResults): number | null {
  const sites = deviceSites(key, wanted, matching);
  const [only = null, other] = new Set(sites);
  return other === undefined && (sites.length > 1 || nodesOf(key, wanted).length === 1) ? only : null;
}

function deviceSites(key: string, wanted: WantedObjects, matching: MatchResults): number[] {
  return nodesOf(key, wanted)
    .flatMap((node) => matching.objectOf(node.key) ?? [])
    .map((device) => Number(fieldOf(device, 'site')));
}

function nodesOf(key: string, wanted: WantedObjects): WantedObject[] {
  return wanted.ofKind('device').filter(({ parent }) => parent === key);
}

function wantedSite(key: string, wanted: WantedObjects): Ref | null {
  const site = wanted.get(key)?.fields.scope_id?.value;
  return isRef(site) ? site : null;
}

function hasConfiguredSite(key: string, wanted: WantedObjects): boolean {
  return wanted.get(wantedSite(key, wanted)?.ref ?? '')?.isExpected === true;
}
