import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import { UserFacingError } from '../../ui/host/userFacingError.ts';
import { clusterKeyOf } from '../../ui/tree/treeIds.ts';
import { settingMessages } from './settingMessages.ts';
import { protectionEntries, strictestLevel } from './strictestLevel.ts';
import { getOwnAndMerged, isRemoteSetting, setUserSetting } from './userSettings.ts';

/** Reads and saves the protection level of a cluster. */

/** Returns the level that the user chose for a cluster, if any. Neither a workspace nor remote settings can lower it. */
export function getProtection(clusterId: string): ProtectionLevel | null {
  return strictestLevel(getOwnAndMerged('protection'), clusterKeyOf(clusterId));
}

/** Saves a cluster's protection level. Rejects if VS Code would write it to remote settings, where it has no effect. */
export async function setProtection(clusterId: string, level: ProtectionLevel | null): Promise<void> {
  const key = clusterKeyOf(clusterId);
  const [own, merged] = getOwnAndMerged('protection');
  const next = { ...protectionEntries(merged), [key]: level ?? undefined };
  if (isRemoteSetting('protection') && strictestLevel([own, next], key) !== level)
    throw new UserFacingError(settingMessages.protectionIsRemote());
  await setUserSetting('protection', next);
}
