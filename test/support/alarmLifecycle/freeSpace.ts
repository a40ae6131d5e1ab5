import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import { type ReclaimableSpace, requestOptionsFor } from '../../../src/contract/intent/reclaimableSpace.ts';
import { targetOf } from '../../../src/ui/flows/approvals/requestExecution.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';
import type { Site } from './site.ts';

/** Frees space through the routes of a site's aggregator. */

export const requestsPath = '/intent/deletion-requests';

export function listReclaimable(
  site: Site,
  storage: string,
  node: string | null,
  cluster = clusterKey,
  thin?: string,
): Promise<ReclaimableSpace> {
  const query = new URLSearchParams({ ...(node !== null && { node }), ...(thin !== undefined && { thin }) });
  return site.request('GET', `/intent/clusters/${cluster}/storages/${storage}/reclaimable?${query}`);
}

/** Requests and approves the deletion of all listed volumes. */
export async function approveDeletion(
  site: Site,
  { storage, node, volumes }: ReclaimableSpace,
): Promise<ApprovalRequest> {
  await site.request('PATCH', '/intent/settings', { intent_apply_authorization_self_approve_allowed: true });
  const body = {
    cluster: clusterKey,
    storage,
    node,
    volumes: volumes.map(({ volume }) => volume),
    ...requestOptionsFor(volumes),
  };
  const { id } = await site.request<ApprovalRequest>('POST', `${requestsPath}/volumes`, body);
  return site.request('POST', `${requestsPath}/${id}/approve`, { action: 'delete_volumes', storage });
}

export function startDeletion(site: Site, request: ApprovalRequest) {
  return site.send('POST', `${requestsPath}/${request.id}/execute`, targetOf(request));
}

/** Returns a request once it is not executing, or after ten minutes. */
export async function finishDeletion(site: Site, { id }: ApprovalRequest): Promise<ApprovalRequest> {
  for (let polls = 0; ; polls += 1) {
    const request = await site.request<ApprovalRequest>('GET', `${requestsPath}/${id}`);
    if (request.state !== 'executing' || polls === 300) return request;
    await site.clock.advance(2_000);
  }
}

/** Tries to execute a request, and returns its final state. */
export async function executeDeletion(site: Site, request: ApprovalRequest): Promise<ApprovalRequest> {
  await startDeletion(site, request);
  return finishDeletion(site, request);
}
