import { alarmKeyOf, arePoolsPending } from '../../../contract/model/storage/diskCondition.ts';
import type { DiskHealth } from '../../../contract/model/storage/diskHealth.ts';
import {
  countDangerousFailures,
  zfsPoolCondition,
} from '../../../contract/model/storage/zfsPoolCondition.ts';
import { systemDiskLevel } from '../../model/systemDisk.ts';
import { groupFullStorages } from '../rules/fullPools.ts';
import { guestInputs, wasChecked } from './commonProperties.ts';
import type { AlarmInputs, AlarmKindDefinitions, InputContext } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

const storageProblem = {
  isUrgentWarning: true,
  notification: { kind: 'capacity', settleMs: 5_000 },
} as const;

/** Returns the inputs of a rule that reads a part of its node's disk health. */
function diskInputs(isRead: (health: DiskHealth, topic?: string) => boolean): AlarmInputs {
  return {
    sections: ['status'],
    isKnown: ({ source }, recordId, topic) => {
      const node = source.node(recordId ?? '');
      return node === undefined || (node.diskHealth !== null && isRead(node.diskHealth, topic));
    },
  };
}

/** @param topic the pool's name. The alarm about a further failure adds `/` and the number of failed devices. */
function showsPoolState({ zfsPools }: DiskHealth, topic = ''): boolean {
  const [name, count] = topic.split('/');
  const pool = zfsPools?.find((other) => other.name === name);
  if (pool === undefined) return zfsPools !== null;
  const condition = zfsPoolCondition(pool.health);
  if (pool.detailsError !== undefined || condition === 'unknown') return false;
  if (count === undefined) return true;
  return condition !== 'failed' && !pool.isRecovering && countDangerousFailures(pool) < Number(count);
}

/** Whether a storage's figures are conclusive only once its pool has been read. */
function awaitsPool({ source, clusterId }: InputContext, recordId: string | null): boolean {
  const storage = source.storage(recordId ?? '');
  if (storage?.node == null) return false;
  if (storage.type === 'lvmthin') return storage.usedRatio === 0 && storage.metadataRatio === null;
  const node = source.node(source.nodeId(clusterId, storage.node));
  return (storage.type === 'zfspool' || storage.type === 'dir') && arePoolsPending(node?.diskHealth);
}

/** Whether a storage is still full, although the alarm of another one in its pool has replaced its own. */
function isInFullPool({ source, clusterId }: InputContext, recordId: string | null): boolean {
  return groupFullStorages(source, clusterId).some((group) =>
    group.slice(1).some(({ id }) => id === recordId),
  );
}

/** While the storage has any problem and an online node does not report it, it may still be unavailable. */
const availabilityInputs: AlarmInputs = {
  ...guestInputs,
  isKnown: (context, recordId) => {
    const { source, clusterId } = context;
    if (awaitsPool(context, recordId)) return false;
    return (
      source.health(recordId ?? '')?.storageProblems === undefined ||
      source.storage(recordId ?? '')?.unresponsiveNodes.every((node) => source.isOffline(clusterId, node)) !==
        false
    );
  },
};

/** The kinds of alarms about storages, pools and disks. */
export const storageKinds = {
  zfsPoolUnhealthy: {
    name: 'ZFS pool unhealthy',
    shortLabel: 'ZFS unhealthy',
    description:
      'A ZFS pool is `DEGRADED`, has a failed device, uses a spare or is resilvering after a failure (warning). Each further failed device raises another warning. It is critical if more devices are failing than the pool can lose, or the pool is `FAULTED`, `UNAVAIL`, `SUSPENDED`, `REMOVED` or `OFFLINE`, or vanishes while it has a problem.',
    severities: ['warning', 'critical'],
    remedy: remedy.step('Back up the guests, and replace or reconnect the failed disk.'),
    area: 'storage',
    order: 150,
    outageRole: 'independent',
    inputs: diskInputs(showsPoolState),
    ...storageProblem,
    escalates: true,
    harms: ['storageUnavailable'],
  },
  thinMetadataFull: {
    name: 'Thin pool metadata full',
    shortLabel: 'Low metadata space',
    description: 'The metadata of an LVM thin pool exceeds the storage thresholds.',
    severities: ['warning', 'critical'],
    remedy: remedy.command('Extend the metadata of the pool.', 'lvs -a'),
    area: 'storage',
    order: 160,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: ({ source }, recordId) => source.storage(recordId ?? '')?.metadataRatio !== null,
    },
    ...storageProblem,
    escalates: true,
    harms: ['storageUnavailable'],
  },
  storageFull: {
    name: 'Storage full',
    shortLabel: 'Storage {percent} full',
    description:
      'A storage or its ZFS pool is above a threshold. The storages of a full pool share one alarm.',
    severities: ['warning', 'critical'],
    remedy: remedy.operation(
      'Delete unused volumes and old snapshots. Otherwise move disks, or extend the storage.',
    ),
    area: 'storage',
    order: 170,
    outageRole: 'independent',
    inputs: {
      ...guestInputs,
      isKnown: (context, recordId) =>
        context.source.storage(recordId ?? '')?.usedRatio !== null &&
        !awaitsPool(context, recordId) &&
        !isInFullPool(context, recordId),
    },
    escalates: true,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
    harms: ['storageUnavailable'],
  },
  storageUnavailable: {
    name: 'Storage offline',
    description:
      'A storage is unavailable on an online node, or its thin pool has failed. It is critical if a guest that is running there has a disk on it.',
    severities: ['warning', 'critical'],
    remedy: remedy.command('Check the storage server, or the disks of the pool.', 'pvesm status'),
    area: 'storage',
    order: 230,
    outageRole: 'transientEffect',
    inputs: availabilityInputs,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  storageUnused: {
    name: 'Unused storage offline',
    description: 'A local storage is unavailable, but no guest uses it and it accepts no backups.',
    severities: ['info'],
    remedy: remedy.command('Disable the storage, or restrict its nodes.', 'pvesm status'),
    area: 'storage',
    order: 543,
    outageRole: 'transientEffect',
    worsensInto: ['storageUnavailable'],
    inputs: availabilityInputs,
    isRisk: true,
    isInformational: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  storageDisabled: {
    name: 'Storage disabled',
    description:
      'A storage is disabled although a guest that runs, starts at boot or is in HA needs it, or a backup job without a hook script writes to it.',
    severities: ['warning'],
    remedy: remedy.command('Enable the storage.'),
    area: 'storage',
    order: 232,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: (context, _recordId, _name, vmids = []) =>
        wasChecked(context, 'storageConfig', null) &&
        !vmids.some((vmid) => context.cluster.unlisted?.vmids.includes(vmid)),
    },
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  storageNotMounted: {
    name: 'Storage not mounted',
    description: 'A directory storage that was on another file system is now on the system disk.',
    severities: ['warning'],
    remedy: remedy.command('Mount the storage, and set `is_mountpoint`.'),
    area: 'storage',
    order: 233,
    outageRole: 'independent',
    inputs: { sections: ['status', 'resources'] },
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  diskFailing: {
    name: 'Disk failing',
    description:
      'A disk fails its SMART check, or has at least 2 unreadable (pending) sectors, 100 reallocated sectors or 10 SSD media errors.',
    severities: ['warning'],
    remedy: remedy.step('Back up the guests, and replace the disk.'),
    area: 'storage',
    order: 420,
    outageRole: 'independent',
    inputs: diskInputs(({ disks }) => disks !== null),
    ...storageProblem,
    isRisk: true,
  },
  diskWornOut: {
    name: 'Disk worn out',
    description: 'An SSD has 10% of its write endurance left, or less.',
    severities: ['warning'],
    remedy: remedy.step('Replace the SSD.'),
    area: 'storage',
    order: 430,
    outageRole: 'independent',
    inputs: diskInputs(
      ({ disks }, key) =>
        disks?.flagged.every((disk) => alarmKeyOf(disk) !== key || disk.smartFailure === null) === true,
    ),
    isRisk: true,
    notification: storageProblem.notification,
  },
  zfsErrors: {
    name: 'ZFS errors',
    description:
      'A ZFS pool has permanent data errors (critical), or a device has read, write or checksum errors.',
    severities: ['warning', 'critical'],
    remedy: remedy.command(
      'Check the disks and cables, and scrub the pool. Restore corrupt files from a backup.',
    ),
    area: 'storage',
    order: 155,
    outageRole: 'independent',
    inputs: diskInputs(({ zfsPools }, name) => {
      const pool = zfsPools?.find((other) => other.name === name);
      return pool === undefined
        ? zfsPools !== null
        : pool.health === 'ONLINE' && !pool.isRedundancyReduced && pool.detailsError === undefined;
    }),
    ...storageProblem,
    escalates: true,
    harms: ['storageUnavailable'],
  },
  systemDiskFull: {
    name: 'System disk full',
    description:
      "A node's root file system is above a threshold. If a storage is on it, `storageFull` reports both.",
    severities: ['warning', 'critical'],
    remedy: remedy.command('Find and delete old backups, images, kernels or logs.', 'du -xh -d 2 /'),
    area: 'storage',
    order: 165,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: (context, recordId, topic) => {
        const node = context.source.node(recordId ?? '');
        if (node === undefined) return true;
        const level = systemDiskLevel(node, context.cluster.thresholds);
        return wasChecked(context, 'systemDisk', recordId) && level !== (topic ?? 'warning');
      },
    },
    escalates: true,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
} as const satisfies AlarmKindDefinitions;
