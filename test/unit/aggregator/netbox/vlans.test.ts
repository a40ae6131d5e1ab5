import assert from 'node:assert/strict';
import { netboxSyncMessages } from '../../../../src/aggregator/netbox/netboxSyncMessages.ts';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import type { FleetSource } from '../../../../src/netbox/source.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { fleetOf, partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import {
  type NetBoxUnderTest,
  netboxTargets,
  startStandIn,
} from '../../../support/netbox/netboxUnderTest.ts';

const vlans = '/ipam/vlans/';
const groups = '/ipam/vlan-groups/';
const interfaces = '/virtualization/interfaces/';
const sites = { prod: 'berlin', lab: 'berlin' };

/** Returns a fleet whose guests have these VLAN tags, by VMID. */
function tagged(tags: Readonly<Record<number, number | null>>, key = 'prod'): FleetSource {
  const guests = Object.entries(tags).map(([vmid, vlan]) => {
    const nics = partsOf(Number(vmid)).nics.map((nic) => ({ ...nic, vlan, addresses: null }));
    return [vmid, { parts: { nics, disks: [] } }];
  });
  return fleetOf({
    key,
    cluster: { name: key },
    nodes: [{ name: `${key}1` }],
    guests: Object.fromEntries(guests),
  });
}

/** Mode and name of the VLAN of each interface. */
async function vlansOf(netbox: NetBoxUnderTest, path = interfaces): Promise<unknown[][]> {
  return (await netbox.all(path)).map(({ mode, untagged_vlan: vlan }) => [
    (mode as Row | null)?.value ?? null,
    (vlan as Row | null)?.name ?? null,
  ]);
}

for (const [target, start] of netboxTargets())
  describe(`VLANs in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    let berlin: number;

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
      berlin = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
    });
    afterEach(() => netbox.stop());

    it('are created once per site, for the guests and nodes of all its clusters', async () => {
      const prod = tagged({ 101: 20, 102: null });
      const lab = tagged({ 103: 20 }, 'lab');
      const own = [{ name: 'vmbr0.40', type: 'vlan', active: true, vlan: 40, addresses: [] }];
      const fleet: FleetSource = {
        ...prod,
        records: {
          ...prod.records,
          clusters: [...prod.records.clusters, ...lab.records.clusters],
          nodes: [...prod.records.nodes, ...lab.records.nodes],
          guests: [...prod.records.guests, ...lab.records.guests],
        },
        guests: new Map([...prod.guests, ...lab.guests]),
        nodes: new Map(prod.records.nodes.map(({ id }) => [id, own])),
      };
      const { outcome, plan } = await update(netbox, fleet, { sites });
      assert.deepEqual([outcome?.failed, plan.problems], [[], []]);
      assert.deepEqual(
        (await netbox.all(vlans)).map(({ vid, name, site }) => [vid, name, (site as Row).id]),
        [
          [40, 'VLAN 40', berlin],
          [20, 'VLAN 20', berlin],
        ],
      );
      assert.deepEqual(await vlansOf(netbox), [
        ['access', 'VLAN 20'],
        [null, null],
        ['access', 'VLAN 20'],
      ]);
      assert.deepEqual(await vlansOf(netbox, '/dcim/interfaces/'), [['access', 'VLAN 40']]);
      assert.deepEqual((await update(netbox, fleet, { sites })).plan.changes, []);
    });

    it('that users created are reused, preferring the site, then the region, then the global scope', async () => {
      const region = await netbox.put('/dcim/regions/', { name: 'East', slug: 'east' });
      await netbox.change('/dcim/sites/', berlin, { region });
      const paris = await netbox.put('/dcim/sites/', { name: 'Paris', slug: 'paris' });
      const group = (slug: string, type: string, id: number) =>
        netbox.put(groups, { name: slug, slug, scope_type: type, scope_id: id });
      for (const vlan of [
        { vid: 20, name: 'everywhere 20' },
        { vid: 20, name: 'shop', site: berlin },
        { vid: 30, name: 'Paris 30', group: await group('paris', 'dcim.site', paris) },
        { vid: 30, name: 'office', group: await group('berlin', 'dcim.site', berlin) },
        { vid: 40, name: 'everywhere 40' },
        { vid: 40, name: 'voice', group: await group('east', 'dcim.region', region) },
        { vid: 50, name: 'Paris 50', site: paris },
        { vid: 50, name: 'guests' },
      ])
        await netbox.put(vlans, vlan);
      const before = await netbox.all(vlans);
      const { outcome } = await update(netbox, tagged({ 101: 20, 102: 30, 103: 40, 104: 50 }), { sites });
      assert.deepEqual(outcome?.failed, []);
      assert.deepEqual(
        (await vlansOf(netbox)).map(([, name]) => name),
        ['shop', 'office', 'voice', 'guests'],
      );
      assert.deepEqual(await netbox.all(vlans), before);
    });

    it("follow the Proxmox tag, and keep users' choices", async () => {
      await update(netbox, tagged({ 101: 20, 102: 20, 103: null, 104: 20 }), { sites });
      const [, , third, fourth] = await netbox.all(interfaces);
      const manual = await netbox.put(vlans, { vid: 99, name: 'by hand' });
      await netbox.change(interfaces, Number(third?.id), { mode: 'access', untagged_vlan: manual });
      await netbox.change(interfaces, Number(fourth?.id), { mode: 'tagged' });
      const fleet = tagged({ 101: 30, 102: null, 103: null, 104: 30 });
      assert.equal(
        (await update(netbox, fleet, { sites, changed: ['vm:prod/101'] })).requestCounts.writes,
        2,
      );
      assert.deepEqual((await update(netbox, fleet, { sites })).outcome?.failed, []);
      assert.deepEqual(await vlansOf(netbox), [
        ['access', 'VLAN 30'],
        [null, null],
        ['access', 'by hand'],
        ['tagged', 'VLAN 30'],
      ]);
      assert.equal((await netbox.all(vlans)).length, 3);
      assert.deepEqual((await update(netbox, fleet, { sites })).plan.changes, []);
    });
  });

describe('an ambiguous or unavailable VLAN', () => {
  let netbox: NetBoxUnderTest;
  let berlin: number;

  beforeEach(async () => {
    netbox = await startStandIn();
    berlin = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
  });
  afterEach(() => netbox.stop());

  const problems = async (): Promise<string[]> => {
    const { plan, outcome } = await update(netbox, tagged({ 101: 20 }), { sites });
    return [
      ...plan.problems.map(({ label, text }) => `${label} ${text}`),
      ...(outcome?.failed ?? []).map(({ change, message }) => `${change.label}: ${message}`),
    ];
  };

  it('is left to the user if its VID is duplicated', async () => {
    await netbox.put(vlans, { vid: 20, name: 'one', site: berlin });
    const other = await netbox.put(vlans, { vid: 20, name: 'other', site: berlin });
    assert.deepEqual(await problems(), [
      `guest-101 net0 ${netboxFindingMessages.vlanAmbiguous({ vid: 20 })}`,
    ]);
    await netbox.change(interfaces, Number((await netbox.getByName(interfaces, 'net0')).id), {
      mode: 'access',
      untagged_vlan: other,
    });
    assert.deepEqual([await problems(), await vlansOf(netbox)], [[], [['access', 'other']]]);
  });

  it('is neither used nor duplicated if its scope is unknown', async () => {
    const parent = await netbox.put('/dcim/regions/', { name: 'Europe', slug: 'europe' });
    const region = await netbox.put('/dcim/regions/', { name: 'East', slug: 'east', parent });
    await netbox.change('/dcim/sites/', berlin, { region });
    const group = await netbox.put(groups, {
      name: 'eu',
      slug: 'eu',
      scope_type: 'dcim.region',
      scope_id: parent,
    });
    await netbox.put(vlans, { vid: 20, name: 'shop', group });
    assert.match(
      (await problems()).join(),
      messagePattern(netboxFindingMessages.vlanScopeUnknown, { vid: 20 }),
    );
    assert.equal((await netbox.all(vlans)).length, 1);
  });

  it("is selected by the cluster's tenant", async () => {
    await update(netbox, tagged({ 101: null }), { sites });
    const tenant = await netbox.put('/tenancy/tenants/', { name: 'Shop', slug: 'shop' });
    const other = await netbox.put('/tenancy/tenants/', { name: 'Bank', slug: 'bank' });
    const cluster = await netbox.getByName('/virtualization/clusters/', 'prod');
    await netbox.change('/virtualization/clusters/', Number(cluster.id), { tenant });
    await netbox.put(vlans, { vid: 20, name: 'bank', site: berlin, tenant: other });
    await netbox.put(vlans, { vid: 20, name: 'shop', site: berlin, tenant });
    assert.deepEqual([await problems(), await vlansOf(netbox)], [[], [['access', 'shop']]]);
  });

  const rejected = 'You do not have permission to perform this action.';
  for (const [method, sentence] of [
    [
      'GET',
      `${netboxFindingMessages.allObjectsOfKind({ kind: 'VLAN' })} ${netboxFindingMessages.kindSkipped({ reason: netboxSyncMessages.listFailed({ reason: rejected }) })}`,
    ],
    ['POST', `VLAN 20: ${rejected}`],
  ])
    it(`does not block its interface if ${method} is forbidden, and is assigned later`, async () => {
      const standIn = netbox.standIn ?? assert.fail();
      standIn.intercept = (request) =>
        request.method === method && request.path === vlans
          ? { status: 403, body: JSON.stringify({ detail: rejected }) }
          : null;
      assert.deepEqual(await problems(), [sentence]);
      assert.notEqual((await netbox.getByName(interfaces, 'net0')).primary_mac_address, null);
      standIn.intercept = () => null;
      assert.deepEqual([await problems(), await vlansOf(netbox)], [[], [['access', 'VLAN 20']]]);
    });
});
