import { isRecord } from '../base/parseJson.ts';
import { plainText } from '../base/text.ts';
import { type ActualObjects, textOf } from './actual.ts';
import { isRef } from './desired/desired.ts';
import type { NetBoxKind } from './kinds.ts';
import { netboxChangeMessages } from './netboxChangeMessages.ts';

/** Formats the values of NetBox fields for display. */

/** The kind of object that each relation field refers to. */
const kindsByField: Readonly<Record<string, NetBoxKind>> = {
  tags: 'tag',
  cluster: 'cluster',
  device: 'device',
  device_type: 'deviceType',
  role: 'role',
  site: 'site',
  scope_id: 'site',
  platform: 'platform',
  type: 'clusterType',
  virtual_machine: 'vm',
  virtual_machine_type: 'vmType',
  vm_interface: 'vmInterface',
  proxbox_bridge: 'deviceInterface',
  proxbox_storage: 'pluginStorage',
  vrf: 'vrf',
  untagged_vlan: 'vlan',
  primary_ip4: 'ipAddress',
  primary_ip6: 'ipAddress',
};

/** Formats a field value for display. Related objects are shown by name. */
export function valueText(value: unknown, field: string, actual: ActualObjects): string {
  if (value === null || value === '') return netboxChangeMessages.noValue();
  if (isRef(value)) return value.ref.slice(value.ref.indexOf(':') + 1).replace(/@.*$/, '');
  if (Array.isArray(value))
    return value.length === 0
      ? netboxChangeMessages.noValue()
      : value.map((entry) => valueText(entry, field, actual)).join(', ');
  const kind = kindsByField[field];
  const related = typeof value === 'number' && kind !== undefined ? actual.get(kind, value) : undefined;
  if (related !== undefined)
    return (
      ['name', 'model', 'address'].map((name) => textOf(related, name)).find((text) => text !== '') ??
      String(value)
    );
  return plainText(isRecord(value) ? JSON.stringify(value) : String(value).replace(/\s+/g, ' '), 120);
}
