import assert from 'node:assert/strict';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { preflightMessages } from '../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { listCreationSources } from '../../../../src/aggregator/changes/workflows/documents/forms/creationSources.ts';
import { suggestPlacement } from '../../../../src/aggregator/changes/workflows/documents/forms/suggestPlacement.ts';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildNodeRule,
  buildResource,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

describe('guided changes', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
    cluster.set('/cluster/nextid', '140');
  });

  describe('the suggested placement', () => {
    const suggest = async (request: object, snapshot: ClusterSnapshot | null = null) =>
      (await suggestPlacement(cluster.api, { kind: 'qemu', disk_gb: 8, ...request }, snapshot)).nodes;

    it('puts a node with enough memory first, and an offline node last', async () => {
      assert.deepEqual(
        (await suggest({ memory_mib: 8192 })).map(({ value, hasWarning, unavailableReason }) => [
          value,
          hasWarning,
          unavailableReason !== null,
        ]),
        [
          ['pve1', false, false],
          ['pve2', true, false],
          ['pve3', false, true],
        ],
      );
    });

    it('moves on to the next VMID if another user takes the lowest one meanwhile', async () => {
      cluster.hidden.add(140);
      const { vmid, nodes } = await suggestPlacement(cluster.api, { kind: 'qemu', disk_gb: 8 }, null);
      assert.deepEqual([vmid, nodes[0]?.value, nodes[0]?.unavailableReason], [141, 'pve1', null]);
    });

    it('passes over a node whose free memory HA needs for a failover', async () => {
      const gib = 1024 ** 3;
      const snapshot = {
        ...buildFleet(),
        cluster: buildCluster(),
        nodes: ['pve1', 'pve2', 'pve3'].map((name) =>
          buildNode(name, { maxMemoryBytes: 64 * gib, memoryBytes: 10 * gib }),
        ),
        rules: [buildNodeRule('pair', ['pve1', 'pve3'], ['vm:101'])],
        resources: [buildResource(101, { node: 'pve3' })],
        guests: [buildGuest(101, { node: 'pve3', maxMemoryBytes: 54 * gib })],
      };
      const rows = cluster.responses.get('/cluster/resources') as { id: string }[];
      cluster.set(
        '/cluster/resources',
        rows.map((row) => (row.id === 'node/pve2' ? { ...row, mem: 20 * gib } : row)),
      );
      assert.deepEqual(
        [(await suggest({}))[0]?.value, (await suggest({}, snapshot))[0]?.value],
        ['pve1', 'pve2'],
      );
    });

    it('prefers shared storage, unless it is full', async () => {
      assert.equal((await suggest({}))[0]?.storage, 'ceph');
      assert.equal((await suggest({ disk_gb: 80 }))[0]?.storage, 'local-lvm');
      const [best] = await suggest({ disk_gb: 80, storage: 'ceph' });
      assert.match(
        best?.unavailableReason ?? '',
        messagePattern(planFindingMessages.storageFull, { storage: 'ceph' }),
      );
    });

    it('counts the space by which a clone is enlarged', async () => {
      cluster.setConfig('pve1', 'qemu', 9000, { template: 1, scsi0: 'ceph:base-9000-disk-0,size=8G' });
      assert.equal((await suggest({ template_vmid: 9000, disk_gb: 40 }))[0]?.storage, null);
      assert.equal((await suggest({ template_vmid: 9000, disk_gb: 41 }))[0]?.storage, 'local-lvm');
    });

    it('rules out a node that lacks the image', async () => {
      const nodes = await suggest({ iso: 'local:iso/debian-13.iso' });
      assert.deepEqual(
        nodes.filter(({ unavailableReason }) => unavailableReason === null).map(({ value }) => value),
        ['pve1'],
      );
    });

    it('names a missing privilege', async () => {
      cluster.set('/access/permissions', { '/vms': { 'VM.Audit': 1 } });
      const [best] = await suggest({});
      assert.match(
        best?.unavailableReason ?? '',
        messagePattern(preflightMessages.privilegeMissing, { privileges: 'VM.Allocate' }),
      );
    });
  });

  it('reports a storage that cannot be listed, and keeps the other sources', async () => {
    const api = {
      ...cluster.api,
      get: (path: string) =>
        path.includes('/content')
          ? Promise.reject(new HttpFailure('timeout', 'pve1', 'no answer'))
          : cluster.api.get(path),
    };
    const { sources, problems } = await listCreationSources(new ClusterProbe(api), 'qemu');
    assert.deepEqual(sources, [{ type: 'template', vmid: 9000, name: 'debian', node: 'pve1' }]);
    assert.match(problems.join(), messagePattern(planFindingMessages.filesUnreadable, { storage: 'local' }));
  });

  describe('an edit', () => {
    const plan = async (vmid: number, fields: object) => {
      const { changes } = await makePlan([{ op: 'update', kind: 'qemu', payload: { vmid, ...fields } }], {
        cluster,
        actor: actorNamed('mira'),
        settings: settingsWith(),
        findOpenRequest: () => Promise.resolve(null),
      });
      const [{ verdict, prepared } = assert.fail()] = changes;
      const { digest: _digest, ...params } = prepared.calls[0]?.params ?? {};
      return {
        reason: verdict.reason,
        codes: verdict.findings.map(({ code }) => code),
        params,
        cleared: prepared.calls[0]?.cleared,
      };
    };

    it('adds and removes tags, and keeps the others', async () => {
      cluster.setConfig('pve1', 'qemu', 105, { tags: 'Web;web;db;proxbox-pending-deletion' });
      const { params } = await plan(105, {
        add_tags: ['new', 'DB'],
        remove_tags: ['web', 'proxbox-pending-deletion'],
      });
      assert.deepEqual(params, { tags: 'Web;db;new;proxbox-pending-deletion' });
    });

    it('clears the last tag, and skips a guest that needs no change', async () => {
      assert.deepEqual((await plan(105, { remove_tags: ['PROD', 'db'] })).cleared, ['tags']);
      assert.equal((await plan(105, { add_tags: ['db'], remove_tags: ['absent'] })).reason, 'no_change');
    });

    it('rejects contradictory tag fields', async () => {
      for (const fields of [{ tags: ['a'] }, { remove_tags: ['b'] }])
        assert.equal((await plan(105, { add_tags: ['b'], ...fields })).reason, 'field_not_applied');
    });

    it('is blocked if an expected value differs, unless it would change nothing', async () => {
      const current = {
        name: 'db-01',
        description: '',
        onboot: false,
        cores: 2,
        memory_mib: 2048,
        disks: { scsi0: 32 },
      };
      assert.equal((await plan(105, { cores: 4, expect: current })).reason, 'default_permit');
      const stale = {
        name: null,
        description: 'old',
        onboot: true,
        cores: 1,
        memory_mib: 512,
        disks: { scsi0: 16 },
      };
      for (const [field, value] of Object.entries(stale))
        assert.equal(
          (await plan(105, { cores: 4, expect: { [field]: value } })).reason,
          'changed_since_edit',
          field,
        );
      assert.equal((await plan(105, { cores: 2, expect: { cores: 1 } })).reason, 'no_change');
    });

    it('saves changes of a running VM as pending when asked, except for a disk that also grows', async () => {
      cluster.setConfig('pve1', 'qemu', 106, { scsi0: 'ceph:vm-106-disk-0,size=8G' });
      assert.equal((await plan(106, { cores: 4 })).reason, 'update_requires_vm_stop');
      assert.deepEqual((await plan(106, { cores: 4, allow_pending: true })).codes, ['saved_as_pending']);
      const disks = [{ key: 'scsi0', discard: 'on', size_gib: 9 }];
      assert.equal(
        (await plan(106, { cores: 4, disks, allow_pending: true })).reason,
        'update_requires_vm_stop',
      );
    });

    it('does not call memory pending if Proxmox will hot-plug it', async () => {
      cluster.setConfig('pve1', 'qemu', 106, { memory: 2048, hotplug: 'disk,memory', numa: 1 });
      assert.deepEqual((await plan(106, { memory_mib: 4096, allow_pending: true })).codes, [
        'memory_hotplugged',
      ]);
    });

    it('warns when a VM would have fewer cores than the vCPUs that it starts with', async () => {
      cluster.setConfig('pve1', 'qemu', 105, { sockets: 2, cores: 4, vcpus: 6 });
      assert.deepEqual(
        [(await plan(105, { cores: 2 })).codes, (await plan(105, { cores: 3 })).codes],
        [['cores_below_vcpus'], []],
      );
    });
  });
});
