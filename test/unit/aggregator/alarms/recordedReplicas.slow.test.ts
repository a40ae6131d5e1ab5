import assert from 'node:assert/strict';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { readMigrationQueries } from '../../../../src/aggregator/changes/workflows/operations/migrationQueries.ts';
import { isRisk } from '../../../../src/aggregator/changes/workflows/operations/targetRanking.ts';
import { toClusterSnapshot } from '../../../../src/aggregator/collect/model/toClusterSnapshot.ts';
import { checkPlacement } from '../../../../src/ha/localResources/checkPlacement.ts';
import { LocalResourceChecker } from '../../../../src/ha/localResources/localResourceChecker.ts';
import type { AlarmScenario } from '../../../support/alarmSimulation/alarmScenario.ts';
import { type Replies, useRecordedSites } from '../../../support/alarmSimulation/recordedSite.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const content = '/nodes/pve2/storage/tank/content';
const auditor = {
  '/access/permissions': { '/': { 'Sys.Audit': 1, 'VM.Audit': 1, 'Datastore.Audit': 1, 'SDN.Audit': 1 } },
};
const nowSeconds = Math.floor(new FakeClock().now() / 1000);

function jobState(state: object): Replies {
  const job = { id: '100-0', guest: 100, target: 'pve2', fail_count: 0, last_sync: nowSeconds - 60 };
  return { '/nodes/pve1/replication': [{ ...job, ...state }] };
}

/** Returns whether a drain's live check allows migrating VM 100. */
async function checkLive({ intentCluster }: AlarmScenario): Promise<boolean | null> {
  const guest = { node: 'pve1', kind: 'qemu', vmid: 100, status: 'running' } as const;
  const queries = await readMigrationQueries(new ClusterProbe(intentCluster.api), guest, ['pve2'], null);
  const findings = queries.flatMap(checkPlacement);
  if (findings.some(({ level }) => level === 'blocker')) return false;
  return findings.some(isRisk) ? null : true;
}

describe('predictions for recorded replicas', () => {
  const watch = useRecordedSites();
  const suspended = { '/nodes/pve1/disks/zfs': [{ name: 'tank', health: 'SUSPENDED' }] };
  for (const [title, name, overrides, starts, moves] of [
    ['a current replica', 'two-nodes-healthy', {}, true, true],
    [
      'a current replica that the token cannot list',
      'two-nodes-healthy',
      { ...auditor, [content]: [] },
      true,
      true,
    ],
    ['a deleted replica', 'two-nodes-healthy', { [content]: [] }, false, true],
    ['a job that forgot its last sync', 'two-nodes-healthy', jobState({ last_sync: 0 }), null, true],
    ['a stalled sync', 'two-nodes-healthy', jobState({ pid: 7, last_try: nowSeconds - 9_000 }), true, null],
    ['a suspended source pool', 'two-nodes-healthy', suspended, true, false],
    ['a job without a common snapshot', 'replication-no-common-base', {}, true, false],
    ['a recreated pool', 'replica-pool-recreated', {}, false, null],
    ['a recreated pool that the token cannot list', 'replica-pool-recreated', auditor, null, null],
  ] as const)
    it(`with ${title}, a restart is ${starts ?? 'uncertain'} and a migration is ${moves ?? 'uncertain'}`, async () => {
      const site = await watch(name, overrides);
      const checker = new LocalResourceChecker(
        toClusterSnapshot(site.collector.records('sim') ?? assert.fail()) ?? assert.fail(),
      );
      const start = checker.start('vm:100', 'pve2');
      const move = checker.move('vm:100', 'pve2');
      assert.equal(start.isPossible, starts, start.reason);
      assert.equal(move.isPossible, moves, move.reason);
      assert.equal(await checkLive(site), moves);
    });

  it('refuse to migrate a VM whose job is being removed', async () => {
    assert.equal(await checkLive(await watch('two-nodes-healthy', jobState({ remove_job: 'full' }))), false);
  });

  it('refuse to migrate a VM only while the target has its cloud-init volume', async () => {
    const volid = 'tank:vm-100-cloudinit';
    const replies: Replies = {
      '/nodes/pve1/qemu/100/config': {
        digest: 'd',
        scsi0: 'tank:vm-100-disk-0,size=32G',
        ide2: `${volid},media=cdrom`,
      },
    };
    const site = await watch('two-nodes-healthy', replies);
    assert.equal(await checkLive(site), true);
    replies[content] = [{ volid, content: 'images', vmid: 100 }];
    assert.equal(await checkLive(site), false);
  });

  it("quote Proxmox's remedy in the alarm", async () => {
    const site = await watch('replication-no-common-base');
    assert.match(
      site.alarms('replicationFailed')[0]?.explanation ?? '',
      /disk-0\. Please remove .* the whole job 100-0/,
    );
  });
});
