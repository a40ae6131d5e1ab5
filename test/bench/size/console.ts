// Runs the extension's background work for a fleet without an editor, as if no page were open.

import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import { createHttpTransport } from '../../../src/client/httpTransport.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { FindingsMonitor } from '../../../src/domain/prediction/findingsMonitor.ts';
import { PredictionMonitor } from '../../../src/domain/prediction/predictionMonitor.ts';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { resetStallTracking } from './usage.ts';

const [baseUrl = '', expectedGuestCount = '0'] = process.argv.slice(2);
const startedMs = performance.now();
const client = createHttpTransport({
  baseUrl,
  apiKey: () => Promise.resolve(process.env.BENCH_KEY ?? ''),
  tls: { verify: true, fingerprint: null, caFile: null },
  clock: systemClock,
  logger: nullLogger,
});
const connection = createFleetConnection({
  client: () => Promise.resolve(client),
  clock: systemClock,
  logger: nullLogger,
  random: Math.random,
  pollIntervalMs: () => 15_000,
});
const model = new FleetModel(systemClock);
const tree = createFleetTree(model, systemClock);
const drawTree = (): void => {
  for (const id of tree.children(null)) tree.row(id);
};
tree.onDidChange(drawTree);
model.onDidChange(() => summarizeQuorum(model, systemClock.now()));
model.setConnections([{ id: 'bench', name: 'bench', kind: 'aggregator', tls: null, connection }]);
new PredictionMonitor(model, systemClock);
new FindingsMonitor(model, systemClock, () => 60_000);
drawTree();
const beganAtMs = resetStallTracking();
connection.watch();
const pollTimer = setInterval(() => {
  const guests = connection.store.list('guests').size;
  if (guests < Number(expectedGuestCount)) return;
  clearInterval(pollTimer);
  process.stdout.write(
    `${JSON.stringify({ ready: true, beganAtMs, guests, durationMs: performance.now() - startedMs })}\n`,
  );
}, 50);
