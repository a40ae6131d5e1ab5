import assert from 'node:assert/strict';
import { cephSchema } from '../../../src/contract/model/storage/ceph.ts';
import { explainSlowness, type SlownessEvidence } from '../../../src/domain/states/slowness.ts';
import { slownessMessages as messages } from '../../../src/domain/states/slownessMessages.ts';
import { buildGuest, buildNode } from '../../support/fleetBuilders.ts';

const gib = 1024 ** 3;
const guest = (vmid: number, cpuRatio: number, maxCpu: number) =>
  ({ ...buildGuest(vmid), status: 'running', cpuRatio, maxCpu }) as const;
const node = (cpuRatio: number | null, memoryGib = 50) => ({
  ...buildNode('pve1'),
  ...{ cpuRatio, memoryBytes: memoryGib * gib, maxMemoryBytes: 100 * gib },
});
const calm: SlownessEvidence = {
  ...{ cpuPressure: 0, ioPressure: 0.05, memoryPressure: 0 },
  ...{ nodeIoDelay: 0.01, nodeSwapBytes: 0, isNodeBackingUp: false },
  guest: guest(101, 0.2, 2),
  config: { scsi0: 'rbd:vm-101-disk-0,size=8G' },
  node: node(0.3),
  neighbors: [guest(101, 1, 64), guest(102, 1, 1), guest(103, 0.5, 16)],
  ceph: null,
};
const noPressure = { cpuPressure: null, ioPressure: null, memoryPressure: null };
const ceph = cephSchema.parse({
  state: 'read',
  storages: [{ name: 'rbd', type: 'rbd', holdsDisks: true }],
  status: {
    health: 'warning',
    checks: [],
    flags: [],
    isStretchMode: false,
    pgs: [{ state: 'active+remapped+backfilling', count: 3 }],
  },
});

describe('the reason why a guest is slow', () => {
  const cases: readonly (readonly [string, Partial<SlownessEvidence>, { readonly code: string }])[] = [
    ['a calm guest', {}, messages.noEvidence],
    ['a busy node that does not delay the guest', { node: node(0.95) }, messages.noEvidence],
    ['CPU pressure on an idle node', { cpuPressure: 0.4 }, messages.cpuWait],
    ['the strongest of two pressures', { cpuPressure: 0.12, memoryPressure: 0.5 }, messages.memoryWait],
    ['I/O pressure during a backup', { ioPressure: 0.4, isNodeBackingUp: true }, messages.ioWaitBackup],
    ['I/O pressure during recovery', { ioPressure: 0.4, ceph }, messages.ioWaitCeph],
    [
      'recovery of a storage that it does not use',
      { ceph, config: { scsi0: 'local:vm-101-disk-0' } },
      messages.noEvidence,
    ],
    ['saturated vCPUs', { guest: guest(101, 0.98, 2) }, messages.ownCpu],
    ['a calm node without pressure values', noPressure, messages.noEvidenceOnNode],
    [
      'old swap on a node with free memory',
      { ...noPressure, nodeSwapBytes: 4 * gib },
      messages.noEvidenceOnNode,
    ],
    [
      'a swapping node',
      { ...noPressure, nodeSwapBytes: 4 * gib, node: node(0.3, 96) },
      messages.nodeSwapWithNeighbor,
    ],
    ['a node that could not be read', { ...noPressure, nodeIoDelay: null }, messages.unreadable],
  ];
  for (const [name, evidence, { code }] of cases)
    it(`is ${code} for ${name}`, () =>
      assert.equal(explainSlowness({ ...calm, ...evidence }).state.code, code));

  it('names the other guest that uses the most CPUs', () => {
    const { state, neighbor } = explainSlowness({ ...calm, cpuPressure: 0.3, node: node(0.96) });
    assert.deepEqual([state.code, neighbor?.vmid], [messages.cpuWaitWithNeighbor.code, 103]);
  });
});
