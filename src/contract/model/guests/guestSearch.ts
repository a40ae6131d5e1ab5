import * as z from 'zod';
import { configSchemaMessages } from '../../config/configSchemaMessages.ts';
import { lazyObject, lazyStrictObject } from '../../schemas/lazyObject.ts';
import { lenientRows } from '../../schemas/lenient.ts';
import { wireName } from '../../wireNames.ts';

/** The query and the response of the search for guests by IP or MAC address. */

/** Query of `GET /fleet/guests`: a prefix of an IP or MAC address, at least three characters long. */
export const guestSearchQuerySchema = lazyStrictObject(() => ({
  address: z
    .string()
    .max(45)
    .regex(/^(?=.*[.:])[0-9a-f.:]{3,}$/i, configSchemaMessages.invalidAddressPrefix()),
  /** Limits the search to the cluster with this key. */
  cluster: z.string().min(1).max(63).optional(),
}));

/** The matching guests among those indexed so far, exact matches first. */
export const guestSearchSchema = lazyObject(() => ({
  hits: lenientRows(z.object({ cluster: z.string(), vmid: z.number(), address: z.string() })),
  /** The total number of matches, including those omitted from `hits`. */
  total: z.number().catch(0),
  /**
   * The total number of guests to search (`totalGuests`), and how many of them are indexed (`loadedGuests`). Indexing
   * continues while requests keep arriving.
   */
  totalGuests: wireName('guestsAsked', z.number().catch(0)),
  loadedGuests: wireName('guestsRead', z.number().catch(0)),
}));
export type GuestSearch = z.infer<typeof guestSearchSchema>;
