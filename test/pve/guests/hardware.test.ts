import assert from 'node:assert/strict';
import { nodeResourcesSchema } from '../../../src/contract/intent/guidedChanges.ts';
import { formatOption } from '../../../src/ui/drafts/newGuest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { assertSucceeded } from '../support/aggregatorApi.ts';
import type { Guest, GuestConfig } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';
import { planFixture } from '../support/planFixture.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('changing the hardware of guests', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const {
    layout: { nodeA },
    settings: { sharedStorage: storage },
  } = lab;
  const { base, track, plan, settingsOf, update, apply, findSource } = planFixture(lab);
  const active = (guest: Guest) => guest.get<GuestConfig>('/config', { current: 1 });
  const resources = async () =>
    parseResponse(nodeResourcesSchema, await lab.aggregator.ok('GET', `${base}/nodes/${nodeA}/resources`));

  it('inserts and ejects an ISO image while the VM runs', async function () {
    lab.requireRunningVms(this);
    const vm = track(await lab.createVm(nodeA, { ide2: 'none,media=cdrom' }));
    const source = await findSource(vm, (item) => item.type === 'iso' && item.nodes.includes(nodeA));
    if (source?.type !== 'iso') lab.skip(this, 'the cluster has no ISO image');
    await vm.ensure('running');
    for (const iso of [source.volume, 'none']) {
      assertSucceeded(await apply(update(vm, { disks: [{ key: 'ide2', iso }] })));
      assert.equal(String((await active(vm)).ide2).split(',')[0], iso);
    }
  });

  it('announces that a new drive joins the boot order', async () => {
    const vm = track(await lab.createVm(nodeA, { boot: 'order=scsi0' }));
    const change = update(vm, { disks: [{ key: 'ide2', iso: 'none' }] });
    assert.ok(
      (await plan(change)).verdicts[0]?.findings.some(({ code }) => code === 'drive_becomes_bootable'),
    );
    assertSucceeded(await apply(change));
    assert.equal((await active(vm)).boot, 'order=scsi0;ide2');
  });

  it('announces exactly the changes that stay pending', async function () {
    lab.requireRunningVms(this);
    const vm = track(await lab.createVm(nodeA, { hotplug: 'usb' }));
    await vm.ensure('running');
    const change = update(vm, {
      disks: [{ key: 'sata1', storage, size_gib: 1 }],
      nics: [{ key: 'net1', bridge: 'vmbr0' }],
      boot_order: ['net1', 'scsi0'],
      allow_pending: true,
    });
    assert.equal(
      (await plan(change)).verdicts[0]?.findings.filter(({ code }) => code === 'saved_as_pending').length,
      3,
    );
    assertSucceeded(await apply(change));
    const rows = await vm.get<{ key: string; pending?: string }[]>('/pending');
    assert.deepEqual(rows.flatMap(({ key, pending }) => (pending === undefined ? [] : key)).sort(), [
      'boot',
      'net1',
      'sata1',
    ]);
    assert.deepEqual((await settingsOf(vm)).hardware?.boot_order, ['net1', 'scsi0']);
  });

  for (const kind of ['qemu', 'lxc'] as const) {
    const create = async () =>
      track(
        await (kind === 'qemu'
          ? lab.createVm(nodeA, { net0: 'e1000,bridge=vmbr0,tag=7,mtu=1400' })
          : lab.createContainer(nodeA, { net0: 'name=eth0,bridge=vmbr0,tag=7,ip=192.0.2.9/24' })),
      );

    it(`changes only the bridge and the VLAN of a network device (${kind})`, async () => {
      const guest = await create();
      const bridge = (await resources()).bridges.at(-1) ?? assert.fail();
      const before = String((await active(guest)).net0);
      for (const [tag, option] of [
        [8, ',tag=8'],
        ['none', ''],
      ] as const) {
        assertSucceeded(await apply(update(guest, { nics: [{ key: 'net0', bridge, tag }] })));
        assert.deepEqual(
          String((await active(guest)).net0)
            .split(',')
            .sort(),
          before.replace('vmbr0', bridge).replace(',tag=7', option).split(',').sort(),
        );
      }
    });

    it(`adds a disk and a network device, and keeps the others (${kind})`, async () => {
      const guest = await create();
      const { devices, free_keys: keys } = (await settingsOf(guest)).hardware ?? assert.fail();
      const format = (await resources()).storages.find(({ value }) => value === storage)?.disk_format ?? null;
      const options = kind === 'qemu' ? formatOption(format) : { mp: '/srv', backup: true };
      assertSucceeded(
        await apply(
          update(guest, {
            disks: [{ key: keys.disk, storage, size_gib: 1, ...options }],
            nics: [{ key: keys.nic, bridge: 'vmbr0', tag: 'none' }],
            expect: { devices },
          }),
        ),
      );
      const config = await active(guest);
      assert.deepEqual(config, { ...config, ...devices });
      assert.match(`${config[keys.disk ?? '']} ${config.net1}`, /size=1G.* .*bridge=vmbr0/);
    });
  }
}
