import assert from 'node:assert/strict';
import type { backupKinds } from '../../../../src/domain/alarms/kinds/backupKinds.ts';
import { type RunFaults, runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import type { Task } from '../../../../src/simulator/world/tasks.ts';
import { guestLives } from '../guestLives.ts';
import type { ScenariosOf, Step } from '../scenario.ts';
import type { Site } from '../site.ts';
import {
  configure,
  dayMs,
  deleteBackups,
  destroy,
  hourMs,
  minuteMs,
  operate,
  powerOff,
  renameAndMigrate,
  runBackups,
  setBackupJob,
  setCluster,
  setDiskBackup,
  setGuest,
  setReachable,
  skipTime,
  stopMonitoring,
  wait,
} from '../steps.ts';

const failBackup = runBackups({ errors: new Map([[101, 'broken pipe']]) });
const exclude = (...excludedVmids: number[]): Step => setBackupJob({ excludedVmids });

/** Gives the VMID of a guest with two backups to a new guest. */
const reuseVmid =
  (vmid: number, fate: 'lose' | 'destroy'): Step =>
  async (site) => {
    const admin = guestLives(site);
    if (site.actualState.guests.has(vmid)) await admin.destroy(vmid);
    await admin.create('qemu', vmid, 'wiki');
    await admin.backUp(vmid);
    await admin.backUp(vmid);
    await admin[fate](vmid);
    await admin.create('qemu', vmid, 'test');
  };

const pruneBackups =
  (vmid: number): Step =>
  (site) =>
    guestLives(site).backUp(vmid, { remove: 1, 'prune-backups': 'keep-last=1' });

/** Runs the job on the second node only. */
const runOnNode =
  (faults: RunFaults, ageMs = 0): Step =>
  ({ actualState, clock }) =>
    runBackupJob(actualState, 'sim-n02', { startMs: clock.now() - ageMs, endMs: clock.now() }, faults);

/** Sets the verification result of all backups of VM 101. */
const verify =
  (result: 'ok' | 'failed'): Step =>
  (site) => {
    for (const { backup } of site.actualState.volumes.listByGuest(101))
      if (backup) backup.verification = result;
  };

/** Ends the backup task that hangs, and releases its guest. */
const endHangingTask =
  (status: string): Step =>
  (site) => {
    const { tasks } = site.actualState;
    tasks.finish(hangingTasks.get(site) ?? assert.fail('no task hangs'), site.clock.now(), status);
    site.guest(101).lock = null;
  };
const hangingTasks = new WeakMap<Site, Task | null>();
const hang: Step = (site) => {
  const nowMs = site.clock.now();
  if (!hangingTasks.has(site))
    hangingTasks.set(
      site,
      runBackupJob(site.actualState, 'sim-n02', { startMs: nowMs, endMs: nowMs }, { hangs: true }),
    );
};

const skipNextRun: Step = (site) => {
  for (const job of site.actualState.backupJobs) job.nextRunMs += dayMs;
};

const aboutVm = { move: renameAndMigrate(101), recovery: runBackups(), removal: destroy(101) };
const outages = { 'the storage goes offline': setReachable('pbs', false), 'its node fails': powerOff(1) };
const lossOfBackups = { 'its backups are deleted': deleteBackups(101) };

/** The scenarios of backups. The job last ran nine hours before the start. */
export const backupScenarios: ScenariosOf<typeof backupKinds> = {
  backupFailed: {
    ...aboutVm,
    harmless: runOnNode({ warning: 'the guest agent is not running' }),
    fault: failBackup,
    evidence: ['nodeTasks', 'taskLog'],
    worse: { 'the next run aborts': runBackups({ abort: 'could not activate storage' }), ...outages },
  },
  backupStalled: {
    prepare: skipNextRun,
    harmless: [hang, skipTime(hourMs)],
    fault: [hang, skipTime(13 * hourMs)],
    evidence: ['nodeTasks', 'clusterTasks'],
    move: 'The task locks its guest, and cannot leave its node.',
    worse: outages,
    recovery: [endHangingTask('OK'), runBackups()],
    removal: [endHangingTask('interrupted by signal'), setCluster({ backupJobs: [] })],
  },
  backupMissed: {
    ...aboutVm,
    prepare: skipNextRun,
    harmless: skipTime(15 * hourMs),
    fault: skipTime(17 * hourMs),
    evidence: ['backupJobs', 'nodeTasks'],
    worse: { 'the next run fails': failBackup, ...outages },
    removal: setCluster({ backupJobs: [] }),
  },
  backupsExposed: {
    harmless: reuseVmid(301, 'destroy'),
    fault: reuseVmid(300, 'lose'),
    evidence: ['storageContent', 'backupJobs'],
    move: (site) => guestLives(site).rename(300, 'renamed'),
    worse: outages,
    recovery: (site) => {
      for (const { backup } of site.actualState.volumes.listByGuest(300))
        if (backup) backup.isProtected = true;
    },
    removal: (site) => guestLives(site).destroy(300),
  },
  backupsPruned: {
    harmless: [reuseVmid(301, 'destroy'), (site) => site.refresh(), wait(7 * minuteMs), pruneBackups(301)],
    fault: [reuseVmid(300, 'lose'), (site) => site.refresh(), wait(7 * minuteMs), pruneBackups(300)],
    evidence: ['storageContent', 'backupJobs'],
    move: (site) => guestLives(site).rename(300, 'renamed'),
    worse: outages,
    recovery: skipTime(dayMs),
    removal: 'It reports an event, and ends only with time.',
    restageAfterMs: 12 * hourMs,
  },
  backupMissing: {
    ...aboutVm,
    harmless: [runBackups(), deleteBackups(101, 1)],
    fault: deleteBackups(101),
    evidence: ['storageContent', 'backupJobs'],
    worse: { 'the next run fails': failBackup, ...outages },
  },
  backupTooOld: {
    ...aboutVm,
    harmless: configure({ thresholds: { backupAgeHours: 10 } }),
    fault: configure({ thresholds: { backupAgeHours: 8 } }),
    evidence: ['nodeTasks', 'backupJobs'],
    worse: { 'the next run fails': failBackup, ...lossOfBackups, ...outages },
    removal: configure({ thresholds: {} }),
    remedy: { options: { storage: 'pbs' } },
  },
  backupJobLost: {
    ...aboutVm,
    prepare: exclude(100),
    harmless: [destroy(104), exclude(100, 104)],
    fault: exclude(100, 101),
    evidence: ['backupJobs'],
    worse: { 'the job is deleted': setCluster({ backupJobs: [] }), ...outages },
    recovery: exclude(100),
  },
  backupWarning: {
    ...aboutVm,
    harmless: runBackups(),
    fault: runOnNode({ warning: 'the guest agent is not running' }),
    evidence: ['nodeTasks'],
    worse: { 'the next run fails': failBackup, ...outages },
    removal: stopMonitoring,
  },
  noBackupJob: {
    ...aboutVm,
    harmless: [operate(104, 'status/stop'), setGuest(104, { template: true }), wait(20_000), exclude(104)],
    fault: exclude(101),
    evidence: ['backupJobs'],
    worse: { 'the job is deleted': setCluster({ backupJobs: [] }), ...outages },
    recovery: exclude(),
  },
  backupCorrupt: {
    ...aboutVm,
    harmless: [verify('failed'), runBackups()],
    fault: verify('failed'),
    evidence: ['storageContent'],
    worse: { ...lossOfBackups, ...outages },
    remedy: { options: { storage: 'pbs' } },
  },
  backupUnusable: {
    ...aboutVm,
    harmless: [operate(101, 'config', { scsi1: 'nas:1,backup=0' }), runBackups()],
    fault: [setDiskBackup(101, 'scsi0', false), runBackups()],
    evidence: ['storageContent', 'savedConfig'],
    worse: { 'the backup fails verification': verify('failed'), ...lossOfBackups, ...outages },
    recovery: [setDiskBackup(101, 'scsi0', true), runBackups()],
    remedy: { before: setDiskBackup(101, 'scsi0', true), options: { storage: 'pbs' } },
  },
};
