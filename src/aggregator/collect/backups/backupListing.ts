import { groupBy } from '../../../base/groupBy.ts';
import { Interner } from '../../../base/interner.ts';
import { orNull } from '../../../http/orNull.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import type { PveVolume } from '../../../pve/storageRecords.ts';

/** Lists the backups on one storage, with what is needed to judge them. */

/** The timeout for reading from a backup storage. A backup server can be much slower than the rest of the API. */
export const backupReadTimeoutMs = 25_000;

/** A listed backup. A synced copy keeps the verification of its original, which is then removed. */
export type ListedBackup = PveVolume & {
  readonly hasInheritedVerification?: boolean;
  /** The disks in a VM's backup, such as `scsi0`, if a backup server has listed its files. */
  readonly diskKeys?: readonly string[] | undefined;
};

/** The backups that one node lists on one storage. */
export interface BackupListing {
  readonly node: string;
  readonly storage: string;
  readonly volumes: readonly ListedBackup[];
  /** The fingerprint of the storage's key, `null` if it has none, or `undefined` if that was not read. */
  readonly key: string | null | undefined;
}

/** Returns the guest type and VMID that the standard name of a backup contains. */
export function parseBackupName(volume: string): { kind: 'qemu' | 'lxc'; vmid: number } | null {
  const [, type, vmid] = /:backup\/(?:vzdump-)?(qemu|vm|lxc|ct|openvz)[-/](\d+)[-/]/.exec(volume) ?? [];
  if (type === undefined) return null;
  return { kind: type === 'qemu' || type === 'vm' ? 'qemu' : 'lxc', vmid: Number(vmid) };
}

/** Returns the type of the guest in a backup, or `null` if neither the list nor the name gives it. */
export function backupKindOf({ subtype, volid }: PveVolume): 'qemu' | 'lxc' | null {
  return subtype === 'qemu' || subtype === 'lxc' ? subtype : (parseBackupName(volid)?.kind ?? null);
}

/** Splits a listing by VMID. Files without one are left out. */
export function listingsByVmid(listing: BackupListing): Map<number, BackupListing> {
  const groups = groupBy(listing.volumes, ({ vmid, volid }) => vmid ?? parseBackupName(volid)?.vmid);
  return new Map([...groups].flatMap(([vmid, volumes]) => (vmid ? [[vmid, { ...listing, volumes }]] : [])));
}

/** Returns backups in a smaller form for a list that stays in memory. Most of them repeat a note, a key or a verification. */
export function compactBackups(volumes: readonly PveVolume[]): PveVolume[] {
  const texts = new Interner<string>();
  const verifications = new Interner<PveVolume['verification']>();
  return volumes.map(
    ({
      volid,
      vmid,
      ctime,
      size,
      format,
      subtype,
      protected: isProtected,
      notes,
      encrypted,
      verification,
    }) => ({
      volid,
      vmid,
      ctime,
      size,
      format,
      subtype,
      protected: isProtected,
      notes: notes && texts.intern(notes, notes),
      encrypted: encrypted && texts.intern(encrypted, encrypted),
      verification:
        verification && verifications.intern(`${verification.state} ${verification.upid}`, verification),
    }),
  );
}

/** Applies the storage's configuration to a list. It is read only if a backup is encrypted or verified. */
export async function withStorageSettings(
  source: PveSource,
  list: Omit<BackupListing, 'key'>,
): Promise<BackupListing> {
  const isNeeded = list.volumes.some(
    ({ encrypted, verification }) => encrypted !== null || verification?.upid,
  );
  const storages = isNeeded ? await orNull(pveApi.storages.read(source)) : null;
  const storage = storages?.rows.find(({ name }) => name === list.storage);
  return {
    ...list,
    volumes: withoutInheritedVerifications(list.volumes, storage?.datastore ?? null),
    key: storage?.['encryption-key'],
  };
}

/** Removes the successful verifications that took place on another datastore. */
export function withoutInheritedVerifications(
  volumes: readonly PveVolume[],
  datastore: string | null,
): ListedBackup[] {
  return volumes.map((volume) => {
    const verified = volume.verification?.state === 'ok' ? parsePbsUpid(volume.verification.upid) : null;
    return verified === null || datastore === null || verified.datastore === datastore
      ? volume
      : { ...volume, verification: null, hasInheritedVerification: true };
  });
}

/** Lists a storage's backups, or those with one VMID. Rejects with `HttpFailure`. */
export async function readBackupListing(
  source: PveSource,
  { node, storage }: Pick<BackupListing, 'node' | 'storage'>,
  vmid?: number,
): Promise<BackupListing> {
  const volumes = await pveApi.storageContent.readAll(
    source,
    { node, storage, content: 'backup', vmid },
    backupReadTimeoutMs,
  );
  return withStorageSettings(source, { node, storage, volumes });
}
