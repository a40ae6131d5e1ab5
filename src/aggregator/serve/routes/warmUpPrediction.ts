import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../../ha/prediction/guestIds.ts';
import { whatIf } from '../../../ha/prediction/whatIf.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { toClusterSnapshot } from '../../collect/model/toClusterSnapshot.ts';

/** Warms up the JIT compiler for the prediction code, so that the first What If request is fast. */

/**
 * The number of HA resources in the sample, small enough for a few milliseconds per run. Smaller clusters need no
 * warm-up.
 */
const sampleSize = 300;

/** The number of runs after which the JIT has compiled the code. */
const iterations = 10;

/**
 * Warms up the JIT compiler with a few small predictions on the first large cluster, one per event loop turn. Without
 * this, the first prediction for thousands of HA resources takes several times longer than later ones.
 */
export function warmUpPrediction(
  collector: Pick<FleetCollector, 'onDidChange' | 'records'>,
  clock: Clock,
  runWhatIf: typeof whatIf = whatIf,
): Disposable {
  let next: Disposable | null = null;
  const subscription = collector.onDidChange(({ upserted }) => {
    const [first] = upserted.resources;
    if (first === undefined || upserted.resources.length < sampleSize) return;
    subscription.dispose();
    const full = toClusterSnapshot(collector.records(first.cluster));
    if (full === null) return;
    const snapshot = sampleSnapshot(full);
    const nodes = [...new Set(snapshot.resources.flatMap(({ node }) => node ?? []))];
    const run = (count: number): void => {
      const node = nodes[count % nodes.length];
      if (count === iterations || node === undefined) return;
      runWhatIf(snapshot, [node]);
      next = clock.setTimeout(() => run(count + 1), 0);
    };
    next = clock.setTimeout(() => run(0), 0);
  });
  return {
    dispose() {
      subscription.dispose();
      next?.dispose();
    },
  };
}

function sampleSnapshot(snapshot: ClusterSnapshot): ClusterSnapshot {
  const resources = snapshot.resources.slice(0, sampleSize);
  const sids = new Set(resources.map(({ sid }) => sid));
  return { ...snapshot, resources, guests: snapshot.guests.filter((guest) => sids.has(sidOf(guest))) };
}
