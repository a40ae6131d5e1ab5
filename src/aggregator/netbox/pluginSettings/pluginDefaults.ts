import { isRecord } from '../../../base/parseJson.ts';
import type { DefaultRoles } from '../../../netbox/settings.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';

/** Reads the NetBox plugin's global settings and its defaults for device names and roles. */

type Row = Readonly<Record<string, unknown>>;

/** The plugin's defaults for device names and roles. An empty value on an endpoint inherits the global setting. */
export const defaultFields = ['node_device_name_template', 'default_role_qemu', 'default_role_lxc'] as const;

/**
 * Returns the plugin's global settings, or the error if NetBox rejects the request. The row does not exist until the
 * plugin first needs it.
 */
export async function readPluginSettings(
  client: NetBoxClient,
  fields: readonly string[],
): Promise<Row | NetBoxRejectionError> {
  try {
    const rows = await client.list('/plugins/proxbox/settings/', [['fields', ['id', ...fields].join()]]);
    return rows.find(isRecord) ?? {};
  } catch (error) {
    if (error instanceof NetBoxRejectionError) return error;
    throw error;
  }
}

/** Returns the device name template of the first row that has one. */
export function firstDeviceNameTemplate(...rows: readonly Row[]): string | null {
  const templates = rows.map(({ node_device_name_template: template }) => String(template ?? '').trim());
  return templates.find((template) => template !== '') ?? null;
}

/** Returns the default role for each guest type, from the first row that has one. */
export function firstDefaultRoles(...rows: readonly Row[]): DefaultRoles {
  const first = (field: string): number | null =>
    rows.map(({ [field]: role }) => (isRecord(role) ? role.id : role)).find((id) => typeof id === 'number') ??
    null;
  return { qemu: first('default_role_qemu'), lxc: first('default_role_lxc') };
}
