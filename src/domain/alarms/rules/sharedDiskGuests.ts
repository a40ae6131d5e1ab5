import { diskStorages } from '../../states/guestConditions.ts';
import type { AlarmGuest } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';

/**
 * Whether a recovery may be able to move one of these guests without a backup. The disks of a guest without HA are
 * usually not in its record, so it counts if an online node has shared storage for guests.
 */
export function mayUseSharedDisks({ source, entry }: AlarmContext, guests: readonly AlarmGuest[]): boolean {
  if (guests.length === 0 || entry.record.quorum.state !== 'quorate') return false;
  const usable = [...source.index(entry.id).ids.storage]
    .flatMap((id) => source.storage(id) ?? [])
    .filter(
      ({ node, content, nodes, unresponsiveNodes }) =>
        node === null &&
        (content.includes('images') || content.includes('rootdir')) &&
        nodes.some(
          (name) =>
            !unresponsiveNodes.includes(name) && source.outageOf(source.nodeId(entry.id, name)) === undefined,
        ),
    )
    .map(({ name }) => name);
  return (
    usable.length > 0 &&
    guests.some(({ id }) => {
      const guest = source.guest(id);
      return guest !== undefined && diskStorages(guest).every((name) => usable.includes(name));
    })
  );
}
