import { plainText } from '../../base/text.ts';
import type { NetBoxChange, NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import { netboxViewMessages } from './netboxViewMessages.ts';

/** Describes and groups the changes in a NetBox report. */

/** The NetBox kinds for a cluster, a node and a guest. All other kinds are parts of these, or shared objects. */
export const topLevelKinds: ReadonlySet<string> = new Set(['cluster', 'device', 'virtual machine']);

/** Describes a change that an update would make, with one short text per changed field. */
export function describeDrift({ action, kind, object, fields }: NetBoxChange): string[] {
  const isTopLevel = topLevelKinds.has(kind);
  const name = isTopLevel ? '' : `${kind} ${plainText(object, 100)}: `;
  if (action === 'create') return [`${name}${netboxViewMessages.missingInNetBox()}`];
  if (action === 'remove') return [`${name}${netboxViewMessages.deletedInProxmox()}`];
  return fields.map(
    ({ field, before, after }) =>
      `${name}${field.replaceAll('_', ' ')} ${before === null ? '' : `${valueText(before)} → `}${valueText(after)}`,
  );
}

function valueText(value: string): string {
  return value === '' ? netboxViewMessages.emptyValue() : plainText(value, 120);
}

/** Groups a report's changes by cluster, node or guest, in the report's order. Shared objects have the key `null`. */
export function changesBySubject({ changes }: NetBoxReport): ReadonlyMap<string | null, NetBoxChange[]> {
  const bySubject = new Map<string | null, NetBoxChange[]>();
  for (const change of changes) {
    const existing = bySubject.get(change.subject);
    if (existing === undefined) bySubject.set(change.subject, [change]);
    else existing.push(change);
  }
  return bySubject;
}
