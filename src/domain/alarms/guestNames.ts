import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { guestLabel, nameText, resourceLabel } from '../text/labels.ts';
import type { AlarmGuest } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import type { AlarmSource } from './alarmSource.ts';

/** Builds the lists of affected guests that alarms carry. */

/** The names by which an alarm refers to a guest. */
export interface GuestNames {
  /** The id and name: "VM 105 (db-01)". */
  readonly label: string;
  /** The name, or the id if the guest has no name: "db-01". */
  readonly name: string;
}

/** Returns the names of a guest. They are not cached, because a large `WeakMap` slows down garbage collection. */
export function namesOf(guest: Guest): GuestNames {
  return { label: guestLabel(guest), name: nameText(guest.name ?? String(guest.vmid)) };
}

/** Returns the names of an HA resource. */
export function resourceNames(resource: HaResource): GuestNames {
  return { label: resourceLabel(resource), name: nameText(resource.name ?? resource.sid) };
}

/** Returns the listed guests among these fleet ids, once each and sorted by VMID. */
export function toAlarmGuests(source: Pick<AlarmSource, 'guest'>, ids: Iterable<string>): AlarmGuest[] {
  return [...new Set(ids)]
    .flatMap((id) => {
      const guest = source.guest(id);
      return guest === undefined ? [] : { id, guest };
    })
    .sort((a, b) => a.guest.vmid - b.guest.vmid)
    .map(({ id, guest }) => ({ id, ...namesOf(guest) }));
}

/** Compares guests or HA resources by the VMID in their id, which is much faster than a natural sort. */
export function byVmid(a: { readonly id: string }, b: { readonly id: string }): number {
  return vmidOf(a.id) - vmidOf(b.id);
}

/** Returns the VMID in the id of a guest or HA resource. */
export function vmidOf(id: string): number {
  return Number(id.slice(Math.max(id.lastIndexOf('/'), id.lastIndexOf(':')) + 1));
}

/** Returns the listed guests with these VMIDs, in the same order. */
export function guestsWithVmids(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  vmids: readonly number[],
): AlarmGuest[] {
  return vmids.flatMap((vmid) => {
    const id = source.guestId(entry.id, vmid);
    const guest = source.guest(id);
    return guest === undefined ? [] : [{ id, ...namesOf(guest) }];
  });
}

/** Marks the guests of an alarm as only possibly down. */
export function withUnknownStatus(guests: readonly AlarmGuest[]): AlarmGuest[] {
  return guests.map((guest) => ({ ...guest, isStatusUnknown: true }));
}
