import { plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest } from '../../contract/guestName.ts';
import type { PlanVerdict } from '../../contract/intent/plan.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';

/** Detects changes to a plan's guests after the plan was created. */

/** The states of a plan's guests by VMID; `null` for a guest that does not exist. */
export type GuestStates = ReadonlyMap<number, GuestState | null>;

interface GuestState extends NamedGuest {
  readonly node: string | null;
  readonly name: string | null;
  readonly status: string | null;
  readonly lock: string | null;
}

/** Captures the current states of a plan's guests. */
export function captureGuestStates(
  model: FleetModel,
  clusterId: string,
  verdicts: readonly PlanVerdict[],
): GuestStates {
  return new Map(
    verdicts.flatMap(({ vmid }): [number, GuestState | null][] => {
      if (vmid === null) return [];
      const guest = model.guest(model.guestId(clusterId, vmid));
      return [
        [
          vmid,
          guest === undefined
            ? null
            : {
                vmid,
                kind: guest.kind,
                node: guest.node,
                name: guest.name,
                status: guest.status,
                lock: guest.lock,
              },
        ],
      ];
    }),
  );
}

/**
 * Describes the first difference between two sets of guest states; `null` if there is none. The server runs stricter
 * checks before it applies a plan. This check only saves the user from confirming a plan that would be rejected.
 */
export function describeStateChange(before: GuestStates, after: GuestStates): string | null {
  for (const [vmid, previous] of before) {
    const current = after.get(vmid) ?? null;
    if (previous === null && current === null) continue;
    if (previous === null)
      return applyBlockerMessages.guestCreated({ guest: guestLabel(current ?? { vmid }) });
    if (current === null) return applyBlockerMessages.guestDeleted({ guest: guestLabel(previous) });
    const fields = ['node', 'status', 'name', 'lock'] as const;
    const changed = fields.find((field) => previous[field] !== current[field]);
    if (changed !== undefined)
      return applyBlockerMessages.guestChanged({
        guest: guestLabel(previous),
        field: changed,
        before: formatValue(previous[changed]),
        after: formatValue(current[changed]),
      });
  }
  return null;
}

function formatValue(value: string | null): string {
  return value === null ? applyBlockerMessages.noValue() : plainText(value, 60);
}
