import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { PlanContext } from './makePlan.ts';

/** Returns what a plan needs to know about the approval requests and the earlier runs of a cluster. */
export function requestLookups(
  { approvalRequests, runs }: IntentStore,
  cluster: string,
): Pick<PlanContext, 'findOpenRequest' | 'wasDeleted' | 'listCreationSteps'> {
  return {
    findOpenRequest: (vmid) => approvalRequests.findOpen(cluster, vmid),
    listCreationSteps: (vmids) => runs.listCreationSteps(cluster, vmids),
    async wasDeleted(vmid, reason) {
      const requests = await approvalRequests.list({ cluster, vmid, states: ['succeeded'], limit: 100 });
      return requests.some((request) => request.action === 'destroy' && request.reason === reason);
    },
  };
}
