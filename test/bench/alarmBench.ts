import { setTimeout as pause } from 'node:timers/promises';
import type { FleetCollector } from '../../src/aggregator/collector.ts';
import { parseConfig, resolveConfig } from '../../src/aggregator/config.ts';
import { openAggregator } from '../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { startSimulator } from '../../src/simulator/simulator.ts';
import { summarizeQuorum } from '../../src/ui/quorum/quorumSummary.ts';
import { incidents, visibleStatusText } from '../e2e/support/incidents.ts';
import { launchWorkbench, type Workbench } from '../e2e/support/workbench.ts';
import { FakeConnection } from '../support/fleetBuilders.ts';
import type { Figure } from './figure.ts';
import { benchKey } from './size/fleet.ts';

/** For each staged incident: from the moment when the aggregator's records make it an alarm, until a browser shows that. */
export async function measureAlarms(): Promise<Figure[]> {
  const simulator = await startSimulator({ clusters: ['prod'], calm: true, speed: 5, ownAddresses: true });
  const clusters = simulator.clusters.map(({ name, endpoints, token }) => ({
    name,
    endpoints: endpoints.map(({ url, fingerprint }) => ({ url, token, fingerprint })),
  }));
  const aggregator = await openAggregator({
    config: resolveConfig(parseConfig({ clusters, apiKeys: [{ key: benchKey }] }), {}),
    clock: systemClock,
    logger: nullLogger,
    random: Math.random,
    allowedHosts: loopbackHosts,
  });
  const model = inProcessModel(aggregator.collector);
  const known = (): string => summarizeQuorum(model, Date.now()).text.replace(/^\$\(\S+\) /, '');
  const workbench = await launchWorkbench({ viewport: { width: 1024, height: 768 } });
  try {
    await connect(workbench, await aggregator.app.listen({ host: '127.0.0.1', port: 0 }));
    const figures: Figure[] = [];
    for (const { title, begin, headline: news, end } of incidents) {
      const isShown = async (): Promise<boolean> => news.test(await visibleStatusText(workbench));
      const [knownMs, shownMs] = await Promise.all([
        timeWhen(title, () => news.test(known())),
        timeWhen(title, isShown),
        begin(simulator, workbench),
      ]);
      figures.push({
        name: `${title}: from the aggregator to the status bar`,
        value: shownMs - knownMs,
        unit: 'ms',
        goal: 1_000,
      });
      await end(simulator, workbench);
      await timeWhen(`the end of "${title}"`, async () => !(await isShown()));
    }
    return figures;
  } finally {
    model.dispose();
    await workbench.close();
    await aggregator.dispose();
    await simulator.close();
  }
}

/** A console that gets every change in the moment it is made. */
function inProcessModel(collector: FleetCollector): FleetModel {
  const connection = new FakeConnection();
  connection.store.applySnapshot(collector.snapshot(), Date.now());
  collector.onDidChange((delta) => connection.store.applyDelta(delta, Date.now()));
  const model = new FleetModel(systemClock);
  model.setConnections([{ id: 'inside', name: 'inside', kind: 'aggregator', tls: null, connection }]);
  return model;
}

async function connect(workbench: Workbench, url: string): Promise<void> {
  await workbench.openViewContainer('Proxbox');
  await workbench.runCommand('Proxbox: Add Connection…');
  await workbench.choose(/Aggregator server/);
  await workbench.fillInputBox(/Address of the aggregator/, url);
  await workbench.choose(/Do not use HTTPS/);
  await workbench.fillInputBox(/Key of the aggregator/, benchKey);
  await workbench.fillInputBox(/Name of this connection/, 'Bench');
  await workbench.tree('Clusters').waitForRow('prod');
}

async function timeWhen(what: string, condition: () => boolean | Promise<boolean>): Promise<number> {
  const untilMs = performance.now() + 120_000;
  while (!(await condition())) {
    if (performance.now() > untilMs) throw new Error(`Not seen within two minutes: ${what}`);
    await pause(20);
  }
  return performance.now();
}
