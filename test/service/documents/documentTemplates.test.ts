import assert from 'node:assert/strict';
import { type Documents, type Entry, startDocuments } from './documentHarness.ts';

describe('templates in documents', () => {
  let documents: Documents;
  let nextVmid = 3_000;
  before(async () => {
    documents = await startDocuments();
  });
  after(() => documents.service.stop());

  async function createTemplate(fields: Entry = {}): Promise<number> {
    const vmid = nextVmid++;
    const disks = [
      { key: 'scsi0', size_gib: 1 },
      { key: 'ide2', value: 'nas:cloudinit' },
    ];
    await documents.createTemplate({
      ...documents.newGuest('qemu', vmid),
      disk_gb: undefined,
      disks,
      ...fields,
    });
    return vmid;
  }
  function cloneOf(template: number, fields: Entry) {
    const vmid = nextVmid++;
    return {
      op: 'ensure',
      kind: 'qemu',
      vmid,
      name: `clone-${vmid}`,
      node: 'pve1',
      template_vmid: template,
      ...fields,
    };
  }
  const drivesOf = (vmid: number) =>
    [...documents.world.volumes.all].flatMap(({ volid }) =>
      volid.includes(`vm-${vmid}-cloudinit`) ? volid.split(':', 1) : [],
    );
  const localDisk = { key: 'scsi0', storage: 'local-zfs', size_gib: 4 };

  for (const [title, key, storage, disks, fields] of [
    ['in another slot', 'ide3', 'nas', [], {}],
    ['apart from its system disk', 'ide2', 'nas', [localDisk], {}],
    ['apart from the system disk of a migrated clone', 'ide2', 'nas', [localDisk], { node: 'pve2' }],
    ['on another storage for a linked clone', 'ide2', 'local-zfs', [], { full_clone: false }],
    ['beside a CD drive in its former slot', 'scsi1', 'nas', [{ key: 'ide2', iso: 'none' }], {}],
  ] as const)
    it(`put a clone's cloud-init drive ${title}`, async () => {
      const template = await createTemplate({ boot_order: ['scsi0', 'ide2'] });
      const entry = cloneOf(template, {
        ...fields,
        disks: [...disks, { key, value: `${storage}:cloudinit` }],
      });
      await documents.apply(entry);
      assert.match((await documents.config(entry.vmid))[key] ?? '', /cloudinit/);
      assert.deepEqual([drivesOf(entry.vmid), drivesOf(template)], [[storage], ['nas']]);
    });

  it('do not move the drive of a protected clone or of an existing guest', async () => {
    const disks = [{ key: 'ide3', value: 'nas:cloudinit' }];
    const vmid = await createTemplate({ protection: true });
    assert.deepEqual((await documents.plan(cloneOf(vmid, { disks }))).codes, ['disk_move_not_offered']);
    const existing = cloneOf(await createTemplate(), {});
    await documents.apply(existing);
    assert.equal((await documents.plan({ ...existing, disks })).verdict, 'blocked');
  });

  it('rebuild an exported template as a template', async () => {
    const exported = await documents.exportEntry(await createTemplate());
    for (const op of ['ensure', 'update']) {
      const { no_change, codes } = await documents.plan({ ...exported, op });
      assert.deepEqual([no_change, codes.includes('drift_remains')], [true, false]);
    }
    const vmid = nextVmid++;
    const rebuilt = { ...exported, identity: undefined, vmid, name: 'rebuilt', node: 'pve1' };
    assert.ok((await documents.plan(rebuilt)).codes.includes('empty_template'));
    await documents.apply(rebuilt);
    assert.equal((await documents.config(vmid)).template, '1');
  });
});
