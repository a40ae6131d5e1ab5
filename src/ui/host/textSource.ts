import * as z from 'zod';

const connectionId = z.string().min(1).max(100);
const cluster = z.string().min(1).max(63);

export const taskReferenceSchema = z.object({ connectionId, cluster, upid: z.string().min(1).max(255) });

/** Identifies a text that is read from a server. A host can store it, and read the text again after a reload. */
export const serverTextSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('journal'), connectionId }),
  taskReferenceSchema.extend({ kind: z.literal('taskLog') }),
  z.object({
    kind: z.literal('nodeLog'),
    connectionId,
    cluster,
    node: z.string().min(1).max(63),
    atMs: z.number().nullable(),
  }),
  z.object({
    kind: z.literal('snapshot'),
    connectionId,
    cluster,
    vmid: z.number().int().positive(),
    snapshot: z.string().min(1).max(100).nullable(),
  }),
]);

/** A read-only text. `readText` returns its content. */
export type TextSource =
  | z.infer<typeof serverTextSchema>
  | { readonly kind: 'text'; readonly name: string; readonly content: string };
