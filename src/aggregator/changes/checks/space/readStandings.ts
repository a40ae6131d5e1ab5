import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import type { Archive } from '../../facts/backupOwners/backupOwners.ts';
import {
  inUseBy,
  notChecked,
  readStanding,
  type Standing,
  toArchive,
} from '../guards/volumes/backupStanding.ts';
import type { StorageScan } from '../guards/volumes/storageScan.ts';

/** Finds the guest of each backup on a storage. It samples long lists, so a request must check each backup again. */

const maxConcurrentReads = 4;
/** Up to this number, all backups that the guest with their VMID does not explain are read. */
const maxReadBackups = 100;
/** Above this number of VMIDs, only the background survey finds other guests' backups under the VMID of a guest. */
const maxSampledVmids = 100;

interface Entry {
  readonly volume: PveVolume;
  readonly backup: Archive;
}

/** Identifies the row of a list that a backup belongs to. */
export function rowKeyOf({ verdict, guest, ids, isElsewhere = false }: Standing): string {
  return JSON.stringify([verdict, isElsewhere, guest.kind, guest.vmid, ids?.[0] ?? guest.name]);
}

/** Rejects with `HttpFailure`, and if the store fails. */
export async function readStandings(scan: StorageScan): Promise<Map<PveVolume, Standing>> {
  const backups = scan.volumes
    .flatMap((volume) => {
      const backup = toArchive(volume);
      return backup === null ? [] : { volume, backup };
    })
    .sort((a, b) => a.backup.ctime - b.backup.ctime);
  const byVmid = [...groupBy(backups, ({ backup }) => `${backup.kind}/${backup.vmid}`).values()];
  const standings = new Map<PveVolume, Standing>();
  const read = async ({ volume, backup }: Entry): Promise<Standing> => {
    const standing =
      standings.get(volume) ??
      (await orNull(readStanding(scan, volume, backup))) ??
      notChecked({ vmid: backup.vmid, kind: backup.kind, name: null });
    standings.set(volume, standing);
    return standing;
  };

  const unexplained: (readonly Entry[])[] = [];
  await forEachBounded(byVmid, maxConcurrentReads, async (series) => {
    const own = await findSoleOwner(scan, series, byVmid.length > maxSampledVmids ? null : read);
    if (own === null) unexplained.push(series);
    else for (const { volume } of series) standings.set(volume, own);
  });

  const mayInfer = unexplained.flat().length > maxReadBackups;
  async function readRange(range: readonly Entry[]): Promise<void> {
    const [oldest] = range;
    const newest = range.at(-1);
    if (oldest === undefined || newest === undefined) return;
    const first = await read(oldest);
    const last = await read(newest);
    if (range.length <= 2) return;
    if (mayInfer && rowKeyOf(first) === rowKeyOf(last) && first.doubt === last.doubt) {
      // Between those of a deleted guest, the rules for older backups could offer a living guest's.
      if (last.verdict !== 'deleted' || !scan.facts.guests.has(last.guest.vmid)) {
        for (const { volume } of range) if (!standings.has(volume)) standings.set(volume, last);
        return;
      }
    }
    const middle = Math.floor(range.length / 2);
    await readRange(range.slice(0, middle + 1));
    await readRange(range.slice(middle));
  }
  await forEachBounded(unexplained, maxConcurrentReads, readRange);
  return standings;
}

/** Returns the standing of all backups of one VMID, if nothing suggests another owner than the guest that has it. */
async function findSoleOwner(
  { facts, owners }: StorageScan,
  series: readonly Entry[],
  read: ((entry: Entry) => Promise<Standing>) | null,
): Promise<Standing | null> {
  const [oldest] = series;
  const holder = facts.guests.get(oldest?.backup.vmid ?? 0);
  if (oldest === undefined || holder?.kind !== oldest.backup.kind) return null;
  for (const { backup } of series) if ((await orNull(owners.findStray(backup))) !== undefined) return null;
  const own = inUseBy(holder);
  for (const end of [oldest, series.at(-1) ?? oldest])
    if (read !== null && rowKeyOf(await read(end)) !== rowKeyOf(own)) return null;
  return own;
}
