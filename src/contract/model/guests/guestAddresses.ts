import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientRows } from '../../schemas/lenient.ts';

/** The addresses of a cluster's guests. A guest that is not listed has not been indexed yet. */
export const guestAddressesSchema = lazyObject(() => ({
  guests: lenientRows(
    z.object({
      vmid: z.number(),
      /** IP addresses without prefix length, and MAC addresses, in lowercase. */
      addresses: z.array(z.string()),
    }),
  ),
}));
export type GuestAddresses = z.infer<typeof guestAddressesSchema>;
