import { overwriteParameters, syncModes } from '../../contract/plugin/stageRoutes.ts';
import { effectiveSetting } from '../../netbox/pluginFeatures.ts';
import type { PluginChoices } from '../../netbox/settings.ts';

type Row = Readonly<Record<string, unknown>>;

const flags = Object.keys(overwriteParameters.shape);
const modes = Object.keys(syncModes.shape);

/** The plugin has these in its settings, and again on each Proxmox endpoint, where empty means "as in the settings". */
export const choiceFields = [...flags, ...modes];

/** What holds for an endpoint: its own choices, else the general ones. */
export function choicesOf(endpoint: Row, general: Row): PluginChoices {
  const chosen = (name: string): unknown => effectiveSetting(endpoint, general, name);
  return {
    overwrite: Object.fromEntries(
      flags.flatMap((name) =>
        typeof chosen(name) === 'boolean' ? [[name.replace('overwrite_', ''), chosen(name)]] : [],
      ),
    ),
    off: modes.filter((name) => chosen(name) === 'disabled'),
  };
}
