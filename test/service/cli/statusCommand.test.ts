import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { FleetStatus } from '../../../src/cli/status/fleetStatus.ts';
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

  it('respects a node that the store marks as intentionally off', async () => {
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
    assert.equal(hasLostNode(await status([...configFile(), '--cluster', 'zebra'])), false);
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
