import assert from 'node:assert/strict';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import type {
  GuestLocalResources,
  GuestStorage,
  NodeStorage,
} from '../../../src/contract/model/guests/guestLocalResources.ts';
import { LocalResourceChecker } from '../../../src/ha/localResources/localResourceChecker.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import { buildLocalResources, buildNode, buildReplica } from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { guest } from './snapshotBuilders.ts';

const disk = (name: string, shared: boolean | null): GuestStorage => ({ name, shared, use: 'disk' });
const has = (
  name: string,
  shared = true,
  available: boolean | null = true,
  type: string | null = shared ? null : 'lvmthin',
): NodeStorage => ({ name, shared, available, type });
const usual = [
  has('ceph'),
  has('local-lvm', false),
  has('local', false),
  has('tank', false, true, 'zfspool'),
];

interface Case {
  readonly localResources: Partial<GuestLocalResources> | null;
  readonly storages?: readonly NodeStorage[] | null;
  readonly kind?: Guest['kind'];
  readonly isTemplate?: boolean;
  readonly can: boolean | null;
  readonly reasonPattern?: RegExp;
  readonly notes?: RegExp;
}

function check(
  operation: 'start' | 'move',
  name: string,
  { localResources, storages = usual, kind, isTemplate = false, can, reasonPattern, notes }: Case,
): void {
  it(name, () => {
    const checker = new LocalResourceChecker({
      guests: [
        guest(101, 'pve1', {
          kind: kind ?? 'qemu',
          template: isTemplate,
          localResources: localResources === null ? null : buildLocalResources(localResources),
        }),
      ],
      nodes: [
        buildNode('pve1', { storages: [...usual] }),
        buildNode('pve2', { storages: storages === null ? null : [...storages] }),
      ],
    });
    const reported = checker[operation](kind === 'lxc' ? 'ct:101' : 'vm:101', 'pve2');
    assert.deepEqual([reported.isPossible, can === true ? reported.reason : ''], [can, '']);
    if (reasonPattern !== undefined) assert.match(reported.reason, reasonPattern);
    assert.match(reported.notes.join(), notes ?? /^/);
    if (notes === undefined && operation === 'start') assert.deepEqual(reported.notes, []);
  });
}

const device = (key: string, mapping: string | null = null) => ({ key, mapping });

describe('starting a guest on another node', () => {
  const cases: Record<string, Case> = {
    'works without local resources': { localResources: {}, can: true },
    'works from shared storage that the node has': {
      localResources: { storages: [disk('ceph', true)] },
      can: true,
    },
    'works from a replica, with a note on its age': {
      localResources: { storages: [disk('tank', false)], replicas: [buildReplica('pve2')] },
      can: true,
      notes: messagePattern(localResourceMessages.startsFromReplica),
    },
    'works with a local cloud-init drive, which is regenerated': {
      localResources: { storages: [{ ...disk('local-lvm', false), use: 'cloudInit' }] },
      can: true,
    },
    'fails if its disk exists on one node only': {
      localResources: { storages: [disk('local-lvm', false)] },
      can: false,
      reasonPattern: new RegExp(
        `^${messagePattern(localResourceMessages.diskOnlyOnSource, { storage: 'local-lvm', node: 'pve1' }).source}$`,
      ),
    },
    'fails if it is replicated only to a different node': {
      localResources: { storages: [disk('tank', false)], replicas: [buildReplica('pve3')] },
      can: false,
      reasonPattern: messagePattern(localResourceMessages.diskOnlyOnSource, { node: 'pve1' }),
    },
    'fails if the node lacks the shared storage': {
      localResources: { storages: [disk('ceph', true)] },
      storages: [],
      can: false,
      reasonPattern: messagePattern(localResourceMessages.diskStorageAbsent, {
        storage: 'ceph',
        node: 'pve2',
      }),
    },
    'fails if the storage is unavailable on the node': {
      localResources: { storages: [disk('ceph', true)] },
      storages: [has('ceph', true, false)],
      can: false,
      reasonPattern: messagePattern(localResourceMessages.storageUnavailable, {
        storage: 'ceph',
        node: 'pve2',
      }),
    },
    'fails with an unmapped PCI device': {
      localResources: { hostDevices: [device('hostpci0')] },
      can: false,
      reasonPattern: messagePattern(localResourceMessages.unmappedDevice, {
        device: 'hostpci0',
        node: 'pve1',
      }),
    },
    'is uncertain if its configuration was not loaded': {
      localResources: null,
      can: null,
      reasonPattern: messagePattern(localResourceMessages.configNotLoaded),
    },
    'is uncertain if replication was not loaded': {
      localResources: { storages: [disk('tank', false)], replicatedTo: null, replicas: null },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.replicationUnknown, { node: 'pve2' }),
    },
    'is uncertain if the storage may not be shared': {
      localResources: { storages: [disk('ceph', null)] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.sharedFlagMissing, { storage: 'ceph' }),
    },
    "is uncertain if the node's storages were not reported": {
      localResources: { storages: [disk('ceph', true)] },
      storages: null,
      can: null,
      reasonPattern: messagePattern(localResourceMessages.storagesMissing, { node: 'pve2' }),
    },
    'is uncertain if the storage state was not reported': {
      localResources: { storages: [disk('ceph', true)] },
      storages: [has('ceph', true, null)],
      can: null,
      reasonPattern: messagePattern(localResourceMessages.storageStateMissing, {
        storage: 'ceph',
        node: 'pve2',
      }),
    },
    'is uncertain with a mapped device': {
      localResources: { hostDevices: [device('hostpci0', 'gpu')] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.mappingMayBeAbsent, {
        mapping: 'gpu',
        node: 'pve2',
      }),
    },
    'is uncertain with a USB device': {
      localResources: { hostDevices: [device('usb0')] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.deviceMayBeAbsent, {
        device: 'usb0',
        node: 'pve2',
      }),
    },
    'is uncertain with a file on local storage': {
      localResources: { storages: [{ ...disk('local', false), use: 'file' }] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.fileMayBeAbsent, {
        storage: 'local',
        node: 'pve2',
      }),
    },
    'is uncertain with a host path': {
      localResources: { hostPaths: ['/srv/data'] },
      kind: 'lxc',
      can: null,
      reasonPattern: messagePattern(localResourceMessages.pathMayBeAbsent, {
        path: '/srv/data',
        node: 'pve2',
      }),
    },
    'fails if there is both a blocker and an uncertainty': {
      localResources: { storages: [disk('local-lvm', false)], hostPaths: ['/srv'] },
      can: false,
    },
    'is uncertain with an unrecognized kind of volume': {
      localResources: { storages: [{ ...disk('ceph', null), use: 'unknown' }] },
      can: null,
    },
  };
  for (const [name, fields] of Object.entries(cases)) check('start', name, fields);

  it('always works on its current node', () => {
    const checker = new LocalResourceChecker({
      guests: [
        guest(101, 'pve1', { localResources: buildLocalResources({ storages: [disk('local-lvm', false)] }) }),
      ],
      nodes: [buildNode('pve1', { storages: [...usual] })],
    });
    assert.equal(checker.start('vm:101', 'pve1').isPossible, true);
    assert.equal(checker.start('vm:999', 'pve1').isPossible, null);
  });
});

describe('migrating a running guest', () => {
  const cases: Record<string, Case> = {
    'works from shared storage': { localResources: { storages: [disk('ceph', true)] }, can: true },
    'works with local disks, which are copied': {
      localResources: { storages: [disk('local-lvm', false)] },
      can: true,
      notes: messagePattern(localResourceMessages.copiesDisks, { storages: 'local-lvm', node: 'pve2' }),
    },
    'works with a replica, copying only the changes': {
      localResources: { storages: [disk('tank', false)], replicas: [buildReplica('pve2')] },
      can: true,
      notes: messagePattern(localResourceMessages.copiesChanges),
    },
    'works for a container with local disks, while it is stopped': {
      localResources: { storages: [disk('local-lvm', false)] },
      kind: 'lxc',
      can: true,
      notes: messagePattern(localResourceMessages.copiesWhileStopped, { node: 'pve2' }),
    },
    'fails for a linked clone on local storage': {
      localResources: { storages: [disk('local-lvm', false)], isLinkedClone: true },
      can: false,
      reasonPattern: messagePattern(localResourceMessages.linkedClone, { storages: 'local-lvm' }),
    },
    'works for a linked clone with snapshots on shared storage': {
      localResources: { storages: [disk('ceph', true)], isLinkedClone: true, hasSnapshot: true },
      can: true,
    },
    'fails with a snapshot on local disks that are not replicated to the target': {
      localResources: {
        storages: [disk('tank', false)],
        hasSnapshot: true,
        replicas: [buildReplica('pve3')],
      },
      can: false,
      reasonPattern: messagePattern(localResourceMessages.snapshotNotReplicated, {
        storages: 'tank',
        node: 'pve2',
      }),
    },
    'works with a snapshot on local disks that are replicated to the target': {
      localResources: {
        storages: [disk('tank', false)],
        hasSnapshot: true,
        replicas: [buildReplica('pve2')],
      },
      can: true,
    },
    'fails for a container with a snapshot on LVM-thin': {
      localResources: { storages: [disk('local-lvm', false)], hasSnapshot: true },
      kind: 'lxc',
      can: false,
      reasonPattern: messagePattern(localResourceMessages.snapshotCannotMigrate, {
        storage: 'local-lvm',
        type: 'lvmthin',
      }),
    },
    'works for a container with a snapshot on ZFS': {
      localResources: { storages: [disk('tank', false)], hasSnapshot: true },
      storages: [has('tank', false, true, 'zfspool')],
      kind: 'lxc',
      can: true,
      notes: messagePattern(localResourceMessages.copiesWhileStopped),
    },
    'fails with a disk on a storage type that cannot migrate': {
      localResources: { storages: [disk('san', false)] },
      storages: [has('san', false, true, 'iscsidirect')],
      can: false,
      reasonPattern: messagePattern(localResourceMessages.storageCannotMigrate, {
        storage: 'san',
        type: 'iscsidirect',
      }),
    },
    'is uncertain with a disk on a local storage of unknown type': {
      localResources: { storages: [disk('san', false)] },
      storages: [has('san', false, true, null)],
      can: null,
      reasonPattern: messagePattern(localResourceMessages.storageTypeMissing),
    },
    'is uncertain for a template on local storage': {
      localResources: { storages: [disk('local-lvm', false)] },
      isTemplate: true,
      can: null,
      reasonPattern: messagePattern(localResourceMessages.templateMayHaveClones, { storages: 'local-lvm' }),
    },
    'fails with a passed-through device': {
      localResources: { hostDevices: [device('usb0')] },
      can: false,
      reasonPattern: messagePattern(localResourceMessages.passthroughBlocksMigration, { device: 'usb0' }),
    },
    'fails with a virtiofs share': {
      localResources: { hostDevices: [device('virtiofs0', 'share')] },
      can: false,
      reasonPattern: /virtiofs0/,
    },
    'fails if the target lacks the storage': {
      localResources: { storages: [disk('tank', false)] },
      storages: [],
      can: false,
      reasonPattern: messagePattern(localResourceMessages.diskStorageAbsent, {
        storage: 'tank',
        node: 'pve2',
      }),
    },
    'fails with a bind mount': {
      localResources: { hostPaths: ['/srv/data'] },
      kind: 'lxc',
      can: false,
      reasonPattern: messagePattern(localResourceMessages.bindMount, { path: '/srv/data' }),
    },
    'fails with a host disk': {
      localResources: { hostPaths: ['/dev/sdb'] },
      can: false,
      reasonPattern: messagePattern(localResourceMessages.hostDisk, { path: '/dev/sdb' }),
    },
    'is uncertain for a container with a host device': {
      localResources: { hostDevices: [device('dev0')] },
      kind: 'lxc',
      can: null,
      reasonPattern: messagePattern(localResourceMessages.deviceMayBeAbsent, {
        device: 'dev0',
        node: 'pve2',
      }),
    },
    'is uncertain with a mapped device': {
      localResources: { hostDevices: [device('hostpci0', 'gpu')] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.mappingMayBeAbsent, { mapping: 'gpu' }),
    },
    'is uncertain with a file on local storage': {
      localResources: { storages: [{ ...disk('local', false), use: 'file' }] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.fileMayBeAbsent, { storage: 'local' }),
    },
    'is uncertain if the storage may not be shared': {
      localResources: { storages: [disk('ceph', null)] },
      can: null,
      reasonPattern: messagePattern(localResourceMessages.sharedFlagMissing, { storage: 'ceph' }),
    },
    'is uncertain if its configuration was not loaded': {
      localResources: null,
      can: null,
      reasonPattern: messagePattern(localResourceMessages.configNotLoaded),
    },
  };
  for (const [name, fields] of Object.entries(cases)) check('move', name, fields);
});
