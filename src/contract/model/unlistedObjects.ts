import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';

/** Guests and storages that have vanished from Proxmox's resource list without evidence of their deletion. */
export const unlistedObjectsSchema = lazyObject(() => ({
  vmids: z.array(z.number()).describe('The VMIDs of the guests.'),
  pendingVmids: z
    .array(z.number())
    .describe('Those of them that have only just vanished, and are still being checked.'),
  storages: z.array(z.string()).describe('The names of the storages.'),
  isHidden: z
    .boolean()
    .describe(
      'Whether at least one is known to be hidden from the credential. Otherwise, the cause is unknown.',
    ),
}));
export type UnlistedObjects = z.infer<typeof unlistedObjectsSchema>;

/** Returns the VMIDs of the guests that may still exist although they are not listed. Their state must be kept. */
export function unlistedVmids(
  cluster: { readonly unlisted?: UnlistedObjects | undefined } | undefined,
): ReadonlySet<number> {
  return new Set(cluster?.unlisted?.vmids);
}

/** Returns the name in a storage's ID, which has the form `storage:cluster/name` or `storage:cluster/name@node`. */
export function storageNameOf(id: string): string | undefined {
  return /^storage:[^/]*\/([^@ ]+)/.exec(id)?.[1];
}
