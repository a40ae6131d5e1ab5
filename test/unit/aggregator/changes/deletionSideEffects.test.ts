import assert from 'node:assert/strict';
import { consequenceMessages } from '../../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import { preflightMessages } from '../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { ApprovalHarness, mira, request } from './approvalHarness.ts';

describe('the side effects of a destroy', () => {
  let harness: ApprovalHarness;

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.service.approvals.request(harness.cluster, mira, request);
    harness.cluster.set('/cluster/replication', []);
    harness.cluster.set('/cluster/backup', []);
  });

  const compare = () => harness.service.approvals.compare(1);

  it('include replication jobs and backup jobs', async () => {
    harness.cluster.set('/cluster/replication', [
      { id: '105-0', guest: 105, target: 'pve2' },
      { id: '106-0', guest: 106, target: 'pve2' },
    ]);
    harness.cluster.set('/cluster/backup', [
      { id: 'nightly', vmid: '105' },
      { id: 'weekly', vmid: '105,106,1050' },
      { id: 'others', vmid: '1050' },
      { id: 'everything', all: 1 },
    ]);
    assert.deepEqual(
      (await compare()).sideEffects?.map(({ message }) => message),
      [
        consequenceMessages.replicationJobRemoved({ id: '105-0', target: 'pve2' }),
        consequenceMessages.backupJobRemoved({ id: 'nightly' }),
        consequenceMessages.removedFromBackupJob({ id: 'weekly', remaining: 2, total: 3 }),
      ],
    );
  });

  it('are unknown rather than empty when they cannot be read', async () => {
    harness.cluster.set(
      '/cluster/backup',
      new HttpFailure('forbidden', 'pve1', 'Permission check failed', { httpStatus: 403 }),
    );
    assert.equal((await compare()).sideEffects, null);
  });

  describe('on HA rules', () => {
    const ruleWith = async (installed: unknown) => {
      harness = new ApprovalHarness();
      harness.cluster.set('/nodes/pve1/apt/versions', installed);
      const { snapshot } = await harness.service.approvals.request(harness.cluster, mira, request);
      const { effect, message } = snapshot.ha.find(({ id }) => id === 'keep-db') ?? {};
      return `${effect}: ${message}`;
    };
    const version = (installed: string) => [
      { Package: 'pve-manager', OldVersion: '9.1.1', Version: '9.1.1' },
      { Package: 'pve-ha-manager', OldVersion: installed, Version: '9.9.9' },
    ];

    it('depend on the installed HA version', async () => {
      const deleted = `removed: ${preflightMessages.emptyRuleDeleted({ rule: 'keep-db' })}`;
      for (const newer of ['5.0.7', '5.0.10', '5.1.0-1'])
        assert.equal(await ruleWith(version(newer)), deleted, newer);
      for (const older of ['5.0.6', '5.0.4-2', '4.0.7'])
        assert.match(
          await ruleWith(version(older)),
          patternSequence(/^changed: /, messagePattern(preflightMessages.emptyRuleRemains)),
          older,
        );
    });

    it('cover both cases when the version cannot be read', async () => {
      const forbidden = new HttpFailure('forbidden', 'pve1', 'Permission check failed', { httpStatus: 403 });
      for (const hidden of [forbidden, [], { odd: 1 }])
        assert.match(
          await ruleWith(hidden),
          patternSequence(/^removed: /, messagePattern(preflightMessages.emptyRuleMayRemain)),
        );
    });
  });

  describe('and the latest backup', () => {
    beforeEach(() => {
      const { cluster } = harness;
      const rows = cluster.responses.get('/cluster/resources') as object[];
      const storage = (name: string, node: string, shared: number) => ({
        type: 'storage',
        storage: name,
        node,
        shared,
        status: 'available',
        content: 'backup',
      });
      cluster.set('/cluster/resources', [
        ...rows,
        storage('pbs', 'pve1', 1),
        storage('pbs', 'pve2', 1),
        storage('dumps', 'pve2', 0),
      ]);
      cluster.set('/nodes/pve1/tasks?vmid=105&limit=1000', []);
      for (const volume of ['a', 'b'])
        cluster.set(
          `/nodes/pve2/vzdump/extractconfig?volume=${volume}`,
          'name: db-01\nnet0: virtio=BC:24:11:00:00:05,bridge=vmbr0\nscsi0: local-lvm:vm-105-disk-0\n#qmdump#map:scsi0:drive-scsi0:local-lvm:raw:',
        );
    });
    const backups = (node: string, storage: string, response: unknown): void =>
      harness.cluster.set(`/nodes/${node}/storage/${storage}/content?content=backup&vmid=105`, response);

    it('is the newest on any storage, with a shared storage read once', async () => {
      backups('pve2', 'pbs', [{ volid: 'a', vmid: 105, ctime: 100 }]);
      backups('pve2', 'dumps', [
        { volid: 'b', vmid: 105, ctime: 300 },
        { volid: 'c', vmid: 105, ctime: 200 },
      ]);
      assert.deepEqual((await compare()).last_backup, {
        state: 'found',
        at: 300,
        storage: 'dumps',
        missing_disks: [],
      });
    });

    it("is searched for on the other nodes while the guest's node is unreachable", async () => {
      const failure = new HttpFailure('timeout', 'pve2', 'no answer');
      harness.cluster.set('/nodes/pve1/qemu/105/config', failure);
      harness.cluster.set('/nodes/pve1/qemu/105/status/current', failure);
      backups('pve2', 'pbs', [{ volid: 'a', vmid: 105, ctime: 100 }]);
      backups('pve2', 'dumps', []);
      const { liveState: live, last_backup: backup } = await compare();
      assert.deepEqual(
        [live, backup],
        ['unknown', { state: 'found', at: 100, storage: 'pbs', missing_disks: [] }],
      );
      // The unreachable node may have a backup on its own storage.
      backups('pve2', 'pbs', []);
      assert.equal((await compare()).last_backup, null);
    });

    it('distinguishes no visible backup from an unknown result', async () => {
      backups('pve2', 'pbs', []);
      backups('pve2', 'dumps', []);
      assert.equal((await compare()).last_backup?.state, 'none_visible');
      backups('pve2', 'dumps', new HttpFailure('timeout', 'pve2', 'no answer'));
      assert.equal((await compare()).last_backup?.state, 'unknown');
    });
  });
});
