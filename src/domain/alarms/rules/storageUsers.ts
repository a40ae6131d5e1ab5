import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { StartObstacle } from '../../../contract/model/guests/startObstacle.ts';
import { diskStorages } from '../../states/guestConditions.ts';
import { inactiveStatusOf } from '../../states/guestStates.ts';
import type { AlarmGuest } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { byVmid, namesOf, toAlarmGuests } from '../guestNames.ts';
import { capacityAlarmMessages as messages } from './capacityAlarmMessages.ts';

/**
 * Returns the running guests on these nodes that have disks on any of these storages, and the number of guests whose
 * disks are not known yet.
 */
export function runningGuestsOn(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  nodes: readonly string[],
  storages: readonly string[],
  kind?: Guest['kind'],
): { readonly guests: readonly AlarmGuest[]; readonly unknownCount: number } {
  const guests: AlarmGuest[] = [];
  let unknownCount = 0;
  for (const node of nodes.filter((name) => !source.isOffline(entry.id, name)))
    for (const id of source.index(entry.id).guestsOn(node)) {
      const guest = source.guest(id);
      if (guest === undefined || guest.template || inactiveStatusOf(guest) !== null) continue;
      if (kind !== undefined && guest.kind !== kind) continue;
      if (guest.localResources === null) unknownCount += 1;
      else if (diskStorages(guest).some((name) => storages.includes(name)))
        guests.push({ id, ...namesOf(guest) });
    }
  return { guests: guests.sort(byVmid), unknownCount };
}

/**
 * Returns the guests that cannot start because a storage is in this state, other than those in `withDisks`.
 *
 * @param nodes the nodes on which it is in that state. Default: all.
 */
export function guestsBlockedBy(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  { cause, name }: Pick<StartObstacle, 'cause' | 'name'>,
  withDisks: readonly AlarmGuest[],
  nodes?: readonly string[],
): AlarmGuest[] {
  const known = new Set(withDisks.map(({ id }) => id));
  const ids = (entry.record.checks?.startObstacles ?? [])
    .filter(
      (each) => each.cause === cause && each.name === name && nodes?.includes(each.node ?? '') !== false,
    )
    .flatMap(({ guests }) => guests.map(({ vmid }) => source.guestId(entry.id, vmid)));
  return toAlarmGuests(
    source,
    ids.filter((id) => !known.has(id)),
  );
}

/** Returns the sentences that state how many guests have, or may have, disks on a storage. */
export function describeStorageUsers(count: number, unknownCount: number): string[] {
  const possible = count === 0 ? messages.possibleGuests : messages.morePossibleGuests;
  return [
    ...(count === 0 ? [] : [messages.guestsWithDisks({ count })]),
    ...(unknownCount === 0 ? [] : [possible({ count: unknownCount })]),
  ];
}

/** Like {@link runningGuestsOn}, for a storage that is disabled. Returns no guests for any other storage. */
export function guestsOnDisabledStorage(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  name: string,
): ReturnType<typeof runningGuestsOn> {
  const storage = entry.record.checks?.disabledStorages?.find((disabled) => disabled.name === name);
  const nodes = [...source.index(entry.id).ids.node].flatMap((id) => source.node(id)?.name ?? []);
  return runningGuestsOn({ source, entry }, storage?.holdsDisks ? nodes : [], [name]);
}
