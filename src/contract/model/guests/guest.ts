import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../../schemas/lenient.ts';
import { wireName } from '../../wireNames.ts';
import { backupAvailabilitySchema } from '../storage/backupAvailability.ts';
import { guestLocalResourcesSchema } from './guestLocalResources.ts';

/** The schema of the guest record, which describes a VM or a container. */

/** A VM or a container. Load values are rounded, so that idle guests cause no deltas. */
export const guestSchema = lazyObject(() => ({
  id: z.string().describe('`guest:<cluster>/<vmid>`.'),
  cluster: z.string(),
  vmid: z.number(),
  kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
  name: lenientText,
  node: lenientText.describe('The node that owns its configuration.'),
  status: lenientText.describe(
    'The raw run state (`running`, `stopped`, `paused`, `io-error`, `unknown`, …). A stopped VM stays `stopped` during its backup.',
  ),
  haManaged: openEnum(['managed', 'notManaged']).describe(
    "`unknown` if neither the guest's entry nor the HA rows determine it. Never treat that as not managed.",
  ),
  haState: lenientText.describe('The raw HA state from `/cluster/resources`.'),
  template: z.boolean().catch(false).default(false).describe('Whether it is a template.'),
  lock: lenientText.describe('Its configuration lock, such as `backup`.'),
  tags: z.array(z.string()).catch([]).default([]).describe('Its Proxmox tags.'),
  isReplaced: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if its recovered copy has taken its place. It must stay off, and needs no backup.'),
  intended: intendedField(),
  isCopyInUse: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if it has the tag of a test restore, but is monitored because it is not an unused copy.'),
  pool: lenientText.describe('Its resource pool.'),
  cpuRatio: lenientNumber.describe(
    'From 0 to 1 in steps of 0.01. It is updated once the load differs by two steps.',
  ),
  maxCpu: lenientNumber.describe('The number of virtual CPUs.'),
  memoryBytes: lenientNumber.describe('Rounded in the same way, in steps of 1% of the maximum.'),
  maxMemoryBytes: lenientNumber.describe('The configured memory.'),
  maxDiskBytes: lenientNumber.describe('The size of the root disk.'),
  backup: backupAvailabilitySchema
    .optional()
    .catch(undefined)
    .describe(
      'Whether it has a usable backup. Absent until the backup jobs have been read, and on older servers.',
    ),
  localResources: wireName('ties', guestLocalResourcesSchema.nullable().catch(null).default(null)).describe(
    "The guest's local resources, loaded if HA manages it or one of its storages is at risk. `null` until loaded.",
  ),
}));
export type Guest = z.infer<typeof guestSchema>;

/** Returns the field that lists the marks of a guest. */
export function intendedField() {
  return z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe(
      'The kinds of advisories that are marked as intended for it. With `noBackup`, it needs no backup.',
    );
}
