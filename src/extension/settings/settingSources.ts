/** Separates the user's own settings from those that a remote machine supplies. */

/**
 * The result of `inspect()`. Its `globalValue` includes the remote settings. VS Code also returns the two sources
 * separately, although its typings omit them.
 */
export interface InspectedSetting {
  readonly defaultValue?: unknown;
  readonly globalValue?: unknown;
  readonly globalLocalValue?: unknown;
  readonly globalRemoteValue?: unknown;
}

/** Where a window and the extension run. */
export type WindowPlacement = 'localWindow' | 'remoteWindow' | 'remoteExtension';

/** Returns whether remote settings contribute to a value. It assumes so if the editor does not report the sources. */
export function hasRemoteValue(setting: InspectedSetting, placement: WindowPlacement): boolean {
  return 'globalRemoteValue' in setting
    ? setting.globalRemoteValue !== undefined
    : placement !== 'localWindow' && setting.globalValue !== undefined;
}

/** Returns the value in the user's own settings. */
export function localValue(setting: InspectedSetting, placement: WindowPlacement): unknown {
  // Only `globalValue` includes the settings that apply to all profiles.
  return hasRemoteValue(setting, placement) ? setting.globalLocalValue : setting.globalValue;
}

/** A setting's value without the remote settings, and its value with them. */
export type OwnAndMerged = readonly [own: unknown, merged: unknown];

/** Returns the values of a setting that remote settings may only tighten. */
export function ownAndMerged(setting: InspectedSetting, placement: WindowPlacement): OwnAndMerged {
  return [localValue(setting, placement), setting.globalValue];
}

/** Returns the value that is set for the machine that runs the extension. A remote machine cannot configure the local one. */
export function sharedValue(setting: InspectedSetting, placement: WindowPlacement): unknown {
  return placement === 'remoteExtension' ? setting.globalValue : localValue(setting, placement);
}

/** Like {@link sharedValue}, with the setting's default. */
export function machineValue(setting: InspectedSetting, placement: WindowPlacement): unknown {
  return sharedValue(setting, placement) ?? setting.defaultValue;
}
