import assert from 'node:assert/strict';
import type { FleetSource } from '../../../../src/netbox/source.ts';
import { buildCluster } from '../../../support/fleetBuilders.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import { type NetBoxUnderTest, startStandIn } from '../../../support/netbox/netboxUnderTest.ts';

/** Clusters at `<name>.example.net`, whose nodes all have the same address. */
function sites(...names: readonly string[]): FleetSource {
  const records = names.map((key) => {
    const endpoints = buildCluster(key).endpoints.map((one) => ({
      ...one,
      url: `https://${key}.example.net:8006`,
    }));
    return fleetOf({ key, cluster: { name: key, endpoints }, nodes: [{ ip: '192.0.2.11' }] }).records;
  });
  const fleet = fleetOf();
  return {
    ...fleet,
    nodes: new Map(),
    records: {
      ...fleet.records,
      clusters: records.flatMap(({ clusters }) => clusters),
      nodes: records.flatMap(({ nodes }) => nodes),
    },
  };
}

describe('a plugin endpoint with a site', () => {
  let netbox: NetBoxUnderTest;
  let berlin: number;

  beforeEach(async () => {
    netbox = await startStandIn({ hasPlugin: true });
    berlin = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
  });
  afterEach(() => netbox.stop());

  const register = (domain: string, site: number | null): Promise<number> =>
    netbox.put('/plugins/proxbox/endpoints/proxmox/', { name: domain, domain, port: 8006, site });
  const clustersInBerlin = async (): Promise<unknown[]> =>
    (await netbox.all('/virtualization/clusters/'))
      .filter((row) => row.scope_id === berlin)
      .map(({ name }) => name);

  it('gives its site to the cluster that has a node with its address', async () => {
    await register('192.0.2.11', berlin);
    await update(netbox, sites('east'));
    assert.deepEqual(await clustersInBerlin(), ['east']);
  });

  it('gives its site to no cluster if two have a node with its address', async () => {
    await register('192.0.2.11', berlin);
    await update(netbox, sites('east', 'west'));
    assert.deepEqual(await clustersInBerlin(), []);
  });

  it("is matched by the cluster's configured URL before node addresses", async () => {
    await register('192.0.2.11', null);
    await register('east.example.net', berlin);
    await update(netbox, sites('east'));
    assert.deepEqual(await clustersInBerlin(), ['east']);
  });

  it('costs no request for the site while nothing is new', async () => {
    await register('east.example.net', berlin);
    await update(netbox, sites('east'));
    const { requests } = netbox.standIn ?? assert.fail();
    const before = requests.length;
    const { plan } = await update(netbox, sites('east'));
    assert.deepEqual([plan.changes, plan.problems], [[], []]);
    assert.deepEqual(
      requests.slice(before).filter(({ path }) => /sites|manufacturers|platforms|cluster-types/.test(path)),
      [],
    );
  });
});
