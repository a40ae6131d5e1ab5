import type { IntentClient } from '../../client/intentClient.ts';
import type { ApprovalRequestInput } from '../../contract/intent/approvalRequest.ts';
import { approvalRequired, isReplicaAction } from '../../contract/intent/replicaActions.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';

/** Returns the approval request that the server requires instead of an operation on one guest; otherwise `null`. */
export async function findRequiredRequest(
  server: Pick<IntentClient, 'checkSteps'>,
  operation: string,
  [guest, ...others]: readonly Pick<Guest, 'cluster' | 'vmid' | 'node' | 'kind'>[],
  options: object,
): Promise<ApprovalRequestInput | null> {
  if (!isReplicaAction(operation) || guest === undefined || others.length > 0 || !('target' in options))
    return null;
  const { cluster, vmid, node, kind } = guest;
  const target = String(options.target);
  const [check] = await server.checkSteps(cluster, [{ operation, vmid, options: { target } }]);
  return check?.reason === approvalRequired && node !== null && kind !== 'unknown'
    ? { cluster, vmid, node, kind, action: operation, target }
    : null;
}
