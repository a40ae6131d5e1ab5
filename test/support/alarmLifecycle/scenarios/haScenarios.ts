import type { haKinds } from '../../../../src/domain/alarms/kinds/haKinds.ts';
import type { WorldBehavior } from '../../../../src/simulator/world/behavior.ts';
import type { HaRule, QdeviceState } from '../../../../src/simulator/world/model.ts';
import { reasons } from '../reasons.ts';
import type { RemedyTrial, ScenariosOf, Step } from '../scenario.ts';
import {
  clearEdits,
  command,
  configureCluster,
  crash,
  deleteLastNode,
  destroy,
  editRows,
  enterMaintenance,
  isolate,
  minuteMs,
  powerOff,
  powerOn,
  reboot,
  reconnect,
  rename,
  renameAndMigrate,
  setCluster,
  shutDown,
  skipSettleTime,
  stallHaDaemon,
  stopMonitoring,
  wait,
} from '../steps.ts';

const apart: HaRule = {
  type: 'resource-affinity',
  rule: 'apart',
  resources: ['vm:100', 'vm:101'],
  affinity: 'negative',
};

/** Returns a rule that limits VM 102 to some nodes. */
export function pinnedTo(...nodes: string[]): HaRule {
  return {
    type: 'node-affinity',
    rule: 'pin',
    resources: ['vm:102'],
    nodes: new Map(nodes.map((node) => [node, 1])),
    strict: 1,
  };
}

/** Replaces the HA rules. */
export const setRules =
  (...rules: HaRule[]): Step =>
  ({ actualState }) => {
    actualState.store.rules = new Map(rules.map((rule) => [rule.rule, rule]));
  };

const changeApart = (options: object = {}): RemedyTrial => ({
  subject: { name: apart.rule },
  options: { type: apart.type, affinity: 'negative', resources: apart.resources, ...options },
});
const setQdevice = (state: QdeviceState): Step => command((world, nowMs) => world.setQdevice(state, nowMs));
const setResource = (change: Parameters<WorldBehavior['setHaResource']>[1]): Step => [
  command((world, nowMs) => world.setHaResource('vm:101', change, nowMs)),
  wait(30_000),
];
const markThirdNodeOff = configureCluster({ intentionallyOff: { nodes: ['sim-n03'] } });
const disarm = command((world, nowMs) => world.disarm('freeze', nowMs));

/** The scenarios of quorum and HA. */
export const haScenarios: ScenariosOf<typeof haKinds> = {
  quorumLost: {
    harmless: powerOff(2),
    fault: [powerOff(1), powerOff(2)],
    evidence: ['clusterStatus'],
    move: reasons.wholeCluster,
    worse: { 'the last node fails': powerOff(0) },
    recovery: [powerOn(1), powerOn(2)],
    removal: stopMonitoring,
  },
  partitioned: {
    site: { addressing: 'everyNode' },
    harmless: [isolate(0), wait(5_000), reconnect(0)],
    fault: isolate(0),
    evidence: ['clusterStatus'],
    move: reasons.wholeCluster,
    worse: { 'the isolated node fails': powerOff(0), 'the other nodes lose quorum': isolate(1) },
    recovery: reconnect(0),
    removal: stopMonitoring,
  },
  resourceError: {
    site: { ha: 2 },
    harmless: [setResource({ state: 'stopped' }), setResource({ state: 'started' })],
    fault: [crash(101), setResource({ crmState: 'error' })],
    evidence: ['haStatus'],
    move: rename(101),
    worse: { 'its node fails': powerOff(1) },
    recovery: [setResource({ state: 'disabled' }), setResource({ state: 'started' })],
    removal: destroy(101),
  },
  resourceStuck: {
    site: { nodes: 5, ha: 3, rules: [pinnedTo('sim-n03')] },
    harmless: reboot(2),
    fault: [powerOff(1), powerOff(2), wait(4 * minuteMs), setRules(pinnedTo('sim-n02')), powerOn(2)],
    evidence: ['haStatus'],
    move: rename(102),
    worse: { 'its node fails again': powerOff(2) },
    recovery: setRules(),
    removal: destroy(102),
    remedy: {
      subject: { name: 'pin' },
      options: { type: 'node-affinity', resources: ['vm:102'], nodes: [{ name: 'sim-n01' }], strict: true },
    },
  },
  haInactive: {
    site: { ha: 1 },
    harmless: enterMaintenance(2),
    fault: disarm,
    evidence: ['haStatus'],
    move: reasons.wholeCluster,
    worse: { 'a node fails': powerOff(2), 'quorum is lost': powerOff(1) },
    recovery: command((world, nowMs) => world.arm(nowMs)),
    removal: stopMonitoring,
  },
  masterUnresponsive: {
    site: { ha: 1, addressing: 'everyNode' },
    harmless: stallHaDaemon('lrm:sim-n03'),
    fault: stallHaDaemon('master'),
    evidence: ['haStatus'],
    move: 'A new master is the recovery.',
    worse: { 'its node fails': powerOff(0) },
    recovery: clearEdits,
    removal: stopMonitoring,
  },
  quorumDeviceLost: {
    site: { nodes: 2, release: '8.4' },
    prepare: setQdevice('connected'),
    harmless: reboot(1),
    fault: setQdevice('disconnected'),
    evidence: ['qdevice'],
    move: reasons.wholeCluster,
    worse: { 'its service stops': setCluster({ isQdeviceHidden: true }), 'a node fails': powerOff(1) },
    recovery: setQdevice('connected'),
    removal: setQdevice('none'),
  },
  noVoteMargin: {
    site: { guests: 2 },
    harmless: markThirdNodeOff,
    fault: [markThirdNodeOff, shutDown(2)],
    evidence: ['configNodes', 'qdevice'],
    move: reasons.wholeCluster,
    worse: { 'a node fails': powerOff(1) },
    recovery: powerOn(2),
    removal: deleteLastNode,
  },
  ruleViolated: {
    site: { ha: 2 },
    harmless: setRules(apart),
    // The simulated HA stack would repair a violation that it sees.
    fault: [setRules(apart), editRows('haRules', () => ({ affinity: 'positive' })), skipSettleTime],
    evidence: ['haRules'],
    move: rename(101),
    worse: {
      'a conflict makes Proxmox ignore the rule': setRules(
        { ...apart, affinity: 'positive' },
        { ...apart, rule: 'conflict' },
      ),
    },
    recovery: clearEdits,
    removal: setRules(),
    remedy: changeApart({ affinity: 'positive', disabled: true }),
  },
  ruleIgnored: {
    site: { ha: 4 },
    harmless: setRules({ ...apart, resources: ['vm:100', 'vm:101', 'vm:102'] }),
    fault: setRules({ ...apart, resources: ['vm:100', 'vm:101', 'vm:102', 'ct:103'] }),
    evidence: ['haRules'],
    move: renameAndMigrate(101),
    worse: { 'a node fails': powerOff(2) },
    recovery: setRules(apart),
    removal: setRules(),
    remedy: changeApart(),
  },
  finding: {
    site: { ha: 2 },
    harmless: [disarm, setRules(apart)],
    fault: [disarm, wait(30_000), setRules({ ...apart, affinity: 'positive' })],
    evidence: ['haRules'],
    move: rename(101),
    worse: { 'a node fails': powerOff(2) },
    recovery: setRules(apart),
    removal: setRules(),
  },
  noFailureTolerance: {
    site: { ha: 3 },
    harmless: setRules(pinnedTo('sim-n02', 'sim-n03')),
    fault: setRules(pinnedTo('sim-n03')),
    evidence: ['haRules'],
    move: [rename(102), setRules({ ...pinnedTo('sim-n03'), rule: 'renamed' })],
    worse: { 'HA is disarmed': disarm, 'the only allowed node fails': powerOff(2) },
    recovery: setRules(pinnedTo('sim-n02', 'sim-n03')),
    removal: [setRules(), destroy(102)],
  },
};
