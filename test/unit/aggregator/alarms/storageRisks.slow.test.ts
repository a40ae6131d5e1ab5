import assert from 'node:assert/strict';
import { checkMessages } from '../../../../src/aggregator/collect/checks/checkMessages.ts';
import { FilesystemCheck } from '../../../../src/aggregator/collect/guests/filesystemCheck.ts';
import { intentionallyOffMarkSchema } from '../../../../src/contract/model/alarms/acknowledgement.ts';
import { defaultThresholds } from '../../../../src/contract/model/usageLevel.ts';
import { type AlarmScenario, useAlarmScenarios } from '../../../support/alarmSimulation/alarmScenario.ts';
import type { WatchedClusterOptions } from '../../../support/alarmSimulation/watchedCluster.ts';

/** A cluster with the storage `data`, which holds these guests. VM 100 and CT 103 are on the first node. */
function withStorage(type: 'nfs' | 'zfspool', vmids: readonly number[], sparse = 0): WatchedClusterOptions {
  const storage = {
    storage: 'data',
    type,
    content: 'images,rootdir',
    shared: type === 'nfs',
    totalGib: 900,
    configuration: { pool: 'data', sparse },
  };
  return {
    customize: (spec) => ({
      ...spec,
      storages: [...spec.storages, storage],
      guests: spec.guests.map((guest) =>
        vmids.includes(guest.vmid) ? { ...guest, storage: 'data' } : guest,
      ),
    }),
  };
}

describe('storage alarms', () => {
  const start = useAlarmScenarios();

  for (const [title, vmids, sparse, severity, atRisk] of [
    ['thick ZFS with a VM', [100], 0, 'warning', []],
    ['thick ZFS with a container', [100, 103], 0, 'critical', [103]],
    ['sparse ZFS', [100], 1, 'critical', [100]],
  ] as const)
    it(`rate full ${title} as ${severity}`, async () => {
      const cluster = await start(withStorage('zfspool', vmids, sparse));
      const { usedBytes, totalBytes } = cluster.storage('data');
      usedBytes.set(cluster.node(0).name, 0.97 * totalBytes);
      await cluster.expectAfter(1, `storageFull ${severity}`);
      assert.deepEqual(
        cluster.alarms('storageFull')[0]?.guests.map(({ vmid }) => vmid),
        atRisk,
      );
    });

  it('stay open for an unreachable storage that is disabled under a running guest', async () => {
    const cluster = await start(withStorage('nfs', [100]));
    const storage = cluster.storage('data');
    storage.isUnreachable = true;
    await cluster.expectAfter(1, 'storageUnavailable critical');
    cluster.takeSent();
    storage.configuration.disable = 1;
    await cluster.expectAfter(1, 'storageDisabled warning');
    assert.deepEqual(cluster.takeSent(), ['started storageDisabled']);
    storage.configuration.disable = 0;
    storage.isUnreachable = false;
    await cluster.expectAfter(1);
    assert.deepEqual(cluster.takeSent(), ['resolved storageDisabled', 'resolved storageUnavailable']);
  });

  it('end when an unreachable storage without guests is disabled', async () => {
    const cluster = await start(withStorage('nfs', []));
    cluster.storage('data').isUnreachable = true;
    await cluster.expectAfter(1, 'storageUnavailable warning');
    cluster.storage('data').configuration.disable = 1;
    await cluster.expectAfter(1);
    assert.deepEqual(cluster.takeSent(), ['resolved storageUnavailable', 'started storageUnavailable']);
  });

  it('warn about the disabled storage of a backup job, unless it is intentionally off', async () => {
    const cluster = await start({
      customize: (spec) => ({
        ...spec,
        storages: spec.storages.map((storage) =>
          storage.storage === 'backups' ? { ...storage, type: 'pbs' } : storage,
        ),
      }),
    });
    cluster.storage('backups').configuration.disable = 1;
    Object.assign(cluster.storage('backups'), { nodes: [cluster.node(1).name] });
    await cluster.expectAfter(1, 'storageDisabled warning');
    assert.equal(cluster.alarms('storageDisabled')[0]?.remedies?.[0]?.node, cluster.node(1).name);
    assert.equal(cluster.collector.records('sim')?.clusters[0]?.backups?.jobs?.[0]?.state, 'unknown');
    const intentionallyOff = [intentionallyOffMarkSchema.parse({ type: 'storage', name: 'backups' })];
    cluster.collector.setSuppressions('sim', { acknowledgements: [], silences: [], intentionallyOff });
    await cluster.expectAfter(0.25);
  });

  for (const spareState of ['INUSE', 'UNAVAIL'])
    it(`warn about a spare that is ${spareState} until it is seen to be available`, async () => {
      const cluster = await start(withStorage('zfspool', []), (idle) => {
        idle.node(0).diskFaults = { spareState };
      });
      cluster.node(0).diskFaults = { spareState: 'AVAIL' };
      cluster.faults.set({ kind: '500', path: `/nodes/${cluster.node(0).name}/disks/zfs/` });
      await cluster.expectAfter(3, 'zfsPoolUnhealthy warning');
      cluster.faults.set({ kind: 'none' });
      await cluster.expectAfter(3);
    });
});

describe('file system alarms', () => {
  const start = useAlarmScenarios();
  const idsOf = (cluster: AlarmScenario) =>
    cluster
      .alarms('guestDiskFull')
      .map(({ id }) => id)
      .sort();

  it('are sent for each mount point, keep their IDs, and can be exempted by tag', async () => {
    const cluster = await start({}, (idle) => {
      idle.guest(100).otherFilesystems = { '/srv/media': 0.99 };
    });
    cluster.guest(100).filesystemRatio = 1;
    await cluster.run(4 * 60_000);
    const rootId = 'guestDiskFull guest:sim/100 / critical';
    assert.deepEqual(idsOf(cluster), [rootId, 'guestDiskFull guest:sim/100 critical']);
    assert.deepEqual(cluster.takeSent(), ['started guestDiskFull', 'started guestDiskFull']);
    cluster.setThresholds({ tags: { web: { ignoredMountPoints: ['/srv/media/'] } } });
    await cluster.run(4 * 60_000);
    assert.deepEqual(idsOf(cluster), [rootId]);
    assert.deepEqual(cluster.takeSent(), ['resolved guestDiskFull']);
  });

  it('are never critical for a boot partition', async () => {
    const cluster = await start({}, (idle) => {
      idle.guest(100).otherFilesystems = { '/boot': 1 };
    });
    await cluster.expectAfter(0, 'guestDiskFull warning');
  });

  it('count as off on Proxmox VE 8 without VM.Monitor', async () => {
    const cluster = await start({
      release: '8.4',
      permissions: [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'] }],
    });
    const skipped = cluster.collector.records('sim')?.clusters[0]?.checks?.notChecked;
    assert.equal(skipped?.find(({ check }) => check === 'guestDisks')?.cause, 'off');
  });

  const full = (mountpoint: string, type: string, name = mountpoint) => ({
    name,
    mountpoint,
    type,
    'used-bytes': 9,
    'total-bytes': 9,
  });
  for (const [title, result, mountPoints, reasons] of [
    [
      'skip virtual file systems and bind mounts',
      [
        full('/var/x', 'ufs', 'da0'),
        full('/', 'ufs', 'da0'),
        full('/dev/fd', 'fdescfs'),
        full('/proc', 'procfs'),
      ],
      ['/'],
      [],
    ],
    [
      'list a missing root as not checked',
      [full('/data', 'xfs')],
      ['/data'],
      [checkMessages.rootNotReported()],
    ],
    [
      'count as off for an agent without the command',
      { error: { desc: 'The command guest-get-fsinfo has not been found' } },
      [],
      [checkMessages.agentUnsupported()],
    ],
  ] as const)
    it(title, async () => {
      const { clock, collector, nodes } = await start({ guests: 1 });
      const check = new FilesystemCheck({ clock, get: async () => ({ result }), changed: () => undefined });
      const input = {
        records: collector.records('sim') ?? assert.fail(),
        guestRows: [],
        onlineNodes: nodes,
        thresholds: defaultThresholds,
        mayHave: () => true,
      };
      await check.update(input);
      await clock.advance(1_000);
      await check.update(input);
      assert.deepEqual(
        check.full.list.map(({ mountPoint }) => mountPoint),
        mountPoints,
      );
      assert.deepEqual(
        check.gaps().map(({ reason }) => reason),
        reasons,
      );
    });
});
