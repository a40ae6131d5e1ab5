import assert from 'node:assert/strict';
import type {
  deletionRequestRules,
  deletionRules,
  overwriteRules,
  overwriteTargetRules,
} from '../../../../../src/aggregator/changes/checks/guards/guestData/removalRules.ts';
import type { rollbackRules } from '../../../../../src/aggregator/changes/checks/guards/guestData/rollbackRules.ts';
import type { executionRules } from '../../../../../src/aggregator/changes/workflows/approvals/finalCheck.ts';
import type { RequestPreview } from '../../../../../src/contract/intent/approvalRequest.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { requestsPath } from '../../../../support/alarmLifecycle/freeSpace.ts';
import type { Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  crash,
  editRows,
  isolate,
  operate,
  rename,
  setGuest,
  setNode,
  setReachable,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { answerOf } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import type { Attempt } from '../../../../support/refusals/scenario.ts';
import {
  administer,
  editWhere,
  firstBackup,
  hideGuest,
  logTask,
  loseThirdNode,
  putSnapshot,
  putVolume,
  setOption,
} from '../../../../support/refusals/storageSteps.ts';
import { failRead, revoke, showOnly } from '../../../../support/refusals/withholdings.ts';

// The first node has VM 100 and CT 103, the second VM 101, and the third VM 102.
type Target = (site: Site) => object;
const vm = { vmid: 100, kind: 'qemu', node: 'sim-n01' };
const container = { ...vm, vmid: 103, kind: 'lxc' };
const deleteVm: Target = () => vm;
const deleteContainer: Target = () => container;
const rollBack: Target = () => ({ ...vm, action: 'rollback', snapshot: 'before' });
const overwrite =
  (guest: typeof vm): Target =>
  (site) => ({ ...guest, action: 'restore', backup: firstBackup(site, guest.vmid) });

const site = { guests: 4, spec: { storages: [local, localZfs, nfs, backupServer] } };
const stage = [crash(100), crash(103), putSnapshot(100, 'before')];
const post =
  (route: string, target: Target): Attempt =>
  (site) =>
    answerOf(site.send('POST', requestsPath + route, target(site)));
const inCluster =
  (target: Target): Target =>
  (site) => ({ ...target(site), cluster: 'sim' });
const succeed =
  (attempt: Attempt): Step =>
  async (site) =>
    assert.deepEqual(await attempt(site), { code: null });
const allowSelfApproval: Step = (site) =>
  site.request('PATCH', '/intent/settings', { intent_apply_authorization_self_approve_allowed: true });

/** The preview makes the checks of a request, and those of the action at its execution. */
const previewing = (target: Target, ...steps: Step[]) => ({
  site,
  stage: [stage, steps],
  attempt: (site: Site) =>
    answerOf<RequestPreview>(
      site.send('POST', `${requestsPath}/preview`, inCluster(target)(site)),
      ({ blocker, side_effects }) =>
        blocker ?? { code: null, warnings: side_effects?.map(({ message }) => message) },
    ),
});
const approving = (target: Target, ...steps: Step[]) => ({
  site,
  stage: [stage, steps, allowSelfApproval, succeed(post('', inCluster(target)))],
  attempt: post('/1/approve', target),
  executes: true,
});
function executing(target: Target, ...steps: Step[]) {
  const approval = approving(target, steps);
  return {
    ...approval,
    stage: [
      approval.stage,
      succeed(post('/1/approve', (site) => ({ ...target(site), accept_risks: ['data_loss'] }))),
    ],
    attempt: post('/1/execute', target),
  };
}

const disk = 'nas:100/vm-100-disk-0.qcow2';
const extra = 'nas:100/vm-100-disk-7.raw';
const borrowed = 'nas:101/vm-101-disk-0.qcow2';
const share = (volume: string) => setOption(101, 'scsi7', volume);
const start = (vmid: number) => operate(vmid, 'status/start');
const setStatus =
  (status?: string): Step =>
  (site) =>
    site.responseEdits.set('guestStatus', (data) => ({ ...(data as object), status, qmpstatus: status }));
const manage =
  (state?: string): Step =>
  (site) =>
    site.responseEdits.set('haResources', () => [{ sid: 'vm:100', type: 'vm', state }]);
const editBackups = (fields: object) => editRows('storageContent', () => fields);
const onZfs = setOption(103, 'mp0', 'local-zfs:subvol-103-disk-1,mp=/data,size=1G');

describeRefusals<typeof deletionRequestRules & typeof deletionRules>('deleting a guest', {
  guestProtected: {
    ...previewing(deleteVm),
    code: 'guest_protected',
    hazards: { 'it is protected': setOption(100, 'protection', '1') },
  },
  linkedClones: {
    ...previewing(
      deleteVm,
      setGuest(100, { template: true }),
      setOption(100, 'scsi0', 'nas:100/base-100-disk-0.raw'),
    ),
    code: 'template_in_use',
    hazards: {
      'it has a linked clone': [putVolume, share].map((step) =>
        step('nas:100/base-100-disk-0.raw/101/vm-101-disk-7.qcow2'),
      ),
    },
    harmless: {
      'another template has one': putVolume('nas:900/base-900-disk-0.raw/101/vm-101-disk-7.qcow2'),
    },
  },
  notStopped: {
    ...previewing(deleteVm),
    code: 'guest_not_stopped',
    hazards: {
      'it is running': start(100),
      'it is paused': setStatus('paused'),
      'its state is unknown': setStatus(),
    },
  },
  storageUnusable: [
    {
      ...previewing(deleteContainer, onZfs),
      code: 'storage_disabled',
      hazards: {
        "a container's storage is disabled": (site) =>
          Object.assign(site.storage('local-zfs').configuration, { disable: 1 }),
      },
    },
    {
      ...previewing(deleteContainer, onZfs),
      code: 'storage_unavailable',
      hazards: {
        "a container's storage is inactive": setReachable('nas', false),
        "a container's pool has failed": setNode(0, { diskFaults: { poolHealth: 'SUSPENDED' } }),
      },
    },
  ],
});

describeRefusals<typeof rollbackRules>('rolling a guest back', {
  snapshotMissing: {
    ...previewing(rollBack, putSnapshot(100, 'other')),
    code: 'snapshot_gone',
    hazards: { 'the snapshot is gone': (site) => site.guest(100).snapshots.delete('before') },
  },
  snapshotRecreated: {
    ...executing(rollBack),
    code: 'snapshot_changed',
    hazards: {
      'a newer snapshot has its name': putSnapshot(100, 'before', {}, 0),
      'an older snapshot has its name': putSnapshot(100, 'before', {}, 2),
    },
  },
  snapshotIncomplete: {
    ...previewing(rollBack),
    code: 'snapshot_incomplete',
    hazards: {
      'the snapshot is being deleted': editWhere('snapshots', { name: 'before' }, { snapstate: 'delete' }),
    },
  },
  snapshotNotLatest: {
    ...previewing(rollBack, putSnapshot(100, 'before', { scsi7: 'local-zfs:vm-100-disk-7' })),
    code: 'snapshot_not_newest',
    hazards: {
      'a ZFS disk has a newer snapshot': putSnapshot(100, 'later', {}, 0),
      'a volume chain has a newer snapshot': [
        stage,
        putSnapshot(100, 'later', {}, 0),
        editRows('storages', () => ({ 'snapshot-as-volume-chain': 1 })),
      ],
    },
    harmless: {
      'the other snapshot is older': putSnapshot(100, 'earlier', {}, 2),
      'the disks are qcow2 files': [stage, putSnapshot(100, 'later', {}, 0)],
    },
  },
});

describeRefusals<
  typeof overwriteRules & typeof overwriteTargetRules & Record<'guestUnsuitable' | 'backupUnsuitable', never>
>('overwriting a guest', {
  notStopped: {
    ...previewing(overwrite(vm)),
    code: 'guest_not_stopped',
    hazards: { 'it is running': start(100) },
  },
  haWouldStart: [
    {
      ...previewing(overwrite(vm)),
      code: 'ha_would_start',
      hazards: {
        'HA is to keep it running': manage('started'),
        'its HA state is the alias "enabled"': manage('enabled'),
        'its HA state is the default': manage(),
      },
      harmless: { 'HA is to keep it stopped': manage('stopped') },
    },
    {
      ...previewing(overwrite(vm)),
      prepare: [
        (site) => Object.assign(site.config.clusters[0] ?? {}, { onlyMyGuests: true }),
        revoke('Sys.Audit'),
      ],
      code: 'ha_would_start',
      hazards: {
        'a token for one pool sees that HA has started it': editWhere(
          'resources',
          { vmid: 100 },
          { hastate: 'started' },
        ),
      },
    },
  ],
  otherType: {
    ...previewing(overwrite(vm)),
    code: 'backup_type_mismatch',
    hazards: {
      'it is the backup of a container': [
        editBackups({ subtype: 'lxc' }),
        (site) => site.responseEdits.set('savedConfig', () => 'rootfs: nas:100/vm-100-disk-0.raw,size=1G'),
      ],
    },
  },
  otherVmid: {
    ...previewing(overwrite(vm)),
    code: 'backup_vmid_mismatch',
    hazards: { 'it is the backup of another VMID': editBackups({ vmid: 101 }) },
  },
  guestProtected: {
    ...previewing(overwrite(vm)),
    code: 'guest_protected',
    hazards: { 'it is protected': setOption(100, 'protection', '1') },
  },
  template: {
    ...previewing(overwrite(vm)),
    code: 'guest_is_template',
    hazards: { 'it is a template': setGuest(100, { template: true }) },
  },
  guestUnsuitable: [
    {
      ...executing(overwrite(container), onZfs),
      code: 'storage_disabled',
      hazards: {
        'a mount point cannot be freed': (site) =>
          Object.assign(site.storage('local-zfs').configuration, { disable: 1 }),
      },
    },
  ],
  backupUnsuitable: [
    {
      ...executing(overwrite(vm)),
      code: 'backup_changed',
      hazards: {
        'the backup has another size': editBackups({ size: 12_345_678 }),
        'the backup has another time': editBackups({ ctime: 1 }),
        'the backup has other settings': (site) =>
          site.responseEdits.set('savedConfig', (text) => `tablet: 0\n${text}`),
      },
    },
    {
      ...executing(overwrite(vm)),
      code: 'backup_corrupt',
      hazards: { 'its verification has failed': editBackups({ verification: { state: 'failed' } }) },
    },
  ],
});

const inUse = { code: 'volume_in_use' };
describeRefusals('destroying volumes that another guest uses', {
  deletion: {
    ...previewing(deleteVm),
    ...inUse,
    hazards: {
      'it is a disk': share(disk),
      'its name has no owner': [setOption(100, 'scsi7', 'nas:plugin-volume'), share('nas:plugin-volume')],
      'it is a detached disk': [setOption(100, 'unused0', extra), share(extra)],
      'it is the memory of a snapshot': [putSnapshot(100, 'live', { vmstate: extra }), share(extra)],
      'it is local, and mounted on the same node': [
        setOption(100, 'scsi7', 'local-zfs:vm-100-disk-7'),
        setOption(103, 'dev0', '/dev/zvol/rpool/data/vm-100-disk-7-part1'),
      ],
    },
    harmless: {
      'it is a LUN or a CD': [
        setOption(100, 'scsi7', 'nas:lun1'),
        share('nas:lun1'),
        [100, 102].map((vmid) => setOption(vmid, 'ide2', `${extra},media=cdrom`)),
      ],
      'the other guest owns it': setOption(100, 'scsi7', borrowed),
    },
  },
  rollback: {
    ...previewing(rollBack),
    ...inUse,
    hazards: { "the snapshot has the other guest's disk": putSnapshot(100, 'before', { scsi7: borrowed }) },
    harmless: {
      'the disk was added after the snapshot': setOption(100, 'scsi7', borrowed),
      'the snapshot has it only as a CD, a base or an unused disk': [
        putSnapshot(100, 'before', {
          unused0: borrowed,
          ide2: `${borrowed},media=cdrom`,
          scsi7: 'nas:900/base-900-disk-0.raw/100/vm-100-disk-7.qcow2',
        }),
        share('nas:900/base-900-disk-0.raw'),
      ],
    },
  },
  overwrite: [
    {
      ...previewing(overwrite(vm)),
      ...inUse,
      hazards: {
        'the backup replaces the disk': share(disk),
        'it is saved memory': [putSnapshot(100, 'live', { vmstate: extra }), share(extra)],
        'it is a cloud-init disk': [
          setOption(100, 'ide3', 'nas:100/vm-100-cloudinit.qcow2,media=cdrom'),
          share('nas:100/vm-100-cloudinit.qcow2'),
        ],
      },
      harmless: {
        'the backup lists the disk without its data': [
          share(disk),
          (site) =>
            site.responseEdits.set('savedConfig', (text) =>
              String(text)
                .replace(/^(scsi0: .*)$/m, '$1,backup=0\nscsi5: nas:100/vm-100-disk-5.raw,size=1G')
                .replaceAll('map:scsi0:drive-scsi0', 'map:scsi5:drive-scsi5'),
            ),
        ],
        "a VM's disk is not in the backup": [setOption(100, 'scsi7', extra), share(extra)],
      },
    },
    {
      ...previewing(overwrite(container)),
      ...inUse,
      hazards: {
        "a container's volume is not in the backup": [
          setOption(103, 'mp7', 'nas:103/vm-103-disk-7.raw,mp=/data'),
          share('nas:103/vm-103-disk-7.raw'),
        ],
      },
    },
  ],
});

const newUuid = '00000000-0000-4000-8000-000000000001';
const removeTags = (vmid: number) => operate(vmid, 'config', { delete: 'tags' });

describeRefusals<typeof executionRules & Record<'otherGuest' | 'changedBeforeApproval', never>>(
  'executing a request',
  {
    changedBeforeApproval: {
      ...approving(deleteVm),
      code: 'guest_changed',
      hazards: {
        'a disk was added': setOption(100, 'scsi7', extra),
        'a setting was removed': (site) => site.guest(100).config.delete('net0'),
        'the tag was removed': removeTags(100),
      },
    },

    otherGuest: [
      {
        ...executing(deleteVm),
        code: 'guest_gone',
        hazards: { 'the guest is gone': administer((admin) => admin.lose(100)) },
      },
      {
        ...previewing(deleteVm),
        code: 'guest_missing',
        hazards: { 'the guest was gone before the request': administer((admin) => admin.lose(100)) },
      },
      {
        ...executing(deleteVm),
        code: 'guest_replaced',
        hazards: {
          'the VM was rolled back': setOption(100, 'vmgenid', newUuid),
          'the VM has another UUID': setOption(100, 'smbios1', `uuid=${newUuid}`),
          'the VM has another creation time': setOption(100, 'meta', 'ctime=1'),
        },
      },
      {
        ...executing(deleteContainer),
        code: 'guest_replaced',
        hazards: {
          'the container has lost the tag': removeTags(103),
          'the container has another MAC address': setOption(
            103,
            'net0',
            'name=eth0,hwaddr=BC:24:11:00:00:01',
          ),
        },
      },
      {
        ...executing(deleteVm),
        code: 'cluster_unreachable',
        hazards: { 'the guest is hidden': hideGuest(100) },
      },
    ],
    notQuorate: {
      ...executing(deleteVm),
      code: 'not_quorate',
      hazards: {
        'the cluster lacks quorum': [isolate(0), wait(20_000)],
        'quorum is not reported': editWhere('clusterStatus', { type: 'cluster' }, { quorate: undefined }),
      },
    },
    settingsChanged: {
      ...executing(deleteVm),
      code: 'guest_changed',
      hazards: {
        'it was added to HA': manage('stopped'),
        'it was protected': setOption(100, 'protection', '1'),
        'it was renamed': rename(100),
        'it has got a detached disk': setOption(100, 'unused0', extra),
      },
      harmless: { 'its notes have changed': setOption(100, 'description', 'retired') },
    },
    tagRemoved: {
      ...executing(deleteVm),
      code: 'guest_changed',
      hazards: { 'the tag was removed': removeTags(100) },
    },
    guestLocked: {
      ...executing(deleteVm),
      code: 'guest_locked',
      hazards: {
        'only its configuration shows a lock': [
          setGuest(100, { lock: 'backup' }),
          editRows('resources', () => ({ lock: undefined })),
        ],
        "only the cluster's list shows a lock": editWhere('resources', { vmid: 100 }, { lock: 'migrate' }),
      },
    },
    actionRefused: {
      ...executing(deleteVm),
      code: 'guest_not_stopped',
      hazards: { 'the guest is running': start(100) },
    },
    sharedVolumes: [
      {
        ...executing(deleteVm),
        code: 'volume_in_use',
        hazards: { 'another guest has attached its disk': share(disk) },
      },
      {
        ...executing(deleteVm, loseThirdNode),
        code: 'volume_use_unknown',
        hazards: {
          'a second guest has become unreadable': failRead('snapshots', /\/10[12]\//),
          'guests have been hidden': showOnly(100),
        },
      },
    ],
    usedSinceApproval: [
      {
        ...executing(deleteVm),
        code: 'guest_changed',
        hazards: {
          'it ran on another node': logTask('qmstart', 100, { on: 1 }),
          'it ran on a node whose row is malformed': [
            logTask('qmstart', 100, { on: 1 }),
            editWhere('clusterStatus', { name: 'sim-n02' }, { name: undefined }),
          ],
          'it has a new snapshot': putSnapshot(100, 'later'),
          'it was resumed': logTask('qmresume', 100),
          'its start has timed out': logTask('qmstart', 100, { status: 'got timeout' }),
          'its start is running': logTask('qmstart', 100, { status: 'running' }),
        },
        harmless: {
          'it was migrated and backed up, and another guest was started': [
            logTask('qmigrate', 100),
            logTask('vzdump', 100),
            logTask('qmstart', 101),
          ],
        },
      },
      {
        ...executing(deleteContainer),
        code: 'guest_changed',
        hazards: {
          'a container was started': logTask('vzstart', 103),
          'a container was rebooted': logTask('vzreboot', 103),
        },
      },
      {
        ...executing(deleteContainer, loseThirdNode),
        code: 'cluster_unreachable',
        hazards: { 'a container may have run on an offline node': logTask('vzmigrate', 103) },
      },
    ],
  },
);
