import assert from 'node:assert/strict';
import { destroyLxc } from '../../../../src/aggregator/changes/execution/irreversible/destroyLxc.ts';
import { formatDayAndTime, formatUtc } from '../../../../src/base/formatTime.ts';
import type { FleetAlarm } from '../../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FleetEvents } from '../../../../src/contract/model/fleetEvent.ts';
import type { DataLoss } from '../../../../src/contract/model/storage/dataLoss.ts';
import type { StorageUsage } from '../../../../src/contract/model/storage/storageDetail.ts';
import { dataProtectionAlarmMessages } from '../../../../src/domain/alarms/rules/dataProtectionAlarmMessages.ts';
import { replicaFailoverMessages as messages } from '../../../../src/domain/alarms/rules/replicaFailoverMessages.ts';
import { localResourceMessages } from '../../../../src/ha/localResources/localResourceMessages.ts';
import { moveGuest } from '../../../../src/simulator/world/model.ts';
import { attemptSync } from '../../../../src/simulator/world/replication.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  deleteBackups,
  editRows,
  migrate,
  minuteMs,
  nodeOf,
  operate,
  powerOff,
  powerOn,
  reboot,
  removeFromHa,
  restartAggregator,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

describe('replicated guests on two nodes', () => {
  let site: Site;
  // HA manages all guests. VM 101 and CT 103 are replicated from the second node, and VM 105 there is not.
  beforeEach(() => {
    site = new Site({
      nodes: 2,
      ha: 6,
      storage: 'local-zfs',
      replications: [101, 103].map((guest) => ({ guest, target: 'sim-n01' })),
    });
    site.command((world, nowMs) => world.setQdevice('connected', nowMs));
  });
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  const run = (...steps: Step[]) => perform(site, steps);
  const start: Step = [restartAggregator, wait(30_000)];
  const refresh: Step = [() => site.refresh(), wait(20_000)];
  const failOver: Step = [powerOff(1), wait(4 * minuteMs)];
  const job = (index = 0) => site.actualState.replications[index] ?? assert.fail('no job');
  const sync: Step = ({ actualState, clock }) => {
    for (const each of actualState.replications) attemptSync(actualState, each, clock.now());
  };
  const setDisabled =
    (isDisabled: boolean): Step =>
    ({ actualState }) => {
      for (const each of actualState.replications) each.isDisabled = isDisabled;
    };
  const hideVolumes: Step = () =>
    site.responseEdits.set('storageContent', (rows, path) => (path.includes('local-zfs') ? null : rows));
  const sent = (kind: string) => site.sent.filter(({ incident }) => incident.alarm.kind === kind);
  const sentText = (kind: string) => sent(kind)[0]?.incident.alarm.explanation ?? '';
  const replication = () => site.aggregator.collector.records('sim')?.clusters[0]?.replication;
  const alarm = async (kind: string) =>
    (await site.request<{ alarms: FleetAlarm[] }>('GET', '/fleet/alarms')).alarms.find(
      (other) => other.kind === kind,
    );
  const history = async (subject: string) =>
    (await site.request<FleetEvents>('GET', '/fleet/history?cluster=sim&kind=guest')).events
      .filter((event) => event.subject === subject)
      .reverse();
  const lossOf = async (vmid: number, node: string) =>
    (await site.request<DataLoss>('GET', `/fleet/clusters/sim/data-loss?node=${node}`)).guests.find(
      (guest) => guest.vmid === vmid,
    )?.outcome;
  const roleOf = async (vmid: number, node: string) =>
    (
      await site.request<StorageUsage>('GET', `/fleet/clusters/sim/storages/local-zfs/usage?node=${node}`)
    ).consumers.find((consumer) => consumer.vmid === vmid)?.role;

  it('name the replica of a failover in every message, and end with the loss', async () => {
    await run(removeFromHa(105), sync, start);
    const syncMs = job().lastSync * 1000;
    await run(failOver, start, powerOn(1), wait(8 * minuteMs));
    for (const kind of ['nodeLost', 'replicaFailover', 'failoverDataLost'])
      assert.ok(sentText(kind).includes(formatDayAndTime(syncMs)), `${kind}: ${sentText(kind)}`);
    assert.match(sent('replicaFailover')[0]?.incident.alarm.nextStep ?? '', /disable jobs 101-0.*103-0/);
    assert.deepEqual(sent('failoverDataLost'), site.sent.slice(-1));
    assert.deepEqual(
      (await history('failover:103')).map(({ to, detail }) => [to, detail?.includes(formatUtc(syncMs))]),
      [
        ['onReplica', true],
        ['overwritten', true],
      ],
    );
  });

  it('do not call the newer data on the target of a failing job old', async () => {
    await run(sync, start, failOver);
    await run(editRows('replicationStates', () => ({ last_sync: 0, fail_count: 3, error: 'out of space' })));
    await run(powerOn(1), wait(8 * minuteMs));
    const explanation = (await alarm('replicationFailed'))?.explanation ?? '';
    assert.match(explanation, messagePattern(dataProtectionAlarmMessages.divergedByFailover));
    assert.doesNotMatch(explanation, messagePattern(dataProtectionAlarmMessages.outdatedReplica));
  });

  it('keep newer data while the jobs are disabled, until a guest migrates back', async () => {
    await run(start, wait(minuteMs), sync);
    const unseenSyncMs = job().lastSync * 1000;
    await run(failOver, setDisabled(true), powerOn(1), wait(4 * minuteMs));
    assert.equal(await alarm('replicationDisabled'), undefined);
    assert.equal(await roleOf(101, 'sim-n02'), 'newerData');
    await run(migrate(101, 1));
    assert.deepEqual(
      replication()
        ?.failovers.map(({ vmid, newerData, replicaAtMs }) => [vmid, newerData, replicaAtMs])
        .sort(),
      [
        [101, 'overwritten', unseenSyncMs],
        [103, 'kept', unseenSyncMs],
      ],
    );
  });

  it('report a failover that began and ended while the cluster was unreachable', async () => {
    await run(
      start,
      () => site.faults.set({ kind: 'hang', path: '/' }),
      failOver,
      powerOn(1),
      wait(2 * minuteMs),
      sync,
    );
    await run(() => site.faults.set({ kind: 'none' }), start, wait(2 * minuteMs));
    assert.deepEqual(
      (await alarm('failoverDataLost'))?.guests.map(({ vmid }) => vmid),
      [101, 103],
    );
  });

  it('report no failover for a reboot, or for migrations before a node goes down', async () => {
    await run(start, reboot(1), wait(2 * minuteMs), migrate(101, 0), migrate(103, 0), failOver);
    assert.deepEqual(replication()?.failovers, []);
    assert.deepEqual(await history('replication:101-0'), []);
  });

  for (const [title, access] of [
    ['listed', []],
    ['hidden', hideVolumes],
  ] as const) {
    it(`promise no recovery for an added disk if volumes are ${title}`, async () => {
      await run(
        access,
        wait(10_000),
        start,
        operate(103, 'config', { mp3: 'local-zfs:1,mp=/data' }),
        wait(30_000),
      );
      const missing = messagePattern(localResourceMessages.volumeNotReplicated);
      assert.match(
        (await site.send('POST', '/fleet/what-if', { cluster: 'sim', nodes: ['sim-n02'] })).body,
        missing,
      );
      await run(failOver);
      assert.match(sentText('nodeLost'), missing);
      assert.equal(site.guest(103).status, 'stopped');
      assert.deepEqual(
        replication()?.failovers.map(({ vmid }) => vmid),
        [101],
      );
      assert.equal(await lossOf(103, 'sim-n02'), 'partlyRestorable');
    });

    it(`find a disk that HA has left behind if volumes are ${title}`, async () => {
      await run(access, deleteBackups(105), start, failOver, wait(minuteMs));
      assert.equal(nodeOf(site, 105), 'sim-n01');
      assert.equal(await lossOf(105, 'sim-n02'), 'lost');
      assert.match(
        (await alarm('resourceError'))?.explanation ?? '',
        messagePattern(messages.stranded, { nodes: 'sim-n02' }),
      );
      await run(powerOn(1), wait(2 * minuteMs), start);
      assert.deepEqual([await lossOf(105, 'sim-n02'), await lossOf(105, 'sim-n01')], ['lost', undefined]);
      await run(
        removeFromHa(105),
        () => moveGuest(site.actualState, site.guest(105), 'sim-n02', true),
        refresh,
      );
      assert.deepEqual(replication()?.strandedVolumes, []);
    });

    it(`find a failover from before the first poll if volumes are ${title}`, async () => {
      await run(access, deleteBackups(105), wait(20_000), failOver, wait(minuteMs), start, wait(minuteMs));
      assert.equal(await lossOf(105, 'sim-n02'), 'lost');
      assert.match(sentText('replicaFailover'), messagePattern(messages.usesUnknownReplica));
    });
  }

  it("notice a VM's added disk without a task or a prediction", async () => {
    await run(start, operate(101, 'config', { scsi3: 'local-zfs:1' }), wait(40_000), failOver);
    assert.match(sentText('nodeLost'), messagePattern(localResourceMessages.volumeNotReplicated));
  });

  it('keep their last known sync while their node is offline', async () => {
    await run(start, powerOff(1), wait(30_000));
    const { body } = await site.send('GET', '/fleet/clusters/sim/guests/101/facts');
    assert.partialDeepStrictEqual(JSON.parse(body), {
      replications: null,
      lastKnownReplications: [{ target: 'sim-n01' }],
    });
  });

  it('notice a disk at once if this aggregator has added it', async () => {
    const predict = async () =>
      (await site.send('POST', '/fleet/what-if', { cluster: 'sim', nodes: ['sim-n02'] })).body;
    await run(start, predict);
    const path = '/nodes/sim-n02/qemu/101/config';
    site.aggregator.collector.guestConfigCache('sim')?.recordWrite(path);
    await site.operatorApi.write('PUT', path, { scsi3: 'local-zfs:1' });
    assert.match(await predict(), messagePattern(localResourceMessages.volumeNotReplicated));
  });

  it('quote the cause of each failing job right after a reboot, and notice the repair soon', async () => {
    const causes = ['cannot receive incremental stream: out of space', 'Host key verification failed.'];
    await run(start, migrate(101, 0), migrate(103, 0), reboot(1), wait(minuteMs));
    for (const [index, cause] of causes.entries()) job(index).fault = cause;
    await run(sync, refresh, wait(minuteMs));
    for (const cause of causes) assert.ok(sentText('replicationFailed').includes(cause), cause);
    for (const index of causes.keys()) delete job(index).fault;
    await run(sync, wait(80_000));
    assert.equal(sent('replicationFailed').at(-1)?.change, 'resolved');
  });

  it('record the changes of a job, including a removal between two runs', async () => {
    await run(start, setDisabled(true), refresh);
    const removed = site.actualState.replications.splice(0);
    await run(start);
    assert.equal((await alarm('replicationRemoved'))?.guests.length, 2);
    await run(() => site.actualState.replications.push(...removed), setDisabled(false), refresh);
    assert.deepEqual(
      (await history('replication:101-0')).map(({ to }) => to),
      ['disabled', 'removed', 'enabled'],
    );
  });

  it("record a change of a job's schedule, but not its first one", async () => {
    await run(start, () => Object.assign(job(), { settings: { schedule: '*/5' } }), refresh);
    const events = await history(`replication-schedule:${job().guest}-0`);
    assert.deepEqual(
      events.map(({ to }) => to),
      ['*/5'],
    );
  });

  it('warn of the old replica after a restore over a VM, but not over a container', async () => {
    await run(
      removeFromHa(101),
      removeFromHa(103),
      start,
      operate(101, 'status/stop'),
      operate(103, 'status/stop'),
    );
    for (const [vmid, type, key] of [
      [101, 'qemu', 'archive'],
      [103, 'lxc', 'ostemplate'],
    ] as const) {
      const backup = site.actualState.volumes.listByGuest(vmid).find(({ content }) => content === 'backup');
      await site.operatorApi.write('POST', `/nodes/sim-n02/${type}`, {
        vmid,
        [key]: backup?.volid ?? '',
        force: 1,
        storage: 'local-zfs',
        ...(type === 'lxc' && { restore: 1 }),
      });
    }
    await run(wait(2 * minuteMs), sync, refresh);
    const { guests, explanation } = (await alarm('replicationFailed')) ?? assert.fail('no alarm');
    assert.deepEqual(
      guests.map(({ vmid }) => vmid),
      [101],
    );
    assert.match(explanation, messagePattern(dataProtectionAlarmMessages.outdatedReplica));
    assert.doesNotMatch(explanation, messagePattern(dataProtectionAlarmMessages.neverReplicated));
  });

  it("mark leftover disks, including a deleted guest's replica", async () => {
    const { volumes } = site.actualState;
    for (const volume of volumes.listByGuest(105))
      if (volume.node !== '') volumes.put({ ...volume, node: 'sim-n01' });
    await run(
      start,
      () => site.operatorApi.write('POST', '/nodes/sim-n02/lxc/103/status/stop', {}),
      wait(minuteMs),
    );
    await run(() => destroyLxc(site.operatorApi, 'sim-n02', 103), wait(minuteMs));
    const roles = [];
    for (const vmid of [100, 101, 103, 105]) roles.push(await roleOf(vmid, 'sim-n01'));
    assert.deepEqual(roles, [undefined, 'replica', 'leftover', 'leftover']);
    assert.equal(await alarm('replicationRemoved'), undefined);
  });

  it('refuse a disk that cannot be replicated', async () => {
    Object.assign(site.storage('local'), { content: 'images' });
    await assert.rejects(run(operate(101, 'config', { scsi5: 'local:1' })), /non-replicatable/);
    await run(operate(101, 'config', { scsi5: 'local:1,replicate=0' }));
  });
});
