import { groupBy } from '../../../base/groupBy.ts';
import {
  type GuestIdentity,
  generatedIdsOf,
  haveSameIds,
  isSameIdentity,
} from '../../../pve/guestIdentity.ts';
import { parseBackupName } from './backupListing.ts';
import type { Ownership, RestoreRecord, StraySeries } from './ownership.ts';

const none: readonly StraySeries[] = [];

/** Looks up the backups that do not belong to the guest with their VMID. */
export class SeriesIndex {
  readonly #byVmid: ReadonlyMap<number, readonly StraySeries[]>;
  readonly #byOwner: ReadonlyMap<number | undefined, readonly StraySeries[]>;
  /** The last recorded restore to each VMID. */
  readonly #restores: ReadonlyMap<number, RestoreRecord>;

  constructor({ series, restores }: Pick<Ownership, 'series' | 'restores'>) {
    this.#restores = new Map(restores.map((restore) => [restore.to.vmid, restore]));
    this.#byVmid = groupBy(series, ({ vmid }) => vmid);
    this.#byOwner = groupBy(series, ({ owner }) => owner?.vmid);
  }

  /** Returns the series that are stored under a VMID. */
  under(vmid: number): readonly StraySeries[] {
    return this.#byVmid.get(vmid) ?? none;
  }

  /** Returns the series that another host has made of a copy or the original of the guest with a VMID. */
  ofTwins(vmid: number): readonly StraySeries[] {
    return this.under(vmid).filter(({ isOfTwin }) => isOfTwin);
  }

  /** Returns the series that a guest has under its former VMIDs. */
  formerOf(vmid: number): readonly StraySeries[] {
    return this.#byOwner.get(vmid)?.filter((series) => series.vmid !== vmid) ?? none;
  }

  formerVmidsOf(vmid: number): number[] {
    if (!this.#byOwner.has(vmid)) return [];
    return [...new Set(this.formerOf(vmid).map((series) => series.vmid))];
  }

  /** Adds the IDs that a guest had before a restore gave it new ones, and whether that restore changed its VMID. */
  withFormerIds<Subject extends { identity: GuestIdentity; formerIds?: readonly string[] }>(
    vmid: number,
    subject: Subject,
  ): Subject {
    const ids = this.#byOwner
      .get(vmid)
      ?.flatMap(({ owner, identity }) =>
        owner && isSameIdentity(owner.identity, subject.identity) ? generatedIdsOf(identity) : [],
      );
    const restore = this.#restores.get(vmid);
    const isRenumbered =
      restore && restore.from.vmid !== vmid && haveSameIds(restore.to.identity, subject.identity);
    if (ids === undefined && !isRenumbered) return subject;
    return {
      ...subject,
      formerIds: [...(subject.formerIds ?? []), ...(ids ?? [])],
      ...(isRenumbered && { isRenumbered }),
    };
  }
}

/** Returns the series that a backup is part of. */
export function findSeries(
  all: readonly StraySeries[],
  { volid, ctime }: { readonly volid: string; readonly ctime: number | null },
): StraySeries | undefined {
  return all.find(({ storage, kind, vmid, fromSeconds, untilSeconds }) => {
    if (ctime === null || ctime < fromSeconds || ctime > untilSeconds) return false;
    const named = parseBackupName(volid);
    return named?.vmid === vmid && named.kind === kind && volid.startsWith(`${storage}:`);
  });
}
