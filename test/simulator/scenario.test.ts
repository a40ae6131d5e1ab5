import assert from 'node:assert/strict';
import type { ScenarioId } from '../../src/simulator/scenario/scenario.ts';
import { scenarioMessages } from '../../src/simulator/scenario/scenarioMessages.ts';
import { ScenarioRunner } from '../../src/simulator/scenario/scenarioRunner.ts';
import { scenarios } from '../../src/simulator/scenario/scenarios.ts';
import { placementGroups } from '../../src/simulator/world/ceph.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { WorldProbe } from './support/worldProbe.ts';

describe('scripted scenarios', () => {
  let probe: WorldProbe;
  let runner: ScenarioRunner;
  /** The distinct states of each HA resource, in the order in which they occurred. */
  let seen: Map<string, string[]>;
  const cluster = () => probe.world.cluster('prod').world;
  const services = () => cluster().store.managerStatus?.service_status ?? {};

  beforeEach(() => {
    probe = new WorldProbe();
    runner = new ScenarioRunner(probe.world);
    seen = new Map();
    probe.world.onDidChange = () => {
      runner.step();
      for (const [sid, { state, node }] of Object.entries(services())) {
        const states = seen.get(sid) ?? [];
        seen.set(sid, states);
        if (states.at(-1) !== `${state}@${node}`) states.push(`${state}@${node}`);
      }
    };
  });
  afterEach(() => probe.dispose());

  const play = async (id: ScenarioId, limitSeconds: number): Promise<string[]> => {
    await probe.advanceSeconds(15);
    runner.start(id);
    await probe.secondsUntil(limitSeconds, () => runner.state?.isFinished === true);
    return (runner.state?.messages ?? []).map(({ text }) => text);
  };
  const isAtRest = (): void => {
    for (const { member, power } of cluster().nodes.values()) assert.deepEqual([member, power], [true, 'on']);
    for (const view of Object.values(probe.nodeStatus('prod'))) assert.equal(view, 'online');
    for (const [sid, { state }] of Object.entries(services()))
      assert.ok(['started', 'stopped'].includes(state), `${sid} ${state}`);
  };

  it('node failure: resources are fenced and recovered on other nodes, and the cluster settles', async () => {
    const messages = await play('node-failure', 900);
    assert.equal(messages.length, 5);
    const node =
      [...cluster().nodes.keys()].find(
        (name) => messages[0] === scenarioMessages.powerLost({ node: name }),
      ) ?? '';
    const lost = [...seen].filter(([, states]) => states.includes(`fence@${node}`));
    assert.ok(lost.length > 1);
    for (const [sid, states] of lost) {
      const at = states.indexOf(`fence@${node}`);
      const next = states[at + 1] ?? '';
      // Recovery that finds a node at once is over within the same round.
      assert.ok(
        /^started@/.test(next) ? !next.endsWith(node) : next === `recovery@${node}`,
        `${sid}: ${states}`,
      );
    }
    isAtRest();
  });

  it('network partition: the majority elects a new master and recovers after reconnection', async () => {
    const messages = await play('split', 1200);
    assert.match(messages[0] ?? '', messagePattern(scenarioMessages.isolated, { nodes: /.*px-02.*/ }));
    assert.ok(
      messages.some((text) => messagePattern(scenarioMessages.newMaster, { node: /px-0[345]/ }).test(text)),
      messages.join('\n'),
    );
    isAtRest();
  });

  it('a rolling reboot never stops an HA machine that can move', async () => {
    const running = Object.entries(services()).filter(
      ([sid, { state }]) => sid.startsWith('vm:') && state === 'started',
    );
    const stuck = 'vm:1040';
    const sinceSeconds = probe.clock.now() / 1000;
    const messages = await play('rolling-reboot', 3600);
    assert.equal(messages.filter((text) => messagePattern(scenarioMessages.rebooting).test(text)).length, 4);
    assert.ok(
      messages.includes(scenarioMessages.nodeSkipped({ node: 'px-05', count: 1 })),
      messages.join('\n'),
    );
    const restarts = [...cluster().nodes.keys()]
      .flatMap((node) => cluster().tasks.listByNode(node))
      .filter(({ type, starttime }) => starttime >= sinceSeconds && /^qm(?:start|shutdown|stop)$/.test(type));
    assert.ok(restarts.length > 0, 'machines that HA leaves alone go down with their node');
    for (const [sid] of running)
      if (sid !== stuck)
        assert.equal(
          restarts.some(({ id }) => id === sid.slice(3)),
          false,
          sid,
        );
    await probe.advanceSeconds(120);
    isAtRest();
  });

  it('conflicting rules: the API reports errors for both, and no resource is moved', async () => {
    await probe.advanceSeconds(15);
    runner.start('rule-conflict');
    await probe.advanceSeconds(30);
    const rules = probe.rows('prod', 'px-01', '/cluster/ha/rules');
    assert.deepEqual(
      rules.filter((row) => row.errors !== undefined).map((row) => row.rule),
      ['spread-web', 'lonely', 'scenario-keep-together'],
    );
    const nodes = new Set([1001, 1002, 1003].map((vmid) => services()[`vm:${vmid}`]?.node));
    assert.equal(nodes.size, 3);
    await probe.secondsUntil(400, () => runner.state?.isFinished === true);
    const spread = probe.rows('prod', 'px-01', '/cluster/ha/rules').find((row) => row.rule === 'spread-web');
    assert.equal(spread?.errors, undefined);
  });

  it('group migration: groups are served until they have been migrated to rules', async () => {
    await probe.advanceSeconds(15);
    runner.start('group-migration');
    await probe.advanceSeconds(1);
    assert.equal(probe.rows('prod', 'px-01', '/cluster/ha/groups').length, 1);
    const listed = () =>
      probe.rows('prod', 'px-01', '/cluster/ha/rules').find((row) => row.rule === 'ha-group-scenario-group');
    assert.equal(listed()?.comment, 'left by an upgrade');
    await probe.secondsUntil(120, () => cluster().store.groups.size === 0);
    assert.throws(() => probe.rows('prod', 'px-01', '/cluster/ha/groups'), /migrated to rules/);
    assert.equal(listed()?.comment, 'left by an upgrade');
    assert.equal(listed()?.nodes, 'px-01:2,px-02,px-03,px-04,px-05');
    await probe.secondsUntil(200, () => runner.state?.isFinished === true);
    assert.equal(listed(), undefined);
  });

  it('Ceph OSD failure: placement groups are degraded, inactive, recovering and clean again', async () => {
    const { ceph } = cluster();
    assert.ok(ceph !== null);
    runner.start('ceph-osd-failure');
    for (const expected of [
      'active+undersized+degraded',
      'undersized+degraded+peered',
      'active+recovery_wait+degraded',
    ])
      await probe.secondsUntil(300, () =>
        placementGroups(cluster(), ceph).some(({ state }) => state === expected),
      );
    await probe.secondsUntil(300, () => runner.state?.isFinished === true);
    assert.ok(placementGroups(cluster(), ceph).every(({ state }) => state === 'active+clean'));
  });

  it('Ceph monitor failure: the status times out, but the monitors are still listed', async () => {
    runner.start('ceph-monitor-failure');
    await probe.advanceSeconds(150);
    assert.throws(() => probe.rows('prod', 'px-01', '/cluster/ceph/status'), /got timeout/);
    assert.equal(probe.rows('prod', 'px-01', '/nodes/px-01/ceph/mon').length, 5);
  });

  it('undoes its changes when stopped early', async () => {
    for (const { id } of scenarios) {
      runner.start(id);
      await probe.advanceSeconds(75);
      runner.stop();
      assert.equal(runner.state?.isFinished, true);
      await probe.advanceSeconds(600);
      isAtRest();
      assert.deepEqual(
        [...cluster().store.rules.keys(), ...cluster().store.groups.keys()].filter((name) =>
          /scenario/.test(name),
        ),
        [],
        id,
      );
      // The manager leaves the entry of a node behind, empty.
      for (const request of Object.values(cluster().store.managerStatus?.node_request ?? {}))
        assert.deepEqual(request, {}, id);
    }
  });

  it('runs one scenario at a time, and only on a suitable cluster', () => {
    assert.throws(
      () => runner.start('split', 'edge'),
      messagePattern(scenarioMessages.unsuitableCluster, { cluster: 'edge', id: 'split' }),
    );
    runner.start('split');
    assert.equal(runner.state?.cluster, 'prod');
    assert.throws(
      () => runner.start('node-failure'),
      messagePattern(scenarioMessages.alreadyRunning, { id: 'split' }),
    );
  });
});
