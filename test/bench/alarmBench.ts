import { setTimeout as pause } from 'node:timers/promises';
import type { FleetCollector } from '../../src/aggregator/collect/collector.ts';
import { resolveConfig } from '../../src/aggregator/config/config.ts';
import { parseConfig } from '../../src/aggregator/config/parseConfig.ts';
import { openAggregator } from '../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { connectionSetupMessages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { tlsPromptMessages } from '../../src/extension/connections/tlsPromptMessages.ts';
import { startSimulator } from '../../src/simulator/simulator.ts';
import { summarizeQuorum } from '../../src/ui/quorum/quorumSummary.ts';
import { incidents, visibleStatusText } from '../e2e/support/incidents.ts';
import { launchWorkbench, type Workbench } from '../e2e/support/workbench.ts';
import { FakeConnection } from '../support/fleetBuilders.ts';
import { messagePattern } from '../support/messagePattern.ts';
import type { Figure } from './figure.ts';
import { benchKey } from './size/fleet.ts';

/** Measures, for each staged incident, the time from the alarm in the aggregator's records until the browser shows it. */
export async function measureAlarms(): Promise<Figure[]> {
  const simulator = await startSimulator({
    clusters: ['prod'],
    noActivity: true,
    speed: 5,
    perNodeAddresses: true,
  });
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
  const expectedStatusText = (): string => summarizeQuorum(model, Date.now()).text.replace(/^\$\(\S+\) /, '');
  const workbench = await launchWorkbench({ viewport: { width: 1024, height: 768 } });
  try {
    await connect(workbench, await aggregator.app.listen({ host: '127.0.0.1', port: 0 }));
    const figures: Figure[] = [];
    for (const { title, begin, status, end } of incidents) {
      const isShown = async (): Promise<boolean> => status.test(await visibleStatusText(workbench));
      const [knownMs, shownMs] = await Promise.all([
        waitAndGetTime(title, () => status.test(expectedStatusText())),
        waitAndGetTime(title, isShown),
        begin(simulator, workbench),
      ]);
      figures.push({
        name: `${title}: from the aggregator to the status bar`,
        value: shownMs - knownMs,
        unit: 'ms',
        goal: 1_000,
      });
      await end(simulator, workbench);
      await waitAndGetTime(`the end of "${title}"`, async () => !(await isShown()));
    }
    return figures;
  } finally {
    model.dispose();
    await workbench.close();
    await aggregator.dispose();
    await simulator.close();
  }
}

/** Creates a fleet model that receives every change without delay. */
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
  await workbench.choose(messagePattern(connectionSetupMessages.joinAggregator));
  await workbench.fillInputBox(messagePattern(connectionSetupMessages.aggregatorAddressPrompt), url);
  await workbench.choose(messagePattern(tlsPromptMessages.useHttp));
  await workbench.fillInputBox(messagePattern(connectionSetupMessages.keyPrompt), benchKey);
  await workbench.fillInputBox(messagePattern(connectionSetupMessages.namePrompt), 'Bench');
  await workbench.tree('Clusters').waitForRow('prod');
}

async function waitAndGetTime(what: string, condition: () => boolean | Promise<boolean>): Promise<number> {
  const deadlineMs = performance.now() + 120_000;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`Not seen within two minutes: ${what}`);
    await pause(20);
  }
  return performance.now();
}
