import { plainText } from '../../base/text.ts';
import type { Fact } from '../../contract/panels.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';

/** What NetBox says of a cluster, node or guest, for its page; nothing where no server keeps a NetBox. */
export function netboxFacts(model: FleetModel, id: string): Fact[] {
  const note = model.netbox(id);
  if (note === undefined) return [];
  const { object, drift } = note;
  const places = [
    ['Site', object?.site],
    ['Tenant', object?.tenant],
    ['Role', object?.role],
  ] as const;
  const [first, ...others] = drift;
  const differs =
    first === undefined ? '' : `${first}${others.length === 0 ? '' : ` · ${others.length} more`}`;
  const name = plainText(object?.name ?? '', 60);
  return [
    ...places.flatMap(([label, value]): Fact[] =>
      value === null || value === undefined ? [] : [{ label, value: plainText(value, 80) }],
    ),
    {
      label: 'In NetBox',
      value: [name, differs].filter((text) => text !== '').join(' · '),
      ...(object === null ? {} : { action: { kind: 'openInNetBox', id } }),
    },
  ];
}
