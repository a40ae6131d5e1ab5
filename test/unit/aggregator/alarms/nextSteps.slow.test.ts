import assert from 'node:assert/strict';
import { dataProtectionAlarmMessages as backup } from '../../../../src/domain/alarms/rules/dataProtectionAlarmMessages.ts';
import { guestAlarmMessages as guest } from '../../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { quorumAlarmMessages as quorum } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { adviceForCephCheck } from '../../../../src/domain/states/cephAdvice.ts';
import { storageStateMessages as storage } from '../../../../src/domain/states/storageStateMessages.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  dayMs,
  editRows,
  minuteMs,
  powerOff,
  restartAggregator,
  runBackups,
  setBackupJob,
  setGuest,
  setNode,
  setReachable,
  shutDown,
  skipTime,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';

function runWithScript({ actualState, clock }: Site, errors = new Map<number, string>()) {
  const task = runBackupJob(actualState, 'sim-n01', { startMs: clock.now(), endMs: clock.now() }, { errors });
  assert.ok(task);
  task.log[0] += ' --script /root/copy.sh';
  return task;
}

const failEndHook =
  (errors?: Map<number, string>): Step =>
  (site) => {
    const error = "command '/root/copy.sh job-end' failed: exit code 1";
    const task = runWithScript(site, errors);
    task.log.splice(-1, 1, `ERROR: Backup job failed - ${error}`);
    site.actualState.tasks.finish(task, site.clock.now(), error);
  };

describe('the next step of an alarm', () => {
  let site: Site;
  afterEach(() => site.dispose());

  async function textAfter(nodes: number, ...steps: Step[]): Promise<string> {
    site = new Site({ nodes, guests: 4, ha: 0 });
    await perform(site, [restartAggregator, wait(minuteMs), steps, wait(2 * minuteMs)]);
    return site.aggregator.alarms
      .all()
      .flatMap(({ explanation, nextStep }) => [explanation, nextStep])
      .join(' ');
  }

  it('blames only the script if the last hook of a backup job fails, until the next run', async () => {
    assert.ok(
      (await textAfter(1, failEndHook(), wait(minuteMs), restartAggregator)).includes(
        backup.hookExplanation(),
      ),
    );
    await perform(site, [runBackups(), wait(2 * minuteMs)]);
    assert.deepEqual(site.aggregator.alarms.all(), []);
  });

  it('names a guest that failed before that hook, and the hook once the guest is backed up', async () => {
    const text = await textAfter(1, failEndHook(new Map([[101, 'read error']])));
    assert.match(text, /read error/);
    assert.ok(!text.includes(backup.hookExplanation()));
    await site.operatorApi.write('POST', '/nodes/sim-n01/vzdump', { vmid: 101, storage: 'pbs' });
    await site.run(4 * minuteMs);
    assert.deepEqual(
      site.aggregator.alarms.all().flatMap(({ advisory, nextStep }) => (advisory ? [] : nextStep)),
      [backup.hookNextStep()],
    );
  });

  const hasAlarm = () => site.aggregator.alarms.all().some(({ kind }) => kind === 'backupFailed');
  const addScript = [editRows('backupJobs', () => ({ script: '/root/copy.sh' })), restartAggregator];
  const failGuestHook: Step = () =>
    runWithScript(
      site,
      new Map([[101, "command '/root/copy.sh backup-end snapshot 101' failed: exit code 1"]]),
    );

  for (const [phase, fail] of [
    ['job-end', failEndHook()],
    ['backup-end', failGuestHook],
    ['job-init', runBackups({ abort: "The hook script '/root/copy.sh' is not executable." })],
  ] as const)
    it(`keeps a failure in ${phase} until the same job has run the script again`, async () => {
      await textAfter(1, addScript, fail, wait(minuteMs), runBackups());
      assert.ok(hasAlarm());
      runWithScript(site).log[0] =
        'INFO: starting new backup job: vzdump 100 --storage local --script /root/copy.sh';
      await site.run(2 * minuteMs);
      assert.ok(hasAlarm());
      runWithScript(site);
      await site.run(2 * minuteMs);
      assert.ok(!hasAlarm());
    });

  it('waits for each job that a failure before the logged command may belong to', async () => {
    const addJob: Step = () =>
      site.actualState.backupJobs.push({
        id: 'usb',
        storage: 'local',
        nextRunMs: site.clock.now() + dayMs / 2,
      });
    const fail = runBackups({ abort: "command '/root/copy.sh job-init' failed: exit code 1" });
    await textAfter(1, addJob, addScript, fail, wait(minuteMs), () => runWithScript(site));
    assert.ok(hasAlarm());
  });

  it('drops a failed hook after a week if no job will run it on that node', async () => {
    await textAfter(1, addScript, failEndHook());
    assert.ok(hasAlarm());
    await perform(site, [setBackupJob({ vmids: [999] }), skipTime(8 * dayMs), wait(6 * minuteMs)]);
    assert.ok(!site.aggregator.alarms.all().some(({ nextStep }) => nextStep === backup.hookNextStep()));
  });

  for (const [filename, command] of [
    ['pve-ssl.pem', /^pvecm updatecerts/],
    ['pveproxy-ssl.pem', /^pvenode acme/],
  ] as const)
    it(`renews ${filename}`, async () => {
      const expire: Step = () => site.responseEdits.set('certificates', () => [{ filename, notafter: 1 }]);
      await textAfter(1, expire, restartAggregator);
      const alarm = site.aggregator.alarms.all().find(({ kind }) => kind === 'certificateExpiry');
      assert.match(alarm?.remedies?.[0]?.command ?? '', command);
    });

  it('recommends a QDevice for two nodes', async () => {
    assert.match(await textAfter(2), /pvecm qdevice setup/);
  });

  it('says how the last of two nodes regains quorum, and predicts no fencing without HA', async () => {
    const text = await textAfter(2, powerOff(1));
    assert.match(text, /pvecm expected 1/);
    assert.ok(!text.includes(quorum.selfFencing()));
  });

  for (const [name, nodes, fault] of [
    ['while the other node responds', 2, setNode(1, { isCorosyncLinkDown: true })],
    ['right after a clean shutdown', 2, shutDown(1)],
    ['if the other nodes may have it', 3, [powerOff(1), powerOff(2)]],
  ] as const)
    it(`does not force quorum ${name}`, async () => {
      assert.doesNotMatch(await textAfter(nodes, fault), /pvecm expected/);
      assert.ok(site.aggregator.alarms.all().some(({ kind }) => kind === 'quorumLost'));
    });

  it('names what an interrupted task leaves besides its lock', async () => {
    const text = await textAfter(
      1,
      setGuest(103, { lock: 'snapshot-delete' }),
      setGuest(101, { lock: 'rollback' }),
      wait(6 * minuteMs),
    );
    for (const advice of ['pct delsnapshot 103', guest.incompleteDisks()])
      assert.ok(text.includes(advice), text);
  });

  it("depends on an unavailable storage's type", async () => {
    const text = await textAfter(1, setReachable('pbs', false), wait(5 * minuteMs));
    assert.ok(text.includes(storage.backupServerAdvice()), text);
    assert.ok(!text.includes(storage.shareAdvice()));
    assert.doesNotMatch(text, /\blocal\b/);
  });
});

describe('the advice for a health check of Ceph', () => {
  it('applies only to known codes', () => {
    assert.match(adviceForCephCheck('OSD_NEARFULL') ?? '', /ceph osd df/);
    assert.equal(adviceForCephCheck('OSD_OUT_OF_ORDER_FULL'), null);
  });
});
