import { isRecord } from '../../base/parseJson.ts';
import { type ActualObjects, customValuesOf, fieldOf, textOf } from '../actual.ts';
import type { SyncFinding } from '../desired/desired.ts';
import { sourceInfoField, vmidField } from '../desired/sharedObjects.ts';
import { kindDefinitions } from '../kinds.ts';
import { replacedSuffix } from '../matching/identityIndex.ts';
import { isWritable, keyToName } from '../matching/match.ts';
import type { Matching } from '../matching/matching.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { Change, FieldChange, ValueToWrite } from './plan.ts';

/** Handles NetBox objects that were replaced in Proxmox or that duplicate a synced object. */

/**
 * Detaches NetBox objects whose node name or VMID now belongs to something else. A VM's VMID is cleared in the custom
 * field and in the plugin's sync state, because the plugin's buttons would otherwise start and stop the new guest.
 */
export function detachReplacedObjects(actual: ActualObjects, matching: Matching): Change[] {
  return matching.objectMatches.displaced().flatMap(({ object, desired, isReplaced }): Change[] => {
    if (!isReplaced || !isWritable(matching.get(desired.key))) return [];
    const label = textOf(object, 'name');
    const common = {
      action: 'update',
      cluster: desired.cluster,
      subject: desired.key,
      label,
      reason: netboxChangeMessages.replaced({ name: keyToName(desired.key) }),
    } as const;
    const stored = customValuesOf(object);
    const sourceValue = {
      name: label,
      ...(isRecord(stored[sourceInfoField]) ? stored[sourceInfoField] : {}),
      id: `${desired.sourceInfo?.id}${replacedSuffix}`,
    };
    const custom = {
      [sourceInfoField]: sourceValue,
      ...(stored[vmidField] == null ? {} : { [vmidField]: null }),
    };
    const links =
      object.kind === 'vm'
        ? actual.all('vmState').filter((link) => fieldOf(link, 'virtual_machine') === object.id)
        : [];
    return [
      {
        ...common,
        kind: object.kind,
        key: `${object.kind}#${object.id}`,
        id: object.id,
        fields: [clearFieldChange('custom_fields', custom)],
      },
      ...links.map(({ kind, id }) => ({
        ...common,
        kind,
        key: `${kind}#${id}`,
        id,
        fields: [clearFieldChange('proxmox_vm_id', null)],
      })),
    ];
  });
}

function clearFieldChange(field: string, after: ValueToWrite): FieldChange {
  return { field, before: null, after, afterText: netboxChangeMessages.noValue(), isDeferred: false };
}

/** Reports duplicate records of a cluster, node or guest. Only a user can decide which to keep. */
export function reportDuplicates(matching: Matching): SyncFinding[] {
  return matching.objectMatches.displaced().flatMap(({ object, desired, isReplaced }) => {
    const synced = matching.objectOf(desired.key);
    if (isReplaced || synced === null) return [];
    const { displayName } = kindDefinitions[object.kind];
    return {
      cluster: desired.cluster,
      label: desired.label,
      ...netboxFindingMessages.duplicateObject.message({
        kind: displayName,
        syncedId: synced.id,
        syncedName: textOf(synced, 'name'),
        otherId: object.id,
        otherName: textOf(object, 'name'),
      }),
    };
  });
}
