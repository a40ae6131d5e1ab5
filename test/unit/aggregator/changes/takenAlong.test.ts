import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { DeletionHarness, mira, wish } from './deletionHarness.ts';

describe('what a destroy takes along', () => {
  let harness: DeletionHarness;

  beforeEach(async () => {
    harness = new DeletionHarness();
    await harness.service.deletions.request(harness.cluster, mira, wish);
    harness.cluster.set('/cluster/replication', []);
    harness.cluster.set('/cluster/backup', []);
  });

  const compare = () => harness.service.deletions.compare(1);

  it('names replication jobs, and backup jobs by what is left of them', async () => {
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
      (await compare()).along?.map(({ message }) => message),
      [
        'Replication job 105-0 to pve2 is removed.',
        'Backup job nightly had only this guest and is removed.',
        'Backup job weekly keeps 2 of 3 guests.',
      ],
    );
  });

  it('is not reported rather than nothing when it cannot be read', async () => {
    harness.cluster.set(
      '/cluster/backup',
      new HttpFailure('forbidden', 'pve1', 'Permission check failed', { httpStatus: 403 }),
    );
    assert.equal((await compare()).along, null);
  });

  describe('of HA rules', () => {
    const ruleWith = async (installed: unknown) => {
      harness = new DeletionHarness();
      harness.cluster.set('/nodes/pve1/apt/versions', installed);
      const { snapshot } = await harness.service.deletions.request(harness.cluster, mira, wish);
      const { effect, message } = snapshot.ha.find(({ id }) => id === 'keep-db') ?? {};
      return `${effect}: ${message}`;
    };
    const version = (installed: string) => [
      { Package: 'pve-manager', OldVersion: '9.1.1', Version: '9.1.1' },
      { Package: 'pve-ha-manager', OldVersion: installed, Version: '9.9.9' },
    ];

    it('follows the version that is installed', async () => {
      const gone = 'removed: Rule keep-db loses its only resource and is deleted with it.';
      for (const newer of ['5.0.7', '5.0.10', '5.1.0-1'])
        assert.equal(await ruleWith(version(newer)), gone, newer);
      for (const older of ['5.0.6', '5.0.4-2', '4.0.7'])
        assert.match(
          await ruleWith(version(older)),
          /^changed: .* it stays, and holds for the next guest/,
          older,
        );
    });

    it('names both where the version may not be seen', async () => {
      const forbidden = new HttpFailure('forbidden', 'pve1', 'Permission check failed', { httpStatus: 403 });
      for (const hidden of [forbidden, [], { odd: 1 }])
        assert.match(
          await ruleWith(hidden),
          /^removed: .*deleted with it\. Before pve-ha-manager 5\.0\.7 it stays/,
        );
    });
  });

  describe('beside the last backup', () => {
    beforeEach(() => {
      const { cluster } = harness;
      const rows = cluster.answers.get('/cluster/resources') as object[];
      const storage = (name: string, node: string, shared: number) => ({
        ...{ type: 'storage', storage: name, node, shared, status: 'available', content: 'backup' },
      });
      cluster.set('/cluster/resources', [
        ...rows,
        storage('pbs', 'pve1', 1),
        storage('pbs', 'pve2', 1),
        storage('dumps', 'pve2', 0),
        storage('dumps', 'pve3', 0),
      ]);
    });
    const backups = (node: string, storage: string, answer: unknown): void =>
      harness.cluster.set(`/nodes/${node}/storage/${storage}/content?content=backup&vmid=105`, answer);

    it('is the newest of all storages, a shared one read once', async () => {
      backups('pve2', 'pbs', [{ volid: 'a', vmid: 105, ctime: 100 }]);
      backups('pve2', 'dumps', [
        { volid: 'b', vmid: 105, ctime: 300 },
        { volid: 'c', vmid: 105, ctime: 200 },
      ]);
      assert.deepEqual((await compare()).last_backup, { state: 'found', at: 300, storage: 'dumps' });
    });

    it('tells none that is visible from not known', async () => {
      backups('pve2', 'pbs', []);
      backups('pve2', 'dumps', []);
      assert.equal((await compare()).last_backup?.state, 'none_visible');
      backups('pve2', 'dumps', new HttpFailure('timeout', 'pve2', 'no answer'));
      assert.equal((await compare()).last_backup?.state, 'unknown');
    });
  });
});
