import { checkPendingOutage } from '../../../../ha/localResources/checkPendingOutage.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Blocks creating a guest on a node that is being updated or shut down. Rejects with `HttpFailure`. */
export async function outageFindings(probe: ClusterProbe, name: string): Promise<CheckResult[]> {
  const isOnline = (await probe.facts()).nodes.some((node) => node.name === name && node.online === true);
  const outage = isOnline ? await probe.pendingOutage(name) : null;
  return checkPendingOutage({ mode: 'create', target: { name, outage } }).map(({ text: reason }) =>
    blocked('node_out_of_service', preflightMessages.nodeOutOfService({ reason }), 'node'),
  );
}
