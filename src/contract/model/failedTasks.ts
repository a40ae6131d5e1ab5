import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { fleetErrorSchema } from './fleetError.ts';
import { guestTaskSchema } from './guests/guestDetail.ts';

/** The queries and the response of the routes that list Proxmox tasks. */

/** Query of `GET /fleet/failed-tasks`. */
export const failedTasksQuerySchema = lazyStrictObject(() => ({
  /** Optional filters: a cluster's key and a node's name. */
  cluster: z.string().min(1).max(63).optional(),
  node: z.string().min(1).max(63).optional(),
  /** The earliest start time, in epoch seconds. */
  since: z.coerce.number().int().min(0),
}));

/** Query of `GET /fleet/tasks`. */
export const tasksQuerySchema = failedTasksQuerySchema.omit({ since: true }).required({ cluster: true });

/** Proxmox tasks, newest first. */
export const failedTasksSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  tasks: lenientRows(
    guestTaskSchema.extend({
      /** Key of the cluster. */
      cluster: z.string(),
      /** The task's guest. */
      vmid: lenientNumber,
    }),
  ),
  /** Nodes that could not be queried. An entry without a node refers to the whole cluster. */
  unreadableNodes: wireName(
    'unread',
    lenientRows(z.object({ cluster: z.string(), node: lenientText, error: fleetErrorSchema })),
  ),
  /** Nodes whose task list was truncated to the newest entries. */
  truncatedNodes: wireName('cut', lenientRows(z.object({ cluster: z.string(), node: z.string() }))),
}));
export type FailedTasks = z.infer<typeof failedTasksSchema>;
export type FailedTask = FailedTasks['tasks'][number];
