import type { Clock } from '../../base/clock.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { GuestBackups } from '../../contract/model/guestFacts.ts';
import { readStorages } from '../../pve/clusterRecords.ts';
import type { ClusterPaths } from '../clusterPaths.ts';
import { readBackupsOn } from './backups.ts';

/** How many backups of a guest are reported, the newest. */
const backupLimit = 5;

/** A backup server looks through all it has for one guest, milliseconds. */
const deadlineMs = 12_000;

/** Reads the newest backups of a guest. Never rejects: what could not be read may hold others, and that is reported. */
export async function readGuestBackups(
  { get }: ClusterPaths,
  { nodes }: Pick<FleetRecords, 'nodes'>,
  vmid: number,
  clock: Clock,
): Promise<GuestBackups> {
  const read = async <T>(path: string, parse: (data: unknown) => T | null): Promise<T | null> =>
    get(path, deadlineMs).then(parse, () => null);
  const storages = await read('/storage', readStorages);
  const found = storages === null ? null : await readBackupsOn(storages, nodes, read, vmid);
  const own = found?.backups
    .filter((backup) => backup.vmid === vmid)
    .map(({ storage, atS, sizeBytes, verification }) => ({ storage, takenS: atS, sizeBytes, verification }))
    .sort((a, b) => (b.takenS ?? 0) - (a.takenS ?? 0));
  return {
    serverTimeMs: clock.now(),
    backups: own?.slice(0, backupLimit) ?? null,
    hasAllBackups: found?.hasAllBackups ?? false,
  };
}
