import assert from 'node:assert/strict';
import type { CopyState } from '../../../../../src/aggregator/changes/checks/guards/duplicates/copyReader.ts';
import type {
  backupRules,
  copyRules,
  survivorRules,
} from '../../../../../src/aggregator/changes/checks/guards/duplicates/recoveryRules.ts';
import { guardMessages as messages } from '../../../../../src/aggregator/changes/checks/guards/guardMessages.ts';
import { storeBackup } from '../../../../../src/simulator/world/backups.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { SimGuest } from '../../../../../src/simulator/world/model.ts';
import type { Volume } from '../../../../../src/simulator/world/volumes.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  crash,
  deleteBackups,
  isolate,
  minuteMs,
  operate,
  powerOff,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import {
  addSpare,
  inPlace,
  loseSite,
  loseSpare,
  onCopy,
  planGuest,
  recoverTo,
  reinstallSite,
  returnSite,
  saveGuests,
  toSpare,
} from '../../../../support/refusals/recoveredGuests.ts';
import type { Attempt } from '../../../../support/refusals/scenario.ts';
import { failRead, showOnly } from '../../../../support/refusals/withholdings.ts';

const otherNic = 'virtio=BC:24:11:AB:CD:EF,bridge=vmbr0';
const otherIds = { net0: otherNic, smbios1: 'uuid=00000000-0000-4000-8000-000000000001' };
let lost: SimGuest;
let survivor: Volume;

const remember =
  (vmid: number): Step =>
  (site) => {
    lost = site.guest(vmid);
  };

/** Stores a backup of the lost guest with other settings. */
const backUp =
  (settings: Record<string, string> = {}, vmid?: number): Step =>
  (site) =>
    storeBackup(site.actualState, {
      guest: {
        ...lost,
        vmid: vmid ?? lost.vmid,
        config: new Map([...lost.config, ...Object.entries(settings)]),
      },
      node: 'sim-n01',
      storage: 'pbs',
      startedMs: site.clock.now() - minuteMs,
      sizeBytes: 1024 ** 3,
      notes: null,
      isProtected: false,
    });
const backUpNoDisk: Step = (site) => perform(site, backUp({ scsi0: `${lost.config.get('scsi0')},backup=0` }));

const newestBackup = ({ actualState }: Site): string =>
  actualState.volumes
    .listByGuest(100)
    .filter(({ backup }) => backup)
    .sort((a, b) => b.ctime - a.ctime)[0]?.volid ?? assert.fail();
const planWith = (choices: object): Attempt => planGuest({ ...inPlace, guests: [{ vmid: 100, ...choices }] });
const planNewest =
  (choices = {}): Attempt =>
  (site) =>
    planWith({ backup: newestBackup(site), ...choices })(site);

/** Restores VM 100 in Proxmox. */
const restoreAs = (vmid: number, params = {}): Step => [
  (site) =>
    site.operatorApi.write('POST', '/nodes/sim-n01/qemu', {
      vmid,
      archive: newestBackup(site),
      onboot: 0,
      ...params,
    }),
  wait(2 * minuteMs),
];

const reinstalled = {
  site: { nodes: 1, guests: 1, storage: 'local-zfs' },
  stage: [remember(100), saveGuests, reinstallSite],
  attempt: planGuest(inPlace),
} as const;

describeRefusals<typeof backupRules>('choosing the backup of a lost guest', {
  otherGuest: [
    {
      ...reinstalled,
      code: 'backup_not_found',
      hazards: {
        'the only backup is of another guest with the same name': [deleteBackups(100), backUp(otherIds)],
        'it is of a guest that was created at another time': [
          deleteBackups(100),
          backUp({ meta: 'ctime=1' }),
        ],
      },
      harmless: { 'the guest had another name': [deleteBackups(100), backUp({ name: 'former' })] },
    },
    {
      ...reinstalled,
      attempt: planNewest(),
      code: 'unrelated_guest',
      hazards: { 'the chosen backup is of another guest': backUp({ ...otherIds, name: 'other' }) },
      harmless: {
        'the chosen backup only has other generated IDs': backUp(otherIds),
        'the chosen backup has no disk': backUpNoDisk,
      },
    },
  ],
  noData: {
    ...reinstalled,
    code: 'backup_empty',
    hazards: { 'the only backup has none of the disks': [deleteBackups(100), backUpNoDisk] },
    harmless: { 'an older backup has them': backUpNoDisk },
  },
});

const recoveredElsewhere = {
  ...reinstalled,
  prepare: addSpare,
  stage: [
    saveGuests,
    loseSite,
    recoverTo(toSpare),
    reinstallSite,
    returnSite,
    onCopy('status/stop'),
    onCopy('config', { onboot: 0 }),
  ],
  attempt: planNewest(),
};

describeRefusals<typeof copyRules>('recovering a guest that may have a copy', {
  unreadable: {
    ...reinstalled,
    stage: [reinstalled.stage, restoreAs(500, { unique: 1 })],
    code: 'copy_unknown',
    hazards: { 'a guest with its name cannot be read': failRead('guestConfig') },
  },
  offline: {
    ...recoveredElsewhere,
    code: 'confirmation_required',
    hazards: { 'the host of an earlier copy is unreachable': loseSpare },
  },
  inUse: [
    {
      ...recoveredElsewhere,
      code: 'copy_exists',
      message: messagePattern(messages.copyElsewhere),
      hazards: { 'an earlier copy runs on another cluster': onCopy('status/start') },
    },
    {
      ...reinstalled,
      site: { ...reinstalled.site, guests: 2 },
      attempt: planWith({ use_existing: false }),
      code: 'copy_exists',
      message: messagePattern(messages.copyExists),
      hazards: {
        'a copy that was restored in Proxmox runs': [restoreAs(500), operate(500, 'status/start')],
        'that copy has another name': [
          restoreAs(500, { name: 'rescued' }),
          operate(500, 'status/start'),
          saveGuests,
        ],
        'that copy has the old VMID': [restoreAs(100, { name: 'rescued' }), operate(100, 'status/start')],
      },
      harmless: { 'a copy with new IDs runs': [restoreAs(500, { unique: 1 }), operate(500, 'status/start')] },
    },
  ],
  stoppedOnTarget: {
    ...reinstalled,
    code: 'copy_exists',
    message: messagePattern(messages.stoppedCopy),
    hazards: { 'the target has a stopped copy': restoreAs(500) },
  },
  newerElsewhere: {
    ...reinstalled,
    prepare: addSpare,
    code: 'copy_is_newer',
    hazards: { 'an earlier copy has run on another cluster': [recoverTo(toSpare), onCopy('status/stop')] },
  },
  startsAtBoot: {
    ...reinstalled,
    stage: [reinstalled.stage, restoreAs(500)],
    attempt: planWith({ use_existing: false }),
    code: 'copy_starts_at_boot',
    hazards: { 'a stopped copy has Start at boot': operate(500, 'config', { onboot: 1 }) },
  },
});

const lostNode = { ...inPlace, source_node: 'sim-n02' };
const stoppedOriginal = {
  site: { guests: 2, storage: 'local-zfs', addressing: 'everyNode' },
  prepare: addSpare,
  stage: [saveGuests, operate(101, 'status/stop')],
  attempt: planGuest({ ...toSpare, only: [101] }, 101),
  code: 'original_active',
} as const;
const addToHa: Step = [
  (site) => site.operatorApi.write('POST', '/cluster/ha/resources', { sid: 'vm:101', state: 'started' }),
  wait(minuteMs),
];

describeRefusals<Record<Exclude<CopyState['state'], 'gone' | 'stopped'>, unknown>>(
  'recovering a guest whose original may run',
  {
    running: { ...stoppedOriginal, hazards: { 'it runs': operate(101, 'status/start') } },
    haStarts: {
      ...stoppedOriginal,
      hazards: {
        'HA will recover it from a lost node': [addToHa, powerOff(1), wait(30_000)],
        'it is in HA, whose resources cannot be read': [addToHa, crash(101), failRead('haResources')],
      },
    },
    isolated: {
      ...stoppedOriginal,
      hazards: { 'its node runs outside the cluster': [isolate(1), wait(minuteMs)] },
    },
    unknown: {
      ...stoppedOriginal,
      code: 'confirmation_required',
      hazards: {
        'its node is offline': [powerOff(1), wait(minuteMs)],
        'the token cannot see it': showOnly(100),
        'its cluster is unreachable': loseSite,
      },
    },
  },
);

/** The disk of VM 100 was on the NAS, and has been deleted there. */
const wipedNas = {
  ...reinstalled,
  site: { nodes: 1, guests: 1, spec: { storages: [local, localZfs, nfs, backupServer] } },
  stage: [
    reinstalled.stage,
    ({ actualState: { volumes } }: Site) => {
      const disks = volumes.listByGuest(100).filter(({ content }) => content === 'images');
      survivor = disks.find(({ volid }) => volid.includes('disk')) ?? assert.fail();
      for (const disk of disks) volumes.free(disk);
    },
  ],
  code: 'disks_survive',
};
const sharedLvm = { ...nfs, type: 'lvm', content: 'images,rootdir', configuration: { vgname: 'san' } };
const putSurvivor: Step = (site) => site.actualState.volumes.put(survivor);
const refresh: Step = [(site) => site.refresh(), wait(minuteMs)];

/** VM 101 has lost its node, and has a backup from after the last sync of its disabled job. */
const oldReplica = {
  site: { guests: 2, storage: 'local-zfs', replications: [{ guest: 101, target: 'sim-n03' }] },
  stage: [
    remember(101),
    (site: Site) => site.operatorApi.write('PUT', '/cluster/replication/101-0', { disable: 1 }),
    refresh,
    saveGuests,
    powerOff(1),
    wait(20 * minuteMs),
    backUp(),
  ],
  attempt: planGuest(lostNode, 101, true),
  code: 'disks_survive',
} as const;

describeRefusals<typeof survivorRules>('recovering a guest whose disks may have survived', {
  completeData: {
    ...oldReplica,
    message: messagePattern(messages.disksSurvive),
    hazards: {
      'its replica is newer than its backups': ({ actualState: { volumes } }) => {
        const [newest] = volumes
          .listByGuest(101)
          .filter(({ backup }) => backup)
          .sort((a, b) => b.ctime - a.ctime);
        volumes.free(newest ?? assert.fail());
      },
    },
  },
  replica: {
    ...oldReplica,
    message: messagePattern(messages.replicaMayBeNewer),
    hazards: {
      'its job may have synced after the backup': [
        (site) => Object.assign(site.actualState.replications[0] ?? {}, { isDisabled: false }),
        refresh,
      ],
    },
  },
  volumes: [
    { ...wipedNas, hazards: { 'the target has its disk': putSurvivor } },
    {
      ...wipedNas,
      site: { ...wipedNas.site, spec: { storages: [local, localZfs, sharedLvm, backupServer] } },
      hazards: {
        'LVM does not list its disk, which has a cache': ({ actualState }) =>
          actualState.volumes.put({ ...survivor, isUnlisted: true }),
      },
    },
    {
      ...wipedNas,
      attempt: planNewest({ new_vmid: 100 }),
      code: 'vmid_has_volumes',
      hazards: { 'the restored guest would adopt that disk': putSurvivor },
    },
  ],
  storageUnread: {
    ...wipedNas,
    message: messagePattern(messages.storageUnread),
    hazards: { 'the storage of its disk cannot be listed': failRead('storageContent', /storage\/nas/) },
  },
});

describeRefusals('recovering a guest for other reasons', {
  superseded: {
    ...reinstalled,
    prepare: [
      remember(100),
      backUp({ name: 'other', smbios1: 'uuid=00000000-0000-4000-8000-000000000001', net0: otherNic }, 500),
    ],
    attempt: planGuest({ ...inPlace, from_storage: 'pbs' }, 500),
    code: 'superseded',
    hazards: {
      'another guest of the plan has its IDs, and was backed up beside it': [
        deleteBackups(500),
        backUp({}, 500),
        backUp({}, 100),
      ],
    },
  },
  vmidInHa: {
    ...reinstalled,
    attempt: planWith({ new_vmid: 500 }),
    code: 'vmid_in_ha',
    hazards: {
      'HA would start whatever gets its new VMID': ({ actualState }) =>
        actualState.store.resources.set('vm:500', { sid: 'vm:500', state: 'started' }),
    },
  },
  vmidTaken: {
    ...reinstalled,
    attempt: planWith({ new_vmid: 500 }),
    code: 'vmid_taken',
    hazards: { 'another guest has its new VMID': restoreAs(500, { unique: 1, name: 'other' }) },
  },
});
