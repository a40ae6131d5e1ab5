import { plainText } from '../../base/text.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { netboxFactMessages } from './netboxViewMessages.ts';

/** Returns the NetBox attributes for the page of a cluster, node or guest. Empty if no server syncs it to NetBox. */
export function netboxFacts(model: FleetModel, id: string): Fact[] {
  const status = model.netbox(id);
  if (status === undefined) return [];
  const { object, drift } = status;
  const attributes = [
    [netboxFactMessages.site(), object?.site],
    [netboxFactMessages.tenant(), object?.tenant],
    [netboxFactMessages.role(), object?.role],
  ] as const;
  const [first = '', ...others] = drift;
  const driftSummary =
    others.length === 0 ? first : commonMessages.listAndMore({ list: first, count: others.length });
  const name = plainText(object?.name ?? '', 60);
  return [
    ...attributes.flatMap(([label, value]): Fact[] =>
      value === null || value === undefined ? [] : [{ label, value: plainText(value, 80) }],
    ),
    {
      label: netboxFactMessages.inNetBox(),
      value: [name, driftSummary].filter((text) => text !== '').join(' · '),
      ...(object === null ? {} : { action: { kind: 'openInNetBox', id } }),
    },
  ];
}
