import { timelinePageKey } from '../../timeline/timelinePage.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';

/** Opens the timeline of the cluster or guest that the command was invoked on, or otherwise of all clusters. */
export async function openTimeline(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const id = knownRecordId(model, argument);
  const clusterId = id === null ? undefined : model.clusterIdOf(id);
  const vmid = id === null ? null : (model.guest(id)?.vmid ?? model.resource(id)?.vmid ?? null);
  await context.host.openPage('proxbox.timeline', timelinePageKey(clusterId ?? null, vmid));
}
