import assert from 'node:assert/strict';
import { cephSchema } from '../../../src/contract/model/storage/ceph.ts';
import { normalConditions } from '../../../src/domain/states/guestConditions.ts';
import { explainSlowness } from '../../../src/domain/states/slowness.ts';
import type { SlownessEvidence } from '../../../src/domain/states/slownessEvidence.ts';
import { slownessMessages as messages } from '../../../src/domain/states/slownessMessages.ts';
import { buildGuest, buildNode } from '../../support/fleetBuilders.ts';

const gib = 1024 ** 3;
const guest = (vmid: number, cpuRatio: number, maxCpu: number) =>
  ({ ...buildGuest(vmid), status: 'running', cpuRatio, maxCpu }) as const;
const node = (cpuRatio: number | null, memoryGib = 50) => ({
  ...buildNode('pve1'),
  cpuRatio,
  memoryBytes: memoryGib * gib,
  maxMemoryBytes: 100 * gib,
});
const calm: SlownessEvidence = {
  cpuPressure: 0,
  ioPressure: 0.05,
  memoryPressure: 0,
  nodeIoDelay: 0.01,
  nodeSwapBytes: 0,
  conditions: normalConditions,
  tasks: [],
  traffic: new Map(),
  balloonBytes: null,
  qemuVersion: '10.0.2',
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

const reading = (vmid: number, mib: number) => ({
  traffic: new Map([[vmid, { read: mib * 1024 ** 2, write: 0 }]]),
});
const limited = (option: string) => ({ config: { scsi0: `rbd:vm-101-disk-0,${option}` } });
const task = (type: string, on = 'pve1') => ({ tasks: [{ type, node: on, vmid: 109 }] });
const ballooned = (usedGib: number) => ({
  balloonBytes: gib,
  guest: { ...calm.guest, memoryBytes: usedGib * gib, maxMemoryBytes: 4 * gib },
});
const blocked = { conditions: { ...normalConditions, blockedStorages: ['rbd'] } };

describe('the reason why a guest is slow', () => {
  const cases: readonly (readonly [string, Partial<SlownessEvidence>, { readonly code: string }])[] = [
    ['a calm container', { guest: { ...calm.guest, kind: 'lxc' } }, messages.noEvidence],
    ['a calm VM', {}, messages.storageNotVisible],
    ['blocked storage without pressure', blocked, messages.storageStopped],
    ['blocked storage and unknown disks', { ...blocked, config: null }, messages.storageMayBeStopped],
    ['an unreadable configuration', { config: null }, messages.configUnreadable],
    ['a VM without pressure on a waiting node', { nodeIoDelay: 0.6 }, messages.nodeIo],
    ['a reached read limit', { ...limited('mbps_rd=50'), ...reading(101, 49) }, messages.ioLimitReached],
    [
      'reads under a write limit',
      { ...limited('mbps_wr=50'), ...reading(101, 49) },
      messages.storageNotVisible,
    ],
    ['an IOPS limit', limited('iops=100'), messages.ioLimitUnmeasured],
    ['a reached CPU limit', { config: { cpulimit: '0.4' } }, messages.cpuLimit],
    ['a balloon that took needed memory', ballooned(0.9), messages.balloon],
    ['a balloon that took spare memory', ballooned(0.2), messages.storageNotVisible],
    ['pressure without traffic', { ioPressure: 0.9, ...reading(101, 0) }, messages.ioWaitWithoutTraffic],
    ['a busy neighbor', reading(102, 400), messages.busyNeighbor],
    ['a restore to the storage of another node', task('qmrestore', 'pve2'), messages.storageNotVisible],
    ['a busy node that does not delay the guest', { node: node(0.95) }, messages.storageNotVisible],
    ['CPU pressure on an idle node', { cpuPressure: 0.4 }, messages.cpuWait],
    ['the strongest of two pressures', { cpuPressure: 0.12, memoryPressure: 0.5 }, messages.memoryWait],
    [
      'recovery of a storage that it does not use',
      { ceph, config: { scsi0: 'local:vm-101-disk-0' } },
      messages.storageNotVisible,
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
    it(`is ${code} for ${name}`, () => assert.equal(explainSlowness({ ...calm, ...evidence }).code, code));

  for (const [evidence, cause] of [
    [task('vzdump'), messages.backup({ node: 'pve1' })],
    [task('qmclone'), messages.clone({ guest: 'VM 109', node: 'pve1' })],
    [task('move_volume'), messages.diskMove({ guest: 'CT 109', node: 'pve1' })],
    [task('qmigrate', 'pve2'), messages.migration({ guest: 'VM 109', node: 'pve2' })],
    [{ ceph }, messages.cephRecovery()],
  ] as const)
    it(`explains a wait with "${cause}"`, () => {
      for (const symptom of [{ ioPressure: 0.4 }, { nodeIoDelay: 0.6 }])
        assert.ok(explainSlowness({ ...calm, ...symptom, ...evidence }).summary.endsWith(`. ${cause}`));
    });

  it('names the other guest that uses the most CPUs', () => {
    const { code, neighborVmid } = explainSlowness({ ...calm, cpuPressure: 0.3, node: node(0.96) });
    assert.deepEqual([code, neighborVmid], [messages.cpuWaitWithNeighbor.code, 103]);
  });
});
