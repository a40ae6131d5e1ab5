import assert from 'node:assert/strict';
import { compareRun } from '../../support/haSimulation/conformance.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { hardwareOf, play, powerOn } from './playScenario.ts';

const states = (events: readonly string[], sid: string): string[] =>
  events.filter((text) => text.includes(` service-state ${sid} `));

describe('the simulated HA stack', () => {
  it("starts each service on its configured node during that node's turn", () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' }, 'vm:102': { node: 'node3' } },
      cmdlist: [powerOn],
    });
    assert.deepEqual(states(events, 'vm:101'), [
      '20 node1/crm service-state vm:101 request_start started node1',
    ]);
    assert.ok(events.includes('21 node1/lrm service-start vm:101'));
    assert.ok(events.includes('20 node1/crm lock ha_manager_lock'));
    assert.ok(events.includes('22 node2/crm agent-state wait_for_quorum slave'));
  });

  it('fences a disconnected node after its watchdog resets it, and recovers its services', () => {
    const events = play({
      service_config: { 'vm:103': { node: 'node3', state: 'started' } },
      cmdlist: [powerOn, ['network node3 off']],
    });
    assert.deepEqual(
      events.filter((text) => /watchdog-reset|fence-|node-state node3 online/.test(text)),
      [
        '120 node1/crm node-state node3 online unknown',
        '160 node1/crm fence-try node3',
        '166 hardware watchdog-reset node3',
        '240 node1/crm fence-done node3',
      ],
    );
    assert.deepEqual(states(events, 'vm:103').slice(1), [
      '160 node1/crm service-state vm:103 started fence',
      '240 node1/crm service-state vm:103 fence recovery',
      '240 node1/crm service-state vm:103 recovery started node1',
    ]);
  });

  it('resets the remaining nodes by watchdog without quorum, and fences none', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      cmdlist: [powerOn, ['power node2 off', 'power node3 off']],
    });
    assert.ok(events.some((text) => /node1\/lrm agent-state active lost_agent_lock/.test(text)));
    assert.ok(events.some((text) => /hardware watchdog-reset node1/.test(text)));
    assert.ok(!events.some((text) => text.includes('fence-')));
  });

  it('keeps services apart even if one then has no node', () => {
    const events = play({
      service_config: {
        'vm:101': { node: 'node1', state: 'started' },
        'vm:102': { node: 'node2', state: 'started' },
        'vm:103': { node: 'node3', state: 'started' },
      },
      rules: [
        { type: 'resource-affinity', id: 'apart', affinity: 'negative', resources: 'vm:101,vm:102,vm:103' },
      ],
      cmdlist: [powerOn, ['network node3 off']],
    });
    assert.ok(events.some((text) => text.includes('service-unplaceable vm:103')));
    assert.ok(!events.some((text) => text.includes('service-recover vm:103')));
  });

  it('handles unknown nodes, unknown services and invalid priorities in rules as Proxmox does', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      rules: [
        { type: 'node-affinity', id: 'a', resources: 'vm:101', nodes: 'node9:x,node2:high' },
        { type: 'node-affinity', id: 'b', resources: 'vm:999', nodes: 'nowhere', strict: '1' },
        { type: 'resource-affinity', id: 'c', affinity: 'sideways', resources: 'vm:101,vm:102' },
        { type: 'of-tomorrow', id: 'd', resources: 'vm:101' },
      ],
      cmdlist: [powerOn],
    });
    assert.equal(states(events, 'vm:101').length, 1);
    assert.ok(!events.some((text) => / err$/.test(text)));
  });

  it('ignores all rules that conflict', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      rules: [
        { type: 'node-affinity', id: 'a', resources: 'vm:101', nodes: 'node2', strict: '1' },
        { type: 'node-affinity', id: 'b', resources: 'vm:101', nodes: 'node3', strict: '1' },
      ],
      cmdlist: [powerOn],
    });
    assert.deepEqual(states(events, 'vm:101'), [
      '20 node1/crm service-state vm:101 request_start started node1',
    ]);
  });

  it('ends with a hardware error on an invalid command', () => {
    const commands = [
      'power node9 on',
      'power node1',
      'network node1 down',
      'cfs node1 rw',
      'cfs node1 all fail',
      'pve-manager-version node1 9.0.1',
      'delay soon',
      'skip-round crm often',
      'service vm:999 started',
      'do something',
    ];
    for (const command of commands)
      assert.match(play({ service_config: {}, cmdlist: [[command]] }).at(-1) ?? '', /^20 hardware err$/);
  });

  it('reports the first difference from the expected events, with its time', () => {
    const scenario = {
      hardware_status: hardwareOf(3),
      manager_status: {},
      service_config: {},
      cmdlist: [powerOn],
      expect: [{ t: 20, source: 'cmdlist', event: 'execute', command: 'power node1 off' }],
    };
    const outcome = compareRun(readScenario(scenario));
    assert.deepEqual([outcome.isLevel1, outcome.isLevel2], [true, false]);
    assert.match(outcome.difference ?? '', /^at 20 \(event 1\): expected .*node1 off.*got .*node1 on/);
  });

  it('is deterministic', () => {
    const fields = {
      service_config: {
        'vm:101': { node: 'node1', state: 'started' },
        'fa:1201': { node: 'node2', state: 'started' },
      },
      cmdlist: [powerOn, ['reboot node2'], ['network node1 off'], ['power node1 on']],
    };
    assert.deepEqual(play(fields), play(fields));
  });
});
