import assert from 'node:assert/strict';
import { guestDetailSchema } from '../../../../src/contract/model/guests/guestDetail.ts';
import { slownessMessages as messages } from '../../../../src/domain/states/slownessMessages.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import { attemptSync } from '../../../../src/simulator/world/replication.ts';
import { logTimestamp } from '../../../../src/simulator/world/tasks.ts';
import { findContradictions, findPromises } from '../../../support/alarmLifecycle/contradictions.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  dayMs,
  editRows,
  minuteMs,
  operate,
  reboot,
  restartAggregator,
  setGuest,
  setNode,
  skipTime,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';
import { parseResponse } from '../../../support/parseResponse.ts';

describe('two ZFS nodes with replication', () => {
  let site: Site;
  beforeEach(async () => {
    site = new Site({
      nodes: 2,
      guests: 4,
      ha: 1,
      storage: 'local-zfs',
      replications: [{ guest: 100, target: 'sim-n02' }],
    });
    site.command((world, nowMs) => world.setQdevice('connected', nowMs));
    site.responseEdits.set('guestStatus', (status) =>
      Object.assign({}, status, { pressurecpusome: 0, pressureiosome: 0, pressurememorysome: 0 }),
    );
    await site.start();
    await site.run(30_000);
  });
  afterEach(() => site.dispose());

  const apply = (step: Step) => perform(site, [step, () => site.refresh(), wait(20_000)]);
  const promisedMoves = () =>
    findPromises(site, { vmid: 100, node: 'sim-n01', targets: ['sim-n02'] }, 'move');
  const performanceOf = async (vmid: number) =>
    parseResponse(guestDetailSchema, await site.request('GET', `/fleet/clusters/sim/guests/${vmid}`))
      .performance?.code;
  const setScan =
    (scan: string): Step =>
    () =>
      site.responseEdits.set('zfsPool', (pool) => Object.assign({}, pool, { scan }));

  const changesOf = (kind: string) =>
    site.sent.filter(({ incident }) => incident.alarm.kind === kind).map(({ change }) => change);
  const failSync: Step = ({ actualState, clock }) => {
    const job = actualState.replications[0] ?? assert.fail('no job');
    job.fault = "command 'ssh' failed: exit code 255";
    attemptSync(actualState, job, clock.now());
  };

  it('does not take a reboot of the target for the repair of a failing job', async () => {
    await apply([failSync, failSync, failSync]);
    await apply([wait(minuteMs), reboot(1), wait(4 * minuteMs)]);
    assert.deepEqual(changesOf('replicationFailed'), ['started']);
    assert.deepEqual(await promisedMoves(), []);
  });

  it('excuses a failed connection after a reboot only until the alarm reports it', async () => {
    await apply([reboot(1), failSync, wait(minuteMs)]);
    assert.notDeepEqual(await promisedMoves(), []);
    await apply(wait(10 * minuteMs));
    assert.deepEqual(changesOf('replicationFailed'), ['started']);
    assert.deepEqual(await promisedMoves(), []);
  });

  it('reports a container that a backup froze in every answer, and across a restart', async () => {
    const nowMs = site.clock.now();
    const task =
      runBackupJob(
        site.actualState,
        'sim-n02',
        { startMs: nowMs, endMs: nowMs },
        { hangs: true, skippedVmids: [101] },
      ) ?? assert.fail('no task');
    task.log.push('INFO: suspending guest');
    await site.run(12 * minuteMs);
    const { guests } = await site.request<{ guests: { state: string }[] }>('GET', '/fleet/guest-states');
    assert.equal(guests.filter(({ state }) => state === 'frozen').length, 1);
    assert.equal(await performanceOf(103), messages.frozenByBackup.code);
    assert.deepEqual(await findContradictions(site), []);
    await perform(site, [restartAggregator, wait(7 * minuteMs)]);
    assert.deepEqual(changesOf('backupStalled'), ['started']);
    site.actualState.tasks.finish(task, site.clock.now(), 'OK');
    await apply([setGuest(103, { lock: null }), wait(3 * minuteMs)]);
    assert.deepEqual(changesOf('backupStalled'), ['started', 'resolved']);
  });

  const startBackup = () => {
    const nowMs = site.clock.now();
    return (
      runBackupJob(site.actualState, 'sim-n01', { startMs: nowMs, endMs: nowMs }, { hangs: true }) ??
      assert.fail('no task')
    );
  };
  const freeze = "INFO: issuing guest-agent 'fs-freeze' command";
  const thaw = "INFO: issuing guest-agent 'fs-thaw' command";

  for (const [title, lines, changes] of [
    ['reports a VM whose backup hangs in the freeze', [freeze], ['started']],
    ['reports a VM whose backup keeps it suspended', ['INFO: suspending guest'], ['started']],
    ['ignores a VM whose backup has thawed it', [freeze, thaw], []],
    [
      'ignores a VM whose backup has resumed it',
      ['INFO: suspending guest', 'INFO: resuming VM again after 1 seconds'],
      [],
    ],
  ] as const)
    it(title, async () => {
      const { log } = startBackup();
      await site.run(minuteMs);
      log.push(...lines);
      await site.run(12 * minuteMs);
      assert.deepEqual(changesOf('backupStalled'), changes);
    });

  it('does not show a guest as running while a killed backup may have left it frozen', async () => {
    const promisedRuns = () => findPromises(site, { vmid: 100, node: 'sim-n01', targets: [] }, 'run');
    const task = startBackup();
    task.log.push(freeze);
    await site.run(12 * minuteMs);
    site.actualState.tasks.finish(task, site.clock.now(), 'unexpected status');
    await apply(wait(minuteMs));
    assert.deepEqual([changesOf('backupStalled'), await promisedRuns()], [['started'], []]);
    await apply([setGuest(100, { lock: null }), wait(minuteMs)]);
    assert.notDeepEqual(await promisedRuns(), []);
  });

  for (const [status, lastLine] of [
    ['OK', 'INFO: Finished Backup of VM 100 (00:04:00)'],
    ['job errors', 'ERROR: Backup of VM 100 failed - backup write data failed'],
  ] as const)
    it(`reports a failed thaw in a task with "${status}" until that VM is backed up again`, async () => {
      const thawAlarm = () => site.aggregator.alarms.all().find(({ kind }) => kind === 'backupWarning');
      const repeatBackup = async (skippedVmids: number[]) => {
        const nowMs = site.clock.now();
        runBackupJob(site.actualState, 'sim-n01', { startMs: nowMs, endMs: nowMs }, { skippedVmids });
        await apply(wait(5 * minuteMs));
      };
      const task = startBackup();
      task.log.push(freeze);
      await site.run(12 * minuteMs);
      task.log.push(thaw, "ERROR: VM 100 qmp command 'guest-fsfreeze-thaw' failed - got timeout", lastLine);
      site.actualState.tasks.finish(task, site.clock.now(), status);
      await apply([setGuest(100, { lock: null }), wait(minuteMs)]);
      assert.equal(await performanceOf(100), messages.leftFrozen.code);

      await repeatBackup([100]);
      await apply([restartAggregator, wait(3 * minuteMs)]);
      assert.deepEqual(
        [thawAlarm()?.severity, thawAlarm()?.guests.map(({ vmid }) => vmid)],
        ['critical', [100]],
      );
      assert.deepEqual(await findContradictions(site), []);
      assert.deepEqual([changesOf('backupWarning').length, changesOf('backupStalled').length], [1, 1]);

      await repeatBackup([]);
      assert.equal(thawAlarm(), undefined);
      assert.equal(changesOf('backupStalled').at(-1), 'resolved');
      assert.notDeepEqual(await findPromises(site, { vmid: 100, node: 'sim-n01', targets: [] }, 'run'), []);
    });

  const backUpWithErrors =
    (freezeError: string, thawError: string): Step =>
    () => {
      const task = startBackup();
      task.log.push(
        freeze,
        `ERROR: unable to freeze guest fs - ${freezeError}`,
        thaw,
        `ERROR: unable to thaw guest fs - ${thawError}`,
        'INFO: Finished Backup of VM 100 (00:04:00)',
      );
      site.actualState.tasks.finish(task, site.clock.now(), 'OK');
      return apply([setGuest(100, { lock: null }), wait(minuteMs)]);
    };
  const refusal = (command: string) => `Command guest-fsfreeze-${command} has been disabled`;

  it('ends the alarm for a failed thaw for good once the VM has been reset', async () => {
    await apply([
      backUpWithErrors(refusal('freeze'), 'got timeout'),
      operate(100, 'status/reset'),
      wait(6 * minuteMs),
    ]);
    assert.deepEqual(changesOf('backupWarning'), ['started', 'resolved']);
    site.responseEdits.set('clusterTasks', () => []);
    await apply([restartAggregator, wait(3 * minuteMs)]);
    assert.notEqual(await performanceOf(100), messages.leftFrozen.code);
    assert.equal(changesOf('backupWarning').length, 2);
  });

  const backUp = (...lines: string[]) => {
    const task = startBackup();
    task.log.push(...lines, 'INFO: Finished Backup of VM 100 (00:04:00)');
    site.actualState.tasks.finish(task, site.clock.now(), 'OK');
    return apply(setGuest(100, { lock: null }));
  };
  const alreadyFrozen = 'INFO: skipping guest filesystem freeze - already frozen';

  for (const skipped of [
    "INFO: skipping guest-agent 'fs-freeze', agent configured but not running?",
    "INFO: skipping guest-agent 'fs-freeze', disabled in VM options",
    alreadyFrozen,
  ])
    it(`keeps the alarm for a failed thaw while later backups log "${skipped}"`, async () => {
      await apply(backUpWithErrors('got timeout', 'got timeout'));
      await backUp(skipped);
      assert.equal(await performanceOf(100), messages.leftFrozen.code);
      await backUp(freeze, thaw);
      await backUp(skipped);
      assert.notEqual(await performanceOf(100), messages.leftFrozen.code);
    });

  for (const [lines, changes] of [
    [[alreadyFrozen], ['started']],
    [
      [freeze, thaw],
      ['started', 'resolved'],
    ],
  ] as const)
    it(`knows after a restart that an old manual backup logged "${lines.at(-1)}"`, async () => {
      await apply(backUpWithErrors('got timeout', 'got timeout'));
      const task = site.actualState.tasks.start('sim-n01', 'vzdump', '100', site.clock.now());
      task.log.push('INFO: Starting Backup of VM 100 (qemu)', ...lines, 'INFO: Finished Backup of VM 100');
      site.actualState.tasks.finish(task, site.clock.now(), 'OK');
      await apply(wait(minuteMs));
      for (let count = 0; count < 3; count++) await backUp(alreadyFrozen);
      await apply([restartAggregator, wait(3 * minuteMs)]);
      assert.deepEqual(changesOf('backupWarning'), changes);
    });

  for (const [title, startsAfterReset, changes] of [
    ['stays quiet if a VM was reset after its failed thaw, before the job ended', false, []],
    ['reports a failed thaw of a VM that was reset before the job reached it', true, ['started']],
  ] as const)
    it(title, async () => {
      const task = startBackup();
      await apply([
        wait(minuteMs),
        setGuest(100, { lock: null }),
        operate(100, 'status/reset'),
        wait(minuteMs),
      ]);
      if (startsAfterReset)
        task.log.push(
          'INFO: Starting Backup of VM 100 (qemu)',
          `INFO: Backup started at ${logTimestamp(site.clock.now())}`,
        );
      task.log.push(freeze, thaw, 'ERROR: unable to thaw guest fs - got timeout');
      site.actualState.tasks.finish(task, site.clock.now(), 'OK');
      await apply([wait(minuteMs), restartAggregator, wait(3 * minuteMs)]);
      assert.deepEqual(changesOf('backupWarning'), changes);
    });

  it('reports a failed thaw while the job is still running, until the VM is reset', async () => {
    const task = startBackup();
    task.log.push(freeze, thaw, "ERROR: VM 100 qmp command 'guest-fsfreeze-thaw' failed - got timeout");
    await apply([setGuest(100, { lock: null }), wait(minuteMs)]);
    assert.deepEqual([changesOf('backupWarning'), changesOf('backupFailed')], [['started'], []]);
    await apply(operate(100, 'status/reset'));
    assert.notEqual(await performanceOf(100), messages.leftFrozen.code);
    await apply(() => site.actualState.tasks.finish(task, site.clock.now(), 'OK'));
    assert.notEqual(await performanceOf(100), messages.leftFrozen.code);
  });

  it('reports a failed thaw hook until a backup has thawed the VM', async () => {
    const backUpWith = (changes: Parameters<typeof setGuest>[1]) =>
      apply([
        setGuest(100, changes),
        () => site.operatorApi.write('POST', '/nodes/sim-n01/vzdump', { vmid: 100, storage: 'local' }),
        wait(6 * minuteMs),
      ]);
    await backUpWith({ thawError: 'fsfreeze hook has failed with status 1' });
    await backUpWith({ thawError: undefined, isAgentStopped: true });
    assert.deepEqual(changesOf('backupWarning'), ['started']);
    await backUpWith({ isAgentStopped: false });
    assert.deepEqual(changesOf('backupWarning'), ['started', 'resolved']);
  });

  it('stays quiet about a guest agent that neither freezes nor thaws', async () => {
    await apply(backUpWithErrors(refusal('freeze'), refusal('thaw')));
    assert.deepEqual(changesOf('backupWarning'), []);
  });

  const listDisks =
    (...serials: string[]): Step =>
    () =>
      site.responseEdits.set('disks', (rows, path) =>
        path.includes('sim-n01')
          ? serials.map((serial, index) => ({
              devpath: `/dev/nvme${index}n1`,
              serial,
              health: serial === 'bad' ? 'FAILED!' : 'PASSED',
            }))
          : rows,
      );

  for (const [title, end] of [
    ['until it is replaced', listDisks('new', 'good')],
    ['for seven days', skipTime(7 * dayMs)],
  ] as const)
    it(`reports a failing disk that has vanished ${title}`, async () => {
      await apply(listDisks('bad', 'good'));
      await apply(listDisks('good'));
      await apply([restartAggregator, wait(3 * minuteMs)]);
      assert.deepEqual(changesOf('diskFailing'), ['started']);
      await apply(end);
      await site.run(3 * minuteMs);
      assert.deepEqual(changesOf('diskFailing'), ['started', 'resolved']);
    });

  it('promises no migration to a replica on a full pool', async () => {
    assert.notDeepEqual(await promisedMoves(), []);
    const { usedBytes, totalBytes } = site.storage('local-zfs');
    await apply(() => usedBytes.set('sim-n02', totalBytes - 1024 ** 2));
    assert.deepEqual(await promisedMoves(), []);
  });

  it('promises no migration of a hung VM, and names the hang as the reason why it is slow', async () => {
    await apply([setGuest(100, { isHung: true }), wait(4 * minuteMs)]);
    assert.deepEqual(await promisedMoves(), []);
    assert.equal(await performanceOf(100), messages.hung.code);
  });

  it('names what can slow down a container on a pool', async () => {
    for (const [step, { code }] of [
      [setScan('scrub repaired 0B in 00:10:00 with 0 errors'), messages.storageNotVisible],
      [setNode(1, { diskFaults: { poolHealth: 'DEGRADED' } }), messages.poolDegraded],
      [setScan('scrub in progress since Sun Dec 13 00:24:01 2026'), messages.poolScrub],
      [setScan('resilver in progress since Sun Dec 13 00:24:01 2026'), messages.poolResilver],
      [editRows('nodeLoad', () => ({ iowait: 0.4 })), messages.nodeIo],
    ] as const) {
      await apply(step);
      assert.equal(await performanceOf(103), code);
    }
  });

  it('reports a SAS disk with many grown defects, but not with a few', async () => {
    for (const count of [3, 3000]) {
      site.responseEdits.set('smart', () => ({
        type: 'text',
        health: 'OK',
        text: `Elements in grown defect list: ${count}\n`,
      }));
      await apply(editRows('disks', () => ({ health: 'OK' })));
      assert.equal(
        site.aggregator.alarms.all().some(({ kind }) => kind === 'diskFailing'),
        count === 3000,
      );
    }
  });
});
