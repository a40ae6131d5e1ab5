import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';

/** The state of a guest at its approval, which the request stores in `approved_material`. */

const activitySchema = z.object({
  node: z.string(),
  status: z.string().nullable(),
  snapshots: z.array(z.object({ name: z.string(), snaptime: z.number().nullable() })),
  /** The UPIDs of the guest's starts and migrations by node. A node that could not be read is absent. */
  tasks: z.record(z.string(), z.array(z.string())),
});

/** The traces of a guest's use up to its approval. */
export type GuestActivity = z.infer<typeof activitySchema>;

const stateSchema = z.object({
  fingerprint: z.string(),
  /** `null` for a storage. */
  activity: activitySchema.nullable(),
  /** The key or person that approved. Releases before 0.6.0 stored only the name. */
  credential: z.string().optional(),
  /** What could not be checked for shared volumes. Releases before 0.5.0 did not check. */
  volumeGaps: z.array(z.string()).optional(),
  /** What the approver saw as the first step of an overwrite, or that they accepted the risk of having none. */
  precaution: z.enum(['test_restore', 'backup', 'waived']).optional(),
  /** The guest's replication jobs when the call was sent. A deletion removes them. */
  replicationJobs: z.array(z.object({ job: z.string(), target: z.string() })).optional(),
});

export type ApprovedState = z.infer<typeof stateSchema>;

/** Returns the value for `approved_material`. */
export function serializeApprovedState(state: ApprovedState): string {
  return JSON.stringify(state);
}

type ReplicationJobs = z.infer<typeof stateSchema>['replicationJobs'];

/** Returns a request's `approved_material` with the guest's current replication jobs. */
export function withReplicationJobs(
  { approved_material: stored }: AnyRequestRecord,
  replicationJobs: ReplicationJobs,
): string | null {
  const state = stateSchema.safeParse(parseJson(stored)).data;
  return state === undefined ? stored : serializeApprovedState({ ...state, replicationJobs });
}

/** Returns what was approved. Releases before 0.4.0 stored only the fingerprint. */
export function approvedStateOf({ approved_material: stored }: AnyRequestRecord): {
  readonly fingerprint: string | null;
  readonly activity: GuestActivity | null;
  readonly credential?: string | undefined;
  readonly volumeGaps?: readonly string[] | undefined;
  readonly precaution?: ApprovedState['precaution'];
  readonly replicationJobs?: ReplicationJobs;
} {
  return stateSchema.safeParse(parseJson(stored)).data ?? { fingerprint: stored, activity: null };
}
