import type { Matching } from './matching.ts';
import { fieldOf, type PresentObject } from './present.ts';
import { isRef, type WantedObject, type WantedObjects } from './wanted.ts';

/**
 * A new cluster or a node's device in the site that people chose, as far as they did: NetBox takes a device only in the site of its
 * cluster. People may have entered or moved either.
 *
 * @param found the object in NetBox; `null` when it is not there
 */
export function inChosenSite(
  object: WantedObject,
  found: PresentObject | null,
  wanted: WantedObjects,
  matching: Matching,
): WantedObject {
  const name = object.kind === 'cluster' ? 'scope_id' : 'site';
  const field = object.fields[name];
  const site = found === null ? chosenSite(object, wanted, matching) : fieldOf(found, name);
  return typeof site === 'number' && field !== undefined
    ? { ...object, fields: { ...object.fields, [name]: { ...field, value: site } } }
    : object;
}

/** Number of the site of the cluster that an object is in; `null` when that is still to be made as wanted. */
export function chosenSite(object: WantedObject, wanted: WantedObjects, matching: Matching): unknown {
  const cluster = object.kind === 'cluster' ? object : wanted.get(object.parent ?? '');
  const match = matching.of(cluster?.key ?? '');
  if (match.state === 'found' && fieldOf(match.object, 'scope_type') === 'dcim.site')
    return fieldOf(match.object, 'scope_id');
  const configured = cluster?.fields.scope_id?.value;
  if (match.state === 'missing' && isRef(configured) && wanted.get(configured.ref)?.isExpected === true)
    return null;
  // Devices of its nodes that are there, also those that somebody has to be asked about.
  for (const node of wanted.ofKind('device')) {
    const device = node.parent === cluster?.key ? matching.of(node.key) : null;
    if (device?.state === 'found' || device?.state === 'question') return fieldOf(device.object, 'site');
  }
  return null;
}
