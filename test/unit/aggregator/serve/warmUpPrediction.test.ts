import assert from 'node:assert/strict';
import { warmUpPrediction } from '../../../../src/aggregator/serve/routes/warmUpPrediction.ts';
import { Emitter } from '../../../../src/base/event.ts';
import { emptyRecords, type FleetDelta } from '../../../../src/contract/model/fleet.ts';
import { whatIf } from '../../../../src/ha/prediction/whatIf.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode, buildResource } from '../../../support/fleetBuilders.ts';

const nodes = ['pve1', 'pve2', 'pve3'];

/** Starts the warm-up for a cluster of this size, and records its predictions. */
function warmUpWith(resourceCount: number) {
  const clock = new FakeClock();
  const changed = new Emitter<FleetDelta>();
  const head = { schemaVersion: 1, epoch: 'e', seq: 1, serverTimeMs: 0 };
  const records = {
    ...emptyRecords(),
    clusters: [buildCluster()],
    nodes: nodes.map((name) => buildNode(name)),
    resources: Array.from({ length: resourceCount }, (_, at) =>
      buildResource(100 + at, { node: nodes[at % 3] ?? null }),
    ),
    guests: Array.from({ length: resourceCount }, (_, at) => buildGuest(100 + at)),
  };
  const runs: string[] = [];
  const warmUp = warmUpPrediction(
    { onDidChange: changed.event, records: () => records },
    clock,
    (snapshot, lost) => {
      runs.push(`${lost.join()} ${snapshot.resources.length} ${snapshot.guests.length}`);
      return whatIf(snapshot, lost);
    },
  );
  const read = (): void => changed.fire({ ...head, upserted: records, removed: [] });
  return { clock, asked: runs, practice: warmUp, read };
}

describe('prediction warm-up', () => {
  it('runs a few small predictions on a large cluster, asynchronously and only once', async () => {
    const { clock, asked: runs, read } = warmUpWith(1_000);
    read();
    assert.deepEqual(runs, [], 'publishing the records is not delayed');
    await clock.advance(0);
    assert.equal(runs.length, 10);
    assert.deepEqual(runs.slice(0, 4), ['pve1 300 300', 'pve2 300 300', 'pve3 300 300', 'pve1 300 300']);
    read();
    await clock.advance(0);
    assert.equal(runs.length, 10);
  });

  it('is skipped for small clusters and stops on disposal', async () => {
    const small = warmUpWith(299);
    small.read();
    await small.clock.advance(0);
    assert.deepEqual(small.asked, []);
    const large = warmUpWith(300);
    large.read();
    large.practice.dispose();
    await large.clock.advance(0);
    assert.deepEqual([large.asked, large.clock.pendingTimers], [[], 0]);
  });
});
