import assert from 'node:assert/strict';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import type { FleetSource } from '../../../../src/netbox/source.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { partsOf, update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import { type NetBoxUnderTest, netboxTargetsWithPlugin } from '../../../support/netbox/netboxUnderTest.ts';

const vms = '/virtualization/virtual-machines/';
const nics = '/virtualization/interfaces/';
const disks = '/virtualization/virtual-disks/';

function web(notes: string, tags: string[], vlan: number | null): FleetSource {
  return registeredFleet({
    101: { name: 'web', tags, parts: { notes, nics: partsOf(101).nics.map((nic) => ({ ...nic, vlan })) } },
  });
}
const original = web('Shop\nold', ['staging'], 20);
const edited = web('Shop\nnew', ['production'], null);

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the takeover from proxbox-api in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    let endpoint: number;
    let vm: number;
    const idOf = async (path: string, name: string): Promise<number> =>
      Number((await netbox.getByName(path, name)).id);

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
      endpoint = await registerEndpoint(netbox);
      await update(netbox, original);
      vm = await idOf(vms, 'web');
      await netbox.change(nics, await idOf(nics, 'net0'), { custom_fields: { proxbox_owned: null } });
    });
    afterEach(() => netbox.stop());

    /** proxbox-api writes the same values, but none of the custom fields. */
    const forgetVm = () => netbox.change(vms, vm, { custom_fields: { proxbox: null, proxbox_owned: null } });
    const values = async (): Promise<unknown[]> => {
      const { comments, tags } = await netbox.getByName(vms, 'web');
      const vlan = (await netbox.getByName(nics, 'net0')).untagged_vlan as Row | null;
      return [comments, (tags as Row[]).map(({ slug }) => slug).sort(), vlan?.vid];
    };

    for (const [when, prepare] of [
      ['at the first sync', forgetVm],
      [
        'after a takeover by 0.3.0',
        () => netbox.change(vms, vm, { custom_fields: { proxbox_owned: { origin: 'created', fields: {} } } }),
      ],
    ] as const)
      it(`lets values that equal those in Proxmox follow it ${when}`, async () => {
        await prepare();
        assert.deepEqual((await update(netbox, original)).plan.notes, []);
        assert.deepEqual((await update(netbox, original)).plan.changes, []);
        await update(netbox, edited);
        assert.deepEqual(await values(), ['Shop\nnew', ['production', 'proxbox'], undefined]);
      });

    it('keeps values that differ, and reports them once', async () => {
      await forgetVm();
      assert.deepEqual(
        (await update(netbox, edited)).plan.notes.map(({ params }) => params.values),
        [
          `comments, ${netboxFindingMessages.keptTag({ tag: 'staging' })}`,
          netboxFindingMessages.keptVlan({ vid: '20' }),
        ],
      );
      const { plan } = await update(netbox, edited);
      assert.deepEqual([plan.notes, plan.changes], [[], []]);
      assert.deepEqual(await values(), ['Shop\nold', ['production', 'proxbox', 'staging'], 20]);
    });

    it('removes the disks that represent CD-ROM drives, unless a user edited them', async () => {
      const tags = [await idOf('/extras/tags/', 'Proxbox')];
      for (const [index, suffix] of [
        '',
        ' | ISO: nas:vm-101-cloudinit',
        ' | ISO: local:iso/a.iso',
        ' | ISO: local:iso/a.iso (licensed)',
      ].entries())
        await netbox.put(disks, {
          virtual_machine: vm,
          name: `ide${index}`,
          size: 0,
          description: `CD-ROM drive${suffix}`,
          tags,
        });
      await update(netbox, original);
      assert.deepEqual(
        (await netbox.all(disks)).map(({ name }) => name),
        ['scsi0', 'ide3'],
      );
    });

    it("reuses proxbox-api's platforms, but not a user's platform of such a name", async () => {
      const platforms = '/dcim/platforms/';
      const linux = { name: 'Linux (kernel 2.6 or newer)', slug: 'linux-kernel-2-6-or-newer' };
      await netbox.change(platforms, await idOf(platforms, 'Linux'), linux);
      await netbox.put(platforms, { name: 'Windows 10', slug: 'windows-10' });
      await update(netbox, registeredFleet({ 102: {}, 103: { parts: { osType: 'win10' } } }));
      assert.deepEqual(
        (await netbox.all(vms)).map(({ platform }) => (platform as Row).name),
        [linux.name, linux.name, 'Windows 10/2016/2019'],
      );
    });

    it('corrects a replication job that is filed under another endpoint', async () => {
      const path = '/plugins/proxbox/replications/';
      const other = await registerEndpoint(netbox, { name: 'edge', domain: 'edge.example.net' });
      const id = await netbox.put(path, {
        endpoint: other,
        replication_id: '101-0',
        virtual_machine: vm,
        guest: 101,
        target: 'pve1',
        jobnum: 0,
      });
      const job = {
        id: '101-0',
        vmid: 101,
        number: 0,
        target: 'pve1',
        source: null,
        schedule: null,
        comment: null,
        isDisabled: false,
      };
      const extras = {
        storages: null,
        backups: [],
        hasAllBackups: false,
        tasks: null,
        replications: [job],
        backupJobs: null,
      };
      await update(netbox, { ...original, extras: new Map([['prod', extras]]) });
      assert.deepEqual(
        (await netbox.all(path)).map((row) => [row.id, (row.endpoint as Row).id]),
        [[id, endpoint]],
      );
    });
  });
