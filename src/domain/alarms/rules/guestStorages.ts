import { formatNameList } from '../../../base/format.ts';
import { type Tone, toneRank } from '../../../contract/stateView.ts';
import { diskStorages } from '../../states/guestConditions.ts';
import { storageLabel } from '../../text/labels.ts';
import type { AlarmContext } from '../alarmContext.ts';

/**
 * Lists the storages that hold the disks of these guests with their states, most severe first: "ceph-vm (100% full), nas
 * (41% used)". Proxmox does not report which disk failed. Returns `null` if no storage is known.
 *
 * @param tone limits the list to storages with this tone, and omits their states because they have their own alarms.
 */
export function describeGuestStorages(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  guestIds: readonly string[],
  tone?: Tone,
): string | null {
  const guests = guestIds.flatMap((id) => source.guest(id) ?? []);
  const locations = new Set(
    guests.flatMap((guest) => diskStorages(guest).map((name) => `${name}@${guest.node}`)),
  );
  const used = [...source.index(entry.id).ids.storage].flatMap((id) => {
    const storage = source.storage(id);
    const state = source.health(id)?.state;
    return state !== undefined &&
      state.tone === (tone ?? state.tone) &&
      storage?.nodes.some((node) => locations.has(`${storage.name}@${node}`))
      ? [
          {
            rank: toneRank[state.tone],
            text: `${storageLabel(storage)}${tone === undefined ? ` (${state.label})` : ''}`,
          },
        ]
      : [];
  });
  used.sort((a, b) => b.rank - a.rank);
  return used.length === 0
    ? null
    : formatNameList(
        used.map(({ text }) => text),
        3,
      );
}
