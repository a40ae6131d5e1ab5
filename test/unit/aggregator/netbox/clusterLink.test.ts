import assert from 'node:assert/strict';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import {
  paths,
  putCluster,
  putNamed,
  syncAndAssertIdempotent,
  valuesOf,
  writtenValue,
} from '../../../support/netbox/existingData.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { pluginPath } from '../../../support/netbox/netboxFields.ts';
import { update } from '../../../support/netbox/netboxFleet.ts';
import {
  type NetBoxUnderTest,
  netboxTargetsWithPlugin,
  startStandIn,
} from '../../../support/netbox/netboxUnderTest.ts';

const recordsPath = `${pluginPath}/proxmox-clusters/`;
const fleet = registeredFleet({});

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the link between a cluster and its endpoint in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
    });
    afterEach(() => netbox.stop());

    const links = async (): Promise<unknown[][]> =>
      (await netbox.all(recordsPath)).map((row) => [row.name, writtenValue(row.netbox_cluster)]);

    it("is made for a new cluster, even if its site has another of that name, and survives Proxmox's rename", async () => {
      const site = await putNamed(netbox, '/dcim/sites/', 'Berlin');
      await putCluster(netbox, 'prod', { scope_type: 'dcim.site', scope_id: site });
      const endpoint = await registerEndpoint(netbox, { site });
      // The plugin's job writes this record before it calls the backend.
      await netbox.put(recordsPath, { endpoint, name: 'prod', mode: 'cluster' });
      await syncAndAssertIdempotent(netbox, fleet, { adoptMappings: { prod: 'new' } });
      const { id } = await netbox.getByName(paths.clusters, 'prod (2)');
      assert.deepEqual(
        [await links(), await valuesOf(netbox, paths.clusters, id, 'scope_id')],
        [[['prod', id]], [site]],
      );
      const clusters = fleet.records.clusters.map((cluster) => ({ ...cluster, name: 'joined' }));
      await syncAndAssertIdempotent(netbox, { ...fleet, records: { ...fleet.records, clusters } });
      assert.deepEqual(await links(), [['joined', id]]);
    });

    it('is made for an existing cluster, or else reported, without a second cluster', async () => {
      await update(netbox, fleet);
      await registerEndpoint(netbox);
      const { plan } = await syncAndAssertIdempotent(netbox, fleet);
      const { id } = await netbox.getByName(paths.clusters, 'prod');
      const [endpoint = {}] = await netbox.all(`${pluginPath}/endpoints/proxmox/`);
      const isReported = plan.notes.some(({ code }) => code === netboxFindingMessages.clusterUnlinked.code);
      assert.deepEqual(
        [await links(), isReported],
        'netbox_cluster' in endpoint ? [[['prod', null]], true] : [[['prod', id]], false],
      );
    });
  });

describe('a cluster that the plugin refuses to create', () => {
  it('is not created without its link, and is created by a later sync', async () => {
    const netbox = await startStandIn({ hasPlugin: true, pluginVersion: '0.0.34.post3' });
    try {
      const standIn = netbox.standIn ?? assert.fail();
      await registerEndpoint(netbox);
      standIn.intercept = ({ path }) =>
        path.endsWith('/sync-cluster/') ? { status: 403, body: '{"detail":"No permission."}' } : null;
      const { outcome } = await update(netbox, fleet);
      assert.deepEqual([outcome?.failed[0]?.change.kind, await netbox.all(paths.clusters)], ['cluster', []]);
      standIn.intercept = () => null;
      await syncAndAssertIdempotent(netbox, fleet);
      assert.notEqual((await netbox.getByName(recordsPath, 'prod')).netbox_cluster, null);
    } finally {
      await netbox.stop();
    }
  });
});
