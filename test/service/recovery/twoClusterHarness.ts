import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import type { ReloadResult } from '../../../src/aggregator/config/configReload.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { configFor, serviceKey } from '../harness.ts';

/** An aggregator with a store in front of two writable clusters, `ours` and `zebra`. */
export interface TwoClusterService {
  readonly simulator: Simulator;
  readonly opened: OpenedAggregator;
  readonly url: string;
  /** The configuration at startup. {@link serviceKey} has all permissions for all clusters. */
  readonly config: AggregatorConfigInput;
  request(key: string, method: string, route: string, body?: unknown): Promise<ApiResponse>;
  /** Reloads the startup configuration with these settings replaced. */
  reload(overrides: Partial<AggregatorConfigInput>): Promise<ReloadResult>;
  /** Replaces the aggregator with a new one at the same address, with these settings replaced. */
  restart(overrides: Partial<AggregatorConfigInput>): Promise<void>;
  /** Powers off a node that serves no endpoint, and returns its name. */
  powerOffNode(cluster: string): string;
  /** Returns the VMs of a cluster that HA does not manage, by VMID. */
  unmanagedVms(cluster: string): Guest[];
  stop(): Promise<void>;
}

export interface ApiResponse {
  readonly status: number;
  readonly text: string;
  json<T = Record<string, unknown>>(): T;
}

export async function startTwoClusters(
  overrides: Partial<AggregatorConfigInput> = {},
  { clock = systemClock, logger = nullLogger, port = 0 } = {},
): Promise<TwoClusterService> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-two-clusters-'));
  const simulator = await startSimulator({
    clusters: ['ours', 'zebra'],
    nodes: 3,
    guests: 6,
    ha: 2,
    noActivity: true,
    speed: 200,
    unauthorizedDelayMs: 0,
  });
  const config = configFor(simulator.clusters, {
    store: { sqlite: path.join(folder, 'store.db') },
    callDeadlineMs: 60_000,
    ...overrides,
    apiKeys: [
      { key: serviceKey, actor: 'root', permissions: [...permissions] },
      ...(overrides.apiKeys ?? []),
    ],
  });
  const resolve = (input: AggregatorConfigInput) => resolveConfig(parseConfig(input), {});
  const open = (input: AggregatorConfigInput) =>
    openAggregator({
      config: resolve(input),
      clock,
      logger,
      random: () => 0.5,
      allowedHosts: loopbackHosts,
      taskPollIntervalMs: 10,
    });
  let opened = await open(config);
  await opened.writeServices?.store.settings.change(
    {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: simulator.clusters.map(({ name }) => ({ cluster: name, allow_writes: true })),
    },
    { actor: 'root', keyId: null },
  );
  await opened.collector.refresh();
  const url = await opened.app.listen({ host: '127.0.0.1', port });
  return {
    simulator,
    get opened() {
      return opened;
    },
    url,
    config,
    async request(key, method, route, body) {
      const reply = await fetch(`${url}${route}`, {
        method,
        headers: { 'x-proxbox-api-key': key },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      const text = await reply.text();
      return { status: reply.status, text, json: () => JSON.parse(text) };
    },
    reload: (next) => opened.reload(resolve({ ...config, ...next })),
    async restart(next) {
      await opened.dispose();
      opened = await open({ ...config, ...next });
      await opened.collector.refresh();
      await opened.app.listen({ host: '127.0.0.1', port: Number(new URL(url).port) });
    },
    powerOffNode(cluster) {
      const node = `${cluster}-n03`;
      simulator.world.command(cluster, (behavior, nowMs) => behavior.setNodePower(node, false, nowMs));
      return node;
    },
    unmanagedVms: (cluster) =>
      (opened.collector.records(cluster)?.guests ?? [])
        .filter(({ kind, haManaged, template }) => kind === 'qemu' && haManaged !== 'managed' && !template)
        .sort((a, b) => a.vmid - b.vmid),
    async stop() {
      await opened.dispose();
      await simulator.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
