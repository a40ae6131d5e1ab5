import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { shortAlarmId } from '../../../src/cli/operator/alarms/alarmCommands.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { PageAction } from '../../../src/contract/pages/pageElements.ts';
import type { Alarm } from '../../../src/domain/alarms/alarm.ts';
import { evidenceMessages as messages } from '../../../src/domain/alarms/evidence/evidenceMessages.ts';
import { withEvidence } from '../../../src/domain/alarms/evidence/withEvidence.ts';
import { toSharedAlarm } from '../../../src/domain/alarms/suppression/sharedAcknowledgements.ts';
import { AlarmList, alarmButtons, alarmDetails } from '../../../src/ui/alarms/alarmList.ts';
import { chooseFix } from '../../../src/ui/alarms/remedyButtons.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import type { PageServices } from '../../../src/ui/pages/pageController.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('the evidence of an alarm in the clients', function () {
  this.timeout(120_000);
  let service: IntentService;
  let flows: FlowHarness;
  const vmid = 150;
  const findAlarm = () => flows.context.model.alarms.all().find(({ kind }) => kind === 'guestStopped');
  const alarm = (): Alarm => findAlarm() ?? assert.fail();
  const config = () => service.simulator.world.cluster('lab').world.guests.get(vmid)?.config ?? assert.fail();
  const run = (action: PageAction | undefined) =>
    runPageAction(flows.context, action === undefined || action.kind === 'input' ? assert.fail() : action);
  const cli = (...words: string[]) =>
    runCommand(
      words,
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );

  /** Returns the alarm as if the guest's start had failed with this evidence. */
  const afterFailedStart = (fields: Partial<NonNullable<Alarm['evidence']>['subjects'][number]>): Alarm => {
    const { evidence = assert.fail(), clusterId, actions } = alarm();
    const subjects = evidence.subjects.map((subject) => ({
      ...subject,
      cause: null,
      isStartUnchanged: true,
      hasJustFailed: true,
      ...fields,
    }));
    const start = actions.flatMap(({ label, action }) =>
      action.kind === 'operate' ? { label, action } : [],
    );
    const entry = flows.context.model.entryOf(clusterId ?? '') ?? assert.fail();
    return withEvidence(entry, { ...alarm(), actions: start }, { ...evidence, subjects });
  };
  const fixOf = (shown: Alarm) => chooseFix(alarmButtons(flows.context.model, shown))?.action;

  before(async () => {
    service = await startIntentService({ pollIntervalMs: 500 });
    flows = await openFlows(service, 'aggregator');
    config().set('onboot', '1');
    service.simulator.world.command('lab', (behavior, nowMs) => behavior.startStoppedGuest(vmid, nowMs));
    await flows.until(() => flows.context.model.guest(`guest:main.lab/${vmid}`)?.status === 'running');
    service.simulator.world.command('lab', (behavior, nowMs) => behavior.killForMemory(vmid, nowMs));
    await flows.until(() => findAlarm()?.evidence !== undefined);
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  it('is in the expanded row, whose button shows the memory instead of starting the guest', () => {
    const details = JSON.stringify(alarmDetails(flows.context.model, alarm()));
    assert.match(details, /Killed process.*"isMarked":true.*"kind":"nodeLog"/);
    assert.equal(fixOf(alarm())?.kind, 'guests');
  });

  it('makes the cause the title of a row with three buttons and a chart of the memory', async () => {
    const list = new AlarmList(flows.context as unknown as PageServices, () => undefined);
    list.expand(alarm());
    const row = () => list.row({ alarm: alarm(), effects: [] });
    await eventually(
      async () => row(),
      ({ expander }) => JSON.stringify(expander?.details).includes('"kind":"chart"'),
    );
    const { summary, fix, expander } = row();
    assert.match(JSON.stringify(summary), /out-of-memory killer/);
    const others = expander?.details?.flatMap((block) => (block.kind === 'buttons' ? block.buttons : []));
    assert.deepEqual([fix?.isPrimary, others?.length], [true, 2]);
  });

  it('is copied as a report', async () => {
    await run(
      alarmButtons(flows.context.model, alarm()).find(({ label }) => label === messages.copyReport())?.action,
    );
    assert.match(flows.shown.clipboard, /^# .*\*\*Cause:\*\*.*```text.*Killed process/s);
    assert.ok(JSON.stringify(flows.shown).includes(messages.reportCopied()));
  });

  it('is printed as a report, with a reminder that stays out of a pipe', async () => {
    const { stdout, stderr } = await cli('explain', toSharedAlarm(alarm()).alarm, '--report');
    assert.match(stdout, /^# .*Killed process/s);
    assert.match(stderr, /publish/);
    assert.doesNotMatch(stdout, /publish/);
  });

  it('is printed by proxbox, which also opens the log at that moment', async () => {
    const { alarm: id } = toSharedAlarm(alarm());
    assert.match((await cli('explain', id)).stdout, /Cause\n.*out-of-memory killer/);
    assert.match((await cli('logs', '--alarm', id)).stdout, /Killed process/);
    assert.equal((await cli('explain', 'absent')).code, exitCodes.failed);
  });

  it('is printed for the short ID of an advisory', async () => {
    const advisory = await eventually(
      async () => {
        const alarms: FleetAlarm[] = JSON.parse(
          (await cli('alarms', '--advisories', '--json')).stdout,
        ).alarms;
        return alarms.find((each) => each.advisory !== undefined);
      },
      (found) => found !== undefined,
    );
    const { code, stdout } = await cli('explain', shortAlarmId(advisory?.id ?? ''), '--json');
    assert.equal(code, exitCodes.ok);
    assert.equal(JSON.parse(stdout).id, advisory?.id);
  });

  it('leads with the edit of a setting that the error names, and with Start after a change', () => {
    const namedSettings = [{ key: 'net1', value: 'virtio=BC:24:11:00:00:01,bridge=vmbr7' }];
    assert.deepEqual(fixOf(afterFailedStart({ namedSettings })), {
      kind: 'editGuest',
      setting: 'network',
      ids: [alarm().recordId],
      disk: 'net1',
    });
    assert.equal(fixOf(afterFailedStart({ namedSettings, isStartUnchanged: false }))?.kind, 'operate');
  });

  it('undoes a changed and an added setting after a preview', async () => {
    await enableWrites(service);
    for (const [name, before, after] of [
      ['cores', '1', '64'],
      ['machine', null, 'q35'],
    ] as const) {
      config().set(name, after);
      flows.answers.push('apply');
      const change = { type: 'setting', name, before, after, atMs: 1, afterMs: null, user: null } as const;
      await run(fixOf(afterFailedStart({ changes: [change] })));
      assert.equal(config().get(name) ?? null, before, JSON.stringify(flows.shown));
    }
  });
});
