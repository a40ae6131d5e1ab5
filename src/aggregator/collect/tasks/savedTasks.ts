import * as z from 'zod';

/** The tasks behind an alarm. They are saved, because a node may be unreadable after a restart or have rotated its list. */
export const savedTaskListSchema = z
  .array(
    z.object({
      upid: z.string(),
      type: z.string(),
      node: z.string().nullable(),
      vmid: z.number().nullable(),
      user: z.string().nullable(),
      startMs: z.number(),
      endMs: z.number().nullable(),
      status: z.string().nullable(),
    }),
  )
  .catch([]);
