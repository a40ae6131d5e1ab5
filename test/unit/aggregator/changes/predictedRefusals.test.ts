import assert from 'node:assert/strict';
import { createBudgets } from '../../../../src/aggregator/changes/checks/documentEntries/budgets.ts';
import {
  cloneSourceFindings,
  removalFindings,
} from '../../../../src/aggregator/changes/checks/feasibility/diskAccessFindings.ts';
import { startFindings } from '../../../../src/aggregator/changes/checks/feasibility/startFindings.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { readTemplateCatalog } from '../../../../src/aggregator/changes/workflows/documents/forms/guidedQueries.ts';
import { prepareChange } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import { checkStep } from '../../../../src/aggregator/changes/workflows/operations/checkStep.ts';
import { downloadOperation } from '../../../../src/aggregator/changes/workflows/operations/definitions/download.ts';
import { operationByName } from '../../../../src/aggregator/changes/workflows/operations/operationRegistry.ts';
import type { ParsedDiff } from '../../../../src/contract/intent/diff.ts';
import type { PlanFinding } from '../../../../src/contract/intent/plan.ts';
import type { OperationName } from '../../../../src/contract/operate/operations.ts';
import { appendCauseFromLog } from '../../../../src/pve/taskLog.ts';
import { taskPath } from '../../../../src/pve/upid.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

describe('predicted refusals', () => {
  let cluster: FakeCluster;
  const setVm = (config: object) => cluster.setConfig('pve1', 'qemu', 105, { digest: 'd', ...config });
  const blockers = (findings: readonly PlanFinding[]) =>
    findings.filter(({ verdict }) => verdict === 'blocked').map(({ code }) => code);
  beforeEach(() => {
    cluster = new FakeCluster();
    const storages = [
      { storage: 'san', type: 'iscsi' },
      { storage: 'thick', type: 'lvm' },
      { storage: 'chain', type: 'lvm', 'snapshot-as-volume-chain': 1 },
    ];
    cluster.set('/storage', [
      ...storages,
      { storage: 'off', type: 'dir', disable: 1 },
      { storage: 'far', type: 'dir', nodes: 'pve2' },
      { storage: 'local', type: 'dir', content: 'iso' },
    ]);
    cluster.set('/cluster/resources', [
      ...(cluster.responses.get('/cluster/resources') as object[]),
      ...storages.map(({ storage, type }) => ({
        type: 'storage',
        storage,
        plugintype: type,
        node: 'pve1',
        status: 'available',
        content: 'images',
      })),
    ]);
    cluster.set('/nodes/pve1/network?type=any_bridge', [
      { iface: 'vmbr0', type: 'bridge' },
      { iface: 'flat', type: 'vnet', vlanaware: 0 },
      { iface: 'trunk', type: 'vnet', vlanaware: 1 },
    ]);
  });

  const starts: [config: object, codes: string[]][] = [
    [{ scsi0: 'off:vm-105-disk-0' }, ['storage_disabled']],
    [{ unused0: 'off:vm-105-disk-0' }, []],
    [{ scsi0: 'off:vm-105-disk-0', hookscript: 'local:snippets/on.sh' }, []],
    [{ scsi0: 'far:vm-105-disk-0' }, ['storage_unknown']],
    [{ scsi0: 'hidden:vm-105-disk-0' }, []],
    [{ scsi0: 'local:105/a.raw' }, ['storage_content']],
    [{ ide2: 'local:iso/gone.iso,media=cdrom' }, ['iso_missing']],
    [{ ide2: 'local:iso/debian-13.iso,media=cdrom' }, []],
    [{ net0: 'virtio,bridge=vmbr1' }, ['bridge_unknown']],
    [{ net0: 'virtio,bridge=hidden' }, []],
    [{ net0: 'virtio,bridge=flat,trunks=2;3' }, ['vlans_not_allowed']],
    [{ hugepages: 2 }, ['memory_layout']],
    [{ numa: 1, numa0: 'cpus=0,memory=256' }, ['memory_layout']],
    [{ cores: 2, vcpus: 3 }, ['cores_below_vcpus']],
  ];
  for (const [config, codes] of starts)
    it(`${codes.length === 0 ? 'allow' : 'block'} a start with ${JSON.stringify(config)}`, async () => {
      setVm(config);
      assert.deepEqual(
        blockers(
          await startFindings(new ClusterProbe(cluster.api), { node: 'pve1', kind: 'qemu', vmid: 105 }),
        ),
        codes,
      );
    });

  const updates: [fields: object, codes: string[]][] = [
    [{ nics: [{ bridge: 'flat' }] }, ['vlans_not_allowed']],
    [{ nics: [{ bridge: 'flat', tag: 'none' }] }, []],
    [{ nics: [{ bridge: 'trunk' }] }, []],
    [{ nics: [{ tag: 30 }] }, []],
    [{ disks: [{ value: 'san:8' }] }, ['storage_cannot_allocate']],
    [{ disks: [{ value: 'thick:8,format=qcow2' }] }, ['storage_format']],
    [{ disks: [{ value: 'chain:8,format=qcow2' }] }, []],
    [{ memory_mib: 1536 }, []],
    [{ memory_mib: 512 }, ['memory_layout']],
    [{ memory_mib: 17_920 }, ['memory_layout']],
  ];
  for (const [fields, codes] of updates)
    it(`${codes.length === 0 ? 'allow' : 'block'} the update ${JSON.stringify(fields)}`, async () => {
      setVm({ net0: 'virtio,bridge=vmbr0,tag=20', memory: 2048, numa: 1, hotplug: 'memory' });
      const diff: ParsedDiff = {
        index: 0,
        op: 'update',
        kind: 'qemu',
        netboxId: null,
        reason: null,
        payload: { vmid: 105, node: 'pve1', ...fields },
      };
      assert.deepEqual(
        blockers((await prepareChange(diff, new ClusterProbe(cluster.api), createBudgets(), false)).findings),
        codes,
      );
    });

  it('block the removal of a container with a volume on a disabled storage', async () => {
    const findings = await removalFindings(
      new ClusterProbe(cluster.api),
      { node: 'pve2', kind: 'lxc', vmid: 201 },
      { mp0: 'off:vm-201-disk-1', mp1: 'off:vm-7-disk-1' },
    );
    assert.deepEqual(blockers(findings), ['storage_disabled']);
  });

  it('block the clone of a container with a bind mount', async () => {
    assert.deepEqual(
      blockers(await cloneSourceFindings(new ClusterProbe(cluster.api), 'pve2', { mp0: '/srv,mp=/srv' })),
      ['disk_not_clonable'],
    );
  });

  it("refuse to stop the aggregator's own guest, but no other", async () => {
    cluster.change(105, { status: 'running' });
    const api = { ...cluster.api, localMacAddresses: async () => ['BC:24:11:00:00:05'] };
    const reasonFor = async (name: OperationName, vmid: number, options = {}) => {
      const result = await checkStep(
        {
          name,
          operation: operationByName(name),
          options,
          acceptedRisks: [],
          subject: { vmid, node: null, name: null },
          expectedName: null,
        },
        {
          cluster: { ...cluster, api },
          actor: actorNamed('mira'),
          clock: new FakeClock(),
          settings: async () => settingsWith(),
          withStoreRetry: (work) => work(),
        },
      );
      return 'reason' in result ? result.reason : null;
    };
    for (const name of ['shutdown', 'stop', 'suspend'] as const) {
      assert.equal(await reasonFor(name, 105), 'own_guest');
      assert.equal(await reasonFor(name, 106), null);
    }
    assert.equal(await reasonFor('reboot', 105), null);
  });

  it('are complemented by the cause that precedes a failed network script', async () => {
    const upid = 'UPID:pve1:1:2:3:qmstart:105:root@pam:';
    const lines = [
      "bridge 'dmz' does not exist",
      'kvm: -netdev type=tap: network script /bridge failed with status 512',
    ];
    cluster.set(
      `${taskPath(upid)}/log`,
      lines.map((t) => ({ t })),
    );
    assert.match(
      await appendCauseFromLog(cluster.api, upid, 'start failed: QEMU exited with code 1'),
      /'dmz'/,
    );
  });

  it('hide templates of another architecture', async () => {
    cluster.set('/nodes/pve1/aplinfo', [
      { template: 'a', architecture: 'amd64' },
      { template: 'b', architecture: 'arm64' },
      { template: 'c' },
    ]);
    const { templates } = await readTemplateCatalog(cluster.api, 'pve1');
    assert.deepEqual(
      templates.map(({ filename }) => filename),
      ['a', 'c'],
    );
  });

  it('block the download of a plain .tar only on Proxmox VE 8', async () => {
    cluster.set('/nodes/pve1/tasks', []);
    const download = downloadOperation('download_template');
    const node = await download.subjectKind.read(cluster.api, { vmid: null, node: 'pve1', name: null });
    assert.ok(node);
    const blockerOn = (version: string) => {
      cluster.set('/nodes/pve1/version', { version });
      return download.blocker(node, { storage: 'local', filename: 'a.tar' }, cluster.api);
    };
    assert.equal((await blockerOn('8.4.1'))?.code, 'format_unsupported');
    assert.equal(await blockerOn('9.1.0'), null);
  });
});
