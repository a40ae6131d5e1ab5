import type {
  detachedDiskRules,
  entryRules,
} from '../../../../../src/aggregator/changes/checks/guards/volumes/diskRules.ts';
import type { leftoverRules } from '../../../../../src/aggregator/changes/checks/guards/volumes/leftoverRules.ts';
import type { imageRules } from '../../../../../src/aggregator/changes/checks/guards/volumes/volumeRules.ts';
import type { unseenUseRules } from '../../../../../src/aggregator/changes/checks/guards/volumes/volumeUsers.ts';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { moveGuest } from '../../../../../src/simulator/world/model.ts';
import {
  approveDeletion,
  listReclaimable,
  requestsPath,
} from '../../../../support/alarmLifecycle/freeSpace.ts';
import { guestLives } from '../../../../support/alarmLifecycle/guestLives.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import { localLvm } from '../../../../support/alarmLifecycle/siteOptions.ts';
import {
  editRows,
  isolate,
  minuteMs,
  powerOff,
  powerOn,
  setGuest,
  setNode,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { answerOf } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import {
  addBrokenRow,
  clearTasks,
  editWhere,
  freeVolume,
  hideGuest,
  logTask,
  loseThirdNode,
  putSnapshot,
  putVolume,
  removeVolume,
  setOption,
} from '../../../../support/refusals/storageSteps.ts';
import { failRead, revoke, showOnly } from '../../../../support/refusals/withholdings.ts';

// The first node has VM 100, the second VM 101, and the third VM 102. All volumes to delete are on the first node.
const directory = { ...localZfs, storage: 'files', type: 'dir', configuration: { path: '/srv' } };
const storages = [local, localLvm, localZfs, directory, nfs, backupServer];
const site = { guests: 3, storage: 'local-lvm', spec: { storages } } as const;
/** The first node's log begins ten days ago. */
const oldLog = [clearTasks, logTask('qmstart', 999, { hoursAgo: 240 })];
const on = (volid: string, ...stage: Step[]) => ({
  site,
  stage: [oldLog, putVolume(volid), stage],
  attempt: freeVolume(volid),
});
const detach = (volid: string) => on(volid, setOption(100, 'unused0', volid));

const disk = 'local-lvm:vm-100-disk-7';
const zfsDisk = 'local-zfs:vm-100-disk-7';
const file = 'files:100/vm-100-disk-7.raw';
const sharedDisk = 'nas:100/vm-100-disk-7.raw';
const imageId = 'local:iso/base.img';
const copy = 'local-zfs:vm-101-disk-7';
const orphanId = 'local-lvm:vm-300-disk-0';

const detached = detach(disk);
const leftover = on(disk);
const image = on(imageId, putVolume(imageId, { content: 'iso' }));
const replica = on(copy, putVolume(copy, { on: 1 }), setOption(101, 'scsi7', copy));
const orphan = on(orphanId, logTask('qmdestroy', 300, { hoursAgo: 2 }));
const zfsOrphan = on('local-zfs:vm-300-disk-0', logTask('qmdestroy', 300, { hoursAgo: 2, on: 1 }));

const attach = (vmid: number, volid: string, fields = {}): Step => [
  putVolume(volid, { on: vmid - 100, ...fields }),
  setOption(vmid, 'scsi8', volid),
];
const overlay = (parent: string, vmid = 100) =>
  attach(vmid, `files:${vmid}/vm-${vmid}-disk-8.qcow2`, { parent });
const running = (type: string, vmid: number) => logTask(type, vmid, { on: 1, status: 'running' });
const unreadableGuest = failRead('guestPending', /\/101\//);

describeRefusals('listing a volume as unused', {
  referenced: [
    {
      ...leftover,
      code: 'unlisted',
      hazards: {
        'its guest uses it': setOption(100, 'scsi7', disk),
        'its guest cannot be read': failRead('guestPending', /\/100\//),
        'only a snapshot lists it as unused': putSnapshot(100, 'old', { unused0: disk }),
        'a guest names it in a path that may be a symbolic link': setOption(
          101,
          'args',
          '-drive file=/mnt/link/vm-100-disk-7',
        ),
        'it is of an unknown type': [
          editWhere('storageContent', { volid: disk }, { content: 'other', vmid: 300 }),
        ],
        'it is an iSCSI LUN': putVolume(disk, { vmid: 0 }),
      },
    },
    {
      ...on('local-lvm:vm-101-disk-7'),
      code: 'unlisted',
      hazards: {
        'its guest uses it on another node, which may share the volume group': setOption(
          101,
          'scsi7',
          'local-lvm:vm-101-disk-7',
        ),
        'its guest lists it as unused on another node': setOption(101, 'unused0', 'local-lvm:vm-101-disk-7'),
        'another guest lists it as unused': setOption(100, 'unused0', 'local-lvm:vm-101-disk-7'),
      },
    },
    {
      ...replica,
      code: 'unlisted',
      hazards: {
        'a second guest uses a replica': setOption(102, 'scsi7', copy),
        'its guest also uses it by path': setOption(101, 'scsi8', '/dev/zvol/rpool/data/vm-101-disk-7'),
        'its guest has moved to the replica': (site) =>
          moveGuest(site.actualState, site.guest(101), site.node(0).name, true),
        'the pool is marked as shared': editWhere('storages', { storage: 'local-zfs' }, { shared: 1 }),
      },
    },
    {
      ...image,
      code: 'unlisted',
      hazards: { 'a guest has the image inserted': setOption(101, 'ide2', `${imageId},media=cdrom`) },
    },
  ],
  notQuorate: {
    ...detached,
    code: 'not_quorate',
    hazards: {
      'the cluster lacks quorum': [isolate(0), wait(20_000)],
      'quorum is not reported': editWhere('clusterStatus', { type: 'cluster' }, { quorate: undefined }),
    },
  },
  storageOffline: {
    ...detached,
    code: 'storage_unavailable',
    hazards: {
      'the storage is inactive': editWhere('resources', { storage: 'local-lvm' }, { status: 'unknown' }),
      'its node is offline': editWhere('clusterStatus', { name: 'sim-n01' }, { online: 0 }),
    },
  },
  incompleteList: {
    ...leftover,
    code: 'cluster_unreachable',
    hazards: {
      'a volume is malformed': addBrokenRow('storageContent'),
      'a storage is malformed': addBrokenRow('storages'),
      'a replication job is malformed': addBrokenRow('replicationJobs'),
    },
  },
});

describeRefusals<typeof unseenUseRules>('deleting a volume without known users', {
  guestsHidden: {
    ...detached,
    code: 'guests_hidden',
    hazards: {
      'the token sees only some guests': showOnly(100),
      'a guest is malformed': editWhere('resources', { vmid: 101 }, { vmid: 'x' }),
      'the privileges cannot be read': failRead('permissions', /permissions$/),
      'Proxmox does not confirm the privilege': failRead('permissions', /vms$/),
      'HA manages an unlisted guest': [
        hideGuest(101),
        (site) => site.actualState.store.resources.set('vm:101', { sid: 'vm:101' }),
      ],
    },
    harmless: {
      'HA lists a deleted guest': (site) => site.actualState.store.resources.set('vm:300', { sid: 'vm:300' }),
    },
  },
  nodeOffline: [
    {
      ...leftover,
      code: 'node_offline',
      hazards: {
        'a node is offline': loseThirdNode,
        'the state of a node is unknown': [
          editWhere('clusterStatus', { name: 'sim-n03' }, { online: undefined }),
          editWhere('resources', { id: 'node/sim-n03' }, { status: undefined }),
        ],
      },
    },
    {
      ...detach(sharedDisk),
      code: 'node_offline',
      hazards: { 'an offline node shares the storage': loseThirdNode },
    },
  ],
  tasksHidden: {
    ...detached,
    code: 'tasks_hidden',
    hazards: {
      'the token may not audit a node': revoke('/nodes/sim-n02'),
      'a restore has ended without a status': [
        logTask('qmrestore', 100),
        editRows('nodeTasks', () => ({ status: undefined })),
      ],
      'a task list fails': failRead('nodeTasks', /n02/),
      'a task is malformed': addBrokenRow('nodeTasks', /n03/),
    },
  },
  guestLocked: {
    ...leftover,
    code: 'guest_locked',
    hazards: { 'its guest is locked': setGuest(100, { lock: 'backup' }) },
    harmless: { 'another guest is locked': setGuest(101, { lock: 'backup' }) },
  },
  taskRunning: {
    ...detached,
    code: 'task_running',
    hazards: {
      'its guest has a task': running('qmconfig', 100),
      'another guest moves a disk': running('qmmove', 101),
    },
    harmless: {
      'a console is open, and another guest starts': [running('vncproxy', 100), running('qmstart', 101)],
    },
  },
  guestUnreadable: {
    ...detached,
    code: 'guest_unreadable',
    hazards: {
      'a configuration fails': unreadableGuest,
      'a node times out': (site) =>
        site.responseEdits.set('guestPending', (rows, path) => {
          if (path.includes('/101/')) throw new HttpFailure('timeout', 'simulator', 'timeout');
          return rows;
        }),
      'a snapshot is malformed': addBrokenRow('snapshots', /\/101\//),
      'a configuration is empty': (site) =>
        site.responseEdits.set('guestPending', (rows, path) => (path.includes('/101/') ? [] : rows)),
      'a guest has just moved': (site) =>
        site.responseEdits.set('resources', (rows, path) =>
          (rows as { vmid?: number }[]).map((row) =>
            row.vmid === 101 && !path.includes('type=') ? { ...row, node: 'sim-n03' } : row,
          ),
        ),
    },
    harmless: { 'the guest is on an offline node, which cannot reach the disk': loseThirdNode },
  },
  linkedClone: [
    {
      ...on('local-lvm:base-100-disk-7'),
      code: 'linked_clone',
      hazards: {
        'a clone without a guest depends on it': putVolume('local-lvm:base-100-disk-7/vm-300-disk-0'),
      },
    },
    {
      ...detach(zfsDisk),
      code: 'linked_clone',
      hazards: {
        'one of its ZFS snapshots was cloned': attach(100, 'local-zfs:vm-100-disk-8', {
          parent: 'vm-100-disk-7@manual',
        }),
      },
    },
    {
      ...detach(file),
      code: 'linked_clone',
      hazards: { 'it backs a disk in the same folder': overlay('vm-100-disk-7.raw') },
      harmless: { 'a volume chain has a similar name': overlay('snap-old-vm-100-disk-7.raw') },
    },
  ],
  backsOtherStorage: [
    {
      ...image,
      code: 'linked_clone',
      hazards: {
        'it backs a disk by an absolute path': overlay('/var/lib/vz/template/iso/base.img'),
        'it backs a disk by a relative path': overlay('../../../var/lib/vz/template/iso/base.img'),
      },
      harmless: {
        'another file backs the disk': overlay('/var/lib/vz/template/iso/database.img'),
        'the disk is on another node': overlay('/var/lib/vz/template/iso/base.img', 101),
      },
    },
    {
      ...detached,
      code: 'linked_clone',
      hazards: { 'it backs a disk through the device mapper': overlay('/dev/mapper/pve-vm--100--disk--7') },
    },
    {
      ...detach(sharedDisk),
      code: 'linked_clone',
      hazards: {
        'it is shared, and backs a disk on another node': overlay(
          '/mnt/pve/nas/images/100/vm-100-disk-7.raw',
          101,
        ),
      },
    },
    {
      ...image,
      code: 'storage_unlisted',
      hazards: {
        'Proxmox hides the qcow2 disks from the token': [
          overlay('other.img'),
          revoke('VM.Config.Disk', 'Datastore.Allocate'),
        ],
        'a storage with qcow2 disks lists a malformed one': [
          overlay('other.img'),
          addBrokenRow('storageContent', /files/),
        ],
      },
      harmless: {
        'a storage with only raw disks fails': [attach(100, file), failRead('storageContent', /files/)],
      },
    },
  ],
  mayBeAlias: [
    {
      ...detach(file),
      code: 'may_be_alias',
      hazards: {
        'a disk on another storage has its name and time': attach(100, sharedDisk),
        'neither has a time': [
          attach(100, sharedDisk),
          editRows('storageContent', () => ({ ctime: undefined })),
        ],
        'that disk is not listed': setOption(100, 'scsi8', sharedDisk),
        'it was written within the hour': [attach(100, sharedDisk), putVolume(file, { hoursAgo: 0.9 })],
        'it is written between two listings': [
          attach(100, sharedDisk, { hoursAgo: 0 }),
          (site) => {
            let ctime = 0;
            return perform(
              site,
              editRows('storageContent', ({ volid }) => (volid === file ? { ctime: ++ctime } : {})),
            );
          },
        ],
      },
      harmless: {
        'the disk was moved over an hour ago': [
          attach(100, sharedDisk, { hoursAgo: 0 }),
          putVolume(file, { hoursAgo: 1.1 }),
        ],
      },
    },
    {
      ...detached,
      code: 'may_be_alias',
      hazards: {
        'the other storage is of another type': setOption(100, 'scsi8', 'files:vm-100-disk-7'),
        'the other storage is hidden': setOption(100, 'scsi8', 'hidden:vm-100-disk-7'),
      },
      harmless: { 'the other storage is a ZFS pool': setOption(100, 'scsi8', zfsDisk) },
    },
  ],
});

/** Changes VM 100 between the search for references and the second read of its configuration. */
const changeLate =
  (edit: (rows: { key: string }[]) => object[]): Step =>
  (site) =>
    site.responseEdits.set('guestPending', (rows, path) => {
      const isLate = site.requests
        .findLast((each) => /\/content$|\/100\/snapshot$/.test(each))
        ?.endsWith('snapshot');
      return isLate && path.includes('/100/') ? edit(rows as { key: string }[]) : rows;
    });

describeRefusals<typeof detachedDiskRules & typeof entryRules>('deleting a detached disk', {
  inSnapshot: {
    ...detached,
    code: 'in_snapshot',
    hazards: {
      'a snapshot uses it': putSnapshot(101, 'old', { scsi7: disk }),
      'a snapshot has the same entry': putSnapshot(100, 'old'),
    },
  },
  inUse: {
    ...detached,
    code: 'in_use',
    hazards: {
      'another guest has the same entry': setOption(101, 'unused0', disk),
      'its guest will attach it at the next start': (site) => site.guest(100).pending.set('scsi7', disk),
    },
  },
  unseenUse: {
    ...detach(sharedDisk),
    code: 'guest_unreadable',
    hazards: { 'a guest that shares the storage is unreadable': unreadableGuest },
  },
  besideForeignDisks: {
    ...detach(sharedDisk),
    code: 'shared_storage',
    hazards: {
      'the storage has a disk without a guest': putVolume('nas:900/vm-900-disk-0.raw', {
        content: 'rootdir',
      }),
      'the token lists only the disks of one guest': listDisksOf(100),
    },
    harmless: {
      'the token lacks only Datastore.Allocate': revoke('Datastore.Allocate'),
      'the token lacks only VM.Config.Disk': revoke('VM.Config.Disk'),
      'its guest is on another node': (site) =>
        moveGuest(site.actualState, site.guest(100), site.node(1).name),
    },
  },
  adopted: [
    {
      ...detached,
      code: 'origin_unknown',
      hazards: { 'it is older than its guest': logTask('qmcreate', 100, { hoursAgo: 47.99, on: 1 }) },
      harmless: {
        'the restore of its guest created it': logTask('qmrestore', 100, { hoursAgo: 48 }),
        'a local disk has no guest': putVolume(orphanId),
      },
    },
    {
      ...detach(zfsDisk),
      code: 'origin_unknown',
      hazards: { 'it has no time, and its guest was restored': logTask('qmrestore', 100) },
      harmless: { 'it has no time, and its guest was created': logTask('qmcreate', 100) },
    },
  ],
  entryChanged: {
    ...detached,
    code: 'guest_unreadable',
    hazards: {
      'the entry now names another disk': changeLate((rows) =>
        rows.map((row) => (row.key === 'unused0' ? { ...row, value: zfsDisk } : row)),
      ),
      'the digest is missing': changeLate((rows) => rows.filter(({ key }) => key !== 'digest')),
    },
  },
  ownerLocked: {
    ...detached,
    code: 'guest_locked',
    hazards: {
      'its guest has just been locked': changeLate((rows) => [...rows, { key: 'lock', value: 'backup' }]),
    },
  },
  ownerProtected: {
    ...detached,
    code: 'guest_protected',
    hazards: { 'its guest is protected': setOption(100, 'protection', '1') },
  },
  pendingChanges: {
    ...detached,
    code: 'pending_changes',
    hazards: { 'its guest has a pending change': (site) => site.guest(100).pending.set('cores', '7') },
  },
});

function listDisksOf(vmid: number): Step {
  return (site) =>
    site.setPermissions([
      { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'] },
      { path: `/vms/${vmid}`, privileges: ['VM.Config.Disk'] },
    ]);
}

const replicate =
  (target: string, state = {}, guest = 101): Step =>
  (site) => {
    const job = { id: `${guest}-0`, type: 'local', guest, jobnum: 0, target };
    site.responseEdits.set('replicationJobs', () => [job]);
    site.responseEdits.set('replicationStates', () => [{ ...job, last_sync: 1, fail_count: 1, ...state }]);
  };
const diverged = { error: `No common base snapshot on volume(s) ${copy}` };
const setPoolHealth = (poolHealth: string) => setNode(1, { diskFaults: { poolHealth } });
const freeNewestVolume = freeVolume(({ actualState }) => [...actualState.volumes.all].at(-1)?.volid ?? '');

describeRefusals<typeof leftoverRules>('deleting a leftover disk', {
  sharedStorage: {
    ...leftover,
    code: 'shared_storage',
    hazards: {
      'the storage is shared': editWhere('storages', { storage: 'local-lvm' }, { shared: 1 }),
      'it is shared, and its backend is unknown': editWhere(
        'storages',
        { storage: 'local-lvm' },
        { shared: 1, vgname: undefined },
      ),
      'a shared storage has the same volume group': editWhere(
        'storages',
        { storage: 'nas' },
        { type: 'lvm', vgname: 'pve' },
      ),
    },
  },
  unseenUse: {
    ...replica,
    code: 'guest_unreadable',
    hazards: { 'the guest of a replica is unreadable': unreadableGuest },
  },
  customName: {
    ...leftover,
    attempt: freeNewestVolume,
    code: 'custom_name',
    hazards: {
      'it was named by hand': putVolume('local-lvm:vm-100-data'),
      'it was renamed': putVolume(`${disk}-old`),
    },
  },
  replicated: {
    ...replica,
    code: 'replicated',
    hazards: {
      'a job maintains it': replicate('sim-n01'),
      'the job has yet to turn around after a move': replicate('sim-n02'),
      'the job fails for another reason': replicate('sim-n01', { error: `out of space for ${copy}` }),
      'another disk has diverged': replicate('sim-n01', { error: `${diverged.error}0` }),
      'it has diverged, but the job is running': replicate('sim-n01', { ...diverged, pid: 7 }),
      'it has diverged, but the job is disabled': replicate('sim-n01', { ...diverged, disable: 1 }),
    },
    harmless: {
      'it blocks its job': replicate('sim-n01', diverged),
      'the job has another target': replicate('sim-n03'),
      'the job is for another guest': replicate('sim-n01', {}, 102),
    },
  },
  olderThanGuest: {
    ...leftover,
    code: 'origin_unknown',
    hazards: {
      'it is older than its guest': logTask('qmcreate', 100, { hoursAgo: 47 }),
      "it is older than its node's log": putVolume(disk, { hoursAgo: 241 }),
    },
    harmless: { 'it has a time, and is beside the disk of a lost guest': putVolume(orphanId) },
  },
  besideLostGuests: {
    ...replica,
    code: 'origin_unknown',
    hazards: {
      'the pool has the disk of a lost guest': putVolume('local-zfs:vm-900-disk-0'),
      'the token cannot list such disks': listDisksOf(101),
    },
    harmless: {
      'the other disks are of deleted or living guests': [
        putVolume('local-zfs:vm-900-disk-0'),
        logTask('qmdestroy', 900),
        putVolume(zfsDisk),
      ],
    },
  },
  notDeleted: {
    ...zfsOrphan,
    code: 'not_deleted',
    hazards: {
      'a restore of its guest has failed since': logTask('qmrestore', 300, { status: 'no space', on: 2 }),
      'no deletion is logged': oldLog,
    },
  },
  ownerHidden: {
    ...on(disk, logTask('qmdestroy', 100)),
    code: 'guests_hidden',
    hazards: { 'a hidden guest has its VMID': hideGuest(100) },
  },
  claimed: {
    ...orphan,
    code: 'guest_not_deleted',
    hazards: {
      'its guest lives on under another VMID': async (site) => {
        const admin = guestLives(site);
        await admin.create('qemu', 300, 'wiki');
        const createdMs = site.clock.now();
        await admin.restore(await admin.backUp(300), 301);
        await admin.destroy(300);
        await site.run(120_000);
        await site.request('GET', '/fleet/backups');
        await perform(site, putVolume(orphanId, { hoursAgo: (site.clock.now() - createdMs) / 3_600_000 }));
      },
    },
  },
  notOfDeletedGuest: [
    {
      ...orphan,
      code: 'origin_unknown',
      hazards: { 'it is newer than the deletion': putVolume(orphanId, { hoursAgo: 1.99 }) },
      harmless: { 'it is as old as the deletion': putVolume(orphanId, { hoursAgo: 2 }) },
    },
    {
      ...zfsOrphan,
      code: 'origin_unknown',
      hazards: {
        'it has survived a deletion on its own node': logTask('qmdestroy', 300),
        'the deleted guest was a restored one': logTask('qmrestore', 300, { hoursAgo: 3, on: 1 }),
        'a restore of the deleted guest had failed': logTask('qmrestore', 300, {
          hoursAgo: 3,
          on: 1,
          status: 'no space',
        }),
      },
    },
  ],
  leftBehind: [
    {
      ...replica,
      code: 'may_be_newest',
      hazards: {
        'the migration from its node has failed': logTask('qmigrate', 101, { status: 'migration aborted' }),
        'its guest ran there after the last migration': [
          logTask('qmigrate', 101, { hoursAgo: 2 }),
          logTask('qmstart', 101),
        ],
      },
      harmless: {
        'its guest was migrated away': [
          logTask('qmstart', 101, { hoursAgo: 3 }),
          logTask('qmigrate', 101, { hoursAgo: 2 }),
          logTask('qmstart', 101, { on: 1 }),
        ],
      },
    },
    {
      ...on('local-lvm:vm-101-disk-7'),
      code: 'may_be_newest',
      hazards: { 'it is no replica, and its guest left without a migration': logTask('qmstart', 101) },
    },
    {
      site: {
        guests: 3,
        ha: 3,
        storage: 'local-zfs',
        addressing: 'everyNode',
        replications: [{ guest: 100, target: 'sim-n02' }],
      },
      stage: wait(minuteMs),
      attempt: async (site) => {
        await perform(site, [oldLog, replicate('sim-n03', {}, 100)]);
        if (site.guestsOn('sim-n01').length > 0)
          moveGuest(site.actualState, site.guest(100), 'sim-n02', true);
        return freeVolume('local-zfs:vm-100-disk-0')(site);
      },
      executes: true,
      code: 'may_be_newest',
      hazards: {
        'only the aggregator has recorded a failover': [
          (site) => site.operatorApi.write('PUT', '/cluster/replication/100-0', { disable: 1 }),
          powerOff(0),
          wait(4 * minuteMs),
          powerOn(0),
          wait(minuteMs),
        ],
      },
    },
  ],
  originalMissing: {
    ...replica,
    code: 'may_be_newest',
    hazards: {
      "the original's pool has failed": setPoolHealth('SUSPENDED'),
      "the state of the original's pool is unknown": editRows('zfsPools', () => ({ health: undefined })),
      "the original's storage is inactive": editWhere(
        'resources',
        { id: 'storage/sim-n02/local-zfs' },
        { status: 'unknown' },
      ),
      "the original's storage is not listed": editWhere(
        'resources',
        { id: 'storage/sim-n02/local-zfs' },
        { storage: 'other' },
      ),
      'the original is gone': [removeVolume(copy, 1), putVolume('local-zfs:vm-101-disk-8', { on: 1 })],
      'the original has another size': putVolume(copy, { on: 1, sizeBytes: 2048 }),
      'no sizes are reported': editRows('storageContent', () => ({ size: undefined })),
    },
    harmless: { "the original's pool is degraded": setPoolHealth('DEGRADED') },
  },
  adoptFirst: {
    ...detach(zfsDisk),
    code: 'adopt_first',
    hazards: {
      'it has no time, and its guest is on its node': (site) => site.guest(100).config.delete('unused0'),
    },
  },
  notOfCurrentGuest: {
    ...replica,
    code: 'origin_unknown',
    hazards: {
      'its guest was restored': logTask('qmrestore', 101, { on: 1 }),
      'its guest no longer has that disk': (site) => site.guest(101).config.delete('scsi7'),
    },
  },
  recent: {
    ...leftover,
    code: 'recent',
    hazards: { 'it is less than a day old': putVolume(disk, { hoursAgo: 23.9 }) },
    harmless: {
      'it is a day old': [
        putVolume(disk, { hoursAgo: 24 }),
        logTask('qmstart', 100),
        replicate('sim-n01', {}, 100),
      ],
    },
  },
});

describeRefusals<typeof imageRules & { unusualName: never }>('deleting an image', {
  sharedStorage: {
    ...image,
    code: 'shared_storage',
    hazards: { 'the storage is shared': editWhere('storages', { storage: 'local' }, { shared: 1 }) },
  },
  unseenUse: [
    {
      ...image,
      code: 'guest_unreadable',
      hazards: { 'a guest is unreadable': unreadableGuest },
      harmless: { 'another node is offline': loseThirdNode },
    },
    {
      ...image,
      code: 'linked_clone',
      hazards: {
        'it is a backing file on a shared storage': [
          overlay('/var/lib/vz/template/iso/base.img'),
          editWhere('storages', { storage: 'local' }, { shared: 1 }),
        ],
      },
    },
  ],
  unusualName: {
    ...image,
    attempt: freeNewestVolume,
    code: 'unusual_name',
    hazards: { 'its name is not ASCII': putVolume('local:vztmpl/é.tar.zst', { content: 'vztmpl' }) },
    harmless: {
      'it is a CD, and another storage fails': [
        overlay('a.img'),
        failRead('storageContent', /files/),
        putVolume('local:iso/a.iso', { content: 'iso' }),
      ],
    },
  },
});

const approved = ({ stage }: { stage: Step }) => ({
  site,
  stage: [
    stage,
    async (site: Site) => approveDeletion(site, await listReclaimable(site, 'local-lvm', 'sim-n01')),
  ],
  attempt: (site: Site) =>
    answerOf(
      site.send('POST', `${requestsPath}/1/execute`, { action: 'delete_volumes', storage: 'local-lvm' }),
    ),
  executes: true,
  code: 'volume_not_deletable',
});

describeRefusals('executing the deletion of a volume', {
  changedSinceRequest: [
    {
      ...approved(detached),
      hazards: {
        'it was resized': putVolume(disk, { sizeBytes: 2048 }),
        'its guest was replaced': setOption(100, 'smbios1', 'uuid=00000000-0000-4000-8000-000000000001'),
        'its guest has another creation task': logTask('qmcreate', 100, { hoursAgo: 49 }),
        'the token may not edit its guest': revoke('VM.Config.Disk'),
        'the token may not use the storage': revoke('Datastore.AllocateSpace'),
      },
    },
    {
      ...approved({ stage: [detached.stage, (site) => site.guest(100).config.delete('smbios1')] }),
      hazards: {
        'its guest has no UUID, and another MAC address': setOption(100, 'net0', 'virtio=BC:24:11:00:00:01'),
      },
    },
    {
      ...approved(orphan),
      hazards: {
        'its VMID was deleted again': logTask('qmdestroy', 300),
        'it was attached': setOption(100, 'scsi7', orphanId),
        'the token may not delete volumes': revoke('Datastore.Allocate'),
        'its guest has a logged creation now': logTask('qmcreate', 300, { hoursAgo: 49 }),
        'it is gone': removeVolume(orphanId),
      },
    },
    {
      ...approved(on('local-lvm:vm-101-disk-7')),
      hazards: { 'its guest has moved': (site) => moveGuest(site.actualState, site.guest(101), 'sim-n03') },
    },
  ],
});
