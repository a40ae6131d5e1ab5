import assert from 'node:assert/strict';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import {
  makePlan,
  type PlanContext,
} from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { publicKey } from '../../../support/publicKey.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

const create = (payload: Record<string, unknown>, kind: IntentDiff['kind'] = 'qemu'): IntentDiff => ({
  op: 'create',
  kind,
  payload: { vmid: 140, node: 'pve1', name: 'web-4', ...payload },
});
const update = (payload: Record<string, unknown>, kind: IntentDiff['kind'] = 'qemu'): IntentDiff => ({
  op: 'update',
  kind,
  payload: { vmid: 105, node: 'pve1', ...payload },
});
const remove = (payload: Record<string, unknown>): IntentDiff => ({
  op: 'delete',
  kind: 'qemu',
  payload: { vmid: 105, node: 'pve1', ...payload },
});

describe('a plan', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
  });
  const plan = (diffs: readonly IntentDiff[], changes: Partial<PlanContext> = {}) =>
    makePlan(diffs, {
      cluster,
      actor: actorNamed('mira'),
      settings: settingsWith(),
      findOpenRequest: () => Promise.resolve(null),
      ...changes,
    });
  const verdictOf = async (diff: IntentDiff, changes: Partial<PlanContext> = {}) => {
    const [change] = (await plan([diff], changes)).changes;
    assert.ok(change);
    return { ...change.verdict, calls: change.prepared.calls };
  };
  const codes = (verdict: { readonly findings: readonly { readonly code: string }[] }): string[] =>
    verdict.findings.map(({ code }) => code);

  describe('of a creation', () => {
    it('is permitted when all requirements are met, and lists the new settings', async () => {
      const verdict = await verdictOf(
        create({
          cores: 2,
          memory_mib: 2048,
          storage: 'local-lvm',
          disk_gb: 32,
          iso: 'local:iso/debian-13.iso',
        }),
      );
      assert.equal(verdict.verdict, 'permitted');
      assert.deepEqual(verdict.calls, [
        {
          method: 'POST',
          path: '/nodes/pve1/qemu',
          params: {
            vmid: 140,
            cores: 2,
            memory: 2048,
            name: 'web-4',
            scsi0: 'local-lvm:32',
            scsihw: 'virtio-scsi-single',
            ide2: 'local:iso/debian-13.iso,media=cdrom',
          },
        },
      ]);
      assert.deepEqual(
        verdict.changes.find(({ key }) => key === 'scsi0'),
        { key: 'scsi0', before: null, after: 'local-lvm:32' },
      );
    });

    const rejections: readonly (readonly [string, IntentDiff, string])[] = [
      ['a VMID that is taken', create({ vmid: 105 }), 'vmid_taken'],
      ['an unknown node', create({ node: 'pve9' }), 'node_unknown'],
      ['a node that is offline', create({ node: 'pve3' }), 'node_offline'],
      ['no name', create({ name: undefined }), 'name_missing'],
      ['a missing storage', create({ storage: 'nfs', disk_gb: 8 }), 'storage_unknown'],
      ['a storage without enough space', create({ storage: 'ceph', disk_gb: 41 }), 'storage_full'],
      ['a storage for other content', create({ storage: 'local', disk_gb: 1 }), 'storage_content'],
      ['a missing ISO image', create({ iso: 'local:iso/none.iso' }), 'iso_missing'],
      ['a missing template', create({ template_vmid: 9001 }), 'template_missing'],
      ['a source that is not a template', create({ template_vmid: 105 }), 'template_not_a_template'],
      [
        'a link to a template of another node that is not shared',
        create({ node: 'pve2', template_vmid: 9000, full_clone: false }),
        'template_not_reachable',
      ],
      ['user data that is not YAML', create({ cloud_init: { user_data: 'a: [' } }), 'user_data_not_yaml'],
      [
        'inline user data',
        create({ cloud_init: { user_data: '#cloud-config\npackages: [vim]' } }),
        'user_data_needs_snippet',
      ],
      ['a container without a template', create({}, 'lxc'), 'ostemplate_missing'],
      [
        'a missing container template',
        create({ ostemplate: 'local:vztmpl/none.tar.zst' }, 'lxc'),
        'template_missing',
      ],
      ['a payload with an unknown field', create({ colour: 'red' }), 'payload_invalid'],
      ['a cloud-init password', create({ cloud_init: { password: 'hunter22' } }), 'payload_invalid'],
      [
        'a private key among public ones',
        create({ cloud_init: { ssh_keys: ['-----BEGIN OPENSSH PRIVATE KEY-----'] } }),
        'payload_invalid',
      ],
      [
        'line ends in a property',
        create({ disks: [{ key: 'scsi0', value: 'local-lvm:8\nargs: -evil' }] }),
        'payload_invalid',
      ],
      ['a firewall change', { op: 'create', kind: 'firewall', payload: {} }, 'firewall_not_offered'],
    ];
    for (const [label, diff, code] of rejections)
      it(`is blocked by ${label}`, async () => {
        const verdict = await verdictOf(diff);
        assert.equal(verdict.verdict, 'blocked');
        assert.equal(verdict.reason, code);
        assert.deepEqual(verdict.calls.length === 0 || verdict.reason !== 'vmid_taken', true);
      });

    it('is blocked by a node in maintenance, and warns when maintenance is unknown', async () => {
      cluster.set('/cluster/ha/status/manager_status', {
        manager_status: { node_status: { pve1: 'maintenance' } },
      });
      assert.equal((await verdictOf(create({}))).reason, 'node_in_maintenance');
      cluster.set('/cluster/ha/status/manager_status', new HttpFailure('timeout', 'pve1', 'no answer'));
      const verdict = await verdictOf(create({}));
      assert.equal(verdict.verdict, 'warning');
      assert.equal(verdict.reason, 'maintenance_unknown');
    });

    it('sums storage and memory over all changes', async () => {
      const { changes } = await plan([
        create({ vmid: 140, storage: 'ceph', disk_gb: 30, memory_mib: 40 * 1024 }),
        create({ vmid: 141, storage: 'ceph', disk_gb: 30, memory_mib: 40 * 1024 }),
      ]);
      assert.deepEqual(
        changes.map(({ verdict }) => [verdict.verdict, codes(verdict)]),
        [
          ['permitted', []],
          ['blocked', ['storage_full', 'memory_short']],
        ],
      );
    });

    it('is blocked when an earlier change of the plan has the same VMID', async () => {
      const { changes } = await plan([create({}), create({ name: 'other' })]);
      assert.deepEqual(
        changes.map(({ verdict }) => verdict.reason),
        ['default_permit', 'vmid_twice'],
      );
    });

    it('clones a template, then applies the payload', async () => {
      cluster.setConfig('pve1', 'qemu', 9000, { ide2: 'local-lvm:vm-9000-cloudinit,media=cdrom' });
      const verdict = await verdictOf(
        create({
          template_vmid: 9000,
          cores: 4,
          cloud_init: {
            user: 'ops',
            ssh_keys: [publicKey],
            network: { ip: '10.0.0.5', cidr: 24, gw: '10.0.0.1' },
          },
        }),
      );
      assert.equal(verdict.verdict, 'permitted');
      assert.deepEqual(verdict.calls, [
        {
          method: 'POST',
          path: '/nodes/pve1/qemu/9000/clone',
          params: { newid: 140, target: 'pve1', name: 'web-4', full: 1 },
          existingConfig: { ide2: 'local-lvm:vm-9000-cloudinit,media=cdrom' },
        },
        {
          method: 'PUT',
          path: '/nodes/pve1/qemu/140/config',
          params: {
            cores: 4,
            ciuser: 'ops',
            sshkeys: encodeURIComponent(publicKey),
            ipconfig0: 'ip=10.0.0.5/24,gw=10.0.0.1',
          },
        },
      ]);
    });

    it('counts the memory that a clone inherits', async () => {
      cluster.setConfig('pve1', 'qemu', 9000, { name: 'debian', memory: 1024 * 1024, digest: 'd9000' });
      assert.ok(codes(await verdictOf(create({ template_vmid: 9000 }))).includes('memory_short'));
      assert.deepEqual(codes(await verdictOf(create({ template_vmid: 9000, memory_mib: 1024 }))), []);
    });

    it('warns about a plain-text password in user data', async () => {
      const verdict = await verdictOf(
        create({ cloud_init: { user_data: 'users:\n  - name: x\n    plain_text_passwd: hunter2\n' } }),
      );
      assert.ok(codes(verdict).includes('plaintext_password_warning'));
      assert.ok(!JSON.stringify({ ...verdict, calls: [] }).includes('hunter2'), 'and does not repeat it');
    });

    it("accepts proxbox-api's short form of a plan request", async () => {
      const verdict = await verdictOf({
        op: 'create',
        kind: 'virtualmachine',
        name: 'web-5',
        proxmox_node: 'pve1',
        proxmox_template_vmid: 9000,
        desired_vmid: 150,
        netbox_id: 7,
      });
      assert.equal(verdict.verdict, 'permitted');
      assert.deepEqual([verdict.vmid, verdict.node, verdict.netbox_id], [150, 'pve1', 7]);
    });
  });

  describe('of an update', () => {
    it('lists only the changed keys, with their old and new values', async () => {
      const verdict = await verdictOf(
        update({
          cores: 4,
          memory_mib: 2048,
          tags: ['db', 'prod'],
          nics: [{ model: 'virtio', bridge: 'vmbr1' }],
        }),
      );
      assert.deepEqual(codes(verdict), ['may_cut_off']);
      assert.deepEqual(verdict.changes, [
        { key: 'cores', before: '2', after: '4' },
        {
          key: 'net0',
          before: 'virtio=BC:24:11:00:00:05,bridge=vmbr0,firewall=1',
          after: 'virtio=BC:24:11:00:00:05,bridge=vmbr1,firewall=1',
        },
      ]);
    });

    it('is bound to the digest of the configuration that was read', async () => {
      const verdict = await verdictOf(update({ cores: 4 }));
      assert.deepEqual(verdict.calls, [
        { method: 'PUT', path: '/nodes/pve1/qemu/105/config', params: { cores: 4, digest: 'd105' } },
      ]);
    });

    it('clears tags with an empty list', async () => {
      const verdict = await verdictOf(update({ tags: [] }));
      assert.deepEqual(verdict.calls[0]?.params, { digest: 'd105' });
      assert.deepEqual(verdict.calls[0]?.cleared, ['tags']);
    });

    it('is a no-op when the guest already has the desired configuration', async () => {
      const verdict = await verdictOf(update({ cores: 2, name: 'db-01' }));
      assert.equal(verdict.no_change, true);
      assert.deepEqual(verdict.calls, []);
    });

    it('is blocked for keys that require a running guest to be stopped', async () => {
      const verdict = await verdictOf(update({ vmid: 106, cores: 4 }));
      assert.equal(verdict.reason, 'update_requires_vm_stop');
      assert.match(verdict.message ?? '', messagePattern(planFindingMessages.requiresStop));
    });

    it('may change other keys of a running guest', async () => {
      assert.equal((await verdictOf(update({ vmid: 106, tags: ['x'] }))).verdict, 'permitted');
    });

    it("counts the guest's new memory, and warns about maintenance on its node", async () => {
      assert.ok(codes(await verdictOf(update({ memory_mib: 1024 * 1024 }))).includes('memory_short'));
      assert.deepEqual(codes(await verdictOf(update({ memory_mib: 1536 }))), []);
      cluster.set('/cluster/ha/status/manager_status', {
        manager_status: { node_status: { pve1: 'maintenance' } },
      });
      const verdict = await verdictOf(update({ cores: 4 }));
      assert.deepEqual([verdict.verdict, codes(verdict)], ['warning', ['node_in_maintenance']]);
    });

    it('treats a guest whose state was not reported as running', async () => {
      cluster.change(105, { status: undefined });
      assert.equal((await verdictOf(update({ cores: 4 }))).reason, 'update_requires_vm_stop');
    });

    const rejections: readonly (readonly [string, IntentDiff, string])[] = [
      ['a missing guest', update({ vmid: 150 }), 'guest_missing'],
      ['a guest on another node', update({ node: 'pve2', cores: 4 }), 'toctou_mismatch'],
      ['a guest of the other kind', update({ vmid: 201, node: 'pve2' }), 'guest_kind'],
      ['a locked guest', update({ vmid: 107, tags: ['x'] }), 'guest_locked'],
      [
        'a disk that would have to move',
        update({ disks: [{ key: 'scsi0', storage: 'ceph', size: '32G' }] }),
        'disk_move_not_offered',
      ],
      [
        'a disk that would have to shrink',
        update({ disks: [{ key: 'scsi0', storage: 'local-lvm', size: '16G' }] }),
        'disk_cannot_shrink',
      ],
    ];
    for (const [label, diff, code] of rejections)
      it(`is blocked by ${label}`, async () => {
        const verdict = await verdictOf(diff);
        assert.equal(verdict.verdict, 'blocked');
        assert.equal(verdict.reason, code);
      });
  });

  describe('of a deletion', () => {
    it('prepares no call, and states that approval is required', async () => {
      const verdict = await verdictOf(remove({}));
      assert.equal(verdict.verdict, 'warning');
      assert.equal(verdict.reason, 'delete_routed_to_deletion_request');
      assert.deepEqual(verdict.calls, []);
    });

    it('lists the effects on HA', async () => {
      const verdict = await verdictOf(remove({}));
      assert.deepEqual(
        verdict.ha.map(({ subject, id, effect }) => [subject, id, effect]),
        [
          ['resource', 'vm:105', 'removed'],
          ['rule', 'keep-db', 'removed'],
          ['rule', 'apart', 'changed'],
        ],
      );
    });

    it('is blocked on an offline node, and for a protected or unreadable guest', async () => {
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', protection: 1 });
      assert.equal((await verdictOf(remove({}))).reason, 'guest_protected');
      cluster.set('/nodes/pve1/qemu/105/config', new HttpFailure('timeout', 'pve1', 'no answer'));
      assert.equal((await verdictOf(remove({}))).reason, 'guest_unreadable');
      cluster.change(105, { node: 'pve3' });
      cluster.setConfig('pve3', 'qemu', 105, { name: 'db-01' });
      assert.equal((await verdictOf(remove({ node: 'pve3' }))).reason, 'node_offline');
    });

    it('becomes invalid when another guest with the same name gets the VMID', async () => {
      const { hash } = await plan([remove({})]);
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', vmgenid: 'b-999', digest: 'd105' });
      assert.notEqual((await plan([remove({})])).hash, hash);
    });

    it('is blocked when HA cannot be read', async () => {
      cluster.set('/cluster/ha/rules', new HttpFailure('timeout', 'pve1', 'no answer'));
      assert.equal((await verdictOf(remove({}))).reason, 'ha_unknown');
    });

    it('is a no-op when the deletion was already requested', async () => {
      const verdict = await verdictOf(remove({}), {
        findOpenRequest: () => Promise.resolve({ id: 42, action: 'destroy', target: null }),
      });
      assert.equal(verdict.no_change, true);
      assert.match(verdict.message ?? '', /42/);
    });

    it('is blocked by an open rollback request', async () => {
      const { reason, message } = await verdictOf(remove({}), {
        findOpenRequest: () => Promise.resolve({ id: 42, action: 'rollback', target: null }),
      });
      assert.equal(reason, 'other_request_open');
      assert.match(
        message ?? '',
        messagePattern(planFindingMessages.otherRequestOpen, {
          id: 42,
          guest: /VM 105.*?/,
          action: approvedActionMessages.rollback(),
        }),
      );
    });
  });

  it('is not permitted without write access, but still has every verdict', async () => {
    const { permitted, blockers, changes } = await plan([create({})], {
      settings: settingsWith({ writesEnabled: false }),
    });
    assert.equal(permitted, false);
    assert.deepEqual(
      blockers.map(({ code }) => code),
      ['writes_disabled'],
    );
    assert.equal(changes[0]?.verdict.verdict, 'permitted');
  });

  it('is not permitted without quorum, nor when quorum was not reported', async () => {
    for (const quorate of [0, undefined]) {
      cluster.set('/cluster/status', [
        { type: 'cluster', name: 'lab', quorate },
        { type: 'node', name: 'pve1', online: 1 },
        { type: 'node', name: 'pve2', online: 1 },
      ]);
      const { permitted, blockers } = await plan([create({})]);
      assert.equal(permitted, false);
      assert.deepEqual(
        blockers.map(({ code }) => code),
        ['not_quorate'],
      );
    }
  });

  it('is not permitted on a node separated from its cluster, but is on a standalone node', async () => {
    const alone = { type: 'node', name: 'pve1', nodeid: 0, online: 1, local: 1 };
    for (const [rows, codes] of [
      [[alone], []],
      [[{ ...alone, nodeid: 2 }], ['not_quorate']],
      [[{ type: 'node', name: 'pve1', online: 1 }], ['not_quorate']],
      [[alone, { type: 7 }], ['not_quorate']],
    ] as const) {
      cluster.set('/cluster/status', rows);
      const { blockers } = await plan([create({})]);
      assert.deepEqual(
        blockers.map(({ code }) => code),
        codes,
      );
    }
  });

  it('blocks each change that the key has no permission for', async () => {
    const { changes } = await plan([create({}), update({ cores: 4 })], {
      actor: actorNamed('eve', ['view', 'intent_update_vm']),
    });
    assert.deepEqual(
      changes.map(({ verdict }) => verdict.reason),
      ['permission_missing', 'default_permit'],
    );
  });

  it('blocks all changes when the cluster does not respond', async () => {
    cluster.set('/cluster/status', new HttpFailure('timeout', 'pve1', 'no answer within 5 s'));
    const { permitted, blockers, changes } = await plan([create({}), remove({})]);
    assert.equal(permitted, false);
    assert.deepEqual(
      blockers.map(({ code }) => code),
      ['cluster_unreachable'],
    );
    assert.deepEqual(
      changes.map(({ verdict }) => [verdict.verdict, verdict.reason]),
      [
        ['blocked', 'cluster_unreachable'],
        ['blocked', 'cluster_unreachable'],
      ],
    );
  });

  it('refers to the token if Proxmox denies access to the cluster status', async () => {
    cluster.set('/cluster/status', new HttpFailure('forbidden', 'pve1', 'Permission check failed'));
    const { blockers } = await plan([create({})]);
    assert.ok(blockers[0]?.message.endsWith(changeServiceMessages.checkToken()));
  });

  it('sends a request once when several changes need it', async () => {
    await plan(
      Array.from({ length: 20 }, (_, index) => create({ vmid: 200 + index + 10, template_vmid: 9000 })),
    );
    assert.equal(new Set(cluster.readPaths).size, cluster.readPaths.length);
    const numbers = cluster.readPaths.filter((path) => path.startsWith('/cluster/nextid'));
    assert.deepEqual([numbers.length, cluster.readPaths.length - numbers.length], [20, 12]);
  });

  it('changes its hash exactly when something it depends on changes', async () => {
    const diffs = [update({ tags: ['x'] }), create({ template_vmid: 9000 }), remove({ vmid: 106 })];
    const first = await plan(diffs);
    assert.equal((await plan(diffs)).hash, first.hash);
    cluster.setConfig('pve1', 'qemu', 9000, {
      name: 'debian',
      scsi0: 'local-lvm:base-9000-disk-0,size=8G',
      digest: 'other',
    });
    const templateChanged = await plan(diffs);
    assert.notEqual(templateChanged.hash, first.hash);
    assert.equal(templateChanged.diffsHash, first.diffsHash);
    cluster.change(106, { node: 'pve2' });
    assert.notEqual((await plan(diffs)).hash, templateChanged.hash);
  });
});
