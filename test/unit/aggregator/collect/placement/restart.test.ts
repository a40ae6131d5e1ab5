import assert from 'node:assert/strict';
import { toClusterSnapshot } from '../../../../../src/aggregator/collect/model/toClusterSnapshot.ts';
import { PlacementArchive } from '../../../../../src/aggregator/collect/placement/placementArchive.ts';
import type {
  PlacementRepository,
  PlacementRow,
} from '../../../../../src/aggregator/store/records/placementRepository.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { evaluateFailureTolerance } from '../../../../../src/domain/states/failureTolerance.ts';
import { failureToleranceMessages } from '../../../../../src/domain/states/failureToleranceMessages.ts';
import { whatIf } from '../../../../../src/ha/prediction/whatIf.ts';
import { CollectedCluster, never } from '../harness.ts';
import { describedProxmox, type GuestDescription } from './describedCluster.ts';

const configPath = '/nodes/n1/qemu/100/config';
const guest: GuestDescription = {
  vmid: 100,
  isHa: true,
  config: { scsi0: 'nas:vm-100-disk-0', net0: 'virtio,bridge=vmbr0', description: 'root password: hunter2' },
};

describe('predictions after a restart', () => {
  let rows: Map<string, PlacementRow>;
  let writes: number;
  const repository: PlacementRepository = {
    load: async () => [...rows.values()],
    async save(_cluster, saved, removed) {
      writes += 1;
      for (const row of saved) rows.set(row.subject, structuredClone(row));
      for (const subject of removed) rows.delete(subject);
    },
  };
  beforeEach(async () => {
    rows = new Map();
    (await start(guest)).collector.dispose();
    writes = 0;
  });

  async function start(started: GuestDescription, responses: object = {}): Promise<CollectedCluster> {
    const nodes = ['n1', 'n2', 'n3'].map((name) => ({ name }));
    const cluster = new CollectedCluster(describedProxmox({ nodes, guests: [started] }));
    const { collector, clock } = cluster;
    Object.assign(cluster.lists, responses);
    collector.localResources.useArchive(
      new PlacementArchive({ repository, cluster: 'x', clock, logger: nullLogger }),
    );
    collector.setBackgroundReadsEnabled(true);
    await cluster.round();
    await clock.advance(1_500);
    return cluster;
  }

  function predict({ records }: CollectedCluster) {
    const snapshot = toClusterSnapshot(records);
    assert.ok(snapshot);
    return whatIf(snapshot, ['n1']);
  }
  const fateOf = (cluster: CollectedCluster) => predict(cluster).resources[0]?.outcome;

  it('are known before any configuration or network has been read', async () => {
    const cluster = await start(guest, { [configPath]: never, '/nodes/n2/network?type=any_bridge': never });
    assert.deepEqual([fateOf(cluster), cluster.cluster.configProgress], ['recovers', undefined]);
  });

  it('follow a configuration that changed in the meantime', async () => {
    const moved = { ...guest, config: { scsi0: 'thin:vm-100-disk-0' } };
    assert.equal(fateOf(await start(moved)), 'fails');
    assert.equal(fateOf(await start(moved, { [configPath]: never })), 'fails');
  });

  it('show their progress instead of using the values of a guest that looks different', async () => {
    const cluster = await start({ ...guest, memoryGib: 4 }, { [configPath]: never });
    const { badge } = evaluateFailureTolerance([predict(cluster)], [], cluster.cluster.configProgress);
    assert.equal(badge, failureToleranceMessages.loadingBadge({ percent: 0 }));
  });

  it('ignore a damaged row', async () => {
    const stored = rows.get('guest/100')?.value as object;
    for (const value of [{ resources: {} }, { ...stored, resources: { storages: 'nas' } }]) {
      rows.set('guest/100', { subject: 'guest/100', readAtMs: 0, value });
      assert.equal(fateOf(await start(guest, { [configPath]: never })), 'unknown');
    }
  });

  it('store nothing from a configuration but its requirements', () => {
    assert.match(JSON.stringify([...rows]), /vmbr0/);
    assert.doesNotMatch(JSON.stringify([...rows]), /hunter2/);
  });

  it('write nothing while a cluster stays the same, and send at most two more requests a minute', async () => {
    const cluster = await start(guest);
    [writes, cluster.proxmox.calls.length] = [0, 0];
    for (let minute = 0; minute < 60; minute += 1) {
      await cluster.clock.advance(58_000);
      await cluster.round();
    }
    assert.equal(writes, 0);
    assert.ok(
      cluster.proxmox.calls.filter((path) => /^\/nodes\/n\d\/(?:network|status)/.test(path)).length <= 120,
    );
  });
});
