import assert from 'node:assert/strict';
import type { OperationStep } from '../../../src/contract/operate/operationRoutes.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { runRequest, worldOf } from './proxmoxCallCases.ts';

/** An operation for which Proxmox starts no task, and how to check its effect. */
interface TasklessCase {
  readonly cluster: 'lab' | 'prod';
  readonly step: OperationStep;
  /** Prepares the cluster for the operation. */
  prepare(): void | Promise<void>;
  isDone(): boolean;
}

/** The ways in which a call without a task can end. */
const results = {
  succeeds: null,
  'is rejected for a missing privilege': { kind: 'refuse', status: 403, error: 'Permission check failed' },
  'is rejected with an error': { kind: 'refuse', error: 'got timeout' },
  'loses its response': 'lostReply',
} as const;

describe('the result of every operation on nodes, HA groups, HA rules and the HA stack', () => {
  let service: IntentService;
  let cases: Readonly<Record<string, TasklessCase>>;
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'], taskPollMs: 50 });
    await enableWrites(service, ['lab', 'prod']);
    cases = tasklessCases(service);
  });
  after(() => service.stop());

  for (const [result, fault] of Object.entries(results))
    it(`is reported correctly when the call ${result}`, async () => {
      const mismatches: string[] = [];
      for (const [label, { cluster, step, prepare, isDone }] of Object.entries(cases)) {
        await prepare();
        const { faults } = service.simulator.world.cluster(cluster).workers;
        const faultInjector = service.simulator.faults.get(cluster);
        if (fault === 'lostReply') faultInjector?.set({ kind: fault });
        else if (fault !== null) faults.add({ ...fault, times: 1 });
        const changeRequest = runRequest(service, [step], { cluster });
        await service.request('mira', 'POST', changeRequest.route, changeRequest.body);
        await service.opened[0]?.waitForRuns();
        const [reported] = (await eventually(changeRequest.results, (found) => found !== null)) ?? [];
        faultInjector?.set({ kind: 'none' });
        assert.deepEqual(faults.list, [], label);
        const desired = isDone() ? 'done' : 'refused';
        if (reported?.outcome !== desired || isDone() !== (fault === null || fault === 'lostReply'))
          mismatches.push(`${label}: ${reported?.outcome} (${reported?.message}), and it is ${desired}`);
      }
      assert.deepEqual(mismatches, []);
    });
});

function tasklessCases(service: IntentService): Readonly<Record<string, TasklessCase>> {
  const lab = worldOf(service, 'lab');
  const prod = worldOf(service, 'prod');
  const node = lab.nodes.get('pve3');
  assert.ok(node);
  Object.assign(node, { wakeOnLanMac: '02:00:00:00:00:03' });
  const power = async (on: boolean): Promise<void> => {
    await service.admin('/nodes/pve3/power', { on });
    await until(() => node.member === on && (node.power === 'on') === on);
  };
  let bootedMs = 0;
  const groups = lab.store.groups;
  const group = { group: 'fast', nodes: new Map([['pve1', 0]]) };
  const rules = prod.store.rules;
  const rule = {
    type: 'node-affinity',
    rule: 'fast',
    resources: ['vm:1021'],
    nodes: new Map([['px-05', 0]]),
  } as const;
  const ruleOptions = { type: 'node-affinity', resources: ['vm:1021'], nodes: [{ name: 'px-05' }] };
  const disarmed = (): boolean => prod.store.managerStatus?.disarm?.state === 'disarmed';
  const disarm = async (isDesired: boolean): Promise<void> => {
    const { behavior } = service.simulator.world.cluster('prod');
    if (disarmed() === isDesired) return;
    if (isDesired) behavior.disarm('freeze', Date.now());
    else behavior.arm(Date.now());
    await until(
      () => disarmed() === isDesired && (isDesired || prod.store.managerStatus?.disarm === undefined),
    );
  };
  return {
    'creating a group': {
      cluster: 'lab',
      step: { operation: 'create_ha_group', name: 'fast', options: { nodes: [{ name: 'pve1' }] } },
      prepare: () => void groups.delete('fast'),
      isDone: () => groups.has('fast'),
    },
    'changing a group': {
      cluster: 'lab',
      step: {
        operation: 'change_ha_group',
        name: 'fast',
        options: { nodes: [{ name: 'pve1' }], comment: 'SSD' },
      },
      prepare: () => void groups.set('fast', group),
      isDone: () => groups.get('fast')?.comment === 'SSD',
    },
    'deleting a group': {
      cluster: 'lab',
      step: { operation: 'delete_ha_group', name: 'fast' },
      prepare: () => void groups.set('fast', group),
      isDone: () => !groups.has('fast'),
    },
    'creating a rule': {
      cluster: 'prod',
      step: { operation: 'create_ha_rule', name: 'fast', options: ruleOptions },
      prepare: () => void rules.delete('fast'),
      isDone: () => rules.has('fast'),
    },
    'changing a rule': {
      cluster: 'prod',
      step: { operation: 'change_ha_rule', name: 'fast', options: { ...ruleOptions, comment: 'SSD' } },
      prepare: () => void rules.set('fast', rule),
      isDone: () => rules.get('fast')?.comment === 'SSD',
    },
    'deleting a rule': {
      cluster: 'prod',
      step: { operation: 'delete_ha_rule', name: 'fast' },
      prepare: () => void rules.set('fast', rule),
      isDone: () => !rules.has('fast'),
    },
    'disarming HA': {
      cluster: 'prod',
      step: { operation: 'disarm_ha', options: { mode: 'freeze' } },
      prepare: () => disarm(false),
      isDone: disarmed,
    },
    'arming HA': {
      cluster: 'prod',
      step: { operation: 'arm_ha' },
      prepare: () => disarm(true),
      isDone: () => !disarmed(),
    },
    'rebooting a node': {
      cluster: 'lab',
      step: { operation: 'reboot_node', node: 'pve3' },
      async prepare() {
        await power(true);
        bootedMs = Date.now() - 3_600_000;
        node.bootedAtMs = bootedMs;
      },
      isDone: () => node.power === 'on' && node.bootedAtMs > bootedMs,
    },
    'shutting a node down': {
      cluster: 'lab',
      step: { operation: 'shut_down_node', node: 'pve3' },
      prepare: () => power(true),
      isDone: () => node.power === 'off',
    },
    'waking a node': {
      cluster: 'lab',
      step: { operation: 'wake_node', node: 'pve3' },
      prepare: () => power(false),
      isDone: () => node.power === 'on',
    },
  };
}
