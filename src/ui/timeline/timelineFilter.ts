import * as z from 'zod';
import { fleetEventKinds } from '../../contract/model/fleetEvent.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';

/** The filter of the timeline page: cluster, guest, event kinds and time range. */

/** The selectable time ranges. */
export const timelineRanges = ['tenMinutes', 'hour', 'sixHours', 'day', 'week', 'month'] as const;
export type TimelineRange = (typeof timelineRanges)[number];

/** Validates a filter that is restored from a page key. */
export const timelineFilterSchema = z.object({
  /** A cluster's record ID, or {@link allClusters}. */
  cluster: z.string().max(400),
  guest: z.number().int().nullable(),
  kinds: z.array(z.enum(fleetEventKinds)).readonly(),
  range: z.enum(timelineRanges),
});
export type TimelineFilter = Readonly<z.infer<typeof timelineFilterSchema>>;

/** The length of each time range. */
export const rangeMs: Readonly<Record<TimelineRange, number>> = {
  tenMinutes: 600_000,
  hour: 3_600_000,
  sixHours: 6 * 3_600_000,
  day: 24 * 3_600_000,
  week: 7 * 86_400_000,
  month: 30 * 86_400_000,
};

/** Returns the connected clusters that match a filter. */
export function selectedClusters(model: FleetModel, filter: TimelineFilter): readonly ClusterEntry[] {
  if (filter.cluster === allClusters) return model.clusters();
  const entry = model.clusterEntry(filter.cluster);
  return entry === undefined ? [] : [entry];
}
