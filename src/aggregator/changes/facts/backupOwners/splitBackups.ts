import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import type { GuestIdentity } from '../../../../pve/guestIdentity.ts';
import { isSameIdentity } from '../../../../pve/guestIdentity.ts';

/** Divides the backups of one VMID among the guests that have had it, without reading all of them. */

/** The backups of one guest under one VMID. */
export interface GuestSeries {
  /** That in its newest readable backup; `null` if none was readable. */
  readonly identity: GuestIdentity | null;
  /** Newest first. An unread backup is listed with both of its neighbors, so it must be checked before its use. */
  readonly backups: readonly ListedBackup[];
}

interface SplitOptions {
  /** Resolves to `null` if the backup cannot be read. */
  readonly identityIn: (backup: ListedBackup) => Promise<GuestIdentity | null>;
  readonly maxReads: number;
  /** Whether to continue although the samples show only one guest. */
  readonly isThorough?: boolean;
}

/** By position in the list. */
type Identities = Map<number, GuestIdentity | null>;

const maxSamples = 7;

/** Returns how many backups of each VMID may be read, so that a large site is still planned in minutes. */
export function maxReadsPerVmid(vmidCount: number): number {
  return Math.max(10, Math.min(100, Math.floor(5_000 / vmidCount)));
}

/**
 * Returns one series for each guest, the latest first. A VMID that only one guest has had usually costs three reads.
 *
 * @param backups those of one VMID and guest type, newest first.
 */
export async function splitBackups(
  backups: readonly ListedBackup[],
  { identityIn, maxReads, isThorough = false }: SplitOptions,
): Promise<GuestSeries[]> {
  const identities: Identities = new Map();
  const samples = chooseSamples(backups);
  const isUnread = (index: number): boolean => !identities.has(index);
  while (identities.size < maxReads) {
    const sample = samples.find(isUnread);
    const guests = groupByGuest(identities);
    const isUniform = guests.length === 1 && identities.get(backups.length - 1) !== null;
    if (sample === undefined && isUniform && !isThorough) break;
    // Two clusters can take turns, so the search continues after the changes of guest have been found.
    const index = sample ?? findChange(guests, isUnread) ?? backups.findIndex((_, at) => isUnread(at));
    const backup = backups[index];
    if (backup === undefined) break;
    identities.set(index, await identityIn(backup));
  }
  const guests = groupByGuest(identities);
  if (guests.length === 0) return backups.length === 0 ? [] : [{ identity: null, backups }];
  const read = positionsOf(guests);
  const neighborsOf = (index: number) => [read.findLast((at) => at <= index), read.find((at) => at >= index)];
  return guests.map(({ identity, positions }) => ({
    identity,
    backups: backups.filter((_, index) => neighborsOf(index).some((at) => positions.includes(at ?? -1))),
  }));
}

/** Returns both ends, and the backups whose notes, size or hour suggest another guest or job. */
function chooseSamples(backups: readonly ListedBackup[]): number[] {
  const traits = [
    backups.map(({ notes }) => String(notes)),
    backups.map(({ size_bytes: bytes }) => String(Math.round(Math.log2(bytes ?? 1)))),
    backups.map(({ taken_at: seconds }) => String(Math.floor((seconds ?? 0) / 3_600) % 24)),
  ];
  const distinct = traits.flatMap((values) => [...new Set(values)].map((value) => values.indexOf(value)));
  return [...new Set([0, backups.length - 1, 1, ...distinct])]
    .filter((index) => index in backups)
    .slice(0, maxSamples);
}

interface ReadGuest {
  readonly identity: GuestIdentity;
  readonly positions: number[];
}

function groupByGuest(identities: Identities): ReadGuest[] {
  const guests: ReadGuest[] = [];
  for (const [index, identity] of [...identities].sort(([a], [b]) => a - b)) {
    if (identity === null) continue;
    const guest = guests.find((other) => isSameIdentity(other.identity, identity));
    if (guest === undefined) guests.push({ identity, positions: [index] });
    else guest.positions.push(index);
  }
  return guests;
}

function positionsOf(guests: readonly ReadGuest[]): number[] {
  return guests.flatMap(({ positions }) => positions).sort((a, b) => a - b);
}

/** Returns the middle of the newest unread range between the backups of two guests. */
function findChange(guests: readonly ReadGuest[], isUnread: (index: number) => boolean): number | undefined {
  return positionsOf(guests)
    .flatMap((newer, rank, read) => {
      const older = read[rank + 1] ?? newer;
      const isOneGuest = guests.some(
        ({ positions }) => positions.includes(newer) && positions.includes(older),
      );
      return isOneGuest ? [] : Math.floor((newer + older) / 2);
    })
    .find(isUnread);
}
