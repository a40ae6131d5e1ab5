import type { guestKinds } from '../../../../src/domain/alarms/kinds/guestKinds.ts';
import { sendDestroy } from '../../../../src/pve/pveClient.ts';
import { attachBackups, reinstall } from '../../../../src/simulator/world/disasters.ts';
import { moveGuest } from '../../../../src/simulator/world/model.ts';
import type { Volume } from '../../../../src/simulator/world/volumes.ts';
import { enableAllWrites, recover } from '../../recovery/recover.ts';
import type { ScenariosOf, Step } from '../scenario.ts';
import {
  crash,
  destroy,
  endTask,
  giveAddress,
  migrate,
  minuteMs,
  operate,
  powerOff,
  rename,
  renameAndMigrate,
  setGuest,
  skipTime,
  wait,
} from '../steps.ts';

const saveGuests: Step = (site) => site.request('GET', '/fleet/backups');

const aboutVm = {
  move: rename(101),
  worse: { 'the VM crashes': crash(101), 'its node fails': powerOff(1) },
  removal: destroy(101),
};

const onSpare = (vmid: number, action: string, params = {}): Step => [
  ({ spare }) => spare.operatorApi.write('POST', `/nodes/${spare.nodes[0]}/qemu/${vmid}/${action}`, params),
  wait(10_000),
];

const address = '10.0.0.7/24';

const image = 'nas:iso/debian-12.11.0-amd64-netinst.iso';
const deleteImage =
  (volid: string): Step =>
  ({ operatorApi, nodes }) =>
    operatorApi[sendDestroy](`/nodes/${nodes[0]}/storage/nas/content/${encodeURIComponent(volid)}`);

let deletedDisks: Volume[] = [];

const failSnapshot = endTask(101, 'qmsnapshot', 'out of space');
const failMigration = endTask(101, 'qmigrate', 'migration aborted');

/** The scenarios of guests. */
export const guestScenarios: ScenariosOf<typeof guestKinds> = {
  guestHalted: {
    ...aboutVm,
    harmless: operate(101, 'status/suspend'),
    fault: setGuest(101, { status: 'io-error' }),
    evidence: ['resources'],
    recovery: setGuest(101, { status: 'running' }),
  },
  guestStopped: {
    ...aboutVm,
    harmless: operate(104, 'status/shutdown'),
    fault: crash(101),
    evidence: ['resources', 'clusterTasks'],
    move: [rename(101), (site) => moveGuest(site.actualState, site.guest(101), 'sim-n03')],
    worse: { 'another guest crashes': crash(103), 'its node fails': powerOff(1) },
    recovery: operate(101, 'status/start'),
  },
  guestUnresponsive: {
    ...aboutVm,
    harmless: [setGuest(101, { isHung: true }), wait(minuteMs), setGuest(101, { isHung: false })],
    fault: setGuest(101, { isHung: true }),
    evidence: ['resources', 'guestStatus'],
    recovery: setGuest(101, { isHung: false }),
  },
  guestDuplicated: {
    prepare: (site) => site.addSpare(),
    harmless: [
      onSpare(100, 'config', { net0: 'virtio=BC:24:11:00:00:64,bridge=vmbr0,link_down=1' }),
      onSpare(100, 'status/start'),
    ],
    fault: onSpare(101, 'status/start'),
    evidence: ['resources', 'guestConfig'],
    move: renameAndMigrate(101),
    worse: {
      'the other cluster stops responding': ({ spare }) =>
        spare.command((world, nowMs) => world.setNodePower(spare.node(0).name, false, nowMs)),
      'its node fails': powerOff(1),
    },
    recovery: onSpare(101, 'status/stop'),
    removal: destroy(101),
  },
  addressConflict: {
    prepare: [
      giveAddress(101, address),
      giveAddress(102, address, ',tag=20'),
      giveAddress(104, address),
      crash(104),
    ],
    harmless: wait(minuteMs),
    fault: operate(104, 'status/start'),
    evidence: ['resources', 'guestConfig'],
    move: rename(101),
    worse: { 'its node fails': powerOff(1) },
    recovery: operate(104, 'status/stop'),
    removal: destroy(104),
  },
  guestsLost: {
    site: { nodes: 1, guests: 3, storage: 'local-zfs' },
    harmless: [saveGuests, destroy(101), destroy(102), wait(60_000)],
    fault: [saveGuests, (site) => reinstall(site.actualState)],
    evidence: ['resources'],
    move: 'A guest that is gone cannot be moved.',
    worse: { 'the host fails again': powerOff(0) },
    recovery: [enableAllWrites, (site) => recover(site, { source: 'sim', target: 'sim' })],
    removal: (site) => site.request('POST', '/fleet/clusters/sim/lost-guests/dismissals', {}),
  },
  originalReturned: {
    prepare: (site) => {
      site.addSpare({ nodes: 1, guests: 0 });
      site.guest(101).config.delete('onboot');
      attachBackups(site.spare.actualState, site.actualState, 'pbs');
    },
    harmless: wait(minuteMs),
    fault: [
      operate(101, 'status/stop'),
      enableAllWrites,
      (site) =>
        recover(site, {
          source: 'sim',
          target: 'spare',
          only: [101],
          guests: [{ vmid: 101, new_vmid: 201, start: true }],
        }),
      operate(101, 'status/start'),
    ],
    evidence: ['resources', 'guestConfig'],
    move: renameAndMigrate(101),
    worse: { 'its node fails': powerOff(1) },
    recovery: operate(101, 'status/stop'),
    removal: destroy(101),
  },
  guestRestarted: {
    ...aboutVm,
    site: { ha: 2 },
    harmless: [operate(101, 'status/reboot'), wait(2 * minuteMs)],
    fault: [wait(minuteMs), crash(101)],
    evidence: ['clusterTasks'],
    move: renameAndMigrate(101),
    recovery: skipTime(30 * minuteMs),
    restageAfterMs: 20 * minuteMs,
  },
  guestDiskMissing: {
    ...aboutVm,
    harmless: deleteImage(image),
    fault: [
      ({ actualState: { volumes } }) => {
        deletedDisks = volumes.listByGuest(101).filter(({ content }) => content === 'images');
        for (const volume of deletedDisks) volumes.free(volume);
      },
      (site) => site.refresh(),
    ],
    evidence: ['storageContent', 'guestConfig'],
    recovery: ({ actualState: { volumes } }) => {
      for (const volume of deletedDisks) volumes.put(volume);
    },
  },
  guestCannotStart: {
    ...aboutVm,
    prepare: (site) => site.guest(101).config.set('ide2', `${image},media=cdrom`),
    harmless: deleteImage('nas:iso/windows-server-2025.iso'),
    fault: deleteImage(image),
    evidence: ['storageContent', 'guestConfig'],
    recovery: operate(101, 'config', { ide2: 'none,media=cdrom' }),
    remedy: { edit: { disks: [{ key: 'ide2', iso: 'none' }] } },
  },
  guestPaused: {
    ...aboutVm,
    harmless: [operate(101, 'status/suspend'), operate(101, 'status/resume')],
    fault: operate(101, 'status/suspend'),
    evidence: ['resources'],
    recovery: operate(101, 'status/resume'),
  },
  guestDiskFull: {
    ...aboutVm,
    harmless: [setGuest(101, { filesystemRatio: 0.89 }), setGuest(103, { filesystemRatio: 0.89 })],
    fault: setGuest(101, { filesystemRatio: 0.92 }),
    evidence: ['agentFilesystems'],
    move: renameAndMigrate(101),
    worse: {
      'it fills up': setGuest(101, { filesystemRatio: 1 }),
      'the agent stops': setGuest(101, { isAgentStopped: true }),
      ...aboutVm.worse,
    },
    recovery: setGuest(101, { filesystemRatio: 0.5 }),
    remedy: {
      options: { disk: 'scsi0', size: '100' },
      after: setGuest(101, { filesystemRatio: 0.3 }),
    },
  },
  taskFailing: {
    ...aboutVm,
    harmless: [failSnapshot, failSnapshot, endTask(101, 'qmsnapshot'), failSnapshot],
    fault: [failSnapshot, failSnapshot, failSnapshot],
    evidence: ['clusterTasks', 'nodeTasks'],
    move: renameAndMigrate(101),
    recovery: endTask(101, 'qmsnapshot'),
  },
  migrationFailed: {
    ...aboutVm,
    harmless: [endTask(101, 'qmigrate', 'interrupted by signal'), migrate(100, 2)],
    fault: failMigration,
    evidence: ['clusterTasks', 'nodeTasks', 'taskLog'],
    worse: { 'it keeps failing': [failMigration, failMigration], 'its node fails': powerOff(1) },
    recovery: migrate(101, 2),
    remedy: { options: { target: 'sim-n03' } },
  },
  staleLock: {
    ...aboutVm,
    harmless: setGuest(104, { lock: 'suspended' }),
    fault: setGuest(101, { lock: 'snapshot' }),
    evidence: ['resources'],
    move: 'Proxmox refuses to rename or migrate a locked guest.',
    recovery: setGuest(101, { lock: null }),
  },
};
