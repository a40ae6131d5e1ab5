import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import { hasPrivilege } from '../../../../pve/permissions.ts';
import type { ClusterProbe } from './clusterProbe.ts';

/** Determines whether HA maintenance mode can be switched without a shell. */

/** Returns whether the node that responds lacks the API; `null` if its version cannot be read. */
export function lacksMaintenanceApi(probe: ClusterProbe): Promise<boolean | null> {
  return probe.isOlderThan(null, firstVersionWith.maintenanceApi);
}

/** Returns whether the API is known to exist, and the token may use it. */
export async function canSwitchMaintenance(probe: ClusterProbe): Promise<boolean> {
  if ((await lacksMaintenanceApi(probe)) !== false) return false;
  const granted = await probe.privileges();
  return granted !== null && hasPrivilege(granted, '/', 'Sys.Modify');
}
