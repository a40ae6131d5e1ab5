import * as z from 'zod';
import { lenientNumber, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';
import { backupAvailabilitySchema } from './backupAvailability.ts';
import { guestLocalResourcesSchema } from './guestLocalResources.ts';

/** The schema of the guest record, which describes a VM or a container. */

/** A VM or a container. Load values are rounded, so that idle guests cause no deltas. */
export const guestSchema = z.object({
  /** `guest:<cluster>/<vmid>`. */
  id: z.string(),
  cluster: z.string(),
  vmid: z.number(),
  kind: openEnum(['qemu', 'lxc']),
  name: lenientText,
  /** The node that owns its configuration. */
  node: lenientText,
  /** The raw run state (`running`, `stopped`, `paused`, `io-error`, `unknown`, …). */
  status: lenientText,
  /** `unknown` if neither the guest's entry nor the HA rows determine it. Never treat that as not managed. */
  haManaged: openEnum(['managed', 'notManaged']),
  /** The raw HA state from `/cluster/resources`. */
  haState: lenientText,
  template: z.boolean().catch(false).default(false),
  lock: lenientText,
  tags: z.array(z.string()).catch([]).default([]),
  pool: lenientText,
  /** From 0 to 1 in steps of 0.01. It is updated once the load differs by two steps. */
  cpuRatio: lenientNumber,
  maxCpu: lenientNumber,
  /** Rounded in the same way, in steps of 1% of the maximum. */
  memoryBytes: lenientNumber,
  maxMemoryBytes: lenientNumber,
  maxDiskBytes: lenientNumber,
  /** Whether it has a usable backup. Absent until the backup jobs have been read, and on older servers. */
  backup: backupAvailabilitySchema.optional().catch(undefined),
  /** The guest's local resources, loaded if HA manages it or one of its storages is at risk. `null` until loaded. */
  localResources: wireName('ties', guestLocalResourcesSchema.nullable().catch(null).default(null)),
});
export type Guest = z.infer<typeof guestSchema>;
