import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import { clusterCapacity, cpuText, freeCapacityText } from '../../../src/domain/fleet/clusterCapacity.ts';
import { storageStateMessages } from '../../../src/domain/states/storageStateMessages.ts';
import { labelMessages } from '../../../src/domain/text/labelMessages.ts';
import {
  buildCluster,
  buildFleet,
  buildNode,
  buildOfflineNode,
  buildStorage,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { openModel } from './support.ts';

const gib = 2 ** 30;

function capacity(records: Partial<FleetRecords>): (string | null)[] {
  const { model } = openModel({ demo: { ...buildFleet('prod'), ...records } });
  const { cpu, memory, storage } = clusterCapacity(model, 'cluster:demo.prod');
  return [cpuText(cpu), freeCapacityText(memory), freeCapacityText(storage)];
}

const cpuUsage = (percent: string, count: number): string =>
  labelMessages.cpuUsage({ percent, cores: count });
const freeSpace = (free: string, total: string): string => storageStateMessages.freeSpace({ free, total });

describe('the capacity of a cluster', () => {
  const node = (name: string, overrides = {}) =>
    buildNode(name, {
      cpuRatio: 0.5,
      maxCpu: 8,
      memoryBytes: 24 * gib,
      maxMemoryBytes: 32 * gib,
      ...overrides,
    });
  const storages = [
    buildStorage('ceph', { node: null, usedRatio: 0.5, maxBytes: 100 * gib }),
    buildStorage('local-lvm', { usedRatio: 0.25, maxBytes: 100 * gib }),
    buildStorage('pbs', { node: null, content: ['backup'], usedRatio: null }),
  ];

  it('sums its nodes and the storages that can hold guest disks', () => {
    const nodes = [node('pve1'), node('pve2', { cpuRatio: 0 })];
    assert.deepEqual(capacity({ nodes, storages }), [
      cpuUsage('25%', 16),
      freeSpace('16 GiB', '64 GiB'),
      freeSpace('125 GiB', '200 GiB'),
    ]);
  });

  it('excludes offline nodes and has no total if a value is missing', () => {
    const lost = buildOfflineNode('pve2', builtAtMs);
    assert.deepEqual(capacity({ nodes: [node('pve1'), lost], storages: [] }), [
      cpuUsage('50%', 8),
      freeSpace('8 GiB', '32 GiB'),
      null,
    ]);
    assert.deepEqual(capacity({ nodes: [node('pve1'), node('pve2', { memoryBytes: null })] })[1], null);
    const privilege = {
      part: 'storages',
      extent: 'some',
      privilege: 'Datastore.Audit',
      path: '/storage',
    } as const;
    const clusters = [buildCluster('prod', { missingReadPrivileges: [privilege] })];
    assert.deepEqual(capacity({ clusters, nodes: [node('pve1')], storages }), [
      cpuUsage('50%', 8),
      freeSpace('8 GiB', '32 GiB'),
      null,
    ]);
  });
});
