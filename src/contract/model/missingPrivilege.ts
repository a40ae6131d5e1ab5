import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { openEnum } from '../schemas/lenient.ts';
import type { Guest } from './guests/guest.ts';
import type { HaResource } from './placement.ts';

/** Describes the data that is hidden because the Proxmox token lacks a privilege. */

/** The kinds of data that Proxmox silently omits if the caller lacks a privilege. */
export const hiddenDataKinds = ['guests', 'load', 'storages', 'pools', 'ha', 'tasks'] as const;

/**
 * A privilege that a cluster's credential lacks, and the data that this hides. Proxmox then returns an empty or
 * shorter list, which does not mean that the objects do not exist.
 */
export const missingPrivilegeSchema = lazyObject(() => ({
  part: openEnum(hiddenDataKinds).describe('The kind of data that is hidden.'),
  extent: openEnum(['all', 'some']).describe(
    '`some`: the credential has the privilege on only some of the objects.',
  ),
  privilege: z.string().describe('Such as `VM.Audit`.'),
  path: z
    .string()
    .describe(
      'The path on which to grant the privilege, such as `/vms`, or a single hidden object, such as `/vms/105`.',
    ),
  isForOwnGuests: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      '`true` with `onlyMyGuests`, where the privilege belongs on a pool or on single guests instead of `path`.',
    ),
}));
export type MissingPrivilege = z.infer<typeof missingPrivilegeSchema>;
export type HiddenDataKind = (typeof hiddenDataKinds)[number];

/** The HA states of a guest that has been deleted or is being deleted. */
const removedStates: ReadonlySet<string | null> = new Set([null, 'not found', 'deleting']);

/**
 * Returns the VMIDs of HA resources that are missing from the guest list.
 *
 * @param guests a completely loaded guest list.
 */
export function findHiddenVmids(
  resources: readonly Pick<HaResource, 'vmid' | 'state'>[],
  guests: readonly Pick<Guest, 'vmid'>[],
): number[] {
  if (resources.length === 0) return [];
  const listed = new Set(guests.map(({ vmid }) => vmid));
  return resources.flatMap(({ vmid, state }) =>
    vmid !== null && !removedStates.has(state) && !listed.has(vmid) ? [vmid] : [],
  );
}

/**
 * Infers a missing privilege from HA resources that are not in the guest list, for servers that do not report
 * privileges. `null` means that there is no evidence, not that no privilege is missing.
 *
 * @param guests a completely loaded guest list.
 */
export function privilegesFromHiddenGuests(
  resources: readonly Pick<HaResource, 'vmid' | 'state'>[],
  guests: readonly Pick<Guest, 'vmid'>[],
): MissingPrivilege[] | null {
  if (findHiddenVmids(resources, guests).length === 0) return null;
  return [
    { part: 'guests', extent: guests.length === 0 ? 'all' : 'some', privilege: 'VM.Audit', path: '/vms' },
  ];
}
