import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientText } from '../../schemas/lenient.ts';
import { fleetErrorSchema } from '../fleetError.ts';

/** A snapshot's configuration, as returned by `GET /fleet/clusters/{cluster}/guests/{vmid}/snapshots/{snapshot}`. */
export const guestSnapshotSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  cluster: z.string(),
  vmid: z.number(),
  snapshot: lenientText,
  /** The configuration stored in the snapshot, as strings and without secrets. `null` if it was not loaded. */
  config: z.record(z.string(), z.string()).nullable().catch(null),
  error: fleetErrorSchema.nullable().catch(null).default(null),
}));
export type GuestSnapshot = z.infer<typeof guestSnapshotSchema>;
