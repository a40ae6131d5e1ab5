import assert from 'node:assert/strict';
import { operatorPrivileges } from '../../../src/contract/config/accessLevels.ts';
import { publicKey } from '../../support/publicKey.ts';
import { eventually } from '../harness.ts';
import { type Documents, type Entry, startDocuments } from './documentHarness.ts';

describe('documents that describe whole guests', () => {
  let documents: Documents;
  let nextVmid = 3_000;
  before(async () => {
    documents = await startDocuments({ hasPast: true });
  });
  after(() => documents.service.stop());

  const grant = (...permissions: { path: string; privileges: readonly string[] }[]) => {
    const [id = '', secret = ''] = (documents.service.simulator.clusters[0]?.token ?? '').split('=');
    return documents.service.admin('/tokens', { action: 'set', id, secret, permissions });
  };
  const auditing = [
    'Sys.Audit',
    'VM.Audit',
    'Datastore.Audit',
    'SDN.Audit',
    'SDN.Use',
    'Datastore.AllocateSpace',
    'VM.Clone',
  ];
  const operating = [...auditing, ...operatorPrivileges, 'Pool.Audit', 'Sys.Console'];
  beforeEach(() => grant({ path: '/', privileges: [...operating, 'Pool.Allocate'] }));

  const guest = (kind: 'qemu' | 'lxc', fields: Entry = {}) => {
    nextVmid += 1;
    return { ...documents.newGuest(kind, nextVmid), name: `guest-${nextVmid}`, ...fields, vmid: nextVmid };
  };
  const create = async (kind: 'qemu' | 'lxc', fields: Entry = {}) => {
    const entry = guest(kind, fields);
    await documents.apply(entry);
    return entry;
  };
  const clone = (template: { vmid: number }, fields: Entry = {}) =>
    guest('qemu', {
      template_vmid: template.vmid,
      storage: undefined,
      disk_gb: undefined,
      nics: undefined,
      ...fields,
    });
  const template = async (fields: Entry = {}) => {
    const entry = guest('qemu', fields);
    await documents.createTemplate(entry);
    return entry;
  };

  describe('a complete export', () => {
    it('has no changes and no warnings about drift', async () => {
      for (const entry of await documents.exportEntries()) {
        const verdict = await documents.compare(entry);
        assert.ok(verdict.no_change, JSON.stringify([entry, verdict]));
      }
    });

    it('finds and removes added device options and network devices', async () => {
      const { vmid } = await create('qemu');
      const exported = await documents.exportEntry(vmid);
      const before = await documents.config(vmid);
      await documents.editInProxmox(vmid, {
        net0: `${before.net0},tag=99,link_down=1`,
        scsi0: `${before.scsi0},backup=0`,
        net1: 'virtio,bridge=vmbr0',
      });
      const { drift = [] } = await documents.compare(exported);
      assert.deepEqual(drift.map(({ path }) => path.join('.')).sort(), [
        'disks.0.backup',
        'nics.0.link_down',
        'nics.0.tag',
        'nics.net1',
      ]);
      assert.equal((await documents.plan({ ...exported, complete: undefined })).no_change, true);
      const { codes } = await documents.plan(exported);
      assert.ok(codes.includes('network_device_removed') && codes.includes('network_options_removed'));
      await documents.apply(exported);
      assert.deepEqual(await documents.config(vmid), before);
    });

    it('names an added disk or other setting, and keeps it', async () => {
      const { vmid } = await create('qemu');
      const exported = await documents.exportEntry(vmid);
      await documents.editInProxmox(vmid, { scsi1: 'nas:1', tablet: 0, cpu: 'kvm64,hidden=1' });
      const before = await documents.config(vmid);
      const verdict = await documents.compare(exported);
      assert.deepEqual(
        [verdict.no_change, ...verdict.codes],
        [false, 'drift_remains', 'drift_remains', 'drift_remains'],
      );
      await documents.apply(exported);
      assert.deepEqual(await documents.config(vmid), before);
      assert.equal(
        (await documents.compare({ ...exported, unmanaged: ['scsi1', 'tablet', 'cpu.hidden'] })).no_change,
        true,
      );
    });

    it('puts no empty disk in the place of a detached one, unless it is told to', async () => {
      const { vmid } = await create('qemu');
      const exported = await documents.exportEntry(vmid);
      await documents.editInProxmox(vmid, { delete: 'scsi0' });
      const { verdict, reason } = await documents.plan(exported);
      assert.deepEqual([verdict, reason], ['blocked', 'disk_detached']);
      assert.equal((await documents.plan({ ...exported, unmanaged: ['unused0'] })).reason, 'disk_is_new');
      await documents.editInProxmox(vmid, { scsi0: 'nas:1' });
      assert.ok((await documents.compare(exported)).codes.includes('drift_remains'));
    });

    it('undoes a pending change of a running VM without a shutdown', async () => {
      const { vmid } = await create('qemu', { start: true });
      const exported = await documents.exportEntry(vmid);
      await documents.editInProxmox(vmid, { cores: 2, numa: 1 });
      await documents.apply(exported);
      assert.deepEqual(await documents.exportEntry(vmid), exported);
    });

    it('undoes a pool, HA, and HA settings', async () => {
      const { vmid } = await create('qemu');
      const update = { op: 'update', kind: 'qemu', vmid };
      for (const fields of [
        { pool: 'tools' },
        { ha: { state: 'ignored' } },
        { ha: { max_restart: 0, max_relocate: 0 } },
      ]) {
        const exported = await documents.exportEntry(vmid);
        await documents.apply({ ...update, ...fields });
        assert.equal((await documents.compare(exported)).no_change, false, JSON.stringify(fields));
        await documents.apply(exported);
        assert.deepEqual(await documents.exportEntry(vmid), exported);
        await documents.apply({ ...update, ...fields });
      }
    });

    it('can be copied to build a similar guest', async () => {
      const disks = [
        { key: 'scsi0', size_gib: 1 },
        { key: 'efidisk0', efitype: '4m' },
        { key: 'ide0', value: 'nas:cloudinit' },
      ];
      for (const [kind, fields] of [
        ['qemu', { bios: 'ovmf', os_type: 'win11', machine: 'q35', disk_gb: undefined, disks }],
        ['lxc', { nesting: true }],
      ] as const) {
        const { identity: _identity, ...exported } = await documents.exportEntry(
          (await create(kind, fields)).vmid,
        );
        const copy = await create(kind, { ...exported, storage: undefined, disk_gb: undefined });
        const { identity: _other, ...result } = await documents.exportEntry(copy.vmid);
        assert.deepEqual(result, { ...exported, vmid: copy.vmid });
      }
    });
  });

  describe('a clone', () => {
    it('keeps the device options that it does not name, with its own MAC address and volume', async () => {
      const source = await template({ nics: [{ bridge: 'vmbr0', tag: 10, firewall: true, mtu: 1400 }] });
      const entry = clone(source, {
        nics: [{ key: 'net0', tag: 20 }],
        disks: [{ key: 'scsi0', storage: 'local-zfs', size_gib: 2, discard: true }],
      });
      await documents.apply(entry);
      const { net0 = '', scsi0 = '' } = await documents.config(entry.vmid);
      const [mac = '', ...options] = net0.split(',');
      assert.deepEqual(options.sort(), ['bridge=vmbr0', 'firewall=1', 'mtu=1400', 'tag=20']);
      assert.ok(!(await documents.config(source.vmid)).net0?.includes(mac));
      assert.equal(scsi0, `local-zfs:vm-${entry.vmid}-disk-0,discard=on,size=2G`);
    });

    it('is made and started by a token that may allocate only in its pool', async () => {
      const entry = clone(await template(), { pool: 'tools', cores: 2, start: true });
      await grant({ path: '/', privileges: auditing }, { path: '/pool/tools', privileges: operating });
      await documents.apply(
        entry,
        guest('qemu', { pool: 'tools', tags: ['a'], complete: true, unmanaged: ['ha'] }),
      );
      assert.equal(documents.world.guests.get(entry.vmid)?.pool, 'tools');
      await grant({ path: '/', privileges: auditing });
      assert.equal((await documents.compare(entry)).reason, 'pool_hidden');
    });

    it('warns about the device options that it drops by being complete', async () => {
      const source = await template({ nics: [{ bridge: 'vmbr0', tag: 10 }] });
      const { codes } = await documents.plan(clone(source, { complete: true, nics: [{ bridge: 'vmbr0' }] }));
      assert.ok(codes.includes('inherited_options_dropped') && codes.includes('drift_remains'), codes.join());
    });

    it('inherits an edit that the same document makes to its template', async () => {
      const source = await template();
      const entry = clone(source);
      await documents.apply({ op: 'update', kind: 'qemu', vmid: source.vmid, cores: 3 }, entry);
      assert.equal((await documents.config(entry.vmid)).cores, '3');
    });

    it('selects a template by name, and prefers the one on its node', async () => {
      const source = await template({ name: 'base' });
      await template({ name: 'base', node: 'pve2', cores: 2 });
      const entry = clone(source, { template_vmid: undefined, template: 'base', node: 'pve2' });
      // The cluster's list shows a new template after a few seconds.
      await eventually(
        () => documents.plan({ ...entry, node: 'pve3' }),
        ({ reason }) => reason === 'template_ambiguous',
      );
      assert.equal((await documents.plan({ ...entry, template: 'other' })).reason, 'template_missing');
      await documents.apply(entry);
      assert.equal((await documents.config(entry.vmid)).cores, '2');
    });
  });

  it('imports a disk into a new or an existing VM, and enlarges it', async () => {
    const image =
      [...documents.world.volumes.all].find(({ volid }) => volid.includes(':import/'))?.volid ??
      assert.fail('no image');
    const disk = { storage: 'nas', import_from: image, size_gib: 20 };
    const entry = await create('qemu', { storage: undefined, disk_gb: undefined, disks: [disk] });
    await documents.apply({ ...entry, disks: [disk, disk] });
    const { scsi0, scsi1 } = await documents.config(entry.vmid);
    for (const value of [scsi0, scsi1]) assert.match(value ?? '', /^nas:.*size=20G/);
    const third = (source: string) => ({ ...entry, disks: [disk, disk, { ...disk, import_from: source }] });
    assert.equal((await documents.plan(third('local:import/gone.qcow2'))).reason, 'image_missing');
    assert.equal((await documents.plan(third('local-zfs:vm-101-disk-0'))).reason, 'payload_invalid');
  });

  it('changes backup on the disk of a running VM, and takes defaults as unchanged', async () => {
    const { vmid } = await create('qemu', { start: true });
    const update = (backup: boolean) => ({
      op: 'update',
      kind: 'qemu',
      vmid,
      disks: [{ key: 'scsi0', backup, ssd: false }],
    });
    assert.equal((await documents.plan(update(true))).no_change, true);
    await documents.apply(update(false));
    assert.match((await documents.state(vmid)).live.scsi0 ?? '', /backup=0/);
  });

  it('warns about an address that it has just given to another guest', async () => {
    const fields = { nics: [{ bridge: 'vmbr0', ip: '192.0.2.77/24', gw: '192.0.2.1' }] };
    const first = await create('lxc');
    const second = guest('lxc', fields);
    await eventually(
      () => documents.plan(second),
      ({ codes }) => !codes.includes('addresses_unchecked'),
    );
    await documents.apply({ ...first, ...fields });
    assert.ok((await documents.plan(second)).codes.includes('address_in_use'));
  });

  it('names the fields that it cannot compare or change', async () => {
    const entry = await create('lxc', { cloud_init: { ssh_keys: [publicKey] } });
    for (const check of [documents.plan, documents.compare]) {
      const { findings } = await check({ ...entry, storage: 'local-zfs' });
      assert.deepEqual(
        findings.filter(({ verdict }) => verdict === 'warning').map(({ code, field }) => `${code} ${field}`),
        ['not_compared cloud_init', 'drift_remains storage'],
      );
    }
    assert.equal((await documents.plan({ ...entry, unprivileged: false })).reason, 'field_not_changeable');
  });

  it("reports the error of a container's failed conversion", async () => {
    const [result] = await documents.tryApply(guest('lxc', { storage: 'san-lvm', make_template: true }));
    assert.equal(result?.outcome, 'partly_done');
    assert.match(result.message ?? '', /Template feature is not available/);
  });

  it('blocks a mapping that the token may not use', async () => {
    assert.equal(
      (await documents.plan(guest('qemu', { usb0: 'mapping=zigbee' }))).reason,
      'token_lacks_privilege',
    );
  });

  it('refuses to reset a disk, an unknown name, or a value that is also set', async () => {
    const entry = await create('qemu', { cores: 2 });
    for (const name of [
      'scsi0',
      'unused0',
      'scsi0.size',
      'net0',
      'net0.bridge',
      'swap',
      'name',
      'cores',
      'hookscript',
    ])
      assert.equal((await documents.plan({ ...entry, reset: [name] })).reason, 'reset_invalid', name);
  });

  it('warns only about the changes that can keep a guest from booting', async () => {
    const entry = await create('qemu', { cpu_type: 'x86-64-v3' });
    const warns = async (fields: Entry) =>
      (await documents.plan({ ...entry, ...fields })).codes.includes('may_not_boot');
    for (const fields of [
      { bios: 'ovmf' },
      { machine: 'q35' },
      { scsi_controller: 'pvscsi' },
      { cpu_type: 'kvm64' },
      { boot_order: ['net0'] },
      { reset: ['boot_order'] },
      {
        disk_gb: undefined,
        storage: undefined,
        disks: [{ key: 'ide2', iso: 'nas:iso/debian-12.11.0-amd64-netinst.iso' }],
        boot_order: ['ide2', 'scsi0'],
      },
      { display: 'serial0' },
    ])
      assert.ok(await warns(fields), JSON.stringify(fields));
    assert.ok(
      !(await warns({
        cpu_type: 'host',
        scsi_controller: 'virtio-scsi-pci',
        os_type: 'l26',
        display: 'serial0',
        serial_socket: true,
      })),
    );
    assert.equal((await documents.plan({ ...entry, cpu_type: 'Host' })).reason, 'cpu_type_unknown');
  });

  it('can repeat a fractional size, and the renaming of a container without a network device', async () => {
    const { vmid } = await create('lxc', { nics: [], disks: [{ key: 'mp0', size_gib: 0.3, mp: '/srv' }] });
    await documents.apply({ ...(await documents.exportEntry(vmid)), name: 'renamed' });
    assert.equal((await documents.config(vmid)).hostname, 'renamed');
  });

  it('refuses an unknown node, storage or template in a read-only plan', async () => {
    for (const [fields, reason] of [
      [{ node: 'pve9' }, 'node_unknown'],
      [{ storage: 'gone' }, 'storage_unknown'],
      [{ template_vmid: 9_999 }, 'template_missing'],
    ] as const)
      assert.equal((await documents.compare(guest('qemu', fields))).reason, reason);
  });

  it('shows a viewer no SSH keys, and confirms no guess at a secret', async () => {
    const { vmid } = await create('qemu', {
      description: 'password: right',
      cloud_init: { ssh_keys: [publicKey] },
    });
    const plan = (fields: Entry) => documents.planAsViewer({ op: 'update', kind: 'qemu', vmid, ...fields });
    for (const fields of [{ cloud_init: { ssh_keys: [] } }, { reset: ['cloud_init.ssh_keys'] }])
      assert.deepEqual((await plan(fields)).changes, []);
    assert.deepEqual(
      await plan({ description: 'password: right' }),
      await plan({ description: 'password: wrong' }),
    );
  });
});
