import assert from 'node:assert/strict';
import type { replicationKinds } from '../../../../src/domain/alarms/kinds/replicationKinds.ts';
import { moveGuest, type SimReplicationJob } from '../../../../src/simulator/world/model.ts';
import { attemptSync } from '../../../../src/simulator/world/replication.ts';
import { perform, type ScenariosOf, type Step } from '../scenario.ts';
import type { Site } from '../site.ts';
import { dayMs, editRows, hourMs, minuteMs, powerOff, rename, setCluster, skipSettleTime } from '../steps.ts';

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

const nodeFailure = { 'the target fails': powerOff(2) };
const aboutJob = {
  site: { storage: 'local-zfs', replications: [{ guest: 101, target: 'sim-n03' }] },
  evidence: ['replicationStates', 'replicationJobs'],
  move: [rename(101), (site: Site) => moveGuest(site.actualState, site.guest(101), 'sim-n01')],
  worse: { 'the next sync fails': sync('out of space'), ...nodeFailure },
  recovery: sync(),
  removal: setCluster({ replications: [] }),
} as const;

/** The scenarios of storage replication. */
export const replicationScenarios: ScenariosOf<typeof replicationKinds> = {
  replicationFailed: {
    ...aboutJob,
    harmless: [sync('timeout'), sync()],
    fault: sync('out of space'),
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
  },
  replicationDisabled: {
    ...aboutJob,
    site: { ...aboutJob.site, ha: 2 },
    harmless: reportJob({ disable: 0 }),
    fault: [reportJob({ disable: 1 }), skipSettleTime],
    evidence: ['replicationJobs'],
    move: rename(101),
    worse: nodeFailure,
  },
  replicationIncomplete: {
    ...aboutJob,
    site: { ...aboutJob.site, ha: 2 },
    move: rename(101),
    harmless: [setJob({ lastSync: 0 }), sync()],
    fault: [setJob({ isStalled: true, lastSync: 0 }), skipSettleTime],
  },
};
