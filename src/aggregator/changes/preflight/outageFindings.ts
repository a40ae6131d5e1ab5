import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { checkPendingOutage } from '../../../ha/localResources/checkPendingOutage.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { blocked } from './findings.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Blocks creating a guest on a node that is being updated or shut down. Rejects with `HttpFailure`. */
export async function outageFindings(probe: ClusterProbe, name: string): Promise<PlanFinding[]> {
  const isOnline = (await probe.facts()).nodes.some((node) => node.name === name && node.online === true);
  const outage = isOnline ? await probe.pendingOutage(name) : null;
  return checkPendingOutage({ mode: 'create', target: { name, outage } }).map(({ text: reason }) =>
    blocked('node_out_of_service', preflightMessages.nodeOutOfService({ reason }), 'node'),
  );
}
