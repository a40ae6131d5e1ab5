import * as z from 'zod';
import { configSchemaMessages } from './configSchemaMessages.ts';

const name = z.string().min(1).max(255);

/** Declares the hardware below a storage, a backup server or a directory, where Proxmox does not reveal it. */
export const locationSchema = z
  .strictObject({
    cluster: name.optional().describe('The cluster that this entry applies to. Default: all clusters.'),
    storage: name.optional().describe('The storage to locate. Set one of `storage`, `server` and `path`.'),
    server: name.optional().describe('The backup server to locate, or `SERVER/DATASTORE` for one datastore.'),
    path: name
      .startsWith('/')
      .optional()
      .describe('The directory to locate, such as the source of a bind mount.'),
    on: z
      .string()
      .max(255)
      .regex(
        /^(?:other-machine|own-disk|guest:\d+|node:[\w.-]+|storage:[\w.-]+(?:@[\w.-]+)?)$/,
        configSchemaMessages.invalidLocation(),
      )
      .describe(
        'Where its data is: `other-machine`, `own-disk`, `node:NAME`, `guest:VMID`, `storage:NAME` or `storage:NAME@NODE`.',
      ),
  })
  .refine(({ storage, server, path }) => [storage, server, path].filter(Boolean).length === 1, {
    error: configSchemaMessages.oneLocationSubject(),
  });
export type DeclaredLocation = z.infer<typeof locationSchema>;
