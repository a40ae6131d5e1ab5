import assert from 'node:assert/strict';
import {
  guestLocalResources,
  sharedStorages,
  storagesByNode,
} from '../../../../../src/aggregator/collect/model/localResourceRecords.ts';
import type { Replica } from '../../../../../src/contract/model/storage/replication.ts';
import type { ConfiguredLocalResources } from '../../../../../src/pve/localResources.ts';
import { buildReplica } from '../../../../support/fleetBuilders.ts';

const row = (node: string, storage: string, shared: boolean | null, status: string | null = 'available') => ({
  node,
  storage,
  shared,
  status,
  usedRatio: null,
  maxBytes: null,
  type: shared === true ? 'nfs' : 'lvmthin',
  content: null,
});

describe('node storages', () => {
  it('are sorted by name, and available only if the node reports it', () => {
    const byNode = storagesByNode([
      row('pve1', 'nas', true),
      row('pve1', 'local', false, 'unknown'),
      row('pve2', 'nas', true, null),
    ]);
    assert.deepEqual(byNode?.get('pve1'), [
      { name: 'local', shared: false, available: null, type: 'lvmthin' },
      { name: 'nas', shared: true, available: true, type: null },
    ]);
    assert.deepEqual(byNode.get('pve2'), [{ name: 'nas', shared: true, available: null, type: null }]);
  });

  it('are unknown rather than empty without any rows', () => {
    assert.equal(storagesByNode(null), null);
    assert.equal(storagesByNode([]), null);
  });

  it('are shared only if no row says otherwise', () => {
    const shared = sharedStorages([
      row('pve1', 'a', true),
      row('pve2', 'a', null),
      row('pve1', 'b', true),
      row('pve2', 'b', false),
      row('pve3', 'b', true),
      row('pve1', 'c', null),
    ]);
    assert.deepEqual(
      [...shared],
      [
        ['a', true],
        ['b', false],
        ['c', null],
      ],
    );
  });
});

describe("a guest's local resources", () => {
  const localResources: ConfiguredLocalResources = {
    storages: [
      { name: 'lun', use: 'disk', markedShared: true },
      { name: 'local-lvm', use: 'disk', markedShared: false },
      { name: 'gone', use: 'file', markedShared: false },
    ],
    hostDevices: [{ key: 'usb0', mapping: null }],
    hostPaths: ['/srv'],
    isLinkedClone: true,
    hasSnapshot: false,
  };
  const readings = new Map([[101, { value: localResources, readAtMs: 5 }]]);
  const shared = new Map([
    ['lun', false],
    ['local-lvm', false],
  ]);

  it('are unknown until its configuration is read', () => {
    assert.equal(guestLocalResources(102, { entries: readings, replicas: new Map() }, shared), null);
  });

  it("take each storage's shared flag from the volume or the nodes", () => {
    assert.deepEqual(guestLocalResources(101, { entries: readings, replicas: null }, shared), {
      readAtMs: 5,
      storages: [
        { name: 'lun', shared: true, use: 'disk' },
        { name: 'local-lvm', shared: false, use: 'disk' },
        { name: 'gone', shared: null, use: 'file' },
      ],
      hostDevices: [{ key: 'usb0', mapping: null }],
      hostPaths: ['/srv'],
      isLinkedClone: true,
      hasSnapshot: false,
      replicatedTo: null,
      replicas: null,
    });
  });

  it('distinguish replication targets, no replication and unknown replication', () => {
    const of = (replicas: ReadonlyMap<number, readonly Replica[]> | null) =>
      guestLocalResources(101, { entries: readings, replicas }, shared)?.replicatedTo;
    assert.deepEqual(
      of(new Map([[101, [buildReplica('pve2'), buildReplica('pve3', { isEnabled: false })]]])),
      ['pve2'],
    );
    assert.deepEqual(of(new Map([[102, [buildReplica('pve2')]]])), []);
    assert.equal(of(null), null);
  });
});
