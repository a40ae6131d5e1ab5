import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { PluginClient, pushedEndpoint } from '../../support/plugin/pluginClient.ts';
import { configFor } from '../harness.ts';

/** Runs an aggregator as the backend of the NetBox plugin, for service tests. */

export const pluginKey = 'the-key-that-was-entered-in-netbox-0001';
export const adminKey = 'the-key-of-an-administrator-of-ours-001';
const operatorKey = 'the-key-of-somebody-at-the-console-0001';

export interface RunningBackend {
  readonly opened: OpenedAggregator;
  /** A client with the plugin's key. */
  readonly plugin: PluginClient;
  /** A client with an administrator's key. */
  readonly admin: PluginClient;
  /** A client with a key that may sync NetBox. */
  readonly operator: PluginClient;
  stop(): Promise<void>;
}

/** Simulated clusters and a store that successive aggregators share. */
export class PluginFixture {
  readonly simulator: Simulator;
  readonly folder = mkdtempSync(path.join(tmpdir(), 'netbox-plugin-'));
  readonly #running = new Set<RunningBackend>();

  private constructor(simulator: Simulator) {
    this.simulator = simulator;
  }

  static async start(clusters: readonly string[] = ['lab', 'edge']): Promise<PluginFixture> {
    // A real node takes 3 seconds to reject a credential.
    const options = { noActivity: true, speed: 200, unauthorizedDelayMs: 0 };
    return new PluginFixture(await startSimulator({ clusters, ...options }));
  }

  /**
   * Starts an aggregator.
   *
   * @param configuredNames the names of the configured clusters
   */
  async open(
    configuredNames: readonly string[],
    overrides: Partial<AggregatorConfigInput> = {},
  ): Promise<RunningBackend> {
    const clusters = this.simulator.clusters.filter(({ name }) => configuredNames.includes(name));
    const config = configFor(clusters, {
      apiKeys: [
        { key: pluginKey, label: 'netbox', permissions: ['view', 'netbox_plugin'] },
        { key: adminKey, label: 'ada', permissions: ['view', 'admin'] },
        { key: operatorKey, label: 'otto', permissions: ['view', 'update_netbox'] },
      ],
      store: { sqlite: path.join(this.folder, 'store.db') },
      callDeadlineMs: 20_000,
      ...overrides,
    });
    const opened = await openAggregator({
      config: resolveConfig(parseConfig(config), {}),
      clock: systemClock,
      logger: nullLogger,
      random: () => 0.5,
      allowedHosts: loopbackHosts,
      taskPollIntervalMs: 10,
    });
    const url = await opened.app.listen({ host: '127.0.0.1', port: 0 });
    const running: RunningBackend = {
      opened,
      plugin: new PluginClient(url, pluginKey),
      admin: new PluginClient(url, adminKey),
      operator: new PluginClient(url, operatorKey),
      stop: async () => {
        this.#running.delete(running);
        await opened.dispose();
      },
    };
    this.#running.add(running);
    return running;
  }

  /** Returns the registration that NetBox would send for a simulated cluster. */
  endpoint(name: string, netboxId: number): ReturnType<typeof pushedEndpoint> {
    const cluster = this.simulator.clusters.find((candidate) => candidate.name === name) ?? assert.fail();
    return pushedEndpoint(netboxId, cluster.endpoints[0]?.url ?? assert.fail(), cluster.token);
  }

  /** Whether the store's files contain a text, in plain form or as base64. */
  isStored(text: string): boolean {
    const files = ['store.db', 'store.db-wal'].map((file) => path.join(this.folder, file));
    const bytes = files
      .filter((file) => existsSync(file))
      .map((file) => readFileSync(file, 'latin1'))
      .join('');
    const encoded = [0, 1, 2].map((shift) =>
      Buffer.from('x'.repeat(shift) + text)
        .toString('base64')
        .slice(4, -4),
    );
    return [text, ...encoded].some((form) => bytes.includes(form));
  }

  async stop(): Promise<void> {
    for (const running of [...this.#running]) await running.stop();
    await this.simulator.close();
    rmSync(this.folder, { recursive: true });
  }
}
