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
  originals: [],
};
const linesOf = (planned: MoveBlock) => moveBlock(planned) ?? assert.fail('no block');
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
    assert.deepEqual(paste(linesOf(block), cluster), {
      status: 0,
      output: `${messages.done()}\n`,
      configs: after,
    });
  });

  it('changes nothing when it is pasted again', () => {
    assert.partialDeepStrictEqual(paste(linesOf(block), { ...cluster, configs: after }), {
      status: 0,
      configs: after,
    });
  });

  it('finishes a move that was interrupted', () => {
    const configs = { 'pve2/qemu-server/100.conf': vm, 'pve1/lxc/101.conf': container };
    assert.deepEqual(paste(linesOf(block), { ...cluster, configs }).configs, after);
  });

  const refusals: Record<string, [Partial<StandInCluster>, string]> = {
    'on another cluster': [{ name: 'prod2' }, messages.otherCluster({ cluster: 'prod' })],
    'on a cluster of the same name with other guests': [
      withContainer(container.replace('00:02', '00:03')),
      messages.otherGuest(),
    ],
    'if only the notes of another guest name the planned one': [
      withContainer(`#copy of BC:24:11:00:00:02\n${container.replace('00:02', '00:03')}`),
      messages.otherGuest(),
    ],
    'if only a snapshot of another guest has the planned address': [
      withContainer(`${container.replace('00:02', '00:03')}\n[old]\n${container}`),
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
      const { status, output, configs } = paste(linesOf(block), { ...cluster, ...changes });
      assert.ok(output.endsWith(`${reason} ${messages.nothingMoved()}\n`), output);
      assert.deepEqual([status, configs], [1, changes.configs ?? before]);
    });

  it('is not built from a value with a line break', () => {
    const value = 'a\nPROXBOX\necho x >nodes/x.conf';
    const guests = (changes: object) => ({ guests: block.guests.map((guest) => ({ ...guest, ...changes })) });
    for (const changes of [
      { cluster: value },
      { node: value },
      guests({ mark: value }),
      guests({ target: value }),
      guests({ storages: [value] }),
      { originals: [{ kind: 'lxc', vmid: 103, mark: value } as const] },
    ])
      assert.equal(moveBlock({ ...block, ...changes }), null);
  });

  describe('with the original of a restored guest', () => {
    const file = 'pve1/lxc/103.conf';
    const original = '#onboot: 1\nnet0: hwaddr=BC:24:11:00:00:03\nonboot: 1\nswap: 0\n\n[old]\nonboot: 1\n';
    const lines = linesOf({ ...block, originals: [{ kind: 'lxc', vmid: 103, mark: 'BC:24:11:00:00:03' }] });
    const pasteWith = (text: string, changes: Partial<StandInCluster> = {}) =>
      paste(lines, { ...cluster, configs: { ...before, [file]: text }, ...changes });

    it('turns off Start at boot in its current settings only', () => {
      assert.partialDeepStrictEqual(pasteWith(original), {
        status: 0,
        configs: { ...after, [file]: original.replace('onboot: 1\nswap', 'swap') },
      });
    });

    it('leaves another guest with its VMID alone, and still moves the others', () => {
      const other = original.replace('00:03', '00:04');
      assert.deepEqual(pasteWith(other).configs, { ...after, [file]: other });
    });

    it('moves the others if the original is gone', () => {
      assert.partialDeepStrictEqual(paste(lines, cluster), { status: 0, configs: after });
    });

    it('changes nothing if a check fails', () => {
      assert.deepEqual(pasteWith(original, { responding: ['pve1.invalid'] }).configs, {
        ...before,
        [file]: original,
      });
    });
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
      const { status, configs } = paste(linesOf({ ...block, ...changes }), cluster);
      assert.deepEqual([status, configs], [1, before]);
    }
  });
});
