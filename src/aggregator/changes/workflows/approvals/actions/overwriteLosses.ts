import { isDiskKey } from '../../../../../base/deviceKeys.ts';
import { volumesOf } from '../../../../../base/guestDisk.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { redactedConfig } from '../../../../../pve/guestDetail.ts';
import { disksByStorage } from '../../../checks/restore/restoreFindings.ts';
import { parseTags, pendingTag } from '../../../execution/guestCalls/tags.ts';
import type { InspectedBackup } from '../../../facts/cluster/inspectedBackup.ts';
import type { LiveGuest } from '../guestSnapshot.ts';
import { type ActionEffect, toEffect } from './guardedAction.ts';
import { overwriteMessages } from './overwriteMessages.ts';
import { settingChanges } from './settingChanges.ts';

/** Describes what is lost when a backup overwrites a guest. */

/** Lists the lost disks, snapshots and settings, the most harmful first. */
export function overwriteLosses(
  backup: InspectedBackup,
  live: LiveGuest,
  snapshots: readonly { readonly name: string }[],
  targetStorage: string | null,
): ActionEffect[] {
  const { kind } = backup.listEntry;
  const current = live.snapshot.config;
  const volumes = volumesOf(current);
  const savedKeys = new Set(backup.config.disks.flatMap(({ key, hasData }) => (hasData ? [key] : [])));
  const newStorages = new Map(
    [...disksByStorage(backup, targetStorage)].flatMap(([storage, disks]) =>
      disks.map(({ key }) => [key, storage]),
    ),
  );
  const dataLoss = (id: string, finding: ExplainedFinding): ActionEffect => toEffect('data', id, finding);
  // Proxmox deletes all volumes of a container. It keeps those disks of a VM that the backup does not replace.
  const unsaved = volumes.flatMap(({ key, volume: volid }) => {
    if (savedKeys.has(key) || (kind === 'qemu' && key.startsWith('unused'))) return [];
    const format =
      kind === 'lxc' ? overwriteMessages.excludedVolumeDeleted : overwriteMessages.excludedDiskDetached;
    return [dataLoss(key, format.finding({ key, volume: volid }))];
  });
  const replaced = volumes.flatMap((volume) => {
    const { key, volume: volid } = volume;
    const storage = newStorages.get(key);
    if (!savedKeys.has(key) || storage === undefined) return [];
    if (!volume.isBackedUp && !backup.config.disks.some((disk) => disk.volume === volid))
      return [dataLoss(key, overwriteMessages.excludedDiskReplaced.finding({ key, volume: volid }))];
    return storage === volume.storage
      ? [dataLoss(key, overwriteMessages.diskReplaced.finding({ key, volume: volid }))]
      : [
          dataLoss(
            key,
            overwriteMessages.diskRestoredToOtherStorage.finding({ key, volume: volid, storage }),
          ),
        ];
  });
  const names = snapshots.map(({ name }) => name).join(', ');
  const { tags = '', ...saved } = redactedConfig(backup.config.values) ?? {};
  const restoredTags = parseTags(tags).filter((tag) => tag !== pendingTag);
  const isListed = (key: string): boolean =>
    key.startsWith('unused') || (isDiskKey(kind, key) && volumes.some((volume) => volume.key === key));
  // Proxmox returns an empty setting as a space.
  const withoutDisks = (values: Readonly<Record<string, string>>) =>
    Object.fromEntries(
      Object.entries(values).filter(([key, value]) => !isListed(key) && value.trim() !== ''),
    );
  return [
    ...unsaved,
    ...replaced,
    ...(names === ''
      ? []
      : [
          dataLoss(
            'snapshots',
            overwriteMessages.snapshotsDeleted.finding({ count: snapshots.length, names }),
          ),
        ]),
    toEffect(
      'state',
      null,
      (live.status === 'stopped'
        ? overwriteMessages.staysStopped
        : overwriteMessages.mustBeStopped
      ).finding(),
    ),
    toEffect('setting', null, overwriteMessages.otherSettingsReplaced.finding()),
    ...settingChanges(withoutDisks(current), {
      ...withoutDisks(saved),
      ...(restoredTags.length === 0 ? {} : { tags: restoredTags.join(';') }),
    }),
  ];
}
