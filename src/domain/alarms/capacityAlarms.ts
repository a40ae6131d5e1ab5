import { compareNatural } from '../../base/text.ts';
import type { ClusterStorage } from '../../contract/model/storage.ts';
import { isRunningFull, nodesAtRisk } from '../../contract/model/storageRisk.ts';
import type { StateView } from '../../contract/stateView.ts';
import { standstillOf } from '../states/guestStates.ts';
import { exhaustedRatio, isNodeLost } from '../states/nodeStates.ts';
import type { StateLabel } from '../states/states.ts';
import { nameText, storageLabel } from '../text/labels.ts';
import { drainButton, operationButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm, fieldsFromState } from './alarm.ts';
import { alarmMessages } from './alarmMessages.ts';
import { capacityAlarmMessages as messages } from './capacityAlarmMessages.ts';
import type { AlarmContext } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { diskStorages } from './guestStorages.ts';

/** Returns alarms for storages that are almost full or unreachable. Guests stop when they cannot write. */
export function storageAlarms({ source, entry }: AlarmContext): Alarm[] {
  const { problems } = source.index(entry.id);
  const ids = [...problems].filter((id) => id.startsWith('storage:')).sort(compareNatural);
  return ids.flatMap((id) => {
    const storage = source.storage(id);
    const state = source.health(id)?.state;
    if (storage === undefined || state === undefined) return [];
    const { guests, unread } = guestsOn({ source, entry }, storage);
    const isFull = isRunningFull(storage);
    return [
      clusterAlarm(entry, {
        kind: isFull ? 'storageFull' : 'storageAway',
        ...fieldsFromState(state),
        about: id,
        subject: messages.storage({ storage: storageLabel(storage) }),
        what: storageCondition(state),
        cost: storageCost(storage, state.tone === 'fail', guests.length, unread),
        meaning: [state.explanation, ...usersText(guests.length, unread)].join(' '),
        guests,
        actions: [
          ...(isFull && guests.length > 0
            ? [{ ...operationButton('move_disk', idsOf(guests)), label: alarmMessages.moveDisk() }]
            : []),
          { label: alarmMessages.openStorage(), action: { kind: 'open', id } },
        ],
      }),
    ];
  });
}

/** Returns the first 100 ids, which is enough for a picker. */
function idsOf(guests: readonly AlarmGuest[]): string[] {
  return guests.slice(0, 100).map(({ id }) => id);
}

function storageCondition({ params: { percent, nodes } }: StateView): StateLabel {
  if (percent !== undefined) return messages.storageFull.message({ percent });
  return nodes === undefined ? messages.storageUnavailable : messages.storageUnavailableOn.message({ nodes });
}

/** @param unread the number of running guests whose disk locations are not known yet. */
function storageCost(
  storage: ClusterStorage,
  isImminent: boolean,
  known: number,
  unread: number,
): StateLabel {
  const count = known + unread;
  if (count === 0) return storage.content.includes('backup') ? messages.backupsAtRisk : messages.writesAtRisk;
  const isExact = unread === 0;
  if (!isRunningFull(storage))
    return (isExact ? messages.guestsMayFreeze : messages.maxGuestsMayFreeze).message({ count });
  if (isImminent)
    return (isExact ? messages.guestsAboutToStop : messages.maxGuestsAboutToStop).message({ count });
  return (isExact ? alarmMessages.guestsAtRisk : messages.maxGuestsAtRisk).message({ count });
}

function usersText(count: number, unread: number): string[] {
  const possible = count === 0 ? messages.possibleGuests : messages.morePossibleGuests;
  return [
    ...(count === 0 ? [] : [messages.guestsWithDisks({ count })]),
    ...(unread === 0 ? [] : [possible({ count: unread })]),
  ];
}

/**
 * Returns the running guests with disks on a storage on its affected nodes, and the number of guests whose disks are
 * not known yet.
 */
function guestsOn(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  storage: ClusterStorage,
): { readonly guests: readonly AlarmGuest[]; readonly unread: number } {
  const guests: AlarmGuest[] = [];
  let unread = 0;
  for (const node of nodesAtRisk(storage).filter((name) => !source.isLost(entry.id, name)))
    for (const id of source.index(entry.id).guestsOn(node)) {
      const guest = source.guest(id);
      if (guest === undefined || guest.template || standstillOf(guest) !== null) continue;
      if (guest.ties === null) unread += 1;
      else if (diskStorages(guest).includes(storage.name)) guests.push({ id, ...namesOf(guest) });
    }
  return { guests: guests.sort(byNumber), unread };
}

/** Returns alarms for nodes that are out of memory or CPU. */
export function loadAlarms({ source, entry }: AlarmContext): Alarm[] {
  const index = source.index(entry.id);
  return [...index.ids.node].sort(compareNatural).flatMap((id) => {
    const node = source.node(id);
    if (node === undefined || isNodeLost(node) === true) return [];
    const { cpuRatio, memoryBytes, maxMemoryBytes } = node;
    const memory = memoryBytes === null || !maxMemoryBytes ? null : memoryBytes / maxMemoryBytes;
    const isMemory = memory !== null && memory >= exhaustedRatio;
    if (!isMemory && (cpuRatio === null || cpuRatio < exhaustedRatio)) return [];
    const guests = [...index.guestsOn(node.name)].flatMap((guestId) => {
      const guest = source.guest(guestId);
      if (guest === undefined || guest.template || guest.status === 'stopped') return [];
      return { id: guestId, ...namesOf(guest) };
    });
    return [
      clusterAlarm(entry, {
        kind: 'nodeExhausted',
        tone: isMemory ? 'fail' : 'warn',
        icon: 'dashboard',
        about: id,
        subject: nameText(node.name),
        // The usage is omitted, because it would change the headline with every update.
        what: isMemory ? messages.outOfMemory : messages.cpuOverloaded,
        cost: alarmMessages.guestsAffected.message({ count: guests.length }),
        guests: guests.sort(byNumber),
        meaning: isMemory ? messages.outOfMemoryExplanation() : messages.cpuOverloadedExplanation(),
        nextStep: messages.migrateGuests(),
        // Given a node, the command opens a picker with that node's guests.
        actions: [{ ...operationButton('migrate', [id]), label: alarmMessages.migrateGuest() }, drainButton(id)],
      }),
    ];
  });
}
