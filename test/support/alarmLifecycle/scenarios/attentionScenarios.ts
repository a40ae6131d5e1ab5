import assert from 'node:assert/strict';
import { copyMark } from '../../../../src/aggregator/collect/testCopies/copyMark.ts';
import { testCopyTag } from '../../../../src/contract/model/guests/testCopy.ts';
import { newestTestedRelease } from '../../../../src/contract/proxmoxVersions.ts';
import type { AdvisoryKind } from '../../../../src/domain/alarms/advisories/advisory.ts';
import { oldSnapshotDays } from '../../../../src/domain/snapshots/removalDate.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { reinstall } from '../../../../src/simulator/world/disasters.ts';
import { installUpdates, publishUpdates } from '../../../../src/simulator/world/packages.ts';
import { createSnapshot } from '../../../../src/simulator/world/snapshots.ts';
import { putDisk } from '../../putGuest.ts';
import { enableAllWrites, recover } from '../../recovery/recover.ts';
import { addBackupServers, onOffsite } from '../backupServerSteps.ts';
import { alarmProbe, attentionProbe } from '../probes.ts';
import { reasons } from '../reasons.ts';
import { addDailyBackups } from '../retention.ts';
import type { Scenario, Step } from '../scenario.ts';
import {
  configure,
  dayMs,
  deleteBackups,
  destroy,
  fill,
  minuteMs,
  nodeOf,
  operate,
  powerOff,
  reboot,
  rename,
  renameAndMigrate,
  retireNode,
  runBackups,
  setBackupJob,
  setDiskBackup,
  setReachable,
  skipTime,
  stopMonitoring,
  wait,
} from '../steps.ts';
import { haScenarios } from './haScenarios.ts';

const locateBackups = (on: string): Step => configure({ locations: [{ storage: 'pbs', on }] });

const snapshot =
  (name: string, ageDays: number, description = ''): Step =>
  (site) =>
    createSnapshot(site.guest(101), name, {
      takenAtSeconds: Math.floor((site.clock.now() - ageDays * dayMs) / 1000),
      description,
      includesMemory: false,
    });
const deleteSnapshots: Step = (site) => {
  site.guest(101).snapshots.clear();
  site.guest(101).config.delete('parent');
};

/** Installs updates on the third node. The aggregator lists packages at most every ten minutes. */
const update = (withKernel: boolean): Step => [
  (site) => publishUpdates(site.node(2).packages, { withKernel }),
  (site) => installUpdates(site.node(2).packages),
  skipTime(10 * minuteMs),
];

/** The aggregator reads the version every few minutes. */
const installManager = (version: string): Step => [
  (site) => {
    for (const { packages } of site.actualState.nodes.values())
      Object.assign(packages.byName.get('pve-manager') ?? {}, { installed: version, candidate: version });
  },
  wait(6 * minuteMs),
];

const setSyncManual = (isManual: boolean): Step =>
  onOffsite((_server, job) => Object.assign(job, { isManual }));

const attachDiskOf = (owner: number, key: string): Step => [
  (site) => void putDisk(site.actualState, owner, 'nas'),
  operate(101, 'config', { [key]: `nas:${owner}/vm-${owner}-disk-0.raw` }),
];

const item = { probe: attentionProbe, silent: reasons.attention, site: { release: '8.4' } } as const;
const aboutVm = {
  ...item,
  move: renameAndMigrate(101),
  worse: { 'its node fails': powerOff(1) },
  removal: destroy(101),
};
const aboutBackups = {
  ...aboutVm,
  worse: { 'the storage goes offline': setReachable('pbs', false), ...aboutVm.worse },
};

/** A second job is offered only with a storage that holds neither the system nor the guests. */
const archive = {
  ...nfs,
  storage: 'archive',
  content: 'backup',
  configuration: { server: '192.0.2.90', export: '/archive', path: '/mnt/pve/archive' },
};
const withSecondJob = {
  site: { ...item.site, spec: { storages: [local, nfs, backupServer, archive] } },
  remedy: { options: { storage: 'local', schedule: '04:00' } },
};

/** The scenarios of advisories. They use version 8, whose usage histories are twenty times shorter. */
export const attentionScenarios: Readonly<Record<Exclude<AdvisoryKind, 'storageFilling'>, Scenario>> = {
  emptyHost: {
    ...item,
    site: { ...item.site, nodes: 1, guests: 2, ha: 0, storage: 'local-zfs' },
    prepare: destroy(101),
    harmless: wait(minuteMs),
    fault: [
      destroy(100),
      wait(minuteMs),
      async (site) =>
        assert.doesNotMatch(JSON.stringify(await site.request('GET', '/fleet/attention')), /emptyHost/),
      // Without the tasks, the host looks like one that was reinstalled before it was monitored.
      ({ actualState: { volumes, tasks } }) => {
        tasks.clear();
        for (const disk of volumes.listByStorage('sim-n01', 'local-zfs')) volumes.free(disk);
      },
      skipTime(5 * minuteMs),
    ],
    evidence: ['storageContent'],
    move: 'A guest that is gone cannot be moved.',
    worse: { 'the storage goes offline': setReachable('pbs', false), 'the host fails': powerOff(0) },
    recovery: [
      enableAllWrites,
      (site) => recover(site, { source: 'sim', target: 'sim', from_backups: true }),
    ],
    removal: [deleteBackups(100), deleteBackups(101), skipTime(5 * minuteMs)],
    remedy: {},
  },
  jobKeepsAll: {
    ...aboutVm,
    prepare: [
      setBackupJob({ storage: 'nas', retention: 'keep-last=3' }),
      addDailyBackups(100, 1, { sizeBytes: 200 * 1024 ** 3 }),
      fill('nas', 0.7),
    ],
    harmless: setBackupJob({ retention: 'keep-last=4' }),
    fault: setBackupJob({ retention: 'keep-all=1' }),
    evidence: ['backupJobs'],
    worse: { 'the storage fills up': fill('nas', 1), 'the storage goes offline': setReachable('nas', false) },
    recovery: setBackupJob({ retention: 'keep-last=3' }),
    removal: ({ actualState }) => actualState.backupJobs.splice(0),
    remedy: {},
  },
  noBackup: {
    ...aboutBackups,
    harmless: setBackupJob({ excludedVmids: [101] }),
    fault: [setBackupJob({ excludedVmids: [101] }), deleteBackups(101)],
    evidence: ['storageContent'],
    recovery: [setBackupJob({ excludedVmids: [] }), runBackups()],
    remedy: { options: { storage: 'pbs' } },
  },
  backupsAtRisk: {
    ...aboutBackups,
    probe: alarmProbe,
    prepare: [setBackupJob({ excludedVmids: [101] }), deleteBackups(101)],
    harmless: runBackups(),
    fault: (site) =>
      site.operatorApi.write('POST', `/nodes/${nodeOf(site, 101)}/vzdump`, { vmid: 101, storage: 'pbs' }),
    evidence: ['backupJobs'],
    recovery: setBackupJob({ excludedVmids: [] }),
  },
  backupOnSameHardware: {
    ...aboutBackups,
    harmless: locateBackups('other-machine'),
    fault: locateBackups('storage:nas'),
    evidence: ['storages'],
    recovery: locateBackups('other-machine'),
    removal: stopMonitoring,
    ...withSecondJob,
  },
  backupLocationUnknown: {
    ...aboutBackups,
    prepare: (site) => site.guest(100).config.delete('agent'),
    harmless: rename(100),
    fault: operate(100, 'config', { name: 'pbs' }),
    evidence: ['storages'],
    recovery: locateBackups('other-machine'),
    removal: destroy(100),
    ...withSecondJob,
  },
  stoppedCopies: {
    ...aboutBackups,
    prepare: addBackupServers,
    harmless: [setSyncManual(true), runBackups()],
    fault: [
      runBackups(),
      onOffsite((server) => server.jobs.splice(0)),
      wait(3 * minuteMs),
      skipTime(15 * dayMs),
    ],
    remedy: {
      fault: [
        runBackups(),
        ({ actualState }) => {
          actualState.backupJobs = actualState.backupJobs.flatMap((job) => [
            { ...job, id: 'new', storage: 'local' },
            { ...job, isDisabled: true },
          ]);
        },
        skipTime(15 * dayMs),
      ],
    },
    evidence: ['pbs.groups'],
    recovery: ({ backupServers: [remote, offsite] }) => {
      assert.ok(remote && offsite);
      offsite.run(
        offsite.addJob({ type: 'sync', id: 'pull', store: 'copies', sync: { remote, remoteStore: 'main' } }),
      );
    },
    removal: ({ backupServers }) => backupServers[1]?.datastore('copies').groups.clear(),
  },
  failureTolerance: { ...item, ...haScenarios.noFailureTolerance },
  rebootPending: {
    ...item,
    harmless: update(false),
    fault: update(true),
    evidence: ['packages', 'nodeStatus'],
    move: reasons.nodeName,
    worse: { 'another kernel is installed': update(true) },
    recovery: reboot(2),
    removal: retireNode,
  },
  untestedVersion: {
    ...item,
    probe: alarmProbe,
    harmless: installManager(`${newestTestedRelease}.99`),
    fault: installManager('99.0.1'),
    evidence: ['version'],
    move: reasons.wholeCluster,
    worse: { 'another release is installed': installManager('99.1.0') },
    recovery: installManager(`${newestTestedRelease}.0`),
    removal: stopMonitoring,
  },
  unsavedDisks: {
    ...aboutBackups,
    harmless: [operate(101, 'config', { scsi2: 'nas:1' }), runBackups()],
    fault: operate(101, 'config', { scsi1: 'nas:1' }),
    evidence: ['savedConfig', 'guestConfig'],
    recovery: runBackups(),
    remedy: { options: { storage: 'pbs' } },
  },
  excludedDisks: {
    ...aboutBackups,
    harmless: operate(101, 'config', { scsi2: 'nas:1' }),
    fault: operate(101, 'config', { scsi1: 'nas:1,backup=0' }),
    evidence: ['guestConfig'],
    recovery: setDiskBackup(101, 'scsi1', true),
    remedy: { edit: { disks: [{ key: 'scsi1', backup: true }] } },
  },
  survivingDisks: {
    ...item,
    site: {
      ...item.site,
      nodes: 1,
      guests: 1,
      ha: 0,
      storage: 'local-zfs',
      spec: { storages: [local, localZfs, nfs, backupServer] },
    },
    harmless: (site) => void putDisk(site.actualState, 150, 'nas'),
    fault: async (site) => {
      await enableAllWrites(site);
      await site.request('GET', '/fleet/backups');
      await site.run(2 * minuteMs);
      reinstall(site.actualState);
      await site.run(2 * minuteMs);
      putDisk(site.actualState, 100, 'nas');
      await recover(site, { source: 'sim', target: 'sim', guests: [{ vmid: 100, new_vmid: 101 }] });
      await site.run(3 * minuteMs);
    },
    evidence: ['storageContent'],
    move: rename(101),
    worse: { 'the storage goes offline': setReachable('nas', false), 'the host fails': powerOff(0) },
    recovery: operate(101, 'config', { scsi1: 'nas:100/vm-100-disk-0.raw' }),
    removal: destroy(101),
  },
  misnamedDisks: {
    ...aboutVm,
    site: { ...aboutVm.site, spec: { storages: [local, localZfs, nfs, backupServer] } },
    harmless: attachDiskOf(9999, 'scsi2'),
    fault: attachDiskOf(150, 'scsi1'),
    evidence: ['guestConfig'],
    recovery: operate(101, 'config', { delete: 'scsi1' }),
    remedy: { options: { disk: 'scsi1', storage: 'local-zfs', keep_original: true } },
  },
  testCopies: {
    ...aboutVm,
    harmless: [operate(104, 'config', { tags: testCopyTag }), wait(30_000)],
    fault: [
      operate(101, 'status/stop'),
      operate(101, 'config', {
        tags: testCopyTag,
        description: copyMark('a'.repeat(24), 101),
        onboot: 0,
        delete: 'net0',
      }),
    ],
    evidence: ['resources', 'guestConfig'],
    recovery: operate(101, 'config', { delete: 'tags' }),
  },
  expiredSnapshots: {
    ...aboutVm,
    harmless: snapshot('today', 2, 'Remove after 2026-01-01'),
    fault: snapshot('yesterday', 2, 'Remove after 2025-12-31'),
    evidence: ['snapshots'],
    recovery: deleteSnapshots,
  },
  oldSnapshots: {
    ...aboutVm,
    harmless: snapshot('recent', oldSnapshotDays - 1),
    fault: snapshot('old', oldSnapshotDays + 1),
    evidence: ['snapshots'],
    recovery: deleteSnapshots,
    remedy: { options: { name: 'old' } },
  },
};
