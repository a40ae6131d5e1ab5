import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestDetail } from '../../contract/model/guests/guestDetail.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';

/** The data from which the guest page is built. */

/** The parts of a guest's details. Each can fail independently and then keeps its cached value. */
export const guestParts = ['config', 'status', 'snapshots', 'tasks', 'load'] as const;
export type GuestPart = (typeof guestParts)[number];

interface CachedParts {
  /** For each part that comes from the cache, the local time at which it was loaded. */
  readonly cachedAtMs?: Readonly<Partial<Record<GuestPart, number>>>;
}

/** The loading state or result of the request for a guest's details. */
export type GuestDetailResult =
  | { readonly state: 'loading' }
  | ({ readonly state: 'read'; readonly detail: GuestDetail } & CachedParts)
  /** `detail` holds the last successful response, if any. */
  | ({
      readonly state: 'failed';
      readonly error: FleetError;
      readonly detail: GuestDetail | null;
    } & CachedParts);

/** The inputs for all sections of the guest page. */
export interface GuestPageInput {
  readonly model: FleetModel;
  readonly entry: ClusterEntry | undefined;
  readonly context: ClusterContext | undefined;
  readonly guest: Guest | null;
  readonly detail: GuestDetail | null;
  readonly result: GuestDetailResult;
  readonly nowMs: number;
}
