import assert from 'node:assert/strict';
import { netboxSyncMessages } from '../../../../src/aggregator/netbox/netboxSyncMessages.ts';
import { openNetBox } from '../../../../src/aggregator/netbox/openNetBox.ts';
import { writePlan } from '../../../../src/aggregator/netbox/write/writePlan.ts';
import { systemClock } from '../../../../src/base/clock.ts';
import { netboxConfigSchema } from '../../../../src/contract/config/netboxConfig.ts';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import { sweepPlan } from '../../../../src/netbox/reconcile/orphans.ts';
import type { FleetSource, GuestNic, GuestParts } from '../../../../src/netbox/source.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { macOf, type UpdateOptions, update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import {
  type NetBoxUnderTest,
  netboxTargetsWithPlugin,
  startStandIn,
} from '../../../support/netbox/netboxUnderTest.ts';

const pluginPath = '/plugins/proxbox';
const ips = '/ipam/ip-addresses/';
const isOnVm = (address: Row): boolean => address.assigned_object_type === 'virtualization.vminterface';
const nameOf = (value: unknown): unknown => (value as Row | null)?.name ?? null;

const buildNic = (index: number, ...addresses: string[]): GuestNic => ({
  name: `net${index}`,
  mac: macOf(index),
  enabled: true,
  bridge: 'vmbr0',
  vlan: null,
  addresses,
});

/** Returns the parts of a guest whose agent reports its NICs under these names. */
const reporting = (nicsByName: Readonly<Record<string, GuestNic>>): Partial<GuestParts> => ({
  nics: Object.values(nicsByName),
  agentInterfaces: Object.entries(nicsByName).map(([name, { mac, addresses }]) => ({
    name,
    mac,
    addresses: addresses ?? [],
  })),
});

const web = (parts: Partial<GuestParts>): FleetSource => registeredFleet({ 101: { name: 'web', parts } });
const cloudInit = {
  user: 'ops',
  sshKeys: 'ssh-ed25519 AAAA ada\nssh-ed25519 BBBB bob\n',
  ipConfig: 'ip=dhcp',
};

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the plugin's records of guest parts in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
      await registerEndpoint(netbox);
    });
    afterEach(() => netbox.stop());

    /** Syncs, and asserts that NetBox accepted everything and that no difference remains. */
    const settle = async (fleet: FleetSource, options: UpdateOptions = {}): Promise<void> => {
      const { plan, outcome } = await update(netbox, fleet, options);
      assert.deepEqual([plan.problems, outcome?.failed], [[], []]);
      assert.deepEqual((await update(netbox, fleet, options)).plan.changes, []);
    };
    /** Returns each agent interface with its NIC and its addresses. */
    const agentInterfaces = async (): Promise<Row> => {
      const links = await netbox.all(`${pluginPath}/guest-vm-interface-addresses/`);
      return Object.fromEntries(
        (await netbox.all(`${pluginPath}/guest-vm-interfaces/`)).map(({ id, name, vm_interface: nic }) => [
          name,
          [
            nameOf(nic),
            ...links
              .filter((link) => (link.guest_interface as Row).id === id)
              .map((link) => (link.ip_address as Row).address),
          ],
        ]),
      );
    };

    const addresses = async (): Promise<unknown[]> =>
      (await netbox.all(ips)).filter(isOnVm).map(({ address }) => address);

    it('store cloud-init settings with complete keys, unless overwriting is off', async () => {
      const given = async () =>
        (await netbox.all(`${pluginPath}/vm-cloudinit/`)).map((row) => [
          row.ciuser,
          row.sshkeys,
          row.sshkeys_truncated,
          row.ipconfig0,
        ]);
      await settle(registeredFleet({ 101: { name: 'web', parts: { cloudInit } }, 102: {} }));
      const first = [['ops', 'ssh-ed25519 AAAA ada\nssh-ed25519 BBBB bob', false, 'ip=dhcp']];
      assert.deepEqual(await given(), first);
      const key = `ssh-rsa ${'A'.repeat(4_000)}`;
      const many = web({ cloudInit: { ...cloudInit, sshKeys: `${key}\n`.repeat(3) } });
      await update(netbox, many, { overwrite: { vm_cloudinit: false } });
      assert.deepEqual(await given(), first);
      await settle(many);
      assert.deepEqual(await given(), [['ops', `${key}\n${key}`, true, 'ip=dhcp']]);
      await settle(web({}));
      assert.deepEqual(await given(), [['', '', false, '']]);
    });

    it("link disks to their storage, and NICs to the bridge on the guest's node", async () => {
      const on = (node: string): FleetSource => ({
        ...registeredFleet(
          { 101: { node, parts: { nics: [buildNic(0), { ...buildNic(1), bridge: 'vnet7' }] } } },
          { nodes: [{}, { name: 'pve2', ip: '192.0.2.99' }] },
        ),
        extras: new Map([
          [
            'prod',
            {
              storages: [{ name: 'ceph' }],
              backups: [],
              hasAllBackups: false,
              tasks: null,
              replications: null,
              backupJobs: null,
            },
          ],
        ]),
      });
      await settle(on('pve1'));
      // The writes are for the VM, its sync state and the sync states of its NICs.
      assert.equal((await update(netbox, on('pve2'))).requestCounts.writes, 3);
      await settle(on('pve2'));
      const disks = await netbox.all(`${pluginPath}/sync-state/virtual-disks/`);
      assert.deepEqual(
        disks.map((row) => [row.virtual_disk, row.proxbox_storage].map(nameOf)),
        [['scsi0', 'ceph']],
      );
      const bridge = (await netbox.all('/dcim/interfaces/')).find(({ device }) => nameOf(device) === 'pve2');
      assert.deepEqual(
        (await netbox.all(`${pluginPath}/sync-state/vm-interfaces/`)).map((row) => [
          (row.proxbox_bridge as Row | null)?.id,
          row.proxbox_bridge_raw_value,
        ]),
        [
          [bridge?.id, ''],
          [undefined, 'vnet7'],
        ],
      );
    });

    it('do not prevent deleting the VM of a stopped guest', async () => {
      await settle(web(reporting({ ens18: buildNic(0, '10.0.0.5/24') })));
      const parts = { nics: [{ ...buildNic(0), addresses: null }] };
      await settle(registeredFleet({ 101: { name: 'web', status: 'stopped', parts } }));
      assert.deepEqual([await agentInterfaces(), await addresses()], [{ ens18: ['net0'] }, ['10.0.0.5/24']]);
      const vms = '/virtualization/virtual-machines/';
      await netbox.remove(vms, Number((await netbox.getByName(vms, 'web')).id));
    });

    it("follow the agent's interfaces, and are kept while it does not respond", async () => {
      const nics = [buildNic(0, '10.1.0.5/24', '10.2.0.5/24'), buildNic(1, '10.3.0.5/24')];
      await settle(
        web({
          nics,
          agentInterfaces: [
            { name: 'lo', mac: '00:00:00:00:00:00', addresses: [] },
            { name: 'eth0', mac: macOf(0), addresses: ['10.1.0.5/24'] },
            { name: 'eth1', mac: macOf(1), addresses: ['10.3.0.5/24'] },
            { name: 'eth0.7', mac: macOf(0), addresses: ['10.2.0.5/24'] },
            { name: 'docker0', mac: macOf(9), addresses: ['172.17.0.1/16'] },
          ],
        }),
      );
      assert.deepEqual(await agentInterfaces(), {
        eth0: ['net0', '10.1.0.5/24'],
        eth1: ['net1', '10.3.0.5/24'],
        'eth0.7': [null, '10.2.0.5/24'],
        docker0: [null],
      });
      const silent = web({ nics: nics.map((nic) => ({ ...nic, addresses: null })) });
      assert.deepEqual((await update(netbox, silent)).plan.changes, []);
      await settle(web(reporting({ eth1: buildNic(0, '10.1.0.5/24'), eth0: buildNic(1, '10.3.0.6/24') })));
      assert.deepEqual(await agentInterfaces(), {
        eth1: ['net0', '10.1.0.5/24'],
        eth0: ['net1', '10.3.0.6/24'],
      });
    });

    it('cost one write when the guest gets another address', async () => {
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.5/24', '2001:db8::5/64') })));
      const changed = web(reporting({ eth0: buildNic(0, '2001:db8::6/64', '10.1.0.6/24') }));
      assert.equal((await update(netbox, changed)).requestCounts.writes, 1);
      assert.deepEqual(await agentInterfaces(), { eth0: ['net0', '10.1.0.6/24', '2001:db8::6/64'] });
      assert.deepEqual(await addresses(), ['10.1.0.6/24', '2001:db8::6/64']);
      const vm = await netbox.getByName('/virtualization/virtual-machines/', 'web');
      assert.deepEqual(
        [vm.primary_ip4, vm.primary_ip6].map((address) => (address as Row).address),
        ['10.1.0.6/24', '2001:db8::6/64'],
      );
      assert.deepEqual((await update(netbox, changed)).plan.changes, []);
    });

    it('cost one write for an incremental sync of a migration', async () => {
      const on = (node: string): FleetSource =>
        registeredFleet({ 101: { name: 'web', node } }, { nodes: [{}, { name: 'pve2', ip: '192.0.2.99' }] });
      await settle(on('pve1'));
      assert.equal((await update(netbox, on('pve2'), { changed: ['vm:prod/101'] })).requestCounts.writes, 1);
      assert.equal(
        nameOf((await netbox.getByName('/virtualization/virtual-machines/', 'web')).device),
        'pve2',
      );
    });

    it('cost three writes for a new address with an incremental and a full sync', async () => {
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.5/24') })));
      const changed = web(reporting({ eth0: buildNic(0, '10.1.0.6/24') }));
      const followed = await update(netbox, changed, { changed: ['vm:prod/101'] });
      assert.equal(followed.requestCounts.writes + (await update(netbox, changed)).requestCounts.writes, 3);
      assert.deepEqual(await agentInterfaces(), { eth0: ['net0', '10.1.0.6/24'] });
    });

    it('are kept if only a prefix length changes while the agent does not respond', async () => {
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.5/24') })));
      await settle(web({ nics: [buildNic(0, '10.1.0.5/16')] }));
      assert.deepEqual(await agentInterfaces(), { eth0: ['net0', '10.1.0.5/16'] });
    });

    it('refer to a new address object if the old one has a description or NAT', async () => {
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.5/24', '10.1.0.6/24') })));
      const [described, translated] = (await netbox.all(ips)).filter(isOnVm).map(({ id }) => Number(id));
      await netbox.change(ips, described ?? 0, { description: 'in the firewall' });
      const outside = await netbox.put(ips, { address: '198.51.100.1/24' });
      await netbox.change(ips, translated ?? 0, { nat_inside: outside });
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.7/24') })));
      assert.deepEqual(await addresses(), ['10.1.0.5/24', '10.1.0.6/24', '10.1.0.7/24']);
      assert.deepEqual(await agentInterfaces(), { eth0: ['net0', '10.1.0.7/24'] });
    });

    it('refer to a new address object that does not inherit the old DNS name', async () => {
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.5/24') })));
      await netbox.change(ips, Number((await netbox.all(ips)).find(isOnVm)?.id), { dns_name: 'five' });
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.6/24') })), {
        overwrite: { ip_address_dns_name: false },
      });
      const created = (await netbox.all(ips)).find(({ address }) => address === '10.1.0.6/24');
      assert.equal(created?.dns_name, 'host-101');
    });

    it('follow an address that moves to another guest', async () => {
      const both = (first: string, second: string): FleetSource =>
        registeredFleet({
          101: { parts: reporting({ eth0: buildNic(0, first) }) },
          102: { parts: reporting({ eth1: buildNic(1, second) }) },
        });
      await settle(both('10.1.0.5/24', '10.1.0.6/24'));
      await settle(both('10.1.0.7/24', '10.1.0.5/24'));
      assert.deepEqual(await agentInterfaces(), {
        eth0: ['net0', '10.1.0.7/24'],
        eth1: ['net1', '10.1.0.5/24'],
      });
      assert.deepEqual(await addresses(), ['10.1.0.5/24', '10.1.0.7/24']);
    });

    it('do not block the removal of an address, interface or VM', async () => {
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.5/24'), eth1: buildNic(1, '10.3.0.5/24') })));
      const changed = web({ nics: [buildNic(0, '10.1.0.6/24')] });
      await settle(changed, { changed: ['vm:prod/101'] });
      assert.deepEqual(await agentInterfaces(), { eth0: ['net0'], eth1: [null] });
      await settle(web(reporting({ eth0: buildNic(0, '10.1.0.6/24') })));
      assert.deepEqual(await agentInterfaces(), { eth0: ['net0', '10.1.0.6/24'] });

      const { plan } = await update(netbox, registeredFleet({}));
      const { url, token } = netbox;
      const client = openNetBox(
        { ...netboxConfigSchema.parse({ url, token }), token },
        () => new Uint8Array(),
      );
      const options = { clock: systemClock, message: 'a test', onWritten: () => undefined };
      const { failed } = await writePlan(sweepPlan(plan.orphans, false, plan), client, options).finally(() =>
        client.dispose(),
      );
      assert.deepEqual(failed, []);
      await netbox.remove('/virtualization/virtual-machines/', plan.orphans[0]?.id ?? 0);
      assert.deepEqual(await agentInterfaces(), {});
    });
  });

describe('a token that cannot view one kind of guest part record', () => {
  const kinds = {
    'vm-cloudinit': 'cloud-init record',
    'guest-vm-interfaces': 'guest interface',
    'guest-vm-interface-addresses': 'guest address',
    'sync-state/vm-interfaces': 'interface link',
  };
  for (const [route, noun] of Object.entries(kinds))
    it(`gets a problem for the kind "${noun}" and writes the rest`, async () => {
      const netbox = await startStandIn({ hasPlugin: true });
      try {
        await registerEndpoint(netbox);
        await update(netbox, web({ cloudInit, ...reporting({ eth0: buildNic(0, '10.1.0.5/24') }) }));
        (netbox.standIn ?? assert.fail()).intercept = ({ path }) =>
          path === `${pluginPath}/${route}/` ? { status: 403, body: '{"detail":"No permission."}' } : null;
        const fleet = web({
          cloudInit,
          ...reporting({ eth0: buildNic(0, '10.1.0.5/24'), eth1: buildNic(1, '10.3.0.5/24') }),
        });
        const { plan, outcome } = await update(netbox, fleet);
        assert.deepEqual(
          [plan.problems.map(({ label, text }) => `${label}: ${text}`), outcome?.failed],
          [
            [
              `${netboxFindingMessages.allObjectsOfKind({ kind: noun })}: ${netboxFindingMessages.kindSkipped({ reason: netboxSyncMessages.listFailed({ reason: 'No permission.' }) })}`,
            ],
            [],
          ],
        );
        assert.deepEqual(
          plan.changes.filter(({ action }) => action === 'remove'),
          [],
        );
        assert.equal((await netbox.all('/virtualization/interfaces/')).length, 2);
      } finally {
        await netbox.stop();
      }
    });
});
