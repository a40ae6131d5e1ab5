import { PveError } from '../pveError.ts';
import { configValue, digestOfGuest } from './guestConfig.ts';
import { disksOf } from './guestDisks.ts';
import type { SimCluster, SimGuest, SimSnapshot } from './model.ts';
import { storageOf } from './volumes.ts';

/** Creates and lists the snapshots of simulated guests. */

/** Storage types that support snapshots. File-based types such as `dir` need the qcow2 format. */
const snapshotTypes: ReadonlySet<string> = new Set(['lvmthin', 'zfspool', 'rbd', 'btrfs']);

/** Whether all of a guest's disks support snapshots. */
export function canSnapshot({ volumes }: SimCluster, guest: SimGuest): boolean {
  return disksOf(guest.type, guest.config).every(
    ({ volid }) =>
      snapshotTypes.has(volumes.storage(storageOf(volid))?.type ?? 'dir') || volid.endsWith('.qcow2'),
  );
}

/** Saves the current configuration as a snapshot, which becomes the guest's parent. */
export function createSnapshot(
  guest: SimGuest,
  name: string,
  metadata: Pick<SimSnapshot, 'takenAtSeconds' | 'description' | 'includesMemory'>,
): void {
  const config = new Map(guest.config);
  const parent = config.get('parent') ?? null;
  config.delete('parent');
  // A snapshot has a description of its own.
  config.delete('description');
  guest.snapshots.set(name, { ...metadata, parent, config });
  guest.config.set('parent', name);
}

/** Returns the rows of `GET …/snapshot`: every snapshot, followed by `current`. */
export function snapshotRows(guest: SimGuest): Record<string, unknown>[] {
  const parent = guest.config.get('parent');
  return [
    ...[...guest.snapshots].map(([name, snapshot]) => ({
      name,
      description: snapshot.description,
      snaptime: snapshot.takenAtSeconds,
      ...(guest.type === 'qemu' ? { vmstate: snapshot.includesMemory ? 1 : 0 } : {}),
      ...(snapshot.parent === null ? {} : { parent: snapshot.parent }),
    })),
    {
      name: 'current',
      description: 'You are here!',
      digest: digestOfGuest(guest),
      running: guest.startedAtMs === null ? 0 : 1,
      ...(parent === undefined ? {} : { parent }),
    },
  ];
}

/** Returns a snapshot's configuration in the format of `GET …/config?snapshot=`. */
export function snapshotConfig(guest: SimGuest, name: string): Record<string, unknown> {
  const found = guest.snapshots.get(name);
  if (found === undefined) throw new PveError(500, `snapshot '${name}' does not exist\n`);
  return {
    ...Object.fromEntries([...found.config].map(([key, value]) => [key, configValue(guest, key, value)])),
    ...(found.description === '' ? {} : { description: found.description }),
    snaptime: found.takenAtSeconds,
    ...(found.parent === null ? {} : { parent: found.parent }),
    digest: digestOfGuest(guest),
  };
}
