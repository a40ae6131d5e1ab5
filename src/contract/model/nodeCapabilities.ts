import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientText } from '../schemas/lenient.ts';

/** The networks, devices and CPU that a node offers to guests. */

/** The CPU of a node. */
export const nodeCpuSchema = lazyObject(() => ({
  vendor: lenientText.describe('`Intel`, `AMD`, or the raw name of another vendor.'),
  features: lenientText.describe(
    'The flags that CPU types and live migrations depend on, separated by spaces. `null` if not reported.',
  ),
}));
export type NodeCpu = z.infer<typeof nodeCpuSchema>;

/** A cluster-wide resource mapping that has a device or directory on a node. */
export const nodeMappingSchema = z.object({
  id: z.string().describe('`pci/<name>`, `usb/<name>` or `dir/<name>`.'),
  isLiveMigratable: z.boolean().catch(false).describe('Whether the mapping allows live migration.'),
});
export type NodeMapping = z.infer<typeof nodeMappingSchema>;

/** The last known capabilities of a node. Each is read only if a guest needs it, and is `null` until then. */
export const nodeCapabilitiesSchema = lazyObject(() => ({
  bridges: z
    .array(z.string())
    .nullable()
    .catch(null)
    .describe('The active bridges and SDN vnets that the token can see.'),
  inactiveBridges: z
    .array(z.string())
    .catch([])
    .describe(
      'The bridges that are configured but not active, for example because the change has not been applied.',
    ),
  cpu: nodeCpuSchema.nullable().catch(null).describe('The processor of the node.'),
  newestMachineVersion: z
    .string()
    .nullable()
    .optional()
    .catch(null)
    .describe(
      'The newest machine version that its QEMU supports, such as `10.1`. Aggregators before 0.4.0 omit it.',
    ),
  keepsGuestUids: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe("Whether its Proxmox VE is new enough to keep a guest's `uid`. Omitted if that is not known."),
  mappings: z
    .array(nodeMappingSchema)
    .nullable()
    .catch(null)
    .describe('The mappings that the token can see.'),
}));
export type NodeCapabilities = z.infer<typeof nodeCapabilitiesSchema>;

/** The kinds of resource mappings. */
export type MappingKind = 'pci' | 'usb' | 'dir';

/** Returns the kind of mapping that a configuration key such as `hostpci0` refers to. */
export function mappingKindOf(key: string): MappingKind {
  if (key.startsWith('hostpci')) return 'pci';
  return key.startsWith('usb') ? 'usb' : 'dir';
}

/** Returns the ID of the mapping that a device uses. */
export function mappingId(key: string, mapping: string): string {
  return `${mappingKindOf(key)}/${mapping}`;
}
