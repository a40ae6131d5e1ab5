import assert from 'node:assert/strict';
import type { NodeVerb } from '../../../../src/contract/operate/nodeVerbs.ts';
import { nodeOffLines } from '../../../../src/ui/operations/nodeOffWords.ts';
import {
  buildCluster,
  buildFencing,
  buildGuest,
  buildLrm,
  buildNode,
} from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

describe('the question before a node is switched off', () => {
  const lines = (quorum: object, over: object = {}, verb: NodeVerb = 'shut_down_node') => {
    const idle = { lrm: buildLrm({ state: 'idle', watchdog: 'standby' }) };
    const { model } = openModel({
      c0: {
        clusters: [buildCluster('prod', { quorum, ...over })],
        nodes: [buildNode('pve1'), buildNode('pve2'), buildNode('pve3', idle)],
        guests: [
          buildGuest(101, { node: 'pve1' }),
          buildGuest(102, { node: 'pve1', status: 'stopped' }),
          ...[103, 104].map((vmid) => buildGuest(vmid, { node: 'pve1', haManaged: 'notManaged' })),
        ],
      },
    });
    return nodeOffLines(model, 'cluster:c0.prod', 'pve1', verb);
  };

  it('describes HA guests and other guests separately', () => {
    const shutdown = lines({}).join(' ');
    assert.match(shutdown, /1 HA guest will be stopped and restarted on other nodes.*shutdown policy/);
    assert.match(shutdown, /2 guests without HA .*180s.*powered off/);
    assert.match(
      lines({}, {}, 'reboot_node').join(' '),
      /1 HA guest .*until the node is back.*shutdown policy/,
    );
  });

  it('promises no restart when HA cannot act', () => {
    for (const shown of [
      lines({ votes: 2, margin: 0 }),
      lines({}, { fencing: buildFencing({ state: 'disarmed' }) }),
      lines({}, { mode: 'standalone' }),
    ])
      assert.match(shown.join(' '), /1 HA guest will be stopped, and HA cannot restart it/);
  });

  it('says whether the cluster keeps quorum', () => {
    assert.equal(lines({}).at(-1), 'The cluster keeps quorum.');
    assert.equal(
      lines({ votes: 2, margin: 0 }).at(-1),
      'The cluster loses quorum (1 vote left, 2 needed): nothing can be changed, and pve2 resets.',
    );
    assert.equal(lines({ state: 'notQuorate' }).at(-1), 'The cluster has no quorum now.');
    assert.doesNotMatch(lines({}, { mode: 'standalone' }).join(' '), /quorum/);
  });

  it('promises nothing where votes are not reported or old', () => {
    const unknown = 'Whether the cluster keeps quorum without it is not known.';
    assert.equal(lines({ votes: null }).at(-1), unknown);
    assert.equal(lines({}, { freshness: { lastSuccessMs: 0, consecutiveFailures: 9 } }).at(-1), unknown);
  });
});
