import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import { clusterCapacity, cpuText, roomText } from '../../../src/domain/fleet/clusterCapacity.ts';
import {
  buildCluster,
  buildFleet,
  buildLostNode,
  buildNode,
  buildStorage,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { openModel } from './support.ts';

const gib = 2 ** 30;

function capacity(records: Partial<FleetRecords>): (string | null)[] {
  const { model } = openModel({ demo: { ...buildFleet('prod'), ...records } });
  const { cpu, memory, storage } = clusterCapacity(model, 'cluster:demo.prod');
  return [cpuText(cpu), roomText(memory), roomText(storage)];
}

describe('the capacity of a cluster', () => {
  const node = (name: string, over = {}) =>
    buildNode(name, { cpuRatio: 0.5, maxCpu: 8, memoryBytes: 24 * gib, maxMemoryBytes: 32 * gib, ...over });
  const storages = [
    buildStorage('ceph', { node: null, usedRatio: 0.5, maxBytes: 100 * gib }),
    buildStorage('local-lvm', { usedRatio: 0.25, maxBytes: 100 * gib }),
    buildStorage('pbs', { node: null, content: ['backup'], usedRatio: null }),
  ];

  it('is the sum of its nodes, and of the storages that take disks of guests', () => {
    const nodes = [node('pve1'), node('pve2', { cpuRatio: 0 })];
    assert.deepEqual(capacity({ nodes, storages }), [
      '25 % of 16 cores',
      '16 GiB free of 64 GiB',
      '125 GiB free of 200 GiB',
    ]);
  });

  it('leaves out what is lost, and claims no sum where a part was not reported', () => {
    const lost = buildLostNode('pve2', builtAtMs);
    assert.deepEqual(capacity({ nodes: [node('pve1'), lost], storages: [] }), [
      '50 % of 8 cores',
      '8 GiB free of 32 GiB',
      null,
    ]);
    assert.deepEqual(capacity({ nodes: [node('pve1'), node('pve2', { memoryBytes: null })] })[1], null);
    const right = {
      part: 'storages',
      extent: 'some',
      privilege: 'Datastore.Audit',
      path: '/storage',
    } as const;
    const clusters = [buildCluster('prod', { missingRights: [right] })];
    assert.deepEqual(capacity({ clusters, nodes: [node('pve1')], storages }), [
      '50 % of 8 cores',
      '8 GiB free of 32 GiB',
      null,
    ]);
  });
});
