import { parseDisk } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { storageCapabilities } from '../../../../base/storageCapabilities.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import type { DesiredDevice } from '../../execution/guestCalls/devices.ts';
import { isFirmwareDisk } from '../../execution/guestCalls/devices.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult, note, warning } from '../findings/checkResult.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { diskContent, fileFindings, type StorageBudget } from './storageFindings.ts';

/** Plan checks for new disks. */

export interface DiskContext {
  readonly probe: ClusterProbe;
  readonly facts: ClusterFacts;
  readonly storage: StorageBudget;
}

/**
 * Checks whether a new disk can be created, in whichever syntax it was given. Existing volumes are rejected, because
 * they may belong to another guest and would be destroyed with this one.
 */
export async function newDiskFindings(
  { kind, payload }: Pick<ParsedDiff, 'kind' | 'payload'>,
  disk: DesiredDevice,
  { probe, facts, storage }: DiskContext,
): Promise<CheckResult[]> {
  const field = disk.key === 'rootfs' ? 'rootfs' : 'disks';
  const content = diskContent(kind);
  const { source } = disk;
  const sizeOption = parsePropertyString(disk.options).pairs.get('size');
  if (sizeOption !== undefined)
    return [
      blocked('disk_size_misplaced', planFindingMessages.sizeOptionOnNewDisk({ disk: disk.key }), field),
    ];
  if (disk.key.startsWith('mp') && !/(?:^|,)mp=/.test(disk.options))
    return [blocked('disk_without_path', planFindingMessages.mountPathMissing({ disk: disk.key }), field)];
  if (source === null)
    return [blocked('disk_without_volume', planFindingMessages.volumeMissing({ disk: disk.key }), field)];
  switch (source.kind) {
    case 'new':
      if (parsePropertyString(disk.options).pairs.get('media') === 'cdrom')
        return [
          blocked(reasonCodes.newDiskAsCdrom, planFindingMessages.newDiskAsCdrom({ disk: disk.key }), field),
        ];
      if (source.storage === null)
        return [
          blocked('disk_without_storage', planFindingMessages.diskStorageMissing({ disk: disk.key }), field),
        ];
      if (source.sizeGib === null && source.image === undefined && !isFirmwareDisk(disk.key))
        return [blocked('disk_without_size', planFindingMessages.diskSizeMissing({ disk: disk.key }), field)];
      return [
        ...(await storage.add(probe, payload.node, source.storage, content, source.sizeGib, field)),
        ...(await formatFindings(disk, source.storage, probe)),
        ...(source.image === undefined
          ? []
          : await fileFindings(probe, facts, payload.node, source.image, 'import', field)),
        ...backupFindings(disk),
      ];
    case 'cloudinit':
      return [
        ...(await storage.add(probe, payload.node, source.storage, 'images', null, field)),
        ...(await formatFindings(disk, source.storage, probe)),
      ];
    case 'image':
      return fileFindings(probe, facts, payload.node, source.volid, 'iso', field);
    case 'empty':
      return [];
    case 'existing':
      return [
        blocked(
          reasonCodes.volumeUnsupported,
          source.volid.startsWith('/')
            ? optionFindingMessages.rootOnlyPath({
                key: disk.key,
                vmid: payload.vmid,
                program: kind === 'lxc' ? 'pct' : 'qm',
              })
            : planFindingMessages.existingVolume({ disk: disk.key, volume: source.volid }),
          field,
        ),
      ];
  }
}

/** Proxmox's API excludes a container's mount point from backups by default, although its web UI includes it. */
function backupFindings({ key, options }: DesiredDevice): CheckResult[] {
  if (!key.startsWith('mp') || parsePropertyString(options).pairs.has('backup')) return [];
  return [note('volume_not_backed_up', planFindingMessages.notBackedUp.finding({ disk: key }), 'disks')];
}

/** Checks that a storage supports the format that a disk asks for. */
export async function formatFindings(
  { key, options }: DesiredDevice,
  storage: string,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const { format } = parseDisk(key, options);
  if (format === null || format === 'raw') return [];
  const [{ storages }, configs] = await Promise.all([probe.facts(), probe.storageConfigs()]);
  const config = configs?.find(({ name }) => name === storage);
  const { formats } = storageCapabilities({
    type: config?.type ?? storages.find((row) => row.storage === storage)?.type ?? null,
    hasVolumeChains: config?.['snapshot-as-volume-chain'] ?? null,
  });
  const params = { disk: key, storage, format };
  if (formats === null)
    return [
      warning('storage_format_unknown', planFindingMessages.formatSupportUnknown.finding(params), 'disks'),
    ];
  return formats.includes(format)
    ? []
    : [
        blocked(
          'storage_format',
          planFindingMessages.formatNotOnStorage({ ...params, formats: formats.join(', ') }),
          'disks',
        ),
      ];
}
