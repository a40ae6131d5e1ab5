import { plural } from '../../base/format.ts';
import { compareNatural } from '../../base/text.ts';
import type { ClusterStorage } from '../../contract/model/storage.ts';
import { isRunningFull, nodesAtRisk } from '../../contract/model/storageRisk.ts';
import { standstillOf } from '../states/guestStates.ts';
import { exhaustedRatio, isNodeLost } from '../states/nodeStates.ts';
import { nameText, storageLabel } from '../text/labels.ts';
import { drainButton, verbButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm, saidBy } from './alarm.ts';
import type { ClusterScene } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { diskStorages } from './guestStorages.ts';

/** Storages that run full or cannot be reached: guests stop when they write there. */
export function storageAlarms({ source, entry }: ClusterScene): Alarm[] {
  const { problems } = source.index(entry.id);
  const ids = [...problems].filter((id) => id.startsWith('storage:')).sort(compareNatural);
  return ids.flatMap((id) => {
    const storage = source.storage(id);
    const state = source.judgement(id)?.state;
    if (storage === undefined || state === undefined) return [];
    const { guests, unread } = guestsOn({ source, entry }, storage);
    const isFull = isRunningFull(storage);
    return [
      clusterAlarm(entry, {
        kind: isFull ? 'storageFull' : 'storageAway',
        ...saidBy(state),
        about: id,
        subject: `storage ${storageLabel(storage)}`,
        what: state.label,
        cost: storageCost(storage, state.tone === 'fail', guests.length, unread),
        meaning: [state.explanation, usersText(guests.length, unread)].join(' ').trim(),
        guests,
        actions: [
          ...(isFull && guests.length > 0
            ? [{ ...verbButton('move_disk', idsOf(guests)), label: 'Move a Disk…' }]
            : []),
          { label: 'Open Storage', action: { kind: 'open', id } },
        ],
      }),
    ];
  });
}

/** Enough to choose one from. */
function idsOf(guests: readonly AlarmGuest[]): string[] {
  return guests.slice(0, 100).map(({ id }) => id);
}

/** @param unread running guests of which it is not known yet where their disks lie */
function storageCost(storage: ClusterStorage, isImminent: boolean, count: number, unread: number): string {
  if (count + unread === 0) return storage.content.includes('backup') ? 'backups at risk' : 'writes at risk';
  const fate = !isRunningFull(storage) ? 'may freeze' : isImminent ? 'about to stop' : 'at risk';
  return `${unread === 0 ? '' : 'up to '}${plural(count + unread, 'guest')} ${fate}`;
}

function usersText(count: number, unread: number): string {
  return [
    ...(count === 0 ? [] : [`${plural(count, 'running guest has', 'running guests have')} disks on it.`]),
    ...(unread === 0
      ? []
      : [`${plural(unread, count === 0 ? 'guest' : 'more guest')} may use it; that is not known yet.`]),
  ].join(' ');
}

/** Running guests with disks on a storage where it is in trouble, and how many more may have some. */
function guestsOn(
  { source, entry }: Pick<ClusterScene, 'source' | 'entry'>,
  storage: ClusterStorage,
): { readonly guests: readonly AlarmGuest[]; readonly unread: number } {
  const guests: AlarmGuest[] = [];
  let unread = 0;
  for (const node of nodesAtRisk(storage).filter((name) => !source.isLost(entry.id, name)))
    for (const id of source.index(entry.id).guestsOn(node)) {
      const guest = source.guest(id);
      if (guest === undefined || guest.template || standstillOf(guest) !== null) continue;
      if (guest.ties === null) unread += 1;
      else if (diskStorages(guest).includes(storage.name)) guests.push({ id, label: namesOf(guest).label });
    }
  return { guests: guests.sort(byNumber), unread };
}

/** Nodes without memory or processor time to spare. */
export function loadAlarms({ source, entry }: ClusterScene): Alarm[] {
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
      return { id: guestId, label: namesOf(guest).label };
    });
    return [
      clusterAlarm(entry, {
        kind: 'nodeExhausted',
        tone: isMemory ? 'fail' : 'warn',
        icon: 'dashboard',
        about: id,
        subject: nameText(node.name),
        // Without its figure, which would be news with every reading.
        what: isMemory ? 'out of memory' : 'out of CPU',
        cost: `${plural(guests.length, 'guest')} on it`,
        guests: guests.sort(byNumber),
        meaning: isMemory
          ? 'The kernel ends guests when no memory is left.'
          : 'Guests there are slow, and HA may take the node for dead when its daemons get no time.',
        nextStep: 'Move guests to other nodes.',
        // The list that follows has the guests of this node.
        actions: [{ ...verbButton('migrate', [id]), label: 'Migrate a Guest…' }, drainButton(id)],
      }),
    ];
  });
}
