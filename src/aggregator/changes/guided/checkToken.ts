import { operatorPrivileges } from '../../../contract/config/pveumCommands.ts';
import type { TokenCheck } from '../../../contract/intent/guidedChanges.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';

/** Reads which of the privileges for operating a cluster's token lacks. */
export async function checkToken({ api, users }: IntentCluster): Promise<TokenCheck> {
  const permissions = await new ClusterProbe(api).privileges();
  const missing =
    permissions &&
    operatorPrivileges.filter(
      (privilege) => ![...permissions.values()].some((onPath) => onPath.has(privilege)),
    );
  return { credentials: [...new Set(users)], missing };
}
