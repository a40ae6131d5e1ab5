import { plainText } from '../../base/text.ts';
import type { PlanVerdict } from '../../contract/intent/plan.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';

/** Detects changes to a plan's guests after the plan was created. */

/** The states of a plan's guests by VMID; `null` for a guest that does not exist. */
export type SeenGuests = ReadonlyMap<number, SeenGuest | null>;

interface SeenGuest {
  readonly node: string | null;
  readonly name: string | null;
  readonly status: string | null;
  readonly lock: string | null;
}

/** Captures the current states of a plan's guests. */
export function seenGuests(
  model: FleetModel,
  clusterId: string,
  verdicts: readonly PlanVerdict[],
): SeenGuests {
  return new Map(
    verdicts.flatMap(({ vmid }): [number, SeenGuest | null][] => {
      if (vmid === null) return [];
      const guest = model.guest(model.guestId(clusterId, vmid));
      return [
        [
          vmid,
          guest === undefined
            ? null
            : { node: guest.node, name: guest.name, status: guest.status, lock: guest.lock },
        ],
      ];
    }),
  );
}

/**
 * Describes the first difference between two captures; `null` if there is none. The server runs stricter checks
 * before it applies a plan. This one only saves the user from confirming a plan that would be rejected.
 */
export function movedSince(before: SeenGuests, now: SeenGuests): string | null {
  for (const [vmid, was] of before) {
    const is = now.get(vmid) ?? null;
    if (was === null && is === null) continue;
    if (was === null) return applyBlockerMessages.guestCreated({ vmid });
    if (is === null) return applyBlockerMessages.guestDeleted({ vmid });
    const fields = ['node', 'status', 'name', 'lock'] as const;
    const changed = fields.find((field) => was[field] !== is[field]);
    if (changed !== undefined)
      return applyBlockerMessages.guestChanged({
        vmid,
        field: changed,
        before: formatValue(was[changed]),
        after: formatValue(is[changed]),
      });
  }
  return null;
}

function formatValue(value: string | null): string {
  return value === null ? applyBlockerMessages.noValue() : plainText(value, 60);
}
