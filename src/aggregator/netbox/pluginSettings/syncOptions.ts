import { overwriteParameters, syncModes } from '../../../contract/plugin/stageRoutes.ts';
import type { PluginSyncOptions, SyncOptions } from '../../../netbox/settings.ts';
import type { ResolvedNetBox } from '../resolveNetBox.ts';

/** Combines the overwrite flags and sync modes of the configuration, the plugin's settings and a request. */

export type SyncOptionSources = Pick<ResolvedNetBox, 'overwrite' | 'followsPlugin' | 'requested'>;

const flags = Object.keys(overwriteParameters.shape);
const modes = Object.keys(syncModes.shape);

/** The names of the flags and modes, which are the same in the plugin's settings and in its requests. */
export const syncOptionFields: readonly string[] = [...flags, ...modes];

/** Returns the flags and modes that have a value. A request sends its flags as text. */
export function toSyncOptions(valueFor: (name: string) => unknown): PluginSyncOptions {
  const valuesOf = (names: readonly string[]) =>
    names.map((name) => [name, String(valueFor(name) ?? '')] as const).filter(([, value]) => value !== '');
  return {
    overwrite: Object.fromEntries(
      valuesOf(flags).map(([name, value]) => [name.replace('overwrite_', ''), value === 'true']),
    ),
    modes: Object.fromEntries(valuesOf(modes)),
  };
}

/**
 * Returns the options that apply to a cluster. The plugin's protective settings apply to every sync, and a parameter
 * of a request overrides only itself.
 *
 * @param saved the settings of the cluster's endpoint, if it has one
 */
export function mergeSyncOptions(
  { overwrite, followsPlugin, requested }: SyncOptionSources,
  saved?: PluginSyncOptions,
): SyncOptions {
  const savedFlags = Object.entries(saved?.overwrite ?? {}).filter(
    ([, isOn]) => followsPlugin === true || !isOn,
  );
  return {
    overwrite: { ...overwrite, ...Object.fromEntries(savedFlags), ...requested?.overwrite },
    modes: { ...saved?.modes, ...requested?.modes },
  };
}
