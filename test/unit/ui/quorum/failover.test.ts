import assert from 'node:assert/strict';
import { formatTimeWithSeconds } from '../../../../src/base/formatTime.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { countdownText, nextMilestone } from '../../../../src/contract/pages/countdown.ts';
import {
  type Failover,
  failoverCountdowns,
  failoverMilestones,
  failoverOf,
} from '../../../../src/domain/alarms/rules/failover.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { escapeMarkdown } from '../../../../src/ui/text/markdown.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { treeTooltipMessages } from '../../../../src/ui/tree/treeTooltipMessages.ts';
import {
  buildCluster,
  buildFencing,
  buildMaster,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildSnapshot,
  builtAtMs,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';
import { HaStatusHarness } from '../../../support/haStatusHarness.ts';
import { assertIncludes, assertStartsWith, fencingIn, recoveryIn } from '../expectedTexts.ts';
import { onlyConnection, openModel } from '../support.ts';

const long: ClusterOverrides = { freshness: { intervalMs: 600_000 } };
const nodeId = 'node:c0.prod/pve2';
const fencingDue = recoveryMessages.fencingDue();
const bothDue = [fencingDue, recoveryMessages.recoveryDue()];

/** Opens a model in which pve2 has one HA resource and went offline at `builtAtMs`. */
function openLoss(overrides: ClusterOverrides = {}, upserted: Partial<FleetRecords> = {}) {
  const fixture = openModel({
    c0: {
      clusters: [buildCluster('prod', { ...long, ...overrides })],
      nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs), buildNode('pve3')],
      resources: [buildResource(101, { node: 'pve2' })],
      ...upserted,
    },
  });
  const failover = (): Failover | null => {
    const [entry] = fixture.model.clusters();
    assert.ok(entry !== undefined);
    return failoverOf(fixture.model, entry, nodeId);
  };
  const facts = (atSeconds: number): string[] =>
    failoverCountdowns(failover() as Failover, builtAtMs + atSeconds * 1000);
  return { ...fixture, failover, facts };
}

describe('the failover countdown of an offline node', () => {
  it('counts down to fencing after one minute and to recovery after two, never below zero', () => {
    const { facts, failover } = openLoss();
    assert.deepEqual(facts(0), [fencingIn('1m')]);
    assert.deepEqual(facts(59), [fencingIn('1s')]);
    assert.deepEqual(facts(60), [fencingDue, recoveryIn('1m')]);
    assert.deepEqual(facts(500), bothDue);
    const marks = failoverMilestones(failover() as Failover);
    const reported = (atMs: number) => marks.map((mark) => countdownText(mark, builtAtMs + atMs));
    assert.deepEqual(reported(42_000), [fencingIn('18s'), recoveryIn('1m 18s')]);
    assert.deepEqual(reported(59_600), [fencingIn('1s'), recoveryIn('1m 1s')]);
    assert.deepEqual(reported(1e9), bothDue);
    assert.equal(nextMilestone(marks, builtAtMs + 70_000)?.event, recoveryMessages.earliestRecovery());
  });

  it('counts down only to recovery once fencing has started', () => {
    const { facts } = openLoss({}, { nodes: [buildOfflineNode('pve2', builtAtMs, { haState: 'fence' })] });
    assert.deepEqual(facts(70), [recoveryIn('50s')]);
  });

  it('shows an upper bound if the node was not seen online shortly before', () => {
    for (const lastOnlineMs of [null, builtAtMs - 60_000]) {
      const { facts } = openLoss({}, { nodes: [buildOfflineNode('pve2', builtAtMs, { lastOnlineMs })] });
      assert.deepEqual(facts(42), [fencingIn('18s', 'atMost')]);
      assert.deepEqual(facts(61), [fencingDue, recoveryIn('59s', 'atMost')]);
    }
    const unreported = openLoss(
      {},
      { nodes: [buildOfflineNode('pve2', builtAtMs, { offlineSinceMs: null })] },
    );
    assert.deepEqual(unreported.facts(42), [fencingIn('18s', 'atMost')]);
  });

  it('takes longer if the node was the master, even after a new one is elected', () => {
    const fixture = openLoss({ master: buildMaster({ node: 'pve2' }) });
    assert.deepEqual(fixture.facts(70), [fencingIn('1m 50s', 'approximate')]);
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod', { ...long, master: buildMaster({ node: 'pve1' }) })],
    });
    assert.deepEqual(fixture.facts(130), [fencingIn('50s', 'approximate')]);
    assert.deepEqual(fixture.facts(181), bothDue);
  });

  it("converts the server's timestamps to the local clock", () => {
    const fixture = openLoss();
    const serverMs = builtAtMs + 600_000;
    const ahead = buildSnapshot(
      {
        clusters: [buildCluster('prod', { freshness: { lastSuccessMs: serverMs } })],
        nodes: [buildNode('pve1'), buildOfflineNode('pve2', serverMs - 42_000)],
        resources: [buildResource(101, { node: 'pve2' })],
      },
      { seq: 9, serverTimeMs: serverMs },
    );
    onlyConnection(fixture).store.applySnapshot(ahead, builtAtMs);
    assert.equal(fixture.failover()?.sinceMs, builtAtMs - 42_000);
    assert.deepEqual(fixture.facts(0), [fencingIn('18s')]);
  });

  const none: [string, ClusterOverrides, Partial<FleetRecords>][] = [
    ['HA is disarmed', { fencing: buildFencing({ state: 'disarmed' }) }, {}],
    ['the cluster has no quorum', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }, {}],
    [
      'the node is in maintenance',
      {},
      { nodes: [buildOfflineNode('pve2', builtAtMs, { haState: 'maintenance' })] },
    ],
    ['the node was removed', {}, { nodes: [buildOfflineNode('pve2', builtAtMs, { haState: 'gone' })] }],
    ['the node has no HA resources', {}, { resources: [buildResource(101, { node: 'pve1' })] }],
    [
      'its resources are disabled',
      {},
      { resources: [buildResource(101, { node: 'pve2', requestState: 'disabled' })] },
    ],
    ['its resources are frozen', {}, { resources: [buildResource(101, { node: 'pve2', state: 'freeze' })] }],
    ['the node is online', {}, { nodes: [buildNode('pve2')] }],
  ];
  for (const [reason, overrides, upserted] of none)
    it(`does not run when ${reason}`, () => assert.equal(openLoss(overrides, upserted).failover(), null));
});

describe('failover countdowns in the UI', () => {
  it("appear as times in the tooltip of the node's row", async () => {
    const fixture = openLoss();
    const tree = createFleetTree(fixture.model, fixture.clock);
    assertStartsWith(tree.row(nodeId)?.description, nodeStateMessages.offline());
    assert.equal(tree.row(nodeId)?.tone, 'fail');
    const dueAt = (delayMs: number): string =>
      escapeMarkdown(
        treeTooltipMessages.approximateTime({ time: formatTimeWithSeconds(builtAtMs + delayMs) }),
      );
    assertIncludes(
      (await tree.tooltip(nodeId)).markdown,
      `\n- ${treeTooltipMessages.fencing()}: ${dueAt(60_000)}\n- ${treeTooltipMessages.earliestRecovery()}: ${dueAt(120_000)}\n`,
    );
  });

  it("follow the node's state on the HA status page", () => {
    const fixture = openLoss(
      {},
      {
        nodes: [
          buildNode('pve1'),
          buildOfflineNode('pve2', builtAtMs),
          buildOfflineNode('pve3', builtAtMs - 30_000),
        ],
        resources: [buildResource(101, { node: 'pve2' }), buildResource(102, { node: 'pve3' })],
      },
    );
    const { tables } = new HaStatusHarness(fixture.model, 'cluster:c0.prod').fullContent(builtAtMs);
    const cell = tables.nodes.rows.find(({ id }) => id === nodeId)?.cells.state;
    assert.deepEqual(
      cell?.milestones?.map(({ event }) => event),
      [recoveryMessages.fencing(), recoveryMessages.earliestRecovery()],
    );
    assert.deepEqual([cell?.text, cell?.sinceMs], [nodeStateMessages.offline(), undefined]);
  });
});
