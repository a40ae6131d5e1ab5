import assert from 'node:assert/strict';
import {
  type MoveBlock,
  moveBlock,
} from '../../../../src/aggregator/changes/workflows/recovery/moveBlock.ts';
import { moveBlockMessages as messages } from '../../../../src/aggregator/changes/workflows/recovery/sharedDiskMessages.ts';
import { paste, type StandInCluster, type StandInNode } from '../../../support/recovery/rootShell.ts';

const vm = [
  'ide2: none,media=cdrom',
  'ide3: local-lvm:vm-100-cloudinit,media=cdrom',
  'net0: virtio=BC:24:11:00:00:01,bridge=vmbr0',
  'scsi0: nas.1:100/vm-100-disk-0.qcow2,size=8G',
  'scsihw: virtio-scsi-single',
  '',
  '[old]',
  'scsi1: local-lvm:vm-100-disk-1',
  '',
].join('\n');
const container = 'net0: name=eth0,hwaddr=bc:24:11:00:00:02\nrootfs: ceph:vm-101-disk-0,size=8G\n';
const before = { 'pve1/qemu-server/100.conf': vm, 'pve1/lxc/101.conf': container };
const after = { 'pve2/qemu-server/100.conf': vm, 'pve11/lxc/101.conf': container };

const block: MoveBlock = {
  cluster: 'prod',
  node: 'pve1',
  confirmedAtSeconds: 2_000,
  guests: [
    { kind: 'qemu', vmid: 100, target: 'pve2', mark: 'BC:24:11:00:00:01', storages: ['nas.1'] },
    { kind: 'lxc', vmid: 101, target: 'pve11', mark: 'BC:24:11:00:00:02', storages: ['nas.1', 'ceph'] },
  ],
};
const nodes = ['pve1', 'pve2', 'pve11'].map(
  (name): StandInNode => ({
    name,
    isOnline: name !== 'pve1',
    ip: `${name}.invalid`,
    ring: `${name}-ring.invalid`,
    lastSeenSeconds: name === 'pve1' ? 1_000 : 3_000,
  }),
);
const cluster: StandInCluster = {
  name: 'prod',
  isQuorate: true,
  nodes,
  configs: before,
  responding: ['pve2.invalid', 'pve2-ring.invalid', 'pve11.invalid', 'pve11-ring.invalid'],
};
const withNode = (name: string, changes: Partial<StandInNode>) => ({
  nodes: nodes.map((node) => (node.name === name ? { ...node, ...changes } : node)),
});
const withContainer = (text: string) => ({ configs: { ...before, 'pve1/lxc/101.conf': text } });
const node = { node: 'pve1' };

describe('the block that moves the guests of an offline node', () => {
  it('moves each configuration to its node', () => {
    assert.deepEqual(paste(moveBlock(block), cluster), {
      status: 0,
      output: `${messages.done()}\n`,
      configs: after,
    });
  });

  it('changes nothing when it is pasted again', () => {
    assert.partialDeepStrictEqual(paste(moveBlock(block), { ...cluster, configs: after }), {
      status: 0,
      configs: after,
    });
  });

  it('finishes a move that was interrupted', () => {
    const configs = { 'pve2/qemu-server/100.conf': vm, 'pve1/lxc/101.conf': container };
    assert.deepEqual(paste(moveBlock(block), { ...cluster, configs }).configs, after);
  });

  const refusals: Record<string, [Partial<StandInCluster>, string]> = {
    'on another cluster': [{ name: 'prod2' }, messages.otherCluster({ cluster: 'prod' })],
    'on a cluster of the same name with other guests': [
      withContainer(container.replace('00:02', '00:03')),
      messages.otherGuest(),
    ],
    'without quorum': [{ isQuorate: false }, messages.noQuorum()],
    'after the node came back': [withNode('pve1', { isOnline: true }), messages.isMember(node)],
    'after the node came back and left again': [
      withNode('pve1', { lastSeenSeconds: 2_500 }),
      messages.wasBack(node),
    ],
    'while the node responds': [{ responding: ['pve1.invalid'] }, messages.responds(node)],
    'while the node runs without its API': [{ connectError: 'Connection refused' }, messages.responds(node)],
    'while the node responds only on the cluster network': [
      { ...withNode('pve1', { ip: undefined }), responding: ['pve1-ring.invalid'] },
      messages.responds(node),
    ],
    'without an address of the node': [
      withNode('pve1', { ip: undefined, ring: '' }),
      messages.noAddress(node),
    ],
    'while a target is offline': [withNode('pve11', { isOnline: false }), messages.targetOffline()],
    'if a guest is on a third node': [
      { configs: { 'pve1/qemu-server/100.conf': vm, 'pve2/lxc/101.conf': container } },
      messages.elsewhere(node),
    ],
    ...Object.fromEntries(
      [
        'mp0: local-lvm:vm-101-disk-1,mp=/a',
        'mp0: /srv,mp=/a',
        'unused0: nasx1:vm-101-disk-1',
        'mp0: my-ceph:a',
      ].map((line) => [
        `if a guest has "${line}"`,
        [withContainer(`${container}${line}\n`), messages.otherDisks()],
      ]),
    ),
  };
  for (const [title, [changes, reason]] of Object.entries(refusals))
    it(`moves nothing ${title}`, () => {
      const { status, output, configs } = paste(moveBlock(block), { ...cluster, ...changes });
      assert.ok(output.endsWith(`${reason} ${messages.nothingMoved()}\n`), output);
      assert.deepEqual([status, configs], [1, changes.configs ?? before]);
    });

  it('runs nothing that a name contains', () => {
    const name = `a'b $(echo x >nodes/x.conf) \`echo x >nodes/y.conf\`; *`;
    for (const changes of [
      { cluster: name },
      { node: name },
      ...['target', 'mark'].map((key) => ({
        guests: block.guests.map((guest) => ({ ...guest, [key]: name })),
      })),
    ]) {
      const { status, configs } = paste(moveBlock({ ...block, ...changes }), cluster);
      assert.deepEqual([status, configs], [1, before]);
    }
  });
});
