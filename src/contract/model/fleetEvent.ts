import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { sidPattern } from './placement.ts';

/** The events of the timeline, and the queries for them. */

/** The stored `kind` and `subject` of polling events, which record whether the aggregator can poll the cluster. */
export const pollingEventName = 'reading';

/** The stored subject whose timestamp marks the start of recording. It is also the `detail` of the first event. */
export const recordingStartSubject = 'began';

/** The stored prefix of the subject that holds the requested state of an HA resource. */
export const requestedStatePrefix = 'wanted:';

/** The stored prefixes of the subjects for a replication job, and for a guest's failover to its replica. */
export const replicationPrefix = 'replication:';
export const failoverPrefix = 'failover:';

/** The stored prefix of the subject whose state is the schedule of a replication job. */
export const replicationSchedulePrefix = 'replication-schedule:';

/** The stored prefix of the subject for the settings of a backup job. */
export const backupJobPrefix = 'backup-job:';

/**
 * The kinds of timeline event:
 * - `service`: the state, node or requested state of an HA resource
 * - `guest`: the run state or node of a guest, its replication jobs, and its failovers to a replica
 * - `node`: a node's membership, HA state or LRM state
 * - `fencing`: a node enters or leaves the `fence` state
 * - `arming`: HA is armed or disarmed
 * - `rule`: HA rules and groups, and backup jobs
 * - `reading`: whether the aggregator can poll the cluster, which implies nothing about the cluster's health
 * - `task`: a Proxmox task
 */
export const fleetEventKinds = [
  'service',
  'guest',
  'node',
  'fencing',
  'master',
  'quorum',
  'arming',
  'rule',
  pollingEventName,
  'task',
] as const;
export type FleetEventKind = (typeof fleetEventKinds)[number];

/**
 * One event in a cluster's timeline. States use Proxmox's names where they exist. The additional states are `unseen`
 * (a node that a node without quorum cannot see), `maintenanceOff` (a node that is off for maintenance), `nodeLost`
 * (a guest that was running when its node went offline), `removed`, and for polling `read`, `lost` (failed) and
 * `paused` (no client is watching).
 */
export const fleetEventSchema = lazyObject(() => ({
  /** Unique in the fleet, and the same on every aggregator. */
  id: z.string(),
  cluster: z.string(),
  kind: openEnum(fleetEventKinds),
  /**
   * The object that changed: `vm:105`, `wanted:vm:105` (its requested state), `guest:105`, `node:pve1`, `lrm:pve1`,
   * `restart:pve1`, `replication:105-0`, `failover:105`, `backup-job:x`,
   * `rule:x`, `group:x`, `task:<UPID>`, `quorum`, `master`, …
   */
  subject: z.string(),
  /** The affected guest. */
  vmid: lenientNumber,
  /** Name of the guest at that time. */
  name: lenientText,
  /** When the change was first observed, or when the task started. Epoch milliseconds. */
  atMs: z.number(),
  /** When the previous state was last observed, or `null` if unknown. The change happened between this and `atMs`. */
  afterMs: lenientNumber,
  /** End of a task; `null` while it runs. */
  endMs: lenientNumber,
  /** State and node before; `null` when the subject is new. */
  from: lenientText,
  fromNode: lenientText,
  /** The new state and node. For a task, `to` is its result, or `null` while it is running. */
  to: lenientText,
  node: lenientText,
  /** Details such as votes, a mode, a task type or a poll error. */
  detail: lenientText,
  /** The user who started the task. */
  user: lenientText,
}));
export type FleetEvent = z.infer<typeof fleetEventSchema>;

const kindList = z
  .string()
  .max(200)
  .transform((text) => text.split(',').filter((part) => part !== ''))
  .pipe(z.array(z.enum(fleetEventKinds)).max(fleetEventKinds.length));

const filters = {
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63).optional(),
  /** `vm:105` selects all events of that guest, including its tasks. Requires `cluster`. */
  sid: z.string().regex(sidPattern).optional(),
  vmid: z.coerce.number().int().min(1).max(999_999_999).optional(),
  node: z.string().min(1).max(63).optional(),
  /** Comma-separated kinds. Empty selects all kinds. */
  kind: kindList.optional(),
  /** Inclusive start, in epoch milliseconds. */
  since: z.coerce.number().int().min(0).optional(),
  /** Inclusive end, in epoch milliseconds. */
  until: z.coerce.number().int().min(0).optional(),
};

/** Query of `GET /fleet/events`. */
export const fleetEventsQuerySchema = lazyStrictObject(() => ({
  ...filters,
  limit: z.coerce.number().int().min(1).max(1_000).optional(),
  /** The `next` value of the previous page. */
  before: z
    .string()
    .regex(/^\d{1,16}\.\d{1,16}$/)
    .optional(),
}));

export const fleetEventsExportQuerySchema = z.strictObject({ ...filters, format: z.enum(['json', 'csv']) });

/** Body of `GET /fleet/events`, newest first. */
export const fleetEventsSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  /**
   * Where the events are stored. `memory`: there is no store, so the timeline is lost on restart and holds at most
   * `maxRows` events.
   */
  persistence: wireName('kept', openEnum(['store', 'memory'])),
  /** The retention limits. */
  retentionDays: lenientNumber,
  maxRows: lenientNumber,
  /** When recording started for each cluster. The only gaps after that are marked by `reading` events. */
  recordingStarts: wireName('recorded', lenientRows(z.object({ cluster: z.string(), sinceMs: z.number() }))),
  /** A caveat about the list, as a sentence. `null` if there is none. */
  caveat: wireName('notice', lenientText),
  events: lenientRows(fleetEventSchema),
  /** Pass as `before` for older ones; `null` at the end. */
  next: lenientText,
}));
export type FleetEvents = z.infer<typeof fleetEventsSchema>;
