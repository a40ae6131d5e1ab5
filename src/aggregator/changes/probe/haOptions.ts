import * as z from 'zod';
import { orNull } from '../../../http/orNull.ts';
import { pveFlag, pveText } from '../../../pve/values.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** The datacenter's options that determine what HA does while a node is drained or down. */
export interface HaOptions {
  readonly shutdownPolicy: string;
  /** Whether HA moves guests to the least loaded node, unless that node is in maintenance mode. */
  readonly rebalances: boolean;
}

const optionsSchema = z.object({
  ha: z.object({ shutdown_policy: pveText }).optional(),
  crs: z.object({ ha: pveText, 'ha-auto-rebalance': pveFlag }).optional(),
});

/** Reads the HA options. Returns `null` if they cannot be read. */
export async function readHaOptions(api: ClusterApi): Promise<HaOptions | null> {
  const options = optionsSchema.safeParse(await orNull(api.get('/cluster/options'))).data;
  if (options === undefined) return null;
  const { ha, crs } = options;
  return {
    shutdownPolicy: ha?.shutdown_policy ?? 'conditional',
    rebalances: crs?.['ha-auto-rebalance'] === true && (crs.ha ?? 'basic') !== 'basic',
  };
}
