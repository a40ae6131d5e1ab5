import { overwriteParameters, syncModes } from '../../contract/plugin/stageRoutes.ts';
import { effectiveSetting } from '../../netbox/pluginFeatures.ts';
import type { PluginChoices } from '../../netbox/settings.ts';

type Row = Readonly<Record<string, unknown>>;

const flags = Object.keys(overwriteParameters.shape);
const modes = Object.keys(syncModes.shape);

/** The plugin's overwrite flags and sync modes. An empty value on an endpoint inherits the global setting. */
export const choiceFields = [...flags, ...modes];

/** Returns an endpoint's effective overwrite flags and disabled sync modes. */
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
