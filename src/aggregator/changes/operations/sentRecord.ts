import * as z from 'zod';
import { parseJson } from '../../../base/parseJson.ts';

/** The record that a step stores about its call, for recovery after a crash. */

const sentRecordSchema = z.object({
  /** `null` until the moment before the call is sent. */
  sentMs: z.number().nullable().default(null),
  earlierTasks: z.array(z.string()).readonly().nullable().default(null),
  /** The run state of the guest before the call. */
  statusBefore: z.string().nullable().default(null),
  /** The VMID that a clone creates. */
  newVmid: z.number().nullable().default(null),
});

/** What a step stores about its call, so that another process can verify it. */
export type SentRecord = z.infer<typeof sentRecordSchema>;

/** The record of a step that has not sent its call. */
export const unsentRecord: SentRecord = sentRecordSchema.parse({});

/** Reads a stored record; `null` for a step of release 0.2.0, which stored none. */
export function parseSentRecord(json: string | null): SentRecord | null {
  return json === null ? null : (sentRecordSchema.safeParse(parseJson(json)).data ?? null);
}
