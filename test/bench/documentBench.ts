import assert from 'node:assert/strict';
import type { IntentActor } from '../../src/aggregator/changes/facts/intentActor.ts';
import { exportDocument } from '../../src/aggregator/changes/workflows/documents/exportDocument.ts';
import { planDocument } from '../../src/aggregator/changes/workflows/documents/planDocument.ts';
import { delay, systemClock } from '../../src/base/clock.ts';
import { documentToDiffs } from '../../src/contract/intent/intentDocument.ts';
import { parseIntent } from '../../src/ui/documents/parseIntent.ts';
import { startIntentService } from '../service/intentHarness.ts';
import { WatchedCluster } from '../support/alarmSimulation/watchedCluster.ts';
import type { Figure } from './figure.ts';

const guestCount = 500;
const callMs = 20;

/** Exports and plans a document in process, with a fixed delay per Proxmox call. */
export async function measureDocuments(): Promise<Figure[]> {
  const watched = new WatchedCluster({
    nodes: 10,
    guests: guestCount,
    ha: 100,
    startsIdle: true,
    intercept: (_path, respond) => delay(systemClock, callMs).then(respond),
  });
  const service = await startIntentService();
  try {
    const cluster = watched.intentCluster;
    const settings =
      (await service.opened[0]?.changes?.intent?.settings()) ?? assert.fail('the aggregator has no store');
    const actor = { actor: 'bench', has: () => true } as unknown as IntentActor;
    const startMs = performance.now();
    const text = await exportDocument(cluster.api, cluster.key, {});
    const exportedMs = performance.now();
    const document = parseIntent(text, 'yaml').document ?? assert.fail('the export is invalid');
    const plan = await planDocument(
      documentToDiffs(document),
      {
        cluster,
        actor,
        settings,
        findOpenRequest: async () => null,
      },
      systemClock.now(),
    );
    const durations = { export: exportedMs - startMs, plan: performance.now() - exportedMs };
    assert.deepEqual(
      plan.verdicts.filter(({ no_change }) => !no_change),
      [],
    );
    assert.ok(plan.changes.length >= guestCount, `${plan.changes.length} entries`);
    return Object.entries(durations).flatMap(([name, ms]) => [
      { name: `${name} ${guestCount} guests at ${callMs} ms per call`, value: ms / 1000, unit: 's', goal: 5 },
      {
        name: `${name}, relative to one call per guest in sequence`,
        value: ms / (guestCount * callMs),
        unit: '×',
      },
    ]);
  } finally {
    await Promise.all([watched.dispose(), service.stop()]);
  }
}
