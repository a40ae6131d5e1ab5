import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { findRestoredArchive } from '../../../../../pve/restoreLog.ts';
import { readSavedContent } from '../../../../collect/backups/backupEvidence.ts';
import { hasKnownBackup, lastIdentityOf } from '../../../../collect/backups/backupInventory.ts';
import { backupKindOf } from '../../../../collect/backups/backupListing.ts';
import { isUnfinished } from '../../../../collect/backups/judgeBackups.ts';
import { type Holder, relateIn, type Sighting } from '../../../../collect/vmids/userProofs.ts';
import { toNodeSeconds } from '../../../../collect/vmids/vmidTimeline.ts';
import { readListings } from '../../../checks/restore/backupList.ts';
import { BackupOwners } from '../../../facts/backupOwners/backupOwners.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readTaskHistory } from '../../../facts/cluster/taskHistory.ts';
import { confirmationMessages as messages } from './confirmationMessages.ts';

const maxConcurrentReads = 4;

type Guest = Holder & { readonly kind: 'qemu' | 'lxc'; readonly node: string };
type SightedBackup = Sighting & { readonly isProtected: boolean };

/** Everything that shows which guests had a VMID. */
export interface Sightings {
  readonly backups: readonly SightedBackup[];
  readonly lost: readonly Sighting[];
  /** The last sightings in the timeline. They stand in for backups that cannot be listed, and are empty otherwise. */
  readonly departed: readonly Sighting[];
  readonly hasUnlistedBackups: boolean;
}

/** Reads the backups and the records under a guest's VMID. A failed read rejects, with `HttpFailure` or a 409. */
export async function readSightings(probe: ClusterProbe, guest: Guest): Promise<Sightings> {
  const { vmid, kind } = guest;
  const timeline = (await readTaskHistory(probe)).timelines.of(vmid);
  const { backups, isComplete } = await readBackups(probe, guest);
  const rows = ((await probe.api.storedEvidence?.lostGuests?.()) ?? []).filter(
    (row) => row.vmid === vmid && row.kind === kind,
  );
  // A reinstalled host lacks its former storages until they are attached again.
  const hasUnlistedBackups = !isComplete || (backups.length === 0 && rows.some(hasKnownBackup));
  const departures = hasUnlistedBackups ? timeline.periods.flatMap(({ end }) => end ?? []) : [];
  return {
    backups,
    hasUnlistedBackups,
    lost: rows.map((row) => ({
      atSeconds: toNodeSeconds(timeline, row.lastSeenMs),
      identity: lastIdentityOf(row),
      origin: 'own',
    })),
    departed: departures.flatMap(({ guest: identity, seenSeconds: atSeconds }) =>
      identity === undefined || atSeconds === undefined ? [] : { identity, atSeconds, origin: 'own' },
    ),
  };
}

async function readBackups(probe: ClusterProbe, guest: Guest) {
  const { vmid, kind } = guest;
  const { listings, isComplete } = await readAllListings(probe, vmid);
  const owners = new BackupOwners(probe, guest.node);
  const tasks = await owners.readTasks();
  const relate = relateIn(tasks.timelines.ledger, guest);
  const listed = listings.flatMap(({ node, volumes }) => volumes.map((volume) => ({ node, volume })));
  const backups: SightedBackup[] = [];
  await forEachBounded(listed, maxConcurrentReads, async ({ node, volume }) => {
    if (backupKindOf(volume) !== kind || isUnfinished(volume)) return;
    const { volid, ctime } = volume;
    if (ctime === null) throw readFailure(messages.backupUnreadable({ volume: volid }));
    const backup = { volid, vmid, kind, ctime, listedOn: node };
    const unread: SightedBackup = {
      atSeconds: ctime,
      identity: null,
      // The strictest answer, so that every doubt of the backup report can be confirmed.
      origin: (await tasks.hasCreatedBackup(backup)) ? 'own' : 'unlogged',
      backupName: findRestoredArchive(volid)?.name,
      isProtected: volume.protected === true,
    };
    if (relate(unread) === 'other' || (await owners.isOfTwin(backup))) return;
    const content = relate(unread) === 'same' ? null : await readSavedContent(probe.api, node, kind, volid);
    if (content === 'unreadable') throw readFailure(messages.backupUnreadable({ volume: volid }));
    backups.push(
      content !== null && typeof content === 'object' ? { ...unread, identity: content.identity } : unread,
    );
  });
  return { backups, isComplete };
}

/** The lists are incomplete if the token may not see some, or if their node is offline. */
async function readAllListings(probe: ClusterProbe, vmid: number) {
  const { listings, problems } = await readListings(probe, { vmid });
  const failure = problems.find(({ code }) => code === 'storage_unreadable' || code === 'privileges_unknown');
  if (failure !== undefined) throw readFailure(failure.message);
  const { nodes, storages } = await probe.facts();
  const unavailable = storages.find(
    ({ storage, node, shared, content }) =>
      content.includes('backup') &&
      nodes.some(({ name, online }) => name === node && online) &&
      !listings.some((listing) => listing.storage === storage && (shared || listing.node === node)),
  );
  if (unavailable !== undefined) throw readFailure(messages.storageUnavailable(unavailable));
  const isComplete =
    problems.every(({ code }) => code === 'no_backup_storage') &&
    (await probe.holdsPrivilege('/storage', 'Datastore.Audit'));
  return { listings, isComplete };
}

/** Returns the refusal after a failed read. */
export function readFailure(message: string): ChangeRejectedError {
  return new ChangeRejectedError(409, 'owner_unknown', message);
}
