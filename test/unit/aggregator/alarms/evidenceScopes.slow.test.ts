import assert from 'node:assert/strict';
import {
  advisoryFixMessages,
  intendedMessages,
} from '../../../../src/domain/alarms/advisories/advisoryMessages.ts';
import { evidenceMessages } from '../../../../src/domain/alarms/evidence/evidenceMessages.ts';
import { evidenceLines } from '../../../../src/domain/alarms/evidence/evidenceText.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import { writeJournal } from '../../../../src/simulator/world/journal.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { listReclaimable } from '../../../support/alarmLifecycle/freeSpace.ts';
import { operate as runSteps } from '../../../support/alarmLifecycle/operate.ts';
import { perform, type Scenario, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { scenarioTable } from '../../../support/alarmLifecycle/scenarioTable.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  crash,
  endTask,
  fill,
  hourMs,
  minuteMs,
  operate,
  powerOff,
  reboot,
  runBackups,
  skipTime,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';

const scenarios: Readonly<Record<string, Scenario>> = scenarioTable;
const scenarioOf = (kind: string): Scenario => scenarios[kind] ?? assert.fail(kind);
const log =
  (index: number, ...texts: string[]): Step =>
  (site) =>
    writeJournal(
      site.node(index),
      texts.map((text) => ({ atMs: site.clock.now(), text })),
    );

describe('the evidence and the first fix of each kind of alarm', function () {
  this.timeout(120_000);
  let site: Site;
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  /** Runs steps on the site of a kind's scenario. */
  async function stage(kind: string, steps: Step, prepare: Step = []): Promise<void> {
    const scenario = scenarioOf(kind);
    site = new Site(scenario.site);
    await perform(site, [scenario.prepare ?? [], prepare]);
    await site.start();
    await site.run(minuteMs);
    await change(steps);
  }
  async function change(steps: Step): Promise<void> {
    await perform(site, steps);
    await site.refresh();
    await site.run(2 * minuteMs);
  }
  const all = () => site.aggregator.alarms.withAdvisories.all();
  const alarmOf = (kind: string) => all().find((alarm) => alarm.kind === kind) ?? assert.fail(`no ${kind}`);
  const textOf = (kind: string): string =>
    evidenceLines(site.aggregator.alarms.evidenceOf(alarmOf(kind)) ?? assert.fail('no evidence')).join('\n');
  const fixesOf = (kind: string): string[] => alarmOf(kind).remedies?.map(({ title }) => title) ?? [];

  it("quotes each guest's own part of a backup job", async () => {
    const errors = new Map([
      [101, 'broken pipe'],
      [104, 'an unheard-of error'],
    ]);
    await stage('backupFailed', runBackups({ errors }));
    const { subjects = [] } = site.aggregator.alarms.evidenceOf(alarmOf('backupFailed')) ?? {};
    assert.deepEqual(
      subjects.map(({ vmid, failures }) => [
        vmid,
        failures[0]?.lines.filter((line) => line.startsWith('ERROR')),
      ]),
      [...errors].map(([vmid, error]) => [vmid, [`ERROR: Backup of VM ${vmid} failed - ${error}`]]),
    );
  });

  it('quotes the last failed migration, and not the one before', async () => {
    const fail = (error: string): Step => endTask(101, 'qmigrate', 'migration aborted', [`ERROR: ${error}`]);
    await stage('migrationFailed', [fail('the older error'), wait(minuteMs), fail('the tunnel collapsed')]);
    assert.match(textOf('migrationFailed'), /migration aborted\n +ERROR: the tunnel collapsed/);
    assert.doesNotMatch(textOf('migrationFailed'), /older/);
  });

  /** For each kind: the node, a line about its subject, and a line about something else. */
  const journals: Readonly<Record<string, readonly [number, string, string]>> = {
    replicationFailed: [
      1,
      'pvescheduler[31]: 101-0: got unexpected replication job error - out of space',
      'pvescheduler[32]: 104-0: got unexpected replication job error - no route',
    ],
    zfsPoolUnhealthy: [
      2,
      "zed[40]: eid=7 class=statechange pool='rpool' vdev=nvme1n1p3 vdev_state=FAULTED",
      'pvedaemon[9]: VM 102 qmp command failed',
    ],
    serviceStopped: [
      2,
      'systemd[1]: chrony.service: Main process exited, code=killed, status=6/ABRT',
      'systemd[1]: Started cron.service',
    ],
    quorumLost: [
      0,
      'corosync[1302]:   [TOTEM ] Token has not been received in 2737 ms',
      'sshd[5]: session opened',
    ],
  };
  for (const [kind, [node, own, other]] of Object.entries(journals))
    it(`quotes the journal about the subject of ${kind}`, async () => {
      await stage(kind, [log(node, other), wait(5_000), log(node, own), scenarioOf(kind).fault]);
      // A service must be found stopped twice.
      if (kind === 'serviceStopped') await change(wait(10 * minuteMs));
      const text = textOf(kind);
      assert.ok(text.includes(own) && !text.includes(other) && !text.includes('Cause'), text);
    });

  describe('after a failed start', () => {
    const image = 'nas:iso/gone.iso';
    const start = operate(101, 'status/start');

    it('ejects the missing image, and then starts the guest', async () => {
      const insert: Step = () => site.guest(101).config.set('ide2', `${image},media=cdrom`);
      await stage('guestStopped', [crash(101), wait(minuteMs), start], insert);
      assert.deepEqual(
        [fixesOf('guestStopped')[0], fixesOf('guestStopped').at(-1)],
        ['Eject Image', 'Start'],
      );
      await change(operate(101, 'config', { ide2: 'none,media=cdrom' }));
      assert.equal(fixesOf('guestStopped')[0], 'Start');
    });

    it('leads with Start again after ten minutes, and not after another failure', async () => {
      const fail = endTask(101, 'qmstart', 'hookscript error for 101 on pre-start: exit code 1');
      const isPremature = () =>
        alarmOf('guestStopped').remedies?.find(({ verb }) => verb === 'start')?.advice !== undefined;
      await stage('guestStopped', [crash(101), wait(minuteMs), fail]);
      assert.ok(isPremature());
      await change(skipTime(10 * minuteMs));
      assert.ok(!isPremature());
      await change(fail);
      assert.ok(isPremature());
    });
  });

  it('offers to start the guest that a planned reboot has left off', async () => {
    await stage('guestsStarting', [operate(102, 'config', { onboot: 0 }), reboot(2)]);
    assert.deepEqual(
      alarmOf('guestsStarting').remedies?.map(({ verb, vmids }) => [verb, vmids]),
      [['start', [102]]],
    );
    await change(operate(102, 'status/start'));
    assert.ok(!all().some(({ kind }) => kind === 'guestsStarting'));
  });

  it('offers no backup option for a bind mount', async () => {
    const mount: Step = () => site.guest(103).config.set('mp0', '/srv/media,mp=/media');
    const look: Step = () => site.request('GET', '/fleet/attention');
    await stage('excludedDisks', look, mount);
    assert.deepEqual(
      [fixesOf('excludedDisks'), alarmOf('excludedDisks').nextStep],
      [[], advisoryFixMessages.backUpOnNode()],
    );
    await change([operate(104, 'config', { scsi1: 'nas:1,backup=0' }), wait(minuteMs), look]);
    assert.deepEqual(alarmOf('excludedDisks').remedies?.[0]?.vmids, [104]);
  });

  it('offers no second backup job without a second storage', async () => {
    await stage('guestStopped', scenarioOf('backupOnSameHardware').fault);
    assert.deepEqual(
      [fixesOf('backupOnSameHardware'), alarmOf('backupOnSameHardware').nextStep],
      [[intendedMessages.backupOnSameHardware()], advisoryFixMessages.addBackupStorage()],
    );
  });

  it('does not offer a backup again that has just failed', async () => {
    await stage('backupFailed', runBackups({ errors: new Map([[101, 'No space left on device']]) }));
    const backup = () => alarmOf('backupFailed').remedies?.find(({ verb }) => verb === 'backup');
    const steps = [{ verb: 'backup', vmid: 101, options: backup()?.options ?? assert.fail() }];
    await enableWrites(site);
    site.live.workers.faults.add({ kind: 'fail', type: 'vzdump', vmid: 101 });
    assert.equal((await runSteps(site, steps)).results[0]?.status, 'failed');
    await change([]);
    assert.equal(backup(), undefined);
  });

  it('does not offer Free Space for an hour after it has found nothing', async () => {
    await stage('guestStopped', fill('local', 0.95), ({ actualState: { volumes } }) => {
      site.setPermissions(null);
      for (const volume of volumes.listByStorage('sim-n03', 'local')) volumes.free(volume);
    });
    assert.equal(fixesOf('storageFull')[0], 'Free Space');
    await change(() => listReclaimable(site, 'local', 'sim-n03'));
    assert.ok(!fixesOf('storageFull').includes('Free Space'));
    assert.ok(alarmOf('storageFull').nextStep.includes(evidenceMessages.nothingToDelete()));
    await change(skipTime(hourMs));
    assert.equal(fixesOf('storageFull')[0], 'Free Space');
  });

  it('offers no backup of a returned original', async () => {
    await stage('originalReturned', scenarioOf('originalReturned').fault, scenarioOf('backupMissed').prepare);
    await change(skipTime(17 * hourMs));
    const missed = all()
      .flatMap(({ kind, guests }) => (kind === 'backupMissed' ? guests : []))
      .map(({ vmid }) => vmid);
    assert.ok(missed.includes(104) && !missed.includes(101), missed.join());
  });

  for (const [onboot, expected] of [
    [1, ['originalReturned']],
    [0, []],
  ] as const)
    it(`offers to keep an original with onboot=${onboot} off in ${expected.length} alarms`, async () => {
      await stage('originalReturned', scenarioOf('originalReturned').fault);
      await change([operate(101, 'config', { onboot }), wait(minuteMs)]);
      await change(powerOff(1));
      const title = recoveryMessages.keepOff().replace(/…$/, '');
      const kinds = all().flatMap(({ kind, remedies = [] }) =>
        remedies.some((remedy) => remedy.title === title) ? kind : [],
      );
      assert.deepEqual(kinds, expected);
    });
});
