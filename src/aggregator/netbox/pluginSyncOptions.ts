import { overwriteParameters, syncModes } from '../../contract/plugin/stageRoutes.ts';
import { effectiveSetting } from '../../netbox/pluginFeatures.ts';
import type { PluginSyncOptions } from '../../netbox/settings.ts';

/** Reads the NetBox plugin's overwrite flags and sync modes for an endpoint. */

type Row = Readonly<Record<string, unknown>>;

const flags = Object.keys(overwriteParameters.shape);
const modes = Object.keys(syncModes.shape);

/** The plugin's overwrite flags and sync modes. An empty value on an endpoint inherits the global setting. */
export const syncOptionFields = [...flags, ...modes];

/** Returns an endpoint's effective overwrite flags and disabled sync modes. */
export function resolveSyncOptions(endpoint: Row, globalSettings: Row): PluginSyncOptions {
  const setting = (name: string): unknown => effectiveSetting(endpoint, globalSettings, name);
  return {
    overwrite: Object.fromEntries(
      flags.flatMap((name) =>
        typeof setting(name) === 'boolean' ? [[name.replace('overwrite_', ''), setting(name)]] : [],
      ),
    ),
    disabledModes: modes.filter((name) => setting(name) === 'disabled'),
  };
}
