import { overwriteParameters, syncModes } from '../../contract/plugin/stageRoutes.ts';
import { isRecord } from '../../netbox/present.ts';
import type { PluginChoices } from '../../netbox/settings.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';

type Row = Readonly<Record<string, unknown>>;

const flags = Object.keys(overwriteParameters.shape);
const modes = Object.keys(syncModes.shape);

/** The plugin has these in its settings, and again on each Proxmox endpoint, where empty means "as in the settings". */
export const choiceFields = [...flags, ...modes];

/** What people chose for all endpoints. @throws Error when the token may not see it: nothing may be overwritten by guess. */
export async function readGeneralChoices(client: NetBoxClient): Promise<Row> {
  try {
    const rows = await client.list('/plugins/proxbox/settings/', [
      ['fields', ['id', ...choiceFields].join()],
    ]);
    return rows.find(isRecord) ?? {};
  } catch (error) {
    if (!(error instanceof NetBoxRefusal)) throw error;
    throw new Error(
      `the settings of the plugin, which say what may be overwritten, cannot be read: ${error.message} Let the token view them`,
    );
  }
}

/** What holds for an endpoint: its own choices, else the general ones. */
export function choicesOf(endpoint: Row, general: Row): PluginChoices {
  const chosen = (name: string): unknown => {
    const own = endpoint[name];
    const value = own === undefined || own === null || own === '' ? general[name] : own;
    return isRecord(value) ? value.value : value;
  };
  return {
    overwrite: Object.fromEntries(
      flags.flatMap((name) =>
        typeof chosen(name) === 'boolean' ? [[name.replace('overwrite_', ''), chosen(name)]] : [],
      ),
    ),
    off: modes.filter((name) => chosen(name) === 'disabled'),
  };
}
