import type { backupServerKinds } from '../../../../src/domain/alarms/kinds/serverKinds.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { pbsApi } from '../../../../src/pbs/pbsApi.ts';
import type { SimDatastore } from '../../../../src/simulator/backupServer/simBackupServer.ts';
import { addBackupServers, onMain, onOffsite, pullWithout, setMain } from '../backupServerSteps.ts';
import { reasons } from '../reasons.ts';
import type { ScenariosOf, Step } from '../scenario.ts';
import {
  clearEdits,
  configure,
  deleteBackups,
  fill,
  hourMs,
  minuteMs,
  runBackups,
  setReachable,
  wait,
} from '../steps.ts';

const setDatastore = (fields: Partial<SimDatastore>): Step =>
  onMain((server) => Object.assign(server.datastore('main'), fields));

const rejectToken: Step = (site) => {
  for (const name of Object.keys(pbsApi) as (keyof typeof pbsApi)[])
    site.responseEdits.set(`pbs.${name}`, () => {
      throw new HttpFailure('unauthorized', 'pbs', 'authentication failed', { httpStatus: 401 });
    });
};
const expireTokenIn = (days: number): Step =>
  onMain((server) => {
    server.tokenExpiresAt = server.now + days * 86_400;
  });
const monitorOnlyMain: Step = ({ config }) => config.backupServers?.splice(1);

const damageBackup: Step = (site) => {
  for (const { backup } of site.actualState.volumes.listByGuest(101)) if (backup) backup.damage = 'data';
};
const verifyAll = onMain((server) => server.verifyAll('main'));
const runJob = onMain((server, job) => server.run(job));
const failJob = onMain((server, job) => server.run(job, { error: 'permission denied' }));
const lastRan = (ageMs: number): Step =>
  onMain((server, job) => server.run(job, { at: server.now - ageMs / 1000 }));
const deleteJob = onMain((server) => server.jobs.splice(0));

const serverFailure = { 'the server fails': setMain({ fault: 'down' }) };
const outages = {
  'the datastore goes offline': setDatastore({ maintenance: 'offline' }),
  'the token loses its role': setMain({ role: 'none' }),
  ...serverFailure,
};
const aboutServer = {
  site: { nodes: 1, guests: 2 },
  prepare: [addBackupServers, monitorOnlyMain],
  move: setMain({ node: 'renamed' }),
  worse: outages,
  removal: configure({ backupServers: [] }),
};

/** The scenarios of backup servers. */
export const backupServerScenarios: ScenariosOf<typeof backupServerKinds> = {
  backupServerUnreachable: {
    ...aboutServer,
    harmless: [setMain({ fault: 'down' }), wait(5_000), setMain({ fault: 'none' })],
    fault: setMain({ fault: 'down' }),
    evidence: reasons.noResponse,
    worse: {
      'the cluster loses it too': setReachable('pbs', false),
      'it rejects the token': [rejectToken, setMain({ fault: 'none' })],
    },
    recovery: setMain({ fault: 'none' }),
  },
  backupServerTokenRejected: {
    ...aboutServer,
    harmless: setMain({ role: 'auditOnly' }),
    fault: rejectToken,
    evidence: reasons.noResponse,
    worse: serverFailure,
    recovery: clearEdits,
  },
  backupServerTokenExpiry: {
    ...aboutServer,
    harmless: expireTokenIn(15),
    fault: expireTokenIn(13),
    evidence: ['pbs.users'],
    worse: { 'it rejects the token': rejectToken, ...serverFailure },
    recovery: expireTokenIn(365),
  },
  backupServerNotChecked: {
    ...aboutServer,
    harmless: setDatastore({ maintenance: 'read-only' }),
    fault: setMain({ role: 'none' }),
    evidence: ['pbs.permissions'],
    worse: serverFailure,
    recovery: setMain({ role: 'monitor' }),
  },
  datastoreFull: {
    ...aboutServer,
    harmless: fill('pbs', 0.8),
    fault: fill('pbs', 0.92),
    evidence: ['pbs.usage'],
    worse: { 'it fills up': fill('pbs', 1), ...outages },
    recovery: fill('pbs', 0.5),
  },
  datastoreUnavailable: {
    ...aboutServer,
    harmless: setDatastore({ mountStatus: 'notmounted' }),
    fault: setDatastore({ mountStatus: 'nonremovable', maintenance: 'read-only' }),
    evidence: ['pbs.datastores'],
    recovery: setDatastore({ maintenance: undefined }),
  },
  datastoreDamaged: {
    ...aboutServer,
    harmless: verifyAll,
    fault: [damageBackup, verifyAll],
    evidence: ['pbs.groups'],
    recovery: [runBackups(), deleteBackups(101, 1)],
  },
  backupServerJobFailed: {
    ...aboutServer,
    harmless: [failJob, runJob],
    fault: failJob,
    evidence: ['pbs.pruneJobs'],
    worse: { 'the next run hangs': onMain((server, job) => server.hang(job)), ...outages },
    recovery: runJob,
    removal: deleteJob,
  },
  backupServerJobOverdue: {
    ...aboutServer,
    harmless: lastRan(24.5 * hourMs),
    fault: lastRan(26 * hourMs),
    evidence: ['pbs.pruneJobs'],
    worse: { 'the next run fails': failJob, ...outages },
    recovery: runJob,
    removal: deleteJob,
  },
  backupCopyBehind: {
    ...aboutServer,
    prepare: addBackupServers,
    harmless: runBackups(),
    fault: [runBackups(), wait(3 * minuteMs), pullWithout('vm/101')],
    evidence: ['pbs.syncJobs', 'pbs.groups'],
    worse: {
      'the next sync fails': onOffsite((server, job) => server.run(job, { error: 'connection reset' })),
      ...outages,
    },
    recovery: pullWithout(),
  },
};
