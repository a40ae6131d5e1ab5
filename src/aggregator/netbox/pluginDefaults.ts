import { isRecord } from '../../netbox/present.ts';
import type { DefaultRoles } from '../../netbox/settings.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';

type Row = Readonly<Record<string, unknown>>;

/** The plugin has these in its settings, and again on each Proxmox endpoint, where empty means "as in the settings". */
export const defaultFields = ['node_device_name_template', 'default_role_qemu', 'default_role_lxc'] as const;

/** The plugin's general settings, or NetBox's refusal to show them. Their row is made when they are first needed there. */
export async function readPluginSettings(
  client: NetBoxClient,
  fields: readonly string[],
): Promise<Row | NetBoxRefusal> {
  try {
    const rows = await client.list('/plugins/proxbox/settings/', [['fields', ['id', ...fields].join()]]);
    return rows.find(isRecord) ?? {};
  } catch (error) {
    if (error instanceof NetBoxRefusal) return error;
    throw error;
  }
}

/** The template of the first row that has one. */
export function deviceNameIn(...rows: readonly Row[]): string | null {
  const templates = rows.map(({ node_device_name_template: template }) => String(template ?? '').trim());
  return templates.find((template) => template !== '') ?? null;
}

/** For each kind of guest the role of the first row that names one. */
export function rolesIn(...rows: readonly Row[]): DefaultRoles {
  const first = (field: string): number | null =>
    rows.map(({ [field]: role }) => (isRecord(role) ? role.id : role)).find((id) => typeof id === 'number') ??
    null;
  return { qemu: first('default_role_qemu'), lxc: first('default_role_lxc') };
}
