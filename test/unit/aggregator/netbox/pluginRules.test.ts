import assert from 'node:assert/strict';
import { pluginRuleMessages } from '../../../../src/aggregator/netbox/pluginSettings/pluginRuleMessages.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { settingsPath } from '../../../support/netbox/netboxFields.ts';
import { fleetOf, partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import { type NetBoxUnderTest, netboxTargetsWithPlugin } from '../../../support/netbox/netboxUnderTest.ts';

const vms = '/virtualization/virtual-machines/';
const rule = (pattern: string, slug: string): Row => ({ pattern, tenant_slug: slug });
const block = (json: string): string => `\`\`\`netbox-metadata\n${json}\n\`\`\``;

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the plugin's tenant rules and description metadata in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    let endpoint: number;
    let acme: number;
    let other: number;

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
      endpoint = await registerEndpoint(netbox);
      acme = await netbox.put('/tenancy/tenants/', { name: 'acme', slug: 'acme' });
      other = await netbox.put('/tenancy/tenants/', { name: 'other', slug: 'other' });
    });
    afterEach(() => netbox.stop());

    const set = async (fields: Row): Promise<void> =>
      netbox.change(settingsPath, Number((await netbox.all(settingsPath))[0]?.id), fields);
    const column = async (field: string): Promise<unknown[]> =>
      (await netbox.all(vms)).map((vm) => (vm[field] as Row | null)?.name ?? null);

    it('fill empty tenants by the first matching pattern, then by tags, and a bad rule affects only its VMs', async () => {
      const slow = `${'a'.repeat(60)}-x`;
      const fleet = registeredFleet({
        101: { name: 'Cust-acme-1' },
        102: { name: 'cust-2' },
        103: { name: slow },
        104: { name: 'gone-1' },
        105: { name: 'tagged', tags: ['cloud-customer', 'tenant-acme'] },
        106: { name: 'cust-entered' },
      });
      await set({
        enable_tenant_tag_assignment: true,
        tenant_name_regex_rules: [
          rule('(', 'acme'),
          rule('(?i)\\Acust-(?P<n>acme)', 'acme'),
          rule('^(a+)+$', 'acme'),
          rule('^gone', 'gone'),
          rule('-', 'other'),
        ],
      });
      await update(netbox, fleet);
      assert.deepEqual(await column('tenant'), [null, null, null, null, 'acme', null]);
      await netbox.change(vms, Number((await netbox.getByName(vms, 'cust-entered')).id), { tenant: acme });
      await set({ enable_tenant_name_regex: true });
      const { plan } = await update(netbox, fleet);
      assert.deepEqual(await column('tenant'), ['acme', 'other', null, null, 'acme', 'acme']);
      assert.deepEqual(
        plan.problems.map(({ label }) => label).sort(),
        [pluginRuleMessages.tenantRules(), slow, 'gone-1'].sort(),
      );
      assert.equal((await update(netbox, fleet)).requestCounts.writes, 0);
    });

    it("prefer the endpoint's rules to the global ones, and use the cluster's tenant last", async () => {
      const fleet = registeredFleet({ 101: { name: 'web' }, 102: { name: 'db' } });
      await set({ enable_tenant_name_regex: true, tenant_name_regex_rules: [rule('.', 'other')] });
      await netbox.change('/plugins/proxbox/endpoints/proxmox/', endpoint, {
        tenant_name_regex_rules: [rule('^web', 'acme')],
      });
      await update(netbox, fleet);
      assert.deepEqual(await column('tenant'), ['acme', null]);
      const clusters = '/virtualization/clusters/';
      await netbox.change(clusters, Number((await netbox.getByName(clusters, 'prod')).id), { tenant: other });
      await set({ enable_tenant_from_cluster: true });
      await update(netbox, fleet);
      assert.deepEqual(await column('tenant'), ['acme', 'other']);
    });

    it('apply metadata only when turned on, keep it out of descriptions, and name each bad block', async () => {
      const role = await netbox.put('/dcim/device-roles/', { name: 'web', slug: 'web', vm_role: true });
      const fleetWith = (tenant: number) =>
        registeredFleet({
          101: { name: 'good', parts: { notes: `${block(`{"tenant": ${tenant}, "role": ${role}}`)}\nShop` } },
          102: { name: 'broken', parts: { notes: `Wiki\n${block('{"tenant": ')}` } },
          103: {
            name: 'partly',
            parts: { notes: block(`{"tenant": ${tenant}, "role": 999999, "memory": 1, "site": true}`) },
          },
        });
      assert.deepEqual((await update(netbox, fleetWith(acme))).plan.problems, []);
      assert.deepEqual(await column('tenant'), [null, null, null]);
      assert.deepEqual(
        (await netbox.all(vms)).slice(0, 2).map(({ description, comments }) => [description, comments]),
        [
          ['Shop', ''],
          ['Wiki', ''],
        ],
      );

      await set({ parse_description_metadata: true });
      const { plan, outcome } = await update(netbox, fleetWith(acme));
      assert.deepEqual(
        [plan.problems.map(({ label }) => label), outcome?.failed],
        [['broken', 'partly'], []],
      );
      assert.deepEqual(
        [await column('tenant'), await column('role')],
        [
          ['acme', null, 'acme'],
          ['web', null, null],
        ],
      );

      const entered = await netbox.put('/tenancy/tenants/', { name: 'entered', slug: 'entered' });
      await netbox.change(vms, Number((await netbox.getByName(vms, 'partly')).id), { tenant: entered });
      await update(netbox, fleetWith(other));
      assert.deepEqual(await column('tenant'), ['other', null, 'entered']);
      assert.equal((await update(netbox, fleetWith(other))).requestCounts.writes, 0);
    });

    it('create the missing tenant of a tenant tag in the group Cloud Customers', async () => {
      const tags = ['cloud-customer', 'tenant-new-corp'];
      const guests = {
        101: { name: 'a', tags },
        102: { name: 'b', tags },
        103: { name: 'c', tags: ['tenant-unmarked'] },
      };
      const tenants = async (): Promise<unknown[]> =>
        (await netbox.all('/tenancy/tenants/'))
          .slice(2)
          .map(({ name, slug, group }) => [name, slug, (group as Row).name]);
      await set({ enable_tenant_tag_assignment: true });
      await update(netbox, registeredFleet(guests), { isDryRun: true });
      assert.deepEqual(await tenants(), []);
      assert.deepEqual((await update(netbox, registeredFleet(guests))).outcome?.failed, []);
      const fleet = registeredFleet({
        ...guests,
        104: { name: 'd', tags: ['cloud-customer', 'tenant-b2b'] },
      });
      await update(netbox, fleet);
      assert.deepEqual(await tenants(), [
        ['New-Corp', 'new-corp', 'Cloud Customers'],
        ['B2B', 'b2b', 'Cloud Customers'],
      ]);
      assert.deepEqual(await column('tenant'), ['New-Corp', 'New-Corp', null, 'B2B']);
      assert.equal((await update(netbox, fleet)).requestCounts.writes, 0);
    });

    describe('placement keys', () => {
      const clusters = '/virtualization/clusters/';
      const names = ['moved', 'hosted', 'pinned', 'sited'];
      let ids: Readonly<Record<'site' | 'cluster' | 'unscoped' | 'host' | 'pve2', number>>;

      const fleetWith = (blocks: Readonly<Record<string, object>>, guestNames = names) =>
        registeredFleet(
          Object.fromEntries(
            guestNames.map((name, index) => {
              const nics = partsOf(101 + index).nics.map((nic) => ({ ...nic, vlan: 20 }));
              const notes = name in blocks ? block(JSON.stringify(blocks[name])) : null;
              return [101 + index, { name, node: 'pve1', parts: { nics, notes } }];
            }),
          ),
          { nodes: [{ name: 'pve1' }, { name: 'pve2', ip: '10.0.0.2' }] },
        );
      const placements = async (): Promise<unknown[]> =>
        (await netbox.all(vms)).map((vm) =>
          ['cluster', 'device', 'site'].map((field) => (vm[field] as Row | null)?.name ?? null),
        );
      const home = ['prod', 'pve1', 'Proxmox Default Site - prod'];

      beforeEach(async () => {
        await set({ parse_description_metadata: true });
        await update(netbox, fleetWith({}));
        const node = await netbox.getByName('/dcim/devices/', 'pve2');
        const type = ((await netbox.getByName(clusters, 'prod')).type as Row).id;
        const site = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
        const cluster = await netbox.put(clusters, {
          name: 'billing',
          type,
          scope_type: 'dcim.site',
          scope_id: site,
        });
        const unscoped = await netbox.put(clusters, { name: 'global', type });
        const host = await netbox.put('/dcim/devices/', {
          name: 'host',
          site,
          cluster,
          role: (node.role as Row).id,
          device_type: (node.device_type as Row).id,
        });
        ids = { site, cluster, unscoped, host, pve2: Number(node.id) };
      });

      it('place new and existing VMs, and return them to their node when the keys are removed', async () => {
        const blocks = {
          moved: { cluster: ids.cluster },
          hosted: { cluster: ids.cluster, device: ids.host, site: ids.site },
          pinned: { device: ids.pve2 },
          sited: { cluster: ids.unscoped, site: ids.site },
          added: { cluster: ids.cluster },
        };
        const all = [...names, 'added'];
        const { plan, outcome } = await update(netbox, fleetWith(blocks, all));
        assert.deepEqual(
          [plan.problems, outcome?.failed, plan.notes.map(({ label }) => label)],
          [[], [], ['pinned']],
        );
        assert.deepEqual(await placements(), [
          ['billing', null, 'Berlin'],
          ['billing', 'host', 'Berlin'],
          ['prod', 'pve2', home[2]],
          ['global', null, 'Berlin'],
          ['billing', null, 'Berlin'],
        ]);
        assert.equal((await update(netbox, fleetWith(blocks, all))).requestCounts.writes, 0);
        assert.equal(
          (await update(netbox, fleetWith(blocks, all), { changed: ['vm:prod/101'] })).requestCounts.writes,
          0,
        );
        const withoutAdded = await update(netbox, fleetWith(blocks), { isDryRun: true });
        assert.deepEqual(
          withoutAdded.plan.orphans.map(({ label }) => label),
          ['added'],
        );

        assert.deepEqual((await update(netbox, fleetWith({}, all))).outcome?.failed, []);
        assert.deepEqual(
          await placements(),
          all.map(() => home),
        );
        assert.equal((await update(netbox, fleetWith({}, all))).requestCounts.writes, 0);
      });

      it('skip an unknown ID, a device outside the cluster, a conflicting site and a synced cluster, and name the guest', async () => {
        await update(
          netbox,
          fleetOf({ key: 'edge', cluster: { name: 'edge' }, nodes: [{ name: 'edge1', ip: '10.9.0.1' }] }),
        );
        const fleet = fleetWith(
          {
            moved: { cluster: 999999, device: 999999, site: 999999, tenant: acme },
            hosted: { device: ids.host },
            pinned: { cluster: (await netbox.getByName(clusters, 'edge')).id },
            sited: { site: ids.site },
            valid: { cluster: ids.cluster },
          },
          [...names, 'valid'],
        );
        const { plan, outcome } = await update(netbox, fleet);
        assert.deepEqual([plan.problems.map(({ label }) => label), outcome?.failed], [names, []]);
        assert.deepEqual(await placements(), [...names.map(() => home), ['billing', null, 'Berlin']]);
        assert.equal((await column('tenant'))[0], 'acme');
        assert.equal((await update(netbox, fleet)).requestCounts.writes, 0);
      });
    });

    it('report unsupported settings only once they are changed', async () => {
      const reported = async (): Promise<unknown[]> =>
        (await update(netbox, registeredFleet({}), { isDryRun: true })).plan.notes.map(
          ({ params }) => params.name,
        );
      assert.deepEqual(await reported(), []);
      await set({ ignore_ipv6_link_local_addresses: false, bulk_batch_size: 10 });
      assert.deepEqual(await reported(), ['ignore_ipv6_link_local_addresses', 'bulk_batch_size']);
    });
  });
