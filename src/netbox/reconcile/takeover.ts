import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, customValuesOf, fieldOf, sourceInfoOf, textOf } from '../actual.ts';
import { type DesiredObject, type DesiredObjects, isRef } from '../desired/desired.ts';
import { desiredVlan, vidOf } from '../desired/interfaceVlans.ts';
import { isPlaceholderDescription } from '../desired/notes.ts';
import { isSyncTag, legacyVlanField } from '../desired/sharedObjects.ts';
import { keyToName } from '../matching/match.ts';
import type { MatchResults } from '../matching/matchResults.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { isBlank, recordedOwnership } from './ownership.ts';
import type { Ownership } from './ownershipRecord.ts';
import { fingerprintOf } from './valueFingerprint.ts';

/** Decides which values belong to the sync on objects that another plugin backend created. */

/** The result of taking over one object. */
export interface Takeover {
  readonly ownership: Ownership;
  /** Whether the record must be saved even if nothing else changes, because it cannot be inferred again later. */
  readonly mustSave: boolean;
  /** Descriptions of the values that differ from Proxmox and are left to the user. */
  readonly kept: readonly string[];
}

/**
 * Returns an object's ownership including the values that the sync takes over. proxbox-api does not record what it
 * wrote, so a value belongs to the sync if it equals what Proxmox reports.
 */
export function takeOver(
  key: string,
  actual: ActualObject,
  desired: DesiredObjects,
  matching: MatchResults,
): Takeover {
  const ownership = matching.ownership(actual);
  const object = desired.get(key);
  const unchanged = { ownership, mustSave: false, kept: [] };
  if (object === undefined) return unchanged;
  // The tags of a VM that was created from a branch stay with the user if they cannot follow Proxmox.
  if (object.omitsProxmoxTags === true && ownership.origin === 'adopted' && sourceInfoOf(actual) === null)
    return { ...unchanged, ownership: { ...ownership, tags: [] } };
  if (ownership.origin !== 'created' || !isInherited(actual)) return unchanged;
  return actual.kind === 'vm'
    ? takeOverVm(object, actual, ownership, matching)
    : takeOverInterface(desiredVlan(object, desired) !== null, actual, ownership);
}

function isInherited(actual: ActualObject): boolean {
  const record = recordedOwnership(actual);
  switch (actual.kind) {
    case 'vm':
      // The description is missing from the record after a takeover by release 0.3.0, or of an unreadable guest.
      return record === null ? sourceInfoOf(actual) === null : !Object.hasOwn(record.fields, 'description');
    case 'vmInterface':
    case 'deviceInterface':
      // Release 0.2.0 recorded its VLANs in a field of their own.
      return record === null && vidOf(actual) !== null && !(legacyVlanField in customValuesOf(actual));
    default:
      return false;
  }
}

function takeOverVm(
  vm: DesiredObject,
  actual: ActualObject,
  before: Ownership,
  matching: MatchResults,
): Takeover {
  const fields = { ...before.fields };
  const kept: string[] = [];
  let hasNewValues = false;
  for (const [name, { value, updatePolicy }] of Object.entries(vm.fields)) {
    const current = fieldOf(actual, name);
    if (updatePolicy !== 'ifOwned' || isRef(value) || isBlank(current) || name in fields) continue;
    if (fingerprintOf(current) === fingerprintOf(value) || isPlaceholderDescription(String(current))) {
      fields[name] = fingerprintOf(current);
      hasNewValues = true;
    } else kept.push(name);
  }
  if (vm.fields.description !== undefined) fields.description ??= fingerprintOf(vm.fields.description.value);
  const tags = new Set(before.tags);
  for (const tag of vm.omitsProxmoxTags === true ? [] : [actual.row.tags].flat().filter(isRecord)) {
    if (isSyncTag(String(tag.slug))) continue;
    const key = vm.tags.find((candidate) => matching.idOf(candidate) === tag.id);
    if (key !== undefined) tags.add(keyToName(key));
    else if (!tags.has(String(tag.slug))) kept.push(netboxFindingMessages.keptTag({ tag: String(tag.name) }));
  }
  // On a VM that was synced before, an upgrade writes and reports nothing unless there is a value to take over.
  const mustSave = sourceInfoOf(actual) === null || hasNewValues || tags.size > (before.tags?.length ?? 0);
  return { ownership: { ...before, fields, tags: [...tags] }, mustSave, kept: mustSave ? kept : [] };
}

/** If Proxmox has a VLAN tag, the sync assigns that VLAN in any case. */
function takeOverInterface(hasVlanTag: boolean, actual: ActualObject, before: Ownership): Takeover {
  const vid = Number(vidOf(actual));
  if (!hasVlanTag)
    return {
      ownership: before,
      mustSave: true,
      kept: [netboxFindingMessages.keptVlan({ vid: String(vid) })],
    };
  const mode: Ownership['fields'] = textOf(actual, 'mode') === 'access' ? { mode: 'access' } : {};
  return {
    ownership: { ...before, fields: { ...before.fields, ...mode, untagged_vlan: vid } },
    mustSave: true,
    kept: [],
  };
}
