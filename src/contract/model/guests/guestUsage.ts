import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows } from '../../schemas/lenient.ts';

/** The values of a cluster's guests that the fleet records omit. */
export const guestUsageSchema = lazyObject(() => ({
  guests: lenientRows(
    z.object({
      vmid: z.number(),
      uptimeSeconds: lenientNumber.describe('The time since its process started.'),
      diskRatio: lenientNumber.describe(
        "The usage of a container's root disk, or of the fullest file system that a VM's agent reports.",
      ),
    }),
  ),
}));
export type GuestUsage = z.infer<typeof guestUsageSchema>['guests'][number];
