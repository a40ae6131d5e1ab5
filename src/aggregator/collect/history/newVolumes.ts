import { isVolumeKey } from '../../../base/deviceKeys.ts';
import { type GuestDisk, holdsGuestData, parseDisk, volumesOf } from '../../../base/guestDisk.ts';
import type { ConfigLogLine } from '../../../pve/configLog.ts';
import type { TrackedSettings } from '../guestConfigs/pendingChanges.ts';
import type { GuestUse } from '../tasks/guestTasks.ts';

/** Notices new disks. Proxmox reuses the name of a deleted volume, so a replaced disk looks like the old one. */

type Settings = Readonly<Record<string, string>>;

/** The most by which a storage rounds up a disk that is moved to it. */
const maxRoundingBytes = 256 * 1024 ** 2;

/**
 * Returns {@link TrackedSettings.newVolumes} after a change.
 *
 * @param lines the log lines since the last read, oldest first
 * @param lastReadMs when the guest last had the settings `before`
 * @param readUse reads the guest's tasks. It is called only for a disk that has grown or has another volume.
 */
export async function findNewVolumes(
  before: TrackedSettings | null,
  after: Omit<TrackedSettings, 'newVolumes'>,
  lines: readonly ConfigLogLine[],
  lastReadMs: number | null,
  readUse: (sinceMs: number) => Promise<GuestUse>,
): Promise<TrackedSettings['newVolumes']> {
  const oldDisks = before === null ? [] : disksOf(before);
  // A rollback or a restore brings back disks that backups contain.
  const sinceMs = before !== null && before.settings.vmgenid === after.settings.vmgenid ? lastReadMs : null;
  const loggedKeys = findResizedOrMoved(lines);
  const inferTime = async (disk: GuestDisk): Promise<number | null | undefined> => {
    // A moved disk keeps its key, and a reattached one its volume.
    const atKey = oldDisks.find(({ key }) => key === disk.key && disk.role !== 'unused');
    const old = oldDisks.find(({ volume }) => volume === disk.volume) ?? atKey;
    if (old === undefined) return sinceMs;
    const inherited = before?.newVolumes[old.volume];
    if (sinceMs === null || !needsTask(old, disk) || loggedKeys.includes(disk.key)) return inherited;
    const { diskTasks, isComplete } = await readUse(sinceMs);
    // A task does not name its disk, but those in the log concerned other disks.
    const tasks = { ...diskTasks, resizes: diskTasks.resizes - loggedKeys.length };
    // A migration renumbers volumes, so two disks can swap their names.
    const isExplained = [old, atKey ?? old].some((source) => explainsChange(tasks, source, disk));
    const hasOtherPath = old.options.get('mp') !== disk.options.get('mp');
    return !isExplained && (isComplete || hasOtherPath) ? sinceMs : inherited;
  };
  const times: Record<string, number> = {};
  for (const disk of disksOf(after)) {
    const atMs = findAllocation(disk, before?.settings, lines) ?? (await inferTime(disk));
    if (atMs != null) times[disk.volume] = atMs;
  }
  return times;
}

/** Proxmox enlarges and moves a disk only in a task. */
function needsTask(old: GuestDisk, disk: GuestDisk): boolean {
  return old.volume !== disk.volume || growthOf(old, disk) > 0;
}

function explainsChange(
  { resizes, moves, reverts }: GuestUse['diskTasks'],
  old: GuestDisk,
  disk: GuestDisk,
): boolean {
  const explainsVolume = old.volume === disk.volume || moves > 0;
  const explainsSize = resizes > 0 || growthOf(old, disk) <= (moves > 0 ? maxRoundingBytes : 0);
  return reverts > 0 || (explainsVolume && explainsSize);
}

function growthOf(old: GuestDisk, disk: GuestDisk): number {
  return old.sizeBytes === null ? 0 : (disk.sizeBytes ?? 0) - old.sizeBytes;
}

/** Returns a disk's key for each logged resize or move. Unlike its tasks, the log of an offline node stays readable. */
function findResizedOrMoved(lines: readonly ConfigLogLine[]): string[] {
  return lines
    .flatMap(({ settings }) => settings)
    .flatMap(({ key, value, isAmbiguous }) =>
      isVolumeKey(key) && value === undefined && !isAmbiguous ? key : [],
    );
}

function disksOf({ settings, active }: Omit<TrackedSettings, 'newVolumes'>): GuestDisk[] {
  return [...volumesOf(settings), ...volumesOf(active)].filter(
    (disk) => holdsGuestData(disk) || disk.role === 'unused',
  );
}

/** Proxmox logs a request before it applies it, so an allocation counts only if the old disk has left its key. */
function findAllocation(
  { key, volume, sizeBytes }: GuestDisk,
  before: Settings | undefined,
  lines: readonly ConfigLogLine[],
): number | null {
  let isVacated = before !== undefined && parseDisk(key, before[key] ?? '').volume !== volume;
  let allocatedAtMs: number | null = null;
  for (const { atMs, settings } of lines) {
    const value = settings.findLast((setting) => setting.key === key && !setting.isAmbiguous)?.value;
    if (value === null) {
      isVacated = true;
      allocatedAtMs = null;
    }
    const gib = /^[\w.-]+:([\d.]+)$/.exec(parseDisk(key, value ?? '').volume)?.[1];
    if (isVacated && gib !== undefined && (sizeBytes ?? 0) >= Math.floor(Number(gib)) * 1024 ** 3)
      allocatedAtMs = atMs;
  }
  return allocatedAtMs;
}
