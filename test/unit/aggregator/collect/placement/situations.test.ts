import assert from 'node:assert/strict';
import { localResourceMessages as messages } from '../../../../../src/ha/localResources/localResourceMessages.ts';
import { maintenanceReadiness } from '../../../../../src/ha/prediction/maintenance.ts';
import { whatIf } from '../../../../../src/ha/prediction/whatIf.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import {
  type ClusterDescription,
  type GuestDescription,
  type NodeDescription,
  readSnapshotAndDrainPlan,
} from './describedCluster.ts';

type NodeChange = Omit<NodeDescription, 'name'>;
const onNas = { scsi0: 'nas:vm-100-disk-0,size=8G' };
const onTank = { scsi0: 'tank:vm-100-disk-0,size=8G' };

/** Examines an HA guest on n1. Without a rule, HA selects n2. */
async function outcomesOf(
  guest: Omit<GuestDescription, 'vmid'>,
  [n1, n2, n3]: readonly NodeChange[] = [],
  { forbidden = [] as string[], rules = [] as NonNullable<ClusterDescription['rules']> } = {},
) {
  const nodes = [
    { name: 'n1', ...n1 },
    { name: 'n2', ...n2 },
    { name: 'n3', ...n3 },
  ];
  const { snapshot, plan } = await readSnapshotAndDrainPlan(
    { nodes, rules, guests: [{ vmid: 100, isHa: true, ...guest }] },
    forbidden,
  );
  const failure = whatIf(snapshot, ['n1']);
  const readiness = maintenanceReadiness(snapshot, 'n1');
  const [recovery] = failure.resources;
  const [move] = readiness.resources;
  const [step] = plan.steps;
  const summary = [
    `${recovery?.outcome} ${recovery?.to}`,
    `${move?.outcome} ${move?.to}`,
    `${step?.action} ${step?.target}`,
  ];
  return { summary, failure, readiness, recovery, move, step };
}

describe('the placement check on a cluster', () => {
  it('migrates to no node whose ZFS pool has stopped working', async () => {
    const { step } = await outcomesOf({ config: onTank }, [{}, { poolHealth: 'SUSPENDED' }, { usedGib: 40 }]);
    assert.deepEqual([step?.action, step?.target], ['migrate', 'n3']);
  });

  it('warns about a live migration to another CPU vendor, and drains to the same vendor', async () => {
    const amd = { vendor: 'AuthenticAMD' } as const;
    const { summary, readiness } = await outcomesOf({ config: { ...onNas, cpu: 'host' } }, [
      {},
      amd,
      { usedGib: 40 },
    ]);
    assert.deepEqual(summary, ['recovers n2', 'moves n2', 'migrate n3']);
    assert.match(readiness.reasons.join(), messagePattern(messages.otherCpuVendor, { node: 'n2' }));
    const { step } = await outcomesOf({ config: { ...onNas, cpu: 'host' } }, [{}, amd, amd]);
    assert.deepEqual([step?.action, step?.possible_target], ['undecided', 'n2']);
  });

  describe('with different QEMU versions', () => {
    const mixed = [{}, { qemu: '9.2+pve1' }, { usedGib: 40 }];
    const allOlder = (qemu: string) => [{}, { qemu }, { qemu }];

    for (const machine of ['pc-q35-10.1', 'type=pc-i440fx-10.0+pve1,viommu=virtio', 'pc-q35-9.2+pve2.pxe'])
      it(`excludes the older node for a VM that is pinned to ${machine}`, async () => {
        const { summary, move } = await outcomesOf({ config: { ...onNas, machine } }, mixed);
        assert.deepEqual([summary[0], move?.outcome, summary[2]], ['recovers n3', 'stuck', 'migrate n3']);
      });

    it('restarts an unpinned VM on an older node, but does not migrate it there', async () => {
      const guest = {
        config: { ...onNas, machine: 'q35' },
        running: ['pc-q35-10.1+pve0', '10.1.2'],
      } as const;
      const { summary, readiness } = await outcomesOf(guest, allOlder('10.0'));
      assert.deepEqual([summary[0], summary[2]], ['recovers n2', 'shutdown null']);
      assert.match(readiness.reasons.join(), messagePattern(messages.olderQemu, { node: 'n2' }));
    });

    it('treats an older node that supports the machine version as a risk', async () => {
      const guest = {
        config: { ...onNas, machine: 'pc-q35-9.0' },
        running: ['pc-q35-9.0+pve0', '10.1.2'],
      } as const;
      const { summary, step } = await outcomesOf(guest, allOlder('10.0'));
      assert.deepEqual([summary[0], step?.action, step?.possible_target], ['recovers n2', 'undecided', 'n2']);
    });

    it('migrates a VM that has been running since before an update of its node', async () => {
      const { step } = await outcomesOf(
        { config: onNas, running: ['pc-q35-9.2+pve0', '9.2.0'] },
        allOlder('9.2'),
      );
      assert.deepEqual([step?.action, step?.reason], ['migrate', null]);
    });

    it('promises no restart of a pinned VM on a node whose version cannot be read', async () => {
      const forbidden = ['/nodes/n2/capabilities/qemu/machines'];
      const { recovery, step } = await outcomesOf({ config: { ...onNas, machine: 'pc-q35-10.1' } }, mixed, {
        forbidden,
      });
      assert.match(recovery?.reason ?? '', messagePattern(messages.qemuMissing, { node: 'n2' }));
      assert.equal(step?.target, 'n3');
    });
  });

  it('states how much data a recovery from a replica loses', async () => {
    const { recovery } = await outcomesOf({ config: onTank, replicas: { n2: 2 * 86_400, n3: 60 } });
    assert.equal(recovery?.dataLossSeconds, 2 * 86_400);
    assert.equal(recovery.reason, messages.startsFromReplicaWithAge({ storages: 'tank', age: '2d' }));
  });

  it('drains to the node with a completed replica, even if another has more memory', async () => {
    const { summary } = await outcomesOf({ config: onTank, replicas: { n2: null, n3: 60 } }, [
      {},
      {},
      { usedGib: 40 },
    ]);
    assert.deepEqual(summary, ['recovers n3', 'moves n2', 'migrate n3']);
  });

  it('does not count the ZFS cache as used memory', async () => {
    const full = { usedGib: 62, cacheGib: 40 };
    const { summary, failure } = await outcomesOf({ config: onNas, memoryGib: 16 }, [full, full, full]);
    assert.equal(summary[2], 'migrate n2');
    assert.ok((failure.targets[0]?.afterBytes ?? Number.NaN) < 48 * 2 ** 30);
  });

  it('asks about a VM that may not fit, and moves a container by its usage', async () => {
    const tight = [{}, { usedGib: 56 }, { usedGib: 58 }];
    const { step } = await outcomesOf({ config: onNas, memoryGib: 32 }, tight);
    assert.deepEqual([step?.action, step?.target, step?.possible_target], ['undecided', null, 'n2']);
    const container = await outcomesOf(
      { kind: 'lxc', config: { rootfs: onNas.scsi0 }, memoryGib: 32 },
      tight,
    );
    assert.equal(container.summary[2], 'migrate n2');
  });

  it('asks when the disks of two guests fit only one at a time', async () => {
    const guests = [100, 101].map((vmid) => ({ vmid, config: { scsi0: `thin:vm-${vmid}-disk-0,size=70G` } }));
    const { plan } = await readSnapshotAndDrainPlan({
      nodes: [{ name: 'n1' }, { name: 'n2', freeGib: 100 }],
      guests,
    });
    assert.deepEqual(
      plan.steps.map(({ action: verb }) => verb),
      ['migrate', 'undecided'],
    );
  });

  it('leaves a guest to HA only if it can move to the node that HA selects', async () => {
    const rules = [{ rule: 'home', type: 'node-affinity', resources: 'vm:100', nodes: 'n1:2,n2:1' }];
    const config = { ...onNas, net0: 'virtio,bridge=dmz' };
    const dmz = { bridges: ['dmz'] };
    assert.equal((await outcomesOf({ config }, [dmz, dmz, {}], { rules })).step?.action, 'maintenance');
    assert.deepEqual((await outcomesOf({ config }, [dmz, {}, dmz], { rules })).summary.slice(1), [
      'stuck null',
      'undecided null',
    ]);
  });

  it('offers to relocate an HA guest whose mapped device cannot be live-migrated', async () => {
    const gpu = { mappings: ['gpu'] };
    const { summary } = await outcomesOf({ config: { ...onNas, hostpci0: 'mapping=gpu' } }, [gpu, {}, gpu]);
    assert.deepEqual(summary, ['recovers n3', 'stuck null', 'undecided null']);
  });

  const hidden = [
    ['a storage', { scsi0: 'secret:vm-100-disk-0' }, [], messages.storageHidden],
    ['a bridge', { ...onNas, net0: 'virtio,bridge=secret' }, [], messages.bridgeHidden],
    [
      'the network',
      { ...onNas, net0: 'virtio,bridge=vmbr0' },
      ['/nodes/n2/network?type=any_bridge'],
      messages.bridgesMissing,
    ],
    [
      'a mapping',
      { ...onNas, hostpci0: 'mapping=vgpu' },
      ['/cluster/mapping/pci'],
      messages.mappingMayBeAbsent,
    ],
    ['the replicas', onTank, ['/nodes/n1/replication'], messages.replicationUnknown],
  ] as const;
  for (const [what, config, forbidden, reason] of hidden)
    it(`is unknown, with the reason, if the token cannot see ${what}`, async () => {
      const vgpu = { mappings: ['vgpu'] };
      const { recovery, failure, step } = await outcomesOf(
        { config, replicas: { n2: 60 } },
        [vgpu, vgpu, vgpu],
        {
          forbidden: [...forbidden],
        },
      );
      assert.deepEqual([recovery?.outcome, failure.isExact, step?.action], ['unknown', false, 'migrate']);
      assert.match(recovery?.reason ?? '', messagePattern(reason));
    });
});
