import { type ActualObjects, fieldOf } from '../actual.ts';
import type { DesiredObjects } from '../desired/desired.ts';
import type { Matching } from '../matching/matching.ts';
import type { Change, PrimaryIpToClear } from './plan.ts';

/** Handles IP addresses that move from one NetBox device or VM to another. */

/** Whether an address now belongs to an owner other than the one with this key. */
export function isReassigned(
  addressId: number,
  ownerKey: string,
  desired: DesiredObjects,
  matching: Matching,
): boolean {
  const address = desired.get(matching.keyOf('ipAddress', addressId) ?? '');
  const nic = desired.get(address?.parent ?? '');
  return nic !== undefined && nic.parent !== ownerKey;
}

/** Returns the primary addresses that must be cleared because the plan assigns them to another owner. */
export function findPrimaryIpsToClear(
  desired: DesiredObjects,
  actual: ActualObjects,
  matching: Matching,
  changes: readonly Change[],
): PrimaryIpToClear[] {
  const moved = new Set(
    changes
      .filter(
        ({ kind, fields }) =>
          kind === 'ipAddress' && fields.some(({ field }) => field === 'assigned_object_id'),
      )
      .map(({ id }) => id),
  );
  if (moved.size === 0) return [];
  return (['device', 'vm'] as const).flatMap((kind) =>
    actual.all(kind).flatMap((owner) =>
      (['primary_ip4', 'primary_ip6'] as const).flatMap((field): PrimaryIpToClear[] => {
        const addressId = fieldOf(owner, field);
        return typeof addressId === 'number' &&
          moved.has(addressId) &&
          isReassigned(addressId, matching.keyOf(kind, owner.id) ?? '', desired, matching)
          ? [{ kind, id: owner.id, field, addressId }]
          : [];
      }),
    ),
  );
}
