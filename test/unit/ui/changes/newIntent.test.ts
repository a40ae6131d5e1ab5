import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { intentDocumentSchema } from '../../../../src/contract/intent/intentDocument.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import {
  newIntentDefaults,
  newIntentText,
  updateIntentText,
} from '../../../../src/ui/documents/newIntent.ts';
import { parseIntent } from '../../../../src/ui/documents/parseIntent.ts';
import { buildCluster, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const localResources = (storage: string) => ({
  readAtMs: 0,
  storages: [{ name: storage, shared: true, use: 'disk' as const }],
  hostDevices: [],
  hostPaths: [],
  isLinkedClone: false,
  hasSnapshot: false,
  replicatedTo: null,
  replicas: null,
});
const storage = (name: string, available = true) => ({ name, shared: false, available, type: null });

describe('a new intent document', () => {
  const defaultsFor = (records: Partial<FleetRecords>) => {
    const { model } = openModel({ c0: { clusters: [buildCluster()], ...records } });
    const defaults = newIntentDefaults('prod', model.clusters()[0]);
    model.dispose();
    return defaults;
  };

  it('uses a free VMID, an online node and a storage that holds disks', () => {
    const defaults = defaultsFor({
      nodes: [
        buildNode('pve1', { online: false }),
        buildNode('pve2', {
          storages: [storage('local'), storage('san', false), storage('ceph'), storage('nas')],
        }),
      ],
      guests: [buildGuest(100), buildGuest(101), buildGuest(103, { localResources: localResources('nas') })],
    });
    const { examples, ...rest } = defaults;
    assert.deepEqual(rest, { cluster: 'prod', node: 'pve2', vmid: 102, storage: 'nas' });
    assert.deepEqual(
      examples.map(({ vmid }) => vmid),
      [100, 101],
    );
    const { document, findings } = parseIntent(newIntentText(defaults), 'yaml');
    assert.deepEqual(findings, []);
    assert.deepEqual(
      document?.guests.map(({ vmid, node }) => [vmid, node]),
      [[102, 'pve2']],
    );
  });

  it('uses a stopped guest for the deletion example', () => {
    const guests = [buildGuest(100), buildGuest(101), buildGuest(105, { status: 'stopped' })];
    assert.match(newIntentText(defaultsFor({ guests })), /op: delete\n.*\n.*vmid: 105/);
  });

  it("avoids the local storage, and falls back to Proxmox's default names", () => {
    const nodes = [buildNode('pve1', { storages: [storage('local'), storage('local-zfs')] })];
    assert.equal(defaultsFor({ nodes }).storage, 'local-zfs');
    assert.deepEqual(newIntentDefaults('lab', undefined), {
      cluster: 'lab',
      node: 'pve1',
      vmid: 100,
      storage: 'local-lvm',
      examples: [],
    });
  });
});

describe('a document that updates a guest', () => {
  it("lists the guest's disks with their current sizes", () => {
    const text = updateIntentText(buildGuest(101), {
      cores: '4',
      scsi10: 'ceph:vm-101-disk-1,size=2T',
      scsi2: 'ceph:vm-101-disk-0,size=32G',
      ide2: 'local:iso/debian-13.iso,media=cdrom,size=1G',
    });
    const uncommented = text.replace(/^( +)# (disks:| {2}- \{)/gm, '$1$2');
    const { guests } = intentDocumentSchema.parse(parse(uncommented));
    assert.deepEqual(guests[0], {
      op: 'update',
      kind: 'qemu',
      vmid: 101,
      cores: 4,
      memory_mib: 4096,
      disks: [
        { key: 'scsi2', size_gib: 32 },
        { key: 'scsi10', size_gib: 2048 },
      ],
    });
  });

  it('has an example disk if the configuration could not be loaded', () => {
    assert.match(updateIntentText(buildGuest(101), null), /# {3}- \{ key: scsi0, size_gib: 64 \}/);
  });
});
