import assert from 'node:assert/strict';
import type { monitoringKinds } from '../../../../src/domain/alarms/kinds/monitoringKinds.ts';
import type { Fault } from '../../../../src/simulator/faults/fault.ts';
import { clientProbe } from '../probes.ts';
import { reasons } from '../reasons.ts';
import type { Scenario, ScenariosOf, Step } from '../scenario.ts';
import {
  clearEdits,
  configureCluster,
  dayMs,
  destroy,
  isolate,
  minuteMs,
  operate,
  powerOff,
  powerOn,
  renameAndMigrate,
  restartAggregator,
  restoreApi,
  retireNode,
  setApiFault,
  stopMonitoring,
  wait,
} from '../steps.ts';
import { backupServerScenarios } from './backupServerScenarios.ts';

const disconnect = setApiFault({ kind: 'down' });
const grant =
  (...privileges: string[]): Step =>
  (site) =>
    site.setPermissions([{ path: '/', privileges }]);

const aboutCluster = {
  move: reasons.wholeCluster,
  worse: { 'the cluster stops responding': disconnect },
  removal: stopMonitoring,
};

/** Returns the scenario of requests that fail. A failure of a single poll is harmless. */
function failingRequests(fault: Fault): Scenario {
  return {
    ...aboutCluster,
    harmless: [setApiFault(fault), (site) => site.refresh(), restoreApi],
    fault: setApiFault(fault),
    evidence: reasons.noResponse,
    recovery: restoreApi,
  };
}

const expireToken =
  (days: number): Step =>
  ({ actualState, clock }) => {
    actualState.tokenExpirySeconds = Math.floor((clock.now() + days * dayMs) / 1000);
  };

/** Plants a bug in the evaluation, also in later processes. */
const breakRule: Step = (site) => {
  site.onDidStart = () => {
    site.aggregator.alarms.model.findings = () => assert.fail('broken rule');
  };
  site.onDidStart();
};
const installFix: Step = (site) => {
  site.onDidStart = () => undefined;
  return site.start();
};

const markHostOff = configureCluster({ intentionallyOff: { nodes: ['sim-n01'] } });

/** The scenarios of connections and missing data. */
export const monitoringScenarios: ScenariosOf<typeof monitoringKinds> = {
  unreachable: {
    ...failingRequests({ kind: 'down' }),
    worse: {
      'the token is rejected': setApiFault({ kind: '401' }),
      'it responds without quorum': [isolate(0), wait(10_000), restoreApi],
    },
  },
  connection: { ...failingRequests({ kind: '401' }), harmless: [disconnect, wait(20_000), restoreApi] },
  statusUnavailable: failingRequests({ kind: '500', path: '/cluster/resources' }),
  haStatusIncomplete: { ...failingRequests({ kind: '500', path: '/cluster/ha/rules' }), site: { ha: 2 } },
  tasksUnavailable: failingRequests({ kind: '500', path: '/cluster/tasks' }),
  accessReduced: {
    harmless: destroy(104),
    fault: (site) =>
      site.responseEdits.set('resources', (rows) =>
        Array.isArray(rows) ? rows.filter(({ vmid }) => vmid !== 101) : rows,
      ),
    evidence: ['resources', 'nextVmid'],
    move: renameAndMigrate(101),
    worse: { 'all guests are hidden': grant('Sys.Audit'), ...aboutCluster.worse },
    recovery: clearEdits,
    removal: destroy(101),
  },
  evaluationFailed: {
    ...aboutCluster,
    harmless: [setApiFault({ kind: 'wrongTypes', path: '/cluster/resources' }), wait(30_000), restoreApi],
    fault: breakRule,
    evidence: reasons.ownState,
    recovery: installFix,
    logsErrors: true,
  },
  aggregator: {
    ...backupServerScenarios.datastoreFull,
    probe: clientProbe,
    silent: 'Channels get the alarm under its own kind.',
  },
  tokenExpiry: {
    ...aboutCluster,
    harmless: [expireToken(15), restartAggregator],
    fault: [expireToken(13), restartAggregator],
    evidence: ['expirations'],
    move: 'Proxmox cannot rename a token.',
    worse: { 'it expires': setApiFault({ kind: '401' }) },
    recovery: expireToken(365),
  },
  hostOff: {
    ...aboutCluster,
    site: { nodes: 1, guests: 1 },
    harmless: markHostOff,
    fault: [markHostOff, operate(100, 'status/stop'), wait(minuteMs), powerOff(0)],
    evidence: reasons.noResponse,
    worse: { 'the host is needed again, but stays off': configureCluster({ intentionallyOff: {} }) },
    recovery: powerOn(0),
  },
  notChecked: {
    ...failingRequests({ kind: '500', path: '/nodes/sim-n03/disks' }),
    worse: { 'the node fails': powerOff(2), ...aboutCluster.worse },
    removal: retireNode,
  },
};
