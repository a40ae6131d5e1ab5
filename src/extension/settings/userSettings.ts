import * as vscode from 'vscode';
import {
  hasRemoteValue,
  type InspectedSetting,
  localValue,
  machineValue,
  type OwnAndMerged,
  ownAndMerged,
  sharedValue,
  type WindowPlacement,
} from './settingSources.ts';

/** Reads and writes the extension's user settings, ignoring workspace settings. */

const section = 'proxbox';
const extensionId = 'proxbox.proxbox-operator-console';

/** Settings that commands write. */
type WritableKey = 'connections' | 'protection' | 'netbox';

/**
 * Returns the user's value of a setting. The settings have window scope, the only scope for which a remote window reads both the
 * user and the remote settings. That scope also allows workspace values, which are ignored here: otherwise an opened folder could
 * add a server and have a stored key sent to it, or silence alarms.
 *
 * @param key the setting's name without the `proxbox.` prefix.
 */
export function getUserSetting(key: string): unknown {
  return inspect(`${section}.${key}`).globalValue;
}

/** Like {@link getUserSetting}, but without the remote settings, which a remote machine or a repository can supply. */
export function getLocalSetting(key: string): unknown {
  return localValue(inspect(`${section}.${key}`), placement());
}

/** Returns the values of a setting that remote settings may only tighten. `strictestSetting.ts` chooses between them. */
export function getOwnAndMerged(key: string): OwnAndMerged {
  return ownAndMerged(inspect(`${section}.${key}`), placement());
}

/** Returns a setting of the built-in aggregators. All windows share those, so one window's remote machine cannot set it. */
export function getSharedSetting(key: string): unknown {
  return sharedValue(inspect(`${section}.${key}`), placement());
}

/** Returns whether the remote settings define a setting, or a part of it. */
export function isRemoteSetting(key: string): boolean {
  return hasRemoteValue(inspect(`${section}.${key}`), placement());
}

/**
 * Returns an editor setting that selects a program or a proxy, as configured for the machine that runs the extension.
 *
 * @param name the setting's full name.
 */
export function getMachineSetting(name: string): unknown {
  return machineValue(inspect(name), placement());
}

function inspect(name: string): InspectedSetting {
  return vscode.workspace.getConfiguration().inspect(name) ?? {};
}

function placement(): WindowPlacement {
  if (vscode.env.remoteName === undefined) return 'localWindow';
  const kind = vscode.extensions.getExtension(extensionId)?.extensionKind;
  return kind === vscode.ExtensionKind.Workspace ? 'remoteExtension' : 'remoteWindow';
}

/** Writes a setting to the remote settings if they already define it, and otherwise to the user settings. */
export async function setUserSetting(key: WritableKey, value: unknown): Promise<void> {
  await vscode.workspace.getConfiguration(section).update(key, value, vscode.ConfigurationTarget.Global);
}
