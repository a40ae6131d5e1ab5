import * as z from 'zod';
import { pveNumber, pveText } from './values.ts';

/** Schemas for Proxmox tasks and their logs. */

/** Row of `/nodes/{node}/tasks`. */
export const pveTaskRow = z
  .object({
    upid: z.string().min(1),
    node: pveText,
    type: z.string(),
    id: pveText,
    user: pveText,
    starttime: pveNumber,
    endtime: pveNumber,
    status: pveText,
  })
  // Without its end time, a finished task would count as running.
  .refine(({ endtime, status }) => endtime !== null || !status || status.toUpperCase() === 'RUNNING');
export type PveTask = z.infer<typeof pveTaskRow>;

/**
 * The fields of `/nodes/{node}/tasks/{upid}/status` that the product uses: `running` or `stopped`, and the exit
 * status.
 */
export const pveTaskStatus = z.object({ status: pveText, exitstatus: pveText });

/** Row of `/cluster/log`. */
export const pveClusterLogRow = z.object({
  msg: pveText,
  node: pveText,
  /** Includes the name of a token. */
  user: pveText,
  time: pveNumber,
  /** Counts the lines of one node. It starts again when the node restarts. */
  uid: pveNumber,
});
