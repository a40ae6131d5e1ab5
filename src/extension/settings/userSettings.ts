import * as vscode from 'vscode';

/** Reads and writes the extension's user settings, ignoring workspace settings. */

const section = 'proxbox';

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
  return vscode.workspace.getConfiguration(section).inspect<unknown>(key)?.globalValue;
}

/** Writes a setting to the remote settings if they already define it, and otherwise to the user settings. */
export async function setUserSetting(key: WritableKey, value: unknown): Promise<void> {
  await vscode.workspace.getConfiguration(section).update(key, value, vscode.ConfigurationTarget.Global);
}
