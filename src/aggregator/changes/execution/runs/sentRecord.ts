import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import { outageRiskSchema } from '../../../../contract/model/nodeOutage.ts';
import { guestIdentitySchema } from '../../../../pve/guestIdentity.ts';

/** Defines the details that a run step saves about its Proxmox call, for crash recovery. */

const sentRecordSchema = z.object({
  /** `null` until the moment before the call is sent. */
  sentMs: z.number().nullable().default(null),
  earlierTasks: z.array(z.string()).readonly().nullable().default(null),
  /** The run state of the guest before the call. */
  statusBefore: z.string().nullable().default(null),
  /** The VMID that a clone creates. */
  newVmid: z.number().nullable().default(null),
  /** The MAC addresses that a restore keeps. Proxmox shows them only when the restore ends. */
  claimedMacs: z.array(z.string()).readonly().optional(),
  /** A sentence about a choice that was made for the call, which is added to a successful result. */
  remark: z.string().optional(),
  /** The sentences about the accepted risks, and about the rules that could not check the call. */
  unchecked: z.array(z.string()).readonly().optional(),
  /** The settings of the replication job that a repair removes and creates again. */
  replicationJob: z.record(z.string(), z.union([z.string(), z.number()])).optional(),
  /** When that repair was about to create the job. */
  recreatedAtMs: z.number().optional(),
  /** The guest that the step created, for the steps that depend on it. `lost`: it was gone when the step ended. */
  createdGuest: guestIdentitySchema.or(z.literal('lost')).optional(),
  /** When the copy of a test restore had started, or its agent had answered. */
  upAtMs: z.number().optional(),
  /** In a drill: when the copies with a later start order may start, and whether this copy's check has ended. */
  nextStartMs: z.number().optional(),
  isChecked: z.boolean().optional(),
  /** In a drill: the volumes and the snapshot that its copy had after the restore. */
  copyContents: z.string().optional(),
  /** In a drill: the state in which the step left its copy. */
  copyFingerprint: z.string().nullish(),
  /** The result of the outage check. */
  outage: z.object({ risks: z.array(outageRiskSchema) }).optional(),
});

/** The saved details of a step's call, which let another process verify its result. */
export type SentRecord = z.infer<typeof sentRecordSchema>;

/** The record of a step that has not sent its call. */
export const unsentRecord: SentRecord = sentRecordSchema.parse({});

/** Reads a stored record; `null` for a step of release 0.2.0, which stored none. */
export function parseSentRecord(json: string | null): SentRecord | null {
  return json === null ? null : (sentRecordSchema.safeParse(parseJson(json)).data ?? null);
}
