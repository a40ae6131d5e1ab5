import { type ProtectionLevel, protectionLevels } from '../../ui/changes/applyConfirmation.ts';
import { getUserSetting, setUserSetting } from './userSettings.ts';

/** Reads and saves the protection level of a cluster. */

/**
 * Returns a cluster's protection level from the user settings, so that a workspace cannot lower it. An unlisted
 * cluster is `guarded`, and an invalid value counts as the strictest level.
 */
export function getProtection(clusterId: string): ProtectionLevel {
  const value = levels()[settingKey(clusterId)];
  if (value === undefined) return 'guarded';
  return protectionLevels.find((level) => level === value) ?? 'protected';
}

/** Saves a cluster's protection level in the user settings. */
export async function setProtection(clusterId: string, level: ProtectionLevel): Promise<void> {
  const next = { ...levels(), [settingKey(clusterId)]: level };
  await setUserSetting('protection', next);
}

/** Returns the connection ID and cluster key, such as `demo.prod`. */
function settingKey(clusterId: string): string {
  return clusterId.slice('cluster:'.length);
}

function levels(): Readonly<Record<string, unknown>> {
  const value = getUserSetting('protection');
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : {};
}
