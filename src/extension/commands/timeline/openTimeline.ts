import { timelinePageKey } from '../../../ui/timeline/timelinePage.ts';
import type { Services } from '../../services.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { knownRecordId } from '../knownRecord.ts';

/** Opens the timeline of the cluster or guest that the command was invoked on, or otherwise of all clusters. */
export async function openTimeline(
  { model }: Services,
  pages: PageManager,
  argument: unknown,
): Promise<void> {
  const id = knownRecordId(model, argument);
  const clusterId = id === null ? undefined : model.clusterIdOf(id);
  const vmid = id === null ? null : (model.guest(id)?.vmid ?? model.resource(id)?.vmid ?? null);
  await pages.open('proxbox.timeline', timelinePageKey(clusterId ?? null, vmid));
}
