import type { Message } from '../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import { inspectBackups, readBackupSubject } from '../../../collect/backups/backupEvidence.ts';
import { backupKindOf, withStorageSettings } from '../../../collect/backups/backupListing.ts';
import type { JudgedBackup } from '../../../collect/backups/judgeBackups.ts';
import { judgeBackups } from '../../../collect/backups/judgeBackups.ts';
import { backupNameOf, checksOf } from '../../../collect/backups/testedBackups.ts';
import type { GuestFacts } from '../../probe/clusterFacts.ts';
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

/** The backups that a guest must keep on the scanned storage. */
interface Essentials {
  readonly usable: PveVolume | undefined;
  readonly tested: PveVolume | undefined;
  readonly verified: PveVolume | undefined;
  readonly judged: readonly JudgedBackup[];
}

const essentialsByGuest = new WeakMap<GuestFacts, Promise<Essentials>>();

/** Why a backup with the VMID of an existing guest is kept. None depends on a backup that may itself be deleted. */
export const oldBackupRules = {
  protected: ({ volume }) => volume.protected === true && reasons.protected.message(),
  activity: ({ scan, volume }) => firstRefusal(activityRules, { scan, volume, isNodeLocal: false }),
  otherOwner: async (backup) =>
    !(await isOwn(backup)) && reasons.otherOwner.message({ guest: guestLabel(backup.guest) }),
  async newestUsable(backup) {
    const { volid, ctime } = backup.volume;
    const { usable, judged } = await essentialsOf(backup);
    const isDamaged = judged.some(({ volume, verdict }) => volume.volid === volid && verdict === 'damaged');
    const isSuperseded = usable?.ctime != null && ctime !== null && (ctime < usable.ctime || isDamaged);
    return !isSuperseded && reasons.newestUsable.message({ guest: guestLabel(backup.guest) });
  },
  async newestTested(backup) {
    const { tested, verified } = await essentialsOf(backup);
    return (
      [tested?.volid, verified?.volid].includes(backup.volume.volid) &&
      reasons.newestTested.message({ guest: guestLabel(backup.guest) })
    );
  },
} satisfies Rules<OldBackup, Message>;

/** Returns `null` unless a volume is a backup with the VMID of an existing guest. */
export async function judgeOldBackup(scan: StorageScan, volume: PveVolume): Promise<Ruling | null> {
  const guest = scan.facts.guests.get(volume.vmid ?? 0);
  if (volume.content !== 'backup' || guest === undefined) return null;
  const obstacle = await firstRefusal(oldBackupRules, { scan, volume, guest });
  return { category: 'old_backup', obstacle, origin: scan.tasks.creationOf(guest.vmid)?.upid };
}

function backupsOf({ scan, guest: { vmid, kind } }: OldBackup): PveVolume[] {
  return scan.volumes.filter(
    (row) => row.vmid === vmid && row.content === 'backup' && backupKindOf(row) === kind,
  );
}

async function isOwn(backup: OldBackup): Promise<boolean> {
  const { kind, vmid } = backup.guest;
  if (backupKindOf(backup.volume) !== kind) return false;
  const toArchive = ({ volid, ctime }: PveVolume) => ({ volid, kind, vmid, ctime: ctime ?? 0 });
  const owner = await backup.scan.owners.ownerOf(toArchive(backup.volume), backupsOf(backup).map(toArchive));
  return owner.state === 'living' && owner.guest?.vmid === vmid;
}

/** Each scan has its own guest objects, so a result does not outlive it. */
function essentialsOf(backup: OldBackup): Promise<Essentials> {
  const essentials = essentialsByGuest.get(backup.guest) ?? readEssentials(backup);
  essentialsByGuest.set(backup.guest, essentials);
  return essentials;
}

async function readEssentials(backup: OldBackup): Promise<Essentials> {
  const { scan, guest } = backup;
  const { api } = scan.probe;
  const address = { node: guest.node ?? scan.node, kind: guest.kind, vmid: guest.vmid };
  const config = await orNull(pveApi.guestConfig.read(api, { ...address, current: 1 }));
  if (config === null) return { usable: undefined, tested: undefined, verified: undefined, judged: [] };
  const listing = await withStorageSettings(api, {
    node: scan.node,
    storage: scan.storage.storage,
    volumes: backupsOf(backup),
  });
  const tests = (await api.storedEvidence?.testedBackups(guest.vmid)) ?? [];
  const subject = await readBackupSubject(
    api,
    address,
    config,
    await api.storedEvidence?.idChanges(guest.vmid),
  );
  const judged = judgeBackups(listing, await inspectBackups(api, guest.kind, subject, [listing], { tests }));
  const newestOwn = async (matches: (candidate: JudgedBackup) => boolean): Promise<PveVolume | undefined> => {
    for (const { volume } of judged.filter(matches)) if (await isOwn({ ...backup, volume })) return volume;
    return undefined;
  };
  const passed = checksOf(listing, tests).filter(
    (check) => check.result === 'intact' && tests.includes(check),
  );
  return {
    judged,
    usable: await newestOwn(({ verdict }) => verdict === 'usable'),
    tested: await newestOwn(
      ({ volume, verdict }) =>
        verdict !== 'damaged' && passed.some(({ name }) => name === backupNameOf(volume.volid)),
    ),
    verified: await newestOwn(({ volume }) => volume.verification?.state === 'ok'),
  };
}
