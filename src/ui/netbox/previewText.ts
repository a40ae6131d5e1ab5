import { plainText } from '../../base/text.ts';
import type { NetBoxChange, NetBoxGone, NetBoxQuestion } from '../../contract/netboxReport.ts';

const verbs = { create: 'create', update: 'change', remove: 'delete', unknown: 'write' } as const;

/** Lists what adopting an object would write; empty when the aggregator sends no preview. */
export function adoptionText({ changes = [] }: NetBoxQuestion): string {
  return changes.length === 0 ? '' : `Adopting will ${changes.map(changeText).join('; ')}.`;
}

function changeText({ action, kind, object, fields }: NetBoxChange): string {
  const values = fields.map(
    ({ field, before, after }) => `${field} ${before === null ? '' : `${before} → `}${after}`,
  );
  return plainText(
    `${verbs[action]} ${kind} ${object}${action === 'update' ? ` (${values.join(', ')})` : ''}`,
    1_000,
  );
}

/** Lists what NetBox deletes along with a VM, and which addresses stay. */
export function deletionText({ deletes, keeps = [] }: NetBoxGone): string {
  if (deletes === undefined) return 'Its interfaces, disks, addresses and services are deleted with it.';
  const names = (list: readonly string[]): string => list.map((name) => plainText(name, 200)).join(', ');
  return [
    ...(deletes.length === 0 ? [] : [`Deleted with it: ${names(deletes)}.`]),
    ...(keeps.length === 0 ? [] : [`Unassigned and kept: ${names(keeps)}.`]),
  ].join(' ');
}
