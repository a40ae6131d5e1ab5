import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import type { PlanContext } from './makePlan.ts';

/** Returns what a plan needs to know about the approval requests and the earlier runs of a cluster. */
export function requestLookups(
  { approvalRequests, runs }: IntentStore,
  cluster: string,
): Pick<PlanContext, 'findOpenRequest' | 'history' | 'listCreationSteps'> {
  return {
    findOpenRequest: (vmid) => approvalRequests.findOpen(cluster, vmid),
    listCreationSteps: (vmids) => runs.listSteps(cluster, vmids, ['create', 'migrate', 'start']),
    history: {
      async wasDeleted(vmid, reason) {
        const requests = await approvalRequests.list({ cluster, vmid, states: ['succeeded'], limit: 100 });
        return requests.some((request) => request.action === 'destroy' && request.reason === reason);
      },
      async lastAppliedMs({ payload }) {
        const steps = await runs.listSteps(cluster, [payload.vmid], ['update']);
        return steps.findLast((step) => isApplyOf(step, payload))?.ended_at_ms ?? null;
      },
    },
  };
}

const recordedSchema = z.object({ payload: z.looseObject({}) });

/** An edited entry is still the same one. A step that had nothing to change has not recorded its fields. */
function isApplyOf(
  { status, netbox_id: netboxId, options_json: json }: RunItemRecord,
  payload: object,
): boolean {
  if (netboxId !== null || (status !== 'succeeded' && status !== 'skipped')) return false;
  const recorded = recordedSchema.safeParse(parseJson(json ?? 'null')).data?.payload;
  if (recorded === undefined) return true;
  const isShared = (field: string): boolean => field !== 'vmid' && field !== 'node' && field in payload;
  return recorded.identity === undefined && Object.keys(recorded).some(isShared);
}
