import assert from 'node:assert/strict';
import { planFindingMessages } from '../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { editMessages } from '../../../src/ui/drafts/editMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { publicKey } from '../../support/publicKey.ts';
import { type Documents, type Entry, startDocuments, viewerKey } from './documentHarness.ts';

describe("a guest's form", () => {
  let documents: Documents;
  let flows: FlowHarness;
  let vmid = 3_000;
  before(async () => {
    documents = await startDocuments();
    for (const [name, kind, node] of [
      ['zigbee', 'usb', 'pve1'],
      ['far', 'usb', 'pve2'],
      ['gpu', 'pci', 'pve1'],
      ['hba', 'pci', 'pve1'],
      ['media', 'dir', 'pve1'],
    ] as const)
      documents.world.deviceMappings.set(name, { kind, nodes: [node] });
    flows = await openFlows(documents.service, 'proxmox');
  });
  after(async () => {
    flows.dispose();
    await documents.service.stop();
  });

  async function create(fields: Entry = {}) {
    vmid += 1;
    const disks = [
      { key: 'scsi0', size_gib: 1 },
      { key: 'ide2', value: 'nas:cloudinit' },
    ];
    await documents.apply({ ...documents.newGuest('qemu', vmid), disk_gb: undefined, disks, ...fields });
    return open();
  }
  async function open() {
    const id = `guest:main.lab/${vmid}`;
    await flows.until(() => flows.context.model.guest(id) !== undefined);
    await flows.run('guest.editHardware', id);
    return flows.form().settled();
  }
  const login = { user: 'ops', ssh_keys: [publicKey], search_domain: 'example.com' };

  it('sets and clears cloud-init options, and keeps the others', async () => {
    const form = await create({
      cloud_init: { ...login, network: { ipconfig0: 'ip=192.0.2.5/24,gw=192.0.2.1,ip6=auto' } },
      nics: [{ bridge: 'vmbr0' }, { bridge: 'vmbr0' }],
    });
    assert.notEqual(form.block?.submit.disabledReason, null);
    await form.submit({
      'cloud_init.ssh_keys': `${form.field('cloud_init.ssh_keys')?.value}\n${publicKey}2`,
      'cloud_init.network.ip': 'dhcp',
      'cloud_init.ipconfig1.ip6': '2001:db8::5/64',
      'cloud_init.search_domain': '',
      'cloud_init.dns_servers': '192.0.2.53, 192.0.2.54',
      'cloud_init.upgrade': 'false',
    });
    const {
      ciuser,
      sshkeys = '',
      ipconfig0,
      ipconfig1,
      searchdomain,
      nameserver,
      ciupgrade,
    } = await documents.config(vmid);
    assert.deepEqual(
      [ciuser, decodeURIComponent(sshkeys), ipconfig0, ipconfig1, searchdomain, nameserver, ciupgrade],
      [
        'ops',
        `${publicKey}\n${publicKey}2`,
        'ip=dhcp,ip6=auto',
        'ip6=2001:db8::5/64',
        undefined,
        '192.0.2.53 192.0.2.54',
        '0',
      ],
    );
  });

  it("does not overwrite another user's new key or device", async () => {
    for (const [theirs, ours] of [
      [{ sshkeys: encodeURIComponent(`${publicKey}2`) }, { 'cloud_init.ssh_keys': '' }],
      [{ usb0: 'spice' }, { newDevice: 'zigbee' }],
    ] as const) {
      const form = await create({ cloud_init: login });
      await documents.editInProxmox(vmid, theirs);
      await form.fill(ours);
      assert.match(form.text, messagePattern(planFindingMessages.changedSinceEdit));
    }
  });

  it('hides the SSH keys from a viewer', async () => {
    await create({ cloud_init: login });
    const response = await fetch(`${documents.service.urls[0]}/intent/clusters/lab/guests/${vmid}/settings`, {
      headers: { 'x-proxbox-api-key': viewerKey },
    });
    assert.equal(response.status, 200);
    assert.doesNotMatch(await response.text(), /ssh-ed25519/);
  });

  it("adds, replaces and removes the mapped devices of the VM's node", async () => {
    const form = await create({ machine: 'q35', usb0: 'spice', hostpci0: 'mapping=gpu,rombar=0' });
    assert.ok(!form.field('newDevice')?.options?.some(({ label }) => label === 'far'));
    await form.submit({ newDevice: 'zigbee', hostpci0: 'hba', 'hostpci0.pcie': 'true' });
    await (await open()).submit({ usb0: editMessages.removeDevice(), newDevice: 'media' });
    const { usb0, usb1, hostpci0, virtiofs0 } = await documents.config(vmid);
    assert.deepEqual(
      [usb0, usb1, hostpci0, virtiofs0],
      [undefined, 'mapping=zigbee', 'mapping=hba,rombar=0,pcie=1', 'dirid=media'],
    );
  });

  it("returns to the guest's page with the result, unless the user has left", async () => {
    for (const hasLeft of [true, false]) {
      const form = await create();
      flows.context.host.activePageKey = (type) =>
        hasLeft || type !== 'proxbox.plan' ? undefined : form.page.pageKey;
      flows.shown.notifications.length = 0;
      await form.submit({ cores: '2' });
      await flows.until(() =>
        flows.shown.notifications.some((text) => messagePattern(editMessages.edited).test(text)),
      );
      assert.equal(flows.shown.pages.includes('proxbox.guest'), !hasLeft);
    }
  });
});
