import * as z from 'zod';
import { fleetEventKinds } from '../../contract/model/fleetEvent.ts';
import { everyCluster } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';

/** How far back a page looks. */
export const timelineRanges = ['tenMinutes', 'hour', 'sixHours', 'day', 'week', 'month'] as const;
export type TimelineRange = (typeof timelineRanges)[number];

/** What a page shows. */
export const timelineChoiceSchema = z.object({
  /** Console id of a cluster, or {@link everyCluster}. */
  cluster: z.string().max(400),
  guest: z.number().int().nullable(),
  kinds: z.array(z.enum(fleetEventKinds)).readonly(),
  range: z.enum(timelineRanges),
});
export type TimelineChoice = Readonly<z.infer<typeof timelineChoiceSchema>>;

/** Length of a range, milliseconds. */
export const rangeMs: Readonly<Record<TimelineRange, number>> = {
  tenMinutes: 600_000,
  hour: 3_600_000,
  sixHours: 6 * 3_600_000,
  day: 24 * 3_600_000,
  week: 7 * 86_400_000,
  month: 30 * 86_400_000,
};

/** Clusters that a choice means. */
export function chosenClusters(model: FleetModel, choice: TimelineChoice): readonly ClusterEntry[] {
  if (choice.cluster === everyCluster) return model.clusters();
  const entry = model.clusterEntry(choice.cluster);
  return entry === undefined ? [] : [entry];
}
