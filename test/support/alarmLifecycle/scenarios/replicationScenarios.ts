import assert from 'node:assert/strict';
import type { replicationKinds } from '../../../../src/domain/alarms/kinds/replicationKinds.ts';
import { moveGuest } from '../../../../src/simulator/world/model.ts';
import type { SimReplicationJob } from '../../../../src/simulator/world/replicas.ts';
import { attemptSync } from '../../../../src/simulator/world/replication.ts';
import { perform, type ScenariosOf, type Step } from '../scenario.ts';
import type { Site } from '../site.ts';
import {
  command,
  dayMs,
  destroy,
  editRows,
  hourMs,
  migrate,
  minuteMs,
  powerOff,
  powerOn,
  removeFromHa,
  rename,
  skipSettleTime,
  skipTime,
  wait,
} from '../steps.ts';

const setJob =
  (fields: Partial<SimReplicationJob>): Step =>
  (site) =>
    Object.assign(site.actualState.replications[0] ?? assert.fail('no job'), fields);

/** Runs a sync now. It fails if there is an error. */
const sync =
  (error?: string): Step =>
  ({ actualState, clock, responseEdits }) => {
    responseEdits.clear();
    for (const job of actualState.replications) {
      job.isStalled = false;
      if (error === undefined) delete job.fault;
      else job.fault = error;
      attemptSync(actualState, job, clock.now());
    }
  };

/** Stops the scheduler, as of some time ago. */
const lastSynced =
  (ageMs: number): Step =>
  (site) => {
    const lastSync = Math.floor((site.clock.now() - ageMs) / 1000);
    return perform(site, setJob({ isStalled: true, lastSync, lastTry: lastSync }));
  };

const reportJob = (fields: object): Step => [
  editRows('replicationJobs', () => fields),
  editRows('replicationStates', () => fields),
];
const keepRunning = editRows('replicationStates', () => ({ pid: 4711 }));

const removeJobs: Step = ({ actualState }) => actualState.replications.splice(0);
const addJob: Step = [
  ({ actualState }) =>
    actualState.replications.push({ guest: 101, target: 'sim-n03', lastSync: 0, failCount: 0 }),
  sync(),
];
const failOver: Step = [
  powerOff(1),
  wait(4 * minuteMs),
  setJob({ isDisabled: true }),
  powerOn(1),
  wait(3 * minuteMs),
];
const aboutFailover = {
  site: {
    storage: 'local-zfs',
    nodes: 2,
    guests: 2,
    ha: 2,
    replications: [{ guest: 101, target: 'sim-n01' }],
  },
  prepare: command((world, nowMs) => world.setQdevice('connected', nowMs)),
  harmless: [migrate(101, 0), migrate(101, 1)],
  evidence: ['replicationJobs', 'replicationStates'],
  move: rename(101),
  worse: { 'the old node fails again': powerOff(1) },
  removal: [removeJobs, destroy(101)],
} as const;
const overwrite: Step = [setJob({ isDisabled: false }), sync()];

const nodeFailure = { 'the target fails': powerOff(2) };
const aboutJob = {
  site: { storage: 'local-zfs', replications: [{ guest: 101, target: 'sim-n03' }] },
  evidence: ['replicationStates', 'replicationJobs'],
  move: [rename(101), (site: Site) => moveGuest(site.actualState, site.guest(101), 'sim-n01')],
  worse: { 'the next sync fails': sync('out of space'), ...nodeFailure },
  recovery: sync(),
  removal: [removeFromHa(101), removeJobs],
} as const;

/** The scenarios of storage replication. */
export const replicationScenarios: ScenariosOf<typeof replicationKinds> = {
  replicationFailed: {
    ...aboutJob,
    harmless: [sync('timeout'), sync()],
    fault: sync('out of space'),
    remedy: { before: ({ actualState }) => delete actualState.replications[0]?.fault },
    worse: { 'the source fails': powerOff(1) },
  },
  replicationStalled: {
    ...aboutJob,
    harmless: [lastSynced(45 * minuteMs), keepRunning],
    fault: [lastSynced(2 * hourMs), keepRunning],
  },
  replicationStale: { ...aboutJob, harmless: lastSynced(15 * minuteMs), fault: lastSynced(dayMs) },
  replicationUnknown: {
    ...aboutJob,
    harmless: reportJob({ schedule: 'sat 02:00', next_sync: 0 }),
    fault: reportJob({ schedule: '2020-01-01', next_sync: 0 }),
    remedy: {
      options: { schedule: '*/5' },
      before: ({ responseEdits }) => responseEdits.clear(),
    },
  },
  replicationDisabled: {
    ...aboutJob,
    site: { ...aboutJob.site, ha: 2 },
    harmless: setJob({ isDisabled: false }),
    fault: [setJob({ isDisabled: true }), skipSettleTime],
    recovery: [setJob({ isDisabled: false }), sync()],
    evidence: ['replicationJobs'],
    move: rename(101),
    worse: nodeFailure,
  },
  replicationRemoved: {
    site: { ...aboutJob.site, ha: 2 },
    harmless: [
      removeJobs,
      (site) => site.refresh(),
      wait(10_000),
      addJob,
      (site) => site.refresh(),
      wait(10_000),
    ],
    fault: removeJobs,
    evidence: ['replicationJobs'],
    move: rename(101),
    worse: nodeFailure,
    recovery: addJob,
    remedy: {
      // Proxmox deletes the replica with its job.
      before: ({ actualState: { volumes } }) => {
        for (const volume of volumes.listByGuest(101)) if (volume.node === 'sim-n03') volumes.free(volume);
      },
      options: { target: 'sim-n03' },
    },
    removal: removeFromHa(101),
  },
  replicaFailover: {
    ...aboutFailover,
    fault: failOver,
    recovery: overwrite,
    remedy: { fault: [powerOff(1), wait(4 * minuteMs)], after: [powerOn(1), wait(3 * minuteMs), overwrite] },
  },
  failoverDataLost: { ...aboutFailover, fault: [failOver, overwrite], recovery: skipTime(dayMs) },
  replicationIncomplete: {
    ...aboutJob,
    site: { ...aboutJob.site, ha: 2 },
    move: rename(101),
    harmless: [setJob({ lastSync: 0 }), sync()],
    fault: [setJob({ isStalled: true, lastSync: 0 }), skipSettleTime],
  },
};
