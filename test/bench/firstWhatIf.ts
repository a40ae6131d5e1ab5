// Prints the duration, in milliseconds, of the first prediction for a large cluster in a process that has just loaded
// it.
import { warmUpPrediction } from '../../src/aggregator/serve/routes/warmUpPrediction.ts';
import { systemClock } from '../../src/base/clock.ts';
import { Emitter } from '../../src/base/event.ts';
import { emptyRecords, type FleetDelta, type FleetSnapshot } from '../../src/contract/model/fleet.ts';
import { whatIf } from '../../src/ha/prediction/whatIf.ts';
import { largeSnapshot } from './largeSnapshot.ts';

const snapshot = largeSnapshot('static');
const { cluster, ...lists } = snapshot;
const header = { schemaVersion: 1, epoch: 'bench', seq: 1, serverTimeMs: 0, aggregatorVersion: 'bench' };
const records = (): FleetSnapshot =>
  structuredClone({ ...header, ...emptyRecords(), ...lists, clusters: [cluster] }) as FleetSnapshot;
const changed = new Emitter<FleetDelta>();
warmUpPrediction({ onDidChange: changed.event, records }, systemClock);
changed.fire({ ...header, upserted: records(), removed: [] });
setTimeout(() => {
  const start = performance.now();
  whatIf(snapshot, [snapshot.nodes[0]?.name ?? '']);
  console.log(performance.now() - start);
}, 1_500);
