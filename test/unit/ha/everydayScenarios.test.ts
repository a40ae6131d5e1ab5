import assert from 'node:assert/strict';
import { hardwareOf, play, powerOn } from './playScenario.ts';

interface Scenario {
  /** The node and the requested state of each VM, starting with VM 1. */
  readonly vms: readonly string[];
  readonly steps: readonly string[];
  readonly rules?: readonly object[];
  readonly datacenter?: object;
}

/** Plays a scenario on three nodes, and returns for each VM the nodes that it was started on, in order. */
function starts({ vms, steps, ...settings }: Scenario): string[] {
  const services = vms
    .map((vm) => vm.split(' '))
    .map(([node, state = 'started'], index) => [`vm:${index + 1}`, { node, state }]);
  const events = play({
    ...settings,
    hardware_status: hardwareOf(3, { maxcpu: 8, maxmem: 8 * 1024 ** 3 }),
    service_config: Object.fromEntries(services),
    cmdlist: [powerOn, ...steps.map((step) => (step === 'wait' ? [] : [step]))],
  });
  return services.map(([sid]) =>
    events
      .flatMap((event) => new RegExp(`(node\\d)/lrm service-status ${sid} started`).exec(event)?.[1] ?? [])
      .join(' '),
  );
}

const affinity = (kind: string, resources: string) => ({
  type: 'resource-affinity',
  id: kind,
  affinity: kind,
  resources,
});
const onNodes = (resources: string, nodes: string, strict = 0) => ({
  type: 'node-affinity',
  id: `on-${resources.slice(3)}`,
  resources,
  nodes,
  strict,
});
const policy = (name: string) => ({ ha: { shutdown_policy: name } });
const longOutage = (command: string) => [command, 'wait', 'wait', 'power node3 on'];

const scenarios: Record<string, readonly [Scenario, ...expectedStarts: string[]]> = {
  'spreads the guests of a failed node': [
    { vms: ['node3', 'node3'], steps: ['power node3 off'] },
    'node3 node1',
    'node3 node2',
  ],
  'recovers to the node with the fewest guests': [
    { vms: ['node3', 'node1'], steps: ['power node3 off'] },
    'node3 node2',
    'node1',
  ],
  'elects a new master, which recovers the guests of the old one': [
    { vms: ['node1'], steps: ['network node1 off'] },
    'node1 node2',
  ],
  'leaves an ignored guest alone': [
    { vms: ['node3'], steps: ['service vm:1 ignored', 'power node3 off'] },
    'node3',
  ],
  'moves a stopped guest off a failed node': [
    { vms: ['node3 stopped'], steps: [...longOutage('power node3 off'), 'service vm:1 started'] },
    'node1',
  ],
  'leaves a disabled guest on a failed node': [
    { vms: ['node3 disabled'], steps: [...longOutage('power node3 off'), 'service vm:1 started'] },
    'node3',
  ],
  'migrates a stopped guest without starting it': [
    { vms: ['node3 stopped'], steps: ['service vm:1 migrate node2', 'service vm:1 started'] },
    'node2',
  ],

  'waits for a rebooting node by default': [{ vms: ['node3'], steps: ['reboot node3'] }, 'node3 node3'],
  'recovers after a shutdown by default': [
    { vms: ['node3'], steps: longOutage('shutdown node3') },
    'node3 node1',
  ],
  'waits after a shutdown with the policy freeze': [
    { vms: ['node3'], datacenter: policy('freeze'), steps: longOutage('shutdown node3') },
    'node3 node3',
  ],
  'recovers after a shutdown with the policy failover': [
    { vms: ['node3'], datacenter: policy('failover'), steps: longOutage('shutdown node3') },
    'node3 node1',
  ],
  'moves a guest away and back with the policy migrate': [
    { vms: ['node3'], datacenter: policy('migrate'), steps: longOutage('shutdown node3') },
    'node3 node1 node3',
  ],
  'keeps a guest running while its LRM restarts': [{ vms: ['node3'], steps: ['restart-lrm node3'] }, 'node3'],

  'follows node priorities, and fails back': [
    { vms: ['node3'], rules: [onNodes('vm:1', 'node3:2,node2:1')], steps: longOutage('power node3 off') },
    'node3 node2 node3',
  ],
  'waits for the only node of a strict rule': [
    { vms: ['node3'], rules: [onNodes('vm:1', 'node3', 1)], steps: longOutage('power node3 off') },
    'node3 node3',
  ],
  'recovers guests that belong together to one node': [
    { vms: ['node3', 'node3'], rules: [affinity('positive', 'vm:1,vm:2')], steps: ['power node3 off'] },
    'node3 node1',
    'node3 node1',
  ],
  'migrates guests that belong together with one command': [
    {
      vms: ['node3', 'node3'],
      rules: [affinity('positive', 'vm:1,vm:2')],
      steps: ['service vm:1 migrate node2'],
    },
    'node3 node2',
    'node3 node2',
  ],
  'refuses a migration that would join separated guests': [
    {
      vms: ['node1', 'node2'],
      rules: [affinity('negative', 'vm:1,vm:2')],
      steps: ['service vm:1 migrate node2'],
    },
    'node1',
    'node2',
  ],
  'ignores a rule that separates more guests than there are nodes': [
    {
      vms: ['node1', 'node1', 'node1', 'node1'],
      rules: [affinity('negative', 'vm:1,vm:2,vm:3,vm:4')],
      steps: [],
    },
    'node1',
    'node1',
    'node1',
    'node1',
  ],
  'ignores different node rules of guests that belong together': [
    {
      vms: ['node1', 'node1'],
      rules: [affinity('positive', 'vm:1,vm:2'), onNodes('vm:1', 'node2'), onNodes('vm:2', 'node3')],
      steps: [],
    },
    'node1',
    'node1',
  ],
  'rebalances an overloaded node with TOPSIS': [
    {
      vms: ['node1', 'node1'],
      datacenter: { crs: { ha: 'static', 'ha-auto-rebalance': 1, 'ha-auto-rebalance-method': 'topsis' } },
      steps: [],
    },
    'node1 node2',
    'node1',
  ],
};

describe('the HA engine', () => {
  for (const [title, [scenario, ...expected]] of Object.entries(scenarios))
    it(title, () => assert.deepEqual(starts(scenario), expected));
});
