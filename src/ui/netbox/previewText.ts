import { plainText } from '../../base/text.ts';
import type { NetBoxChange, NetBoxOrphan, NetBoxPossibleMatch } from '../../contract/netbox/netboxReport.ts';
import { netboxViewMessages } from './netboxViewMessages.ts';

/** Describes the effects of adopting or deleting a NetBox object. */

const changeFormats = {
  create: netboxViewMessages.previewCreate,
  update: netboxViewMessages.previewUpdate,
  remove: netboxViewMessages.previewDelete,
  unknown: netboxViewMessages.previewWrite,
} as const;

/** Lists what adopting an object would write; empty when the aggregator sends no preview. */
export function adoptionText({ changes = [] }: NetBoxPossibleMatch): string {
  return changes.length === 0
    ? ''
    : netboxViewMessages.adoptionPreview({ changes: changes.map(changeText).join('; ') });
}

function changeText({ action, kind, object, fields }: NetBoxChange): string {
  const values = fields.map(
    ({ field, before, after }) => `${field} ${before === null ? '' : `${before} → `}${after}`,
  );
  const params = { kind, object, fields: values.join(', ') };
  return plainText(changeFormats[action](params), 1_000);
}

/** Lists what NetBox deletes along with a VM, and which addresses stay. */
export function deletionText({ deletes, retainedAddresses = [] }: NetBoxOrphan): string {
  if (deletes === undefined) return netboxViewMessages.deletesAllParts();
  const names = (list: readonly string[]): string => list.map((name) => plainText(name, 200)).join(', ');
  return [
    ...(deletes.length === 0 ? [] : [netboxViewMessages.deletesParts({ objects: names(deletes) })]),
    ...(retainedAddresses.length === 0
      ? []
      : [netboxViewMessages.keepsAddresses({ addresses: names(retainedAddresses) })]),
  ].join(' ');
}
