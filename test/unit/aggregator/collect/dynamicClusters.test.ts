import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { FleetDelta } from '../../../../src/contract/model/fleet.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { createReader, FakeProxmox, healthyLists } from './harness.ts';

describe('adding and removing clusters at runtime', () => {
  it('publishes and polls an added cluster until it is removed', async () => {
    const clock = new FakeClock();
    const collector = createFleetCollector({
      readers: [createReader([new FakeProxmox()], clock, 'first')],
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: 2_000,
    });
    const deltas: FleetDelta[] = [];
    collector.onDidChange((delta) => deltas.push(delta));
    const watch = collector.watch();
    await clock.advance(2_000);

    collector.add(createReader([new FakeProxmox(healthyLists('c2', ['m1']))], clock, 'second'));
    assert.deepEqual(
      deltas.at(-1)?.upserted.clusters.map(({ key }) => key),
      ['second'],
    );
    await clock.advance(2_000);
    const nodes = (): string[] => collector.snapshot().nodes.map(({ id }) => id);
    assert.deepEqual(nodes(), ['node:first/n1', 'node:first/n2', 'node:first/n3', 'node:second/m1']);
    assert.deepEqual(
      collector.readers.map(({ key }) => key),
      ['first', 'second'],
    );

    collector.remove('second');
    assert.ok(deltas.at(-1)?.removed.includes('node:second/m1'));
    assert.equal(nodes().length, 3);
    const count = deltas.length;
    await clock.advance(4_000);
    assert.deepEqual(
      deltas.slice(count).filter(({ upserted }) => upserted.clusters.some(({ key }) => key === 'second')),
      [],
    );
    watch.dispose();
    collector.dispose();
  });

  it('clears the duplicate mark when the original is removed', async () => {
    const clock = new FakeClock();
    const collector = createFleetCollector({
      readers: [],
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: 2_000,
    });
    for (const key of ['first', 'second']) collector.add(createReader([new FakeProxmox()], clock, key));
    const watch = collector.watch();
    await clock.advance(4_000);
    const duplicateOf = () => collector.records('second')?.clusters[0]?.duplicateOf;
    assert.equal(duplicateOf(), 'first');
    const deltas: FleetDelta[] = [];
    collector.onDidChange((delta) => deltas.push(delta));
    collector.remove('first');
    assert.equal(duplicateOf(), null);
    assert.deepEqual(
      deltas.map(({ upserted }) => upserted.clusters.map(({ key }) => key)),
      [[], ['second']],
    );
    watch.dispose();
    collector.dispose();
  });
});
