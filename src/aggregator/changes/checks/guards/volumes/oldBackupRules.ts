import type { Message } from '../../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import { inspectBackups } from '../../../../collect/backups/backupEvidence.ts';
import { backupKindOf, withStorageSettings } from '../../../../collect/backups/backupListing.ts';
import type { JudgedBackup } from '../../../../collect/backups/judgeBackups.ts';
import { judgeBackups } from '../../../../collect/backups/judgeBackups.ts';
import { backupNameOf, checksOf } from '../../../../collect/backups/testedBackups.ts';
import { deletionAfter } from '../../../../collect/vmids/vmidTimeline.ts';
import type { Owner } from '../../../facts/backupOwners/backupOwners.ts';
import { readGuestEvidence } from '../../../facts/backupOwners/readSubject.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { GuestBackups } from '../backups/neededRules.ts';
import type { Rules } from '../rules.ts';
import { firstRefusal } from '../rules.ts';
import type { Ruling } from './diskRules.ts';
import { keepReasons as reasons } from './spaceScanMessages.ts';
import type { StorageScan } from './storageScan.ts';
import { activityRules } from './volumeUsers.ts';

/** Decides whether a backup of an existing guest can be deleted. Functions reject with `HttpFailure`. */

interface OldBackup {
  readonly scan: StorageScan;
  readonly volume: PveVolume;
  readonly guest: GuestFacts;
}

const essentialsByGuest = new WeakMap<GuestFacts, Map<number | null, Promise<GuestBackups>>>();

/** Why a backup of an existing guest is kept, even if it is no longer needed. */
export const oldBackupRules = {
  protected: ({ volume }) => volume.protected === true && reasons.protected.message(),
  activity: ({ scan, volume }) => firstRefusal(activityRules, { scan, volume, isNodeLocal: false }),
  otherOwner: async (backup) =>
    !(await isOwn(backup)) && reasons.otherOwner.message({ guest: guestLabel(backup.guest) }),
} satisfies Rules<OldBackup, Message>;

/** Returns `null` unless a volume is a backup of an existing guest, or has the VMID of one. */
export async function judgeOldBackup(scan: StorageScan, volume: PveVolume): Promise<Ruling | null> {
  if (volume.content !== 'backup') return null;
  const owner = await ownerOfVolume(scan, volume);
  const vmid = owner?.state === 'living' ? owner.guest?.vmid : undefined;
  const guest = scan.facts.guests.get(vmid ?? volume.vmid ?? 0);
  if (guest === undefined) return null;
  const { protected: isProtected, activity } = oldBackupRules;
  const rules: Rules<OldBackup, Message> =
    owner?.state === 'deleted' ? { isProtected, activity } : oldBackupRules;
  const obstacle = await firstRefusal(rules, { scan, volume, guest });
  return {
    category: 'old_backup',
    obstacle,
    origin: scan.tasks.creationOf(guest.vmid)?.upid,
    holder: {
      readBackups: () => essentialsOf({ scan, volume, guest }),
      isOfDeletedGuest: owner?.state === 'deleted',
    },
  };
}

/** Returns `null` if a backup's name has no guest type or VMID. */
export async function ownerOfVolume(scan: StorageScan, volume: PveVolume): Promise<Owner | null> {
  const { vmid } = volume;
  const kind = backupKindOf(volume);
  if (vmid === null || kind === null) return null;
  const toArchive = ({ volid, ctime }: PveVolume) => ({ volid, kind, vmid, ctime: ctime ?? 0 });
  return scan.owners.ownerOf(toArchive(volume), backupsOf(scan, { vmid, kind }).map(toArchive));
}

function backupsOf(scan: StorageScan, { vmid, kind }: Pick<GuestFacts, 'vmid' | 'kind'>): PveVolume[] {
  return scan.volumes.filter(
    (row) => row.vmid === vmid && row.content === 'backup' && backupKindOf(row) === kind,
  );
}

async function isOwn({ scan, volume, guest }: OldBackup): Promise<boolean> {
  const owner = await ownerOfVolume(scan, volume);
  if (owner?.state !== 'living' || owner.guest?.vmid !== guest.vmid) return false;
  if (volume.vmid === guest.vmid) return true;
  // Unless the original was deleted or recovered, it may be lost, and the guest only a copy of it.
  const former = { kind: guest.kind, vmid: volume.vmid ?? 0 };
  const originals = (await scan.probe.api.storedEvidence?.originals?.()) ?? [];
  return (
    originals.some(({ vmid, newVmid }) => vmid === former.vmid && newVmid === guest.vmid) ||
    deletionAfter(scan.tasks.timelines.of(former.vmid), former.kind, volume.ctime ?? 0) !== undefined
  );
}

/** Each scan has its own guest objects, so a result does not outlive it. */
function essentialsOf(backup: OldBackup): Promise<GuestBackups> {
  const { guest, volume } = backup;
  const byVmid = essentialsByGuest.get(guest) ?? new Map<number | null, Promise<GuestBackups>>();
  const essentials = byVmid.get(volume.vmid) ?? readEssentials(backup);
  essentialsByGuest.set(guest, byVmid.set(volume.vmid, essentials));
  return essentials;
}

async function readEssentials(backup: OldBackup): Promise<GuestBackups> {
  const { scan, guest } = backup;
  const { api } = scan.probe;
  const address = { node: guest.node ?? scan.node, kind: guest.kind, vmid: guest.vmid };
  const config = await orNull(pveApi.guestConfig.read(api, { ...address, current: 1 }));
  if (config === null) return { guest, usable: undefined, judged: [] };
  const volumes = backupsOf(scan, guest);
  const vmid = backup.volume.vmid ?? guest.vmid;
  for (const volume of vmid === guest.vmid ? [] : backupsOf(scan, { ...guest, vmid }))
    if (await isOwn({ ...backup, volume })) volumes.push(volume);
  const listing = await withStorageSettings(api, {
    node: scan.node,
    storage: scan.storage.storage,
    volumes,
  });
  const tests = ((await api.storedEvidence?.testedBackups()) ?? []).filter(
    (test) => test.vmid === guest.vmid || test.vmid === vmid,
  );
  const evidence = await readGuestEvidence(scan.probe, address, config, scan.tasks);
  const judged = judgeBackups(listing, await inspectBackups(api, evidence, [listing], { tests }));
  const newestOwn = async (matches: (candidate: JudgedBackup) => boolean): Promise<PveVolume | undefined> => {
    for (const { volume } of judged.filter(matches)) if (await isOwn({ ...backup, volume })) return volume;
    return undefined;
  };
  const passed = checksOf(listing, tests).filter(
    (check) => check.result === 'intact' && tests.includes(check),
  );
  return {
    guest,
    judged,
    shared: (await scan.owners.registry()).lastBackupsBeside(guest.vmid),
    usable: await newestOwn(({ verdict }) => verdict === 'usable'),
    checked: [
      await newestOwn(
        ({ volume, verdict }) =>
          verdict !== 'damaged' && passed.some(({ name }) => name === backupNameOf(volume.volid)),
      ),
      await newestOwn(({ volume }) => volume.verification?.state === 'ok'),
    ],
  };
}
