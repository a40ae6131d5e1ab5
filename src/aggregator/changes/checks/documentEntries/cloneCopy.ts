import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { isOnStorage, parseDisk, parseDisks } from '../../../../base/guestDisk.ts';
import { withSmbiosText } from '../../../../base/smbios.ts';
import { canTransferEveryVolume } from '../../../../base/storageCapabilities.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { acceptsNewVolumes, type ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { withoutOptions } from '../settings/deviceResets.ts';
import { desiredDisks } from '../settings/guestParams.ts';
import { desiredName } from '../settings/optionChanges.ts';
import type { PreparedChange } from '../settings/preparedChange.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import type { Template } from './readTemplate.ts';
import { diskContent } from './storageFindings.ts';
/** Decides where a clone's copy is made, and predicts its configuration. */

/** The first part of a clone. */
export interface CloneCopy {
  readonly node: string;
  /** `undefined` keeps each disk on the storage of its original. */
  readonly storage: string | undefined;
  readonly format: string | undefined;
  /** Set if the copy is migrated to its node afterward. */
  readonly relocation?: NonNullable<PreparedChange['relocation']>;
}

/**
 * Proxmox clones to another node only from and to shared storage. In other cases, the copy is made on the template's node
 * and then migrated. Returns the finding that rules out both ways, if there is one.
 */
export function planCopy(
  { kind, payload, netboxId }: ParsedDiff,
  template: Template,
  facts: ClusterFacts,
): CloneCopy | CheckResult {
  const isLinked = payload.full_clone === false;
  const disks = parseDisks(template.config)
    .filter(isOnStorage)
    .filter(({ key }) => isDiskKey(kind, key));
  // One call copies all disks, so the first listed one decides. The update refuses those that ask for something else.
  const listed = desiredDisks(kind, payload).filter(({ key }) => key in template.config && !isLinked);
  const [listedStorage] = listed.flatMap(({ source }) =>
    source?.kind === 'new' ? (source.storage ?? []) : [],
  );
  const staysInPlace = listed.every(
    ({ key, source }) =>
      source?.kind !== 'new' ||
      (source.storage ?? null) === null ||
      disks.some((disk) => disk.key === key && disk.storage === source.storage),
  );
  const storage =
    isLinked || (staysInPlace && payload.storage === undefined)
      ? undefined
      : (listedStorage ?? payload.storage);
  const [format] = listed.flatMap(({ key, options }) => parseDisk(key, options).options.get('format') ?? []);
  const { node } = payload;
  if (node === template.node) return { node, storage, format };

  const onSource = facts.storages.filter((row) => row.node === template.node);
  const isShared = (name: string): boolean => onSource.some((row) => row.storage === name && row.shared);
  const names = { guest: guestLabel(template), source: template.node, node };
  const isSharedOnTarget = facts.storages.some(
    (row) => row.node === node && row.storage === storage && row.shared,
  );
  if (storage !== undefined && isSharedOnTarget && !isShared(storage))
    return blocked(
      'storage_unknown',
      planFindingMessages.cloneStorageMissingOnSource({ ...names, storage }),
      'storage',
    );
  // For a VM, Proxmox checks every drive. For a container, it checks only the storage that receives the copy.
  const local =
    kind === 'lxc' && storage !== undefined ? [] : disks.filter((disk) => !isShared(disk.storage));
  if (local.length === 0 && (storage === undefined || isShared(storage))) return { node, storage, format };

  // NetBox expects one result for each change.
  const canMigrate = !isLinked && netboxId === null;
  const tied = local.find(
    ({ key, role }) => !canMigrate || (role === 'cdrom' && !listed.some((disk) => disk.key === key)),
  );
  if (tied !== undefined)
    return blocked(
      'template_not_reachable',
      planFindingMessages.templateOnLocalStorage({ ...names, disk: tied.key, storage: tied.storage }),
      'template_vmid',
    );
  const usable = onSource.filter((row) => acceptsNewVolumes(row, diskContent(kind)));
  if (canMigrate && (storage === undefined || usable.some((row) => row.storage === storage)))
    return { node: template.node, storage, format, relocation: { node, storage: undefined } };
  const type = facts.storages.find((row) => row.node === node && row.storage === storage)?.type;
  if (type === undefined)
    return blocked(
      'storage_unknown',
      planFindingMessages.storageUnknown({ node, storage: String(storage) }),
      'storage',
    );
  const staging = usable
    .filter((row) => !row.shared && canTransferEveryVolume(row.type, type))
    .sort((a, b) => (b.freeBytes ?? 0) - (a.freeBytes ?? 0))[0];
  return canMigrate && staging !== undefined
    ? { node: template.node, storage: staging.storage, format, relocation: { node, storage } }
    : blocked(
        'clone_target_not_shared',
        planFindingMessages.cloneTargetNotShared({ ...names, storage: String(storage) }),
        'storage',
      );
}

/** Refuses the added disks that a migration cannot deliver. It keeps the storages of all local disks, or puts them all on one. */
export function misplacedDiskFindings(
  { kind, payload }: ParsedDiff,
  template: Template,
  { relocation }: CloneCopy,
  facts: ClusterFacts,
): CheckResult[] {
  if (relocation === undefined) return [];
  return desiredDisks(kind, payload).flatMap(({ key, source }) => {
    const storage = source !== null && 'storage' in source ? source.storage : null;
    const rowOn = (node: string) =>
      facts.storages.find((row) => row.node === node && row.storage === storage);
    if (
      key in template.config ||
      storage === null ||
      storage === relocation.storage ||
      rowOn(relocation.node) === undefined
    )
      return [];
    const onSource = rowOn(template.node);
    if (onSource !== undefined && (onSource.shared || relocation.storage === undefined)) return [];
    return blocked(
      'disk_after_migration',
      optionFindingMessages.diskAfterMigration({ key, storage, source: template.node }),
      'disks',
    );
  });
}

/** Proxmox drops these settings from a copy, or generates them again. */
const uncopiedKey = /^(?:template|lock|parent|digest|vmgenid|unused\d+)$/;

/** Predicts the configuration of a copy. Its MAC addresses and the names of its volumes are not known yet. */
export function copiedConfig(
  diff: ParsedDiff,
  template: Template,
  { storage, format }: CloneCopy,
): GuestConfigValues {
  const config: Record<string, string> = {};
  for (const [key, value] of Object.entries(template.config)) {
    if (uncopiedKey.test(key)) continue;
    config[key] = isNicKey(key)
      ? withoutOptions(value, ['macaddr', 'hwaddr']).replace(/=(?:\w\w:){5}\w\w/, '')
      : value;
    const disk = parseDisk(key, value);
    if (!isDiskKey(diff.kind, key) || disk.storage === null || disk.role === 'cdrom') continue;
    const name = disk.role === 'cloudInit' ? 'cloudinit' : key;
    const extension = format ?? disk.format;
    const volume = `${storage ?? disk.storage}:vm-${diff.payload.vmid}-${name}${extension === null ? '' : `.${extension}`}`;
    config[key] = withoutOptions(value, ['format']).replace(disk.volume, volume);
  }
  if (config.smbios1 !== undefined) config.smbios1 = withSmbiosText(config.smbios1, 'uuid', '');
  if (config.smbios1 === '') delete config.smbios1;
  config[diff.kind === 'lxc' ? 'hostname' : 'name'] = desiredName(diff) ?? '';
  return config;
}

/** Returns the parameters of `POST …/{template}/clone`. */
export function cloneParams(diff: ParsedDiff, { node, storage, format }: CloneCopy): PveParams {
  const { vmid, pool, full_clone: isFull = true } = diff.payload;
  return {
    newid: vmid,
    target: node,
    [diff.kind === 'lxc' ? 'hostname' : 'name']: desiredName(diff) ?? '',
    full: Number(isFull),
    ...(storage !== undefined && { storage }),
    ...(format !== undefined && { format }),
    ...(pool ? { pool } : {}),
  };
}

/** Replaces a storage in a disk's value. */
export function onOtherStorage(value: string, from: string | undefined, to: string | undefined): string {
  return from !== undefined && to !== undefined && value.startsWith(`${from}:`)
    ? `${to}${value.slice(from.length)}`
    : value;
}
