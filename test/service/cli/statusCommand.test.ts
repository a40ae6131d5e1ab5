import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { FleetStatus } from '../../../src/cli/status/fleetStatus.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually, serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe('the status command', function () {
  this.timeout(240_000);
  let service: TwoClusterService;
  let folder: string;
  let node: string;
  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-status-'));
    service = await startTwoClusters();
    node = service.powerOffNode('zebra');
    await eventually(
      () => service.request(serviceKey, 'GET', '/fleet/alarms'),
      ({ text }) => text.includes('nodeLost'),
    );
  });
  after(async () => {
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  const status = async (args: readonly string[], key = serviceKey) => {
    const { code, stdout } = await runCommand(['status', '--json', '--timeout', '200', ...args], {
      PROXBOX_API_KEY: key,
    });
    return { code, ...(JSON.parse(stdout) as FleetStatus) };
  };
  const configFile = (change: object = {}): string[] => {
    writeFileSync(path.join(folder, 'config.json'), JSON.stringify({ ...service.config, ...change }));
    return ['--config', path.join(folder, 'config.json')];
  };
  const hasLostNode = ({ alarms }: FleetStatus): boolean =>
    alarms.some(({ kind, subject }) => kind === 'nodeLost' && subject === node);

  it('reports an offline node as critical, from a server and directly', async () => {
    for (const source of [['--url', service.url], configFile()]) {
      const result = await status([...source, '--cluster', 'zebra']);
      assert.deepEqual([result.code, result.state, hasLostNode(result)], [2, 'critical', true]);
      assert.deepEqual(
        result.clusters.map(({ cluster, nodes }) => [cluster, nodes]),
        [['zebra', { online: 2, total: 3 }]],
      );
    }
  });

  it('knows from the store that guests were running on a node that is marked as intentionally off', async () => {
    // Proxmox lists the node's guests as running for five more minutes, and a mark never hides guests that are down.
    await eventually(
      async () => {
        await service.opened.collector.refresh('zebra');
        return service.unmanagedVms('zebra').filter((guest) => guest.node === node);
      },
      (guests) => guests.every(({ status }) => status === 'unknown'),
    );
    const marked = await service.request(serviceKey, 'POST', '/fleet/clusters/zebra/intentionally-off', {
      type: 'node',
      name: node,
    });
    assert.equal(marked.status, 200, marked.text);
    for (const source of [['--url', service.url], configFile()])
      assert.equal(hasLostNode(await status([...source, '--cluster', 'zebra'])), true);
  });

  it('reports the guests that the store knows as lost', async () => {
    const isLost = async () =>
      (await status([...configFile(), '--cluster', 'zebra'])).alarms.some(
        ({ kind }) => kind === 'guestsLost',
      );
    const watch = service.opened.collector.watch({ guestConfigs: true });
    await service.request(serviceKey, 'GET', '/fleet/backups');
    assert.equal(await isLost(), false);
    const { node: host } =
      service.unmanagedVms('zebra').find((guest) => guest.node !== node) ?? assert.fail();
    const state = service.simulator.world.cluster('zebra').world;
    const lost = [...state.guests.values()].filter(
      (guest) => state.store.guestNodes.get(guest.vmid) === host,
    );
    service.simulator.world.command('zebra', () => {
      for (const guest of lost) removeGuest(state, guest);
    });
    await eventually(
      () => service.request(serviceKey, 'GET', '/fleet/alarms'),
      ({ text }) => text.includes('guestsLost'),
    );
    watch.dispose();
    assert.equal(await isLost(), true);
  });

  it('reports a store that has vanished as critical, until the user starts anew', async () => {
    const sqlite = path.join(folder, 'own.db');
    const config = configFile({ store: { sqlite } });
    const hasFailed = async () => (await status(config)).alarms.some(({ kind }) => kind === 'storeFailed');
    assert.equal(await hasFailed(), false);
    assert.equal((await runCommand(['keys', 'list', ...config])).code, 0);
    assert.equal((await runCommand(['create-store', ...config])).code, 2);
    rmSync(sqlite);
    assert.equal((await runCommand(['keys', 'list', ...config])).code, 2);
    assert.equal(await hasFailed(), true);
    assert.equal((await runCommand(['create-store', ...config])).code, 0);
    assert.equal(await hasFailed(), false);
  });

  it('loads a configuration with a setting that was removed', async () => {
    const { error } = await status([
      ...configFile({ history: { saveGuestsAlways: true } }),
      '--cluster',
      'zebra',
    ]);
    assert.ok(!error);
  });

  it('never passes a cluster that cannot be read', async () => {
    const clusters = [
      { name: 'dark', endpoints: [{ url: service.url.replace('http', 'https'), noCredential: true }] },
    ];
    const result = await status(configFile({ clusters }));
    assert.ok(result.code === 2 || result.code === 3);
    assert.partialDeepStrictEqual(result.clusters, [{ cluster: 'dark', quorum: 'unknown', nodes: null }]);
  });

  it('exits with 3 for a wrong key, a wrong cluster, a wrong option and a missing file', async () => {
    const results = [
      await status(['--url', service.url], 'a-wrong-key'),
      await status(['--url', service.url, '--cluster', 'zebr']),
      await status(['--url', `${service.url}/elsewhere`]),
      await status(['--colour']),
      await status(['--config', path.join(folder, 'missing.yaml')]),
    ];
    for (const { code, state, error } of results)
      assert.deepEqual([code, state, typeof error], [3, 'unknown', 'string']);
  });
});
