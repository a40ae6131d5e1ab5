import assert from 'node:assert/strict';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { readClusterAddresses } from '../../../src/aggregator/collect/endpoints/clusterAddresses.ts';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { createReaders } from '../../../src/aggregator/config/createReaders.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { systemClock } from '../../../src/base/clock.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import type { ClusterAddresses } from '../../../src/contract/model/clusterAddresses.ts';
import { clusterAddressesSchema } from '../../../src/contract/model/clusterAddresses.ts';
import { HttpConnection } from '../../../src/http/httpConnection.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import type { SimulatedCluster } from '../../../src/simulator/simulator.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { configFor, eventually, type Service, type ServiceOptions, startService } from '../harness.ts';

interface Endpoint {
  readonly node: string | null;
  readonly state: string;
  readonly tls: string;
  readonly error: { readonly code: string } | null;
}
interface Cluster {
  readonly freshness: { readonly lastSuccessMs: number | null; readonly error: unknown };
  readonly endpoints: readonly Endpoint[];
}

describe('nodes with individual certificates', () => {
  let service: Service;
  afterEach(() => service.stop());

  const start = async (
    config: (clusters: readonly SimulatedCluster[]) => AggregatorConfigInput,
    simulator: ServiceOptions['simulator'] = {},
  ): Promise<void> => {
    service = await startService({
      simulator: { clusters: ['lab'], perNodeAddresses: true, ...simulator },
      config,
    });
  };
  const lab = async (): Promise<Cluster | undefined> =>
    ((await service.request('/fleet')).body as { clusters: Cluster[] }).clusters[0];
  const addresses = async (): Promise<ClusterAddresses> =>
    parseResponse(clusterAddressesSchema, (await service.request('/fleet/clusters/lab/addresses')).body);
  /** Configures every node to trust only the cluster's CA. */
  const byAuthority = (ca?: string | null) => (clusters: readonly SimulatedCluster[]) => ({
    ...configFor(clusters),
    clusters: clusters.map(({ name, endpoints, token, authority }) => ({
      name,
      ca: ca ?? authority ?? undefined,
      endpoints: endpoints.map(({ url }) => ({ url, token })),
    })),
  });

  it('fail over when the first one hangs, each pinned to its own certificate', async () => {
    // Failover does not wait for the deadline, so a long one only keeps slow nodes from counting as failed.
    await start((clusters) => configFor(clusters, { callDeadlineMs: 30_000 }));
    const isReadAfter = (timeMs: number) => (cluster: Cluster | undefined) =>
      cluster?.freshness.error === null && (cluster.freshness.lastSuccessMs ?? 0) > timeMs;
    await eventually(lab, isReadAfter(0));
    await service.fault('lab', { kind: 'hang', endpoint: 0 });
    await eventually(lab, (cluster) => cluster?.endpoints[0]?.state === 'failing');
    const after = await eventually(lab, isReadAfter(Date.now()));
    assert.deepEqual(
      after?.endpoints.map(({ state }) => state === 'failing'),
      [true, false, false],
    );
  });

  it("are all trusted through their cluster's CA", async () => {
    await start(byAuthority());
    const cluster = await eventually(
      lab,
      (seen) => seen?.endpoints.every(({ node }) => node !== null) === true,
    );
    assert.deepEqual(
      cluster?.endpoints.map(({ tls, error }) => [tls, error]),
      [
        ['customCa', null],
        ['customCa', null],
        ['customCa', null],
      ],
    );
  });

  it("are rejected if another cluster's CA is configured", async () => {
    await start((clusters) => byAuthority(clusters[1]?.authority)(clusters), { clusters: ['lab', 'prod'] });
    // On a busy machine, the first request may time out before the certificate is checked.
    await eventually(lab, (seen) => seen?.endpoints[0]?.error?.code === 'tlsUntrusted');
    assert.equal(service.simulator.requests.get('lab')?.counts.total, 0);
  });

  it('are all discovered through one node, including offline ones', async () => {
    await start((clusters) => {
      const config = configFor(clusters);
      return {
        ...config,
        clusters: config.clusters.map((cluster) => ({
          ...cluster,
          endpoints: cluster.endpoints.slice(0, 1),
        })),
      };
    });
    service.simulator.world.command('lab', (behavior, nowMs) => behavior.setNodePower('pve3', false, nowMs));
    const { nodes, ca: authority, error } = await addresses();
    const simulated = service.simulator.clusters[0];
    assert.equal(error, null);
    assert.deepEqual(
      nodes
        .map(({ name, address, fingerprint256 }) => [name, `https://${address}`, fingerprint256])
        .sort(([a], [b]) => String(a).localeCompare(String(b))),
      simulated?.endpoints.map(({ node, url, fingerprint }) => [node, url.replace(/:\d+$/, ''), fingerprint]),
    );
    assert.equal(nodes.find(({ name }) => name === 'pve1')?.signedByCluster, true);
    assert.equal(authority?.pem.trim(), simulated?.authority?.trim());
    assert.equal(authority?.certificate.subject, 'Proxmox Virtual Environment');
  });

  it('are not discovered without Sys.Audit, which the error names', async () => {
    await start(configFor);
    const { admin, clusters } = service.simulator;
    const id = clusters[0]?.token.split('=')[0];
    const reply = await fetch(`${admin.url}/clusters/lab/tokens`, {
      method: 'POST',
      headers: { authorization: `Bearer ${admin.token}`, 'content-type': 'application/json' },
      body: JSON.stringify({
        action: 'set',
        id: `${id}-2`,
        permissions: [{ path: '/vms', privileges: ['VM.Audit'] }],
      }),
    });
    const { token } = (await reply.json()) as { token: string };
    const config = configFor(clusters);
    const readers = createReaders(
      resolveConfig(
        parseConfig({
          ...config,
          clusters: config.clusters.map((cluster) => ({
            ...cluster,
            endpoints: cluster.endpoints.map((endpoint) => ({ ...endpoint, token })),
          })),
        }),
        {},
      ),
      () => new Uint8Array(),
      systemClock,
    );
    const endpoints = readers[0]?.endpoints;
    assert.ok(endpoints);
    try {
      const { nodes, error } = await readClusterAddresses(endpoints, systemClock);
      assert.deepEqual(nodes, []);
      assert.equal(error?.code, 'forbidden');
      assert.match(error.message, /Sys\.Audit/);
    } finally {
      endpoints.dispose();
    }
  });
});

describe("a cluster's CA", () => {
  it('validates a node under any address, unlike a CA file', async () => {
    const authority = await createCa('lab');
    const { key, cert } = await createNodeCertificate(authority, 'pve1', []);
    const server = https.createServer({ key, cert }, (_request, response) => response.end('{}'));
    // An address that the certificate does not name.
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.2', resolve));
    const { port } = server.address() as AddressInfo;
    const ask = async (mode: 'clusterCa' | 'customCa'): Promise<number> => {
      const trust = { mode, caPem: authority.cert };
      const origin = `https://127.0.0.2:${port}`;
      const connection = new HttpConnection({ origin, trust, maxSockets: 1, maxBodyBytes: 100 });
      try {
        const request = { method: 'GET', path: '/', headers: {}, timeoutMs: 5_000 } as const;
        return (await connection.request(request)).status;
      } finally {
        connection.dispose();
      }
    };
    try {
      assert.equal(await ask('clusterCa'), 200);
      const failure = await ask('customCa').catch((error) => error);
      assert.equal(failure.code, 'tlsUntrusted');
      assert.ok(failure.certificate.validNames.includes('pve1'), failure.message);
    } finally {
      server.closeAllConnections();
      server.close();
    }
  });
});
