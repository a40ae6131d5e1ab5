import * as vscode from 'vscode';

const section = 'proxbox';

/** Settings that commands write. */
type WrittenKey = 'connections' | 'protection' | 'netbox';

/**
 * What the user says in a setting, also in remote windows. It has window scope, the only one for which the editor reads both
 * the user's settings and those of the remote machine there; folders may have values as well, and those are never asked for.
 * Else a folder that somebody opens could add a server and have a stored key sent there, or silence alarms.
 *
 * @param key its name below `proxbox`.
 */
export function userValue(key: string): unknown {
  return vscode.workspace.getConfiguration(section).inspect<unknown>(key)?.globalValue;
}

/** Writes where the value in force came from: the remote machine's settings where they have one, else the user's. */
export async function setUserValue(key: WrittenKey, value: unknown): Promise<void> {
  await vscode.workspace.getConfiguration(section).update(key, value, vscode.ConfigurationTarget.Global);
}
