import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import type { ClusterNode } from '../../../src/contract/model/node.ts';
import { PredictionMonitor } from '../../../src/domain/prediction/predictionMonitor.ts';
import { capacityMessages } from '../../../src/ui/capacity/capacityMessages.ts';
import { openCapacityPage } from '../../../src/ui/capacity/capacityPage.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import {
  buildFleet,
  buildGuest,
  buildLrm,
  buildNode,
  buildOfflineNode,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { buildSite } from '../../support/overviewFleet.ts';
import { onlyConnection, openModel } from './support.ts';

const gib = 2 ** 30;
const unknown = commonMessages.unknown();

const node = (name: string, usedGib: number, maxGib: number, overrides: Partial<ClusterNode> = {}) =>
  buildNode(name, { memoryBytes: usedGib * gib, maxMemoryBytes: maxGib * gib, ...overrides });

function open(records: Partial<FleetRecords>) {
  const fixture = openModel({ demo: { ...buildFleet(), ...records } });
  const { model, clock } = fixture;
  const page = openCapacityPage('all', {
    model,
    clock,
    run: async () => undefined,
    copy: async () => undefined,
  });
  const cells = () => {
    const block = page?.build(clock.now()).blocks[0];
    assert.ok(block?.kind === 'liveTable');
    return block.source.fullTable().rows[0]?.cells ?? {};
  };
  return { fixture, cells };
}

describe('N+1 headroom', () => {
  const headroom = (...nodes: ClusterNode[]) => open({ nodes }).cells().headroom;

  it('assumes that the largest node fails', () => {
    assert.equal(
      headroom(node('pve1', 30, 64), node('pve2', 10, 128), node('pve3', 20, 64))?.hint,
      capacityMessages.headroomExplanation({ node: 'pve2', size: '68 GiB' }),
    );
  });

  it('counts neither offline nodes nor nodes in maintenance mode as spare capacity', () => {
    const inMaintenance = node('pve3', 0, 64, {
      haState: 'maintenance',
      lrm: buildLrm({ state: 'maintenance' }),
    });
    for (const third of [buildOfflineNode('pve3', builtAtMs), inMaintenance]) {
      const cell = headroom(node('pve1', 40, 64), node('pve2', 40, 64), third);
      assert.deepEqual([cell?.text, cell?.tone], [capacityMessages.shortfall({ size: '16 GiB' }), 'warn']);
    }
  });

  it('is a warning if a failure is not tolerated for another reason', async () => {
    const { fixture, cells } = open({
      ...buildSite('prod', { nodeCount: 2 }),
      nodes: [node('pve1', 1, 64), node('pve2', 1, 64)],
    });
    assert.equal(cells().headroom?.tone, undefined);
    const monitor = new PredictionMonitor(fixture.model, fixture.clock);
    await fixture.clock.advance(10_000);
    assert.deepEqual(
      [cells().headroom?.text, cells().headroom?.tone],
      [capacityMessages.failureNotTolerated(), 'warn'],
    );
    monitor.dispose();
  });

  it('counts the reclaimable ZFS cache as free', () => {
    assert.equal(
      headroom(node('pve1', 40, 64, { zfsCacheBytes: 22 * gib }), node('pve2', 40, 64))?.text,
      '4 GiB',
    );
  });

  it('is unknown if a node does not report its memory, or the data is stale', async () => {
    assert.equal(headroom(node('pve1', 1, 64), node('pve2', 1, 64, { memoryBytes: null }))?.text, unknown);
    const { fixture, cells } = open({});
    await fixture.clock.advance(120_000);
    assert.equal(cells().headroom?.text, unknown);
  });
});

describe('allocated memory', () => {
  const nodes = [node('pve1', 1, 8), node('pve2', 1, 8)];
  const allocation = (allocated: string, percent: string) =>
    capacityMessages.allocation({ allocated, physical: '16 GiB', percent });

  it('includes paused guests, but not stopped ones', () => {
    const guests = [buildGuest(1), buildGuest(2, { status: 'paused' }), buildGuest(3, { status: 'stopped' })];
    assert.equal(open({ nodes, guests }).cells().allocated?.text, allocation('8 GiB', '50%'));
  });

  it('follows guests that are resized or removed, and marks overcommitment', async () => {
    const { fixture, cells } = open({ nodes, guests: [buildGuest(1), buildGuest(2)] });
    await fixture.clock.advance(250);
    assert.equal(cells().allocated?.tone, undefined);
    onlyConnection(fixture).change({ guests: [buildGuest(1, { maxMemoryBytes: 20 * gib })] });
    await fixture.clock.advance(250);
    assert.deepEqual(
      [cells().allocated?.text, cells().allocated?.tone],
      [allocation('24 GiB', '150%'), 'warn'],
    );
    onlyConnection(fixture).change({}, ['guest:prod/1']);
    await fixture.clock.advance(250);
    assert.equal(cells().allocated?.text, allocation('4 GiB', '25%'));
  });

  it('becomes unknown when the data is stale', async () => {
    const { fixture, cells } = open({});
    await fixture.clock.advance(250);
    assert.notEqual(cells().allocated?.text, unknown);
    await fixture.clock.advance(120_000);
    assert.equal(cells().allocated?.text, unknown);
  });

  it('is unknown if a running guest does not report its memory', () => {
    assert.equal(
      open({ guests: [buildGuest(1, { maxMemoryBytes: null })] }).cells().allocated?.text,
      unknown,
    );
  });
});
