import { groupBy } from '../../../base/groupBy.ts';
import { type GuestIdentity, generatedIdsOf } from '../../../pve/guestIdentity.ts';
import type { IdChange } from '../vmids/relateGuests.ts';
import { parseBackupName } from './backupListing.ts';
import type { Ownership, RestoreRecord, StraySeries } from './ownership.ts';

const none: readonly StraySeries[] = [];

/** Looks up the backups that do not belong to the guest with their VMID. */
export class SeriesIndex {
  readonly #byVmid: ReadonlyMap<number, readonly StraySeries[]>;
  readonly #byOwner: ReadonlyMap<number | undefined, readonly StraySeries[]>;
  /** The recorded restores to each VMID. */
  readonly #restores: ReadonlyMap<number, readonly RestoreRecord[]>;

  constructor({ series, restores }: Pick<Ownership, 'series' | 'restores'>) {
    this.#restores = groupBy(restores, ({ to }) => to.vmid);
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

  /** Adds the new IDs that restores have given a guest, also under its former VMIDs. */
  withRestoredIds<Subject extends { readonly idChanges: readonly IdChange[] }>(
    vmid: number,
    subject: Subject,
  ): Subject {
    if (!this.#byOwner.has(vmid) && !this.#restores.has(vmid)) return subject;
    const vmids = new Set([vmid]);
    const links = (this.#byOwner.get(vmid) ?? []).flatMap(({ identity, owner }) =>
      owner ? toLink(identity, owner.identity) : [],
    );
    for (const each of vmids)
      for (const { from, to } of this.#restores.get(each) ?? []) {
        vmids.add(from.vmid);
        links.push(toLink(from.identity, to.identity));
      }
    return { ...subject, idChanges: [...subject.idChanges, ...links] };
  }
}

function toLink(before: GuestIdentity, after: GuestIdentity): IdChange {
  return { before: generatedIdsOf(before), after: generatedIdsOf(after) };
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
