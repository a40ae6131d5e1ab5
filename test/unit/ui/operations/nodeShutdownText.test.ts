import assert from 'node:assert/strict';
import type { OperationOn } from '../../../../src/contract/operate/operations.ts';
import { nodeImpactMessages } from '../../../../src/ui/operations/nodeImpactMessages.ts';
import { nodeShutdownEffects, powerOffPreview } from '../../../../src/ui/operations/nodeShutdownText.ts';
import {
  buildCluster,
  buildFencing,
  buildGuest,
  buildLrm,
  buildNode,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openModel } from '../support.ts';

describe('the confirmation for shutting down a node', () => {
  const effects = (quorum: object, overrides: object = {}, verb: OperationOn<'node'> = 'shut_down_node') => {
    const idle = { lrm: buildLrm({ state: 'idle', watchdog: 'standby' }) };
    const { model } = openModel({
      c0: {
        clusters: [buildCluster('prod', { quorum, ...overrides })],
        nodes: [buildNode('pve1'), buildNode('pve2'), buildNode('pve3', idle)],
        guests: [
          buildGuest(101, { node: 'pve1' }),
          buildGuest(102, { node: 'pve1', status: 'stopped' }),
          ...[103, 104].map((vmid) => buildGuest(vmid, { node: 'pve1', haManaged: 'notManaged' })),
        ],
      },
    });
    return nodeShutdownEffects(model, 'cluster:c0.prod', 'pve1', verb);
  };
  const lines = (...args: Parameters<typeof effects>) => effects(...args).lines;

  it('describes HA guests and other guests separately', () => {
    const policy = nodeImpactMessages.shutdownPolicy();
    assert.deepEqual(lines({}).slice(1, 4), [
      nodeImpactMessages.haRestartsElsewhere({ count: 1 }),
      policy,
      nodeImpactMessages.unmanagedPoweredOff({ count: 2, seconds: 180 }),
    ]);
    assert.deepEqual(lines({}, {}, 'reboot_node').slice(1, 3), [
      nodeImpactMessages.haWaitsForReboot({ count: 1 }),
      policy,
    ]);
  });

  it('predicts no restart when HA cannot act', () => {
    for (const shown of [
      lines({ votes: 2, margin: 0 }),
      lines({}, { fencing: buildFencing({ state: 'disarmed' }) }),
      lines({}, { mode: 'standalone' }),
    ])
      assert.match(shown.join(' '), messagePattern(nodeImpactMessages.haCannotRestart, { count: 1 }));
  });

  it('never collapses the reset of another node, or that HA cannot restart a guest', () => {
    const shown = (quorum: object) => {
      const check = { verdict: 'ready' as const, reason: null, message: null, ranked_findings: [] };
      const { headline, facts } = powerOffPreview(check, effects(quorum));
      return [headline ?? [], facts].flat().map(({ text }) => text);
    };
    assert.deepEqual(shown({}), []);
    assert.deepEqual(shown({ votes: 2, margin: 0 }), [
      nodeImpactMessages.selfFence({ nodes: 'pve2' }),
      nodeImpactMessages.haCannotRestart({ count: 1 }),
    ]);
  });

  it('says whether the cluster keeps quorum', () => {
    assert.equal(lines({}).at(-1), nodeImpactMessages.keepsQuorum());
    assert.equal(
      lines({ votes: 2, margin: 0 }).at(-1),
      `${nodeImpactMessages.losesQuorum({ votes: 1, needed: 2 })} ${nodeImpactMessages.selfFence({ nodes: 'pve2' })}`,
    );
    assert.equal(lines({ state: 'notQuorate' }).at(-1), nodeImpactMessages.noQuorumNow());
    assert.equal(
      lines({}, { mode: 'standalone' }).at(-1),
      nodeImpactMessages.unmanagedPoweredOff({ count: 2, seconds: 180 }),
      'no line about quorum follows',
    );
  });

  it('makes no quorum prediction if the votes are missing or stale', () => {
    const unknown = nodeImpactMessages.quorumUnknown();
    assert.equal(lines({ votes: null }).at(-1), unknown);
    assert.equal(lines({}, { freshness: { lastSuccessMs: 0, consecutiveFailures: 9 } }).at(-1), unknown);
  });
});
