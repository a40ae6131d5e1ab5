import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';

/** What storages depend on, as far as Proxmox's lists do not show it. */

/** A storage that a guest of the same cluster is proven to serve, such as the share of a NAS in a VM. */
export const servedStorageSchema = lazyObject(() => ({
  storage: z.string().describe('The name of the storage.'),
  vmid: z.number().describe('The guest that serves it.'),
  users: z.array(z.number()).describe('The other guests with a disk or a bind mount on it.'),
}));
export type ServedStorage = z.infer<typeof servedStorageSchema>;

/** A directory storage that was on another file system, and is now on the system disk of a node. */
export const lostMountSchema = lazyObject(() => ({
  storage: z.string().describe('The name of the storage.'),
  node: z.string(),
  formerBytes: z.number().describe('The size of the file system that was mounted.'),
  path: z.string().optional().catch(undefined).describe('The directory of the storage, if it is known.'),
}));
export type LostMount = z.infer<typeof lostMountSchema>;
