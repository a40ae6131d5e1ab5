import { plainText } from '../../base/text.ts';
import type { NetBoxChange, NetBoxReport } from '../../contract/netboxReport.ts';

/** Kinds that are a cluster, node or guest; all others are parts of one, or shared. */
export const wholes: ReadonlySet<string> = new Set(['cluster', 'device', 'virtual machine']);

/** One change that an update would make, in a few words for each thing that differs. */
export function driftWords({ action, kind, object, fields }: NetBoxChange): string[] {
  const isWhole = wholes.has(kind);
  const name = isWhole ? '' : `${kind} ${plainText(object, 100)}: `;
  if (action === 'create') return [`${name}not in NetBox`];
  if (action === 'remove') return [`${name}no longer in Proxmox`];
  return fields.map(
    ({ field, before, after }) =>
      `${name}${field.replaceAll('_', ' ')} ${before === null ? '' : `${valueText(before)} → `}${valueText(after)}`,
  );
}

function valueText(value: string): string {
  return value === '' ? 'empty' : plainText(value, 120);
}

/** Changes of the clusters, nodes and guests that they are about, in the order of the report; `null` for what all share. */
export function changesBySubject({ changes }: NetBoxReport): ReadonlyMap<string | null, NetBoxChange[]> {
  const bySubject = new Map<string | null, NetBoxChange[]>();
  for (const change of changes) {
    const known = bySubject.get(change.subject);
    if (known === undefined) bySubject.set(change.subject, [change]);
    else known.push(change);
  }
  return bySubject;
}
