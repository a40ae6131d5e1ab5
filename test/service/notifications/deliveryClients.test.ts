import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { ServerRejectionError } from '../../../src/client/apiCaller.ts';
import { deliveryTextMessages as messages } from '../../../src/domain/notifications/deliveryTextMessages.ts';
import { alarmButtons } from '../../../src/ui/alarms/alarmList.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { runCommand } from '../../support/runCommand.ts';
import { type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('the question which channels got an alarm', function () {
  this.timeout(60_000);
  let service: IntentService;
  let flows: FlowHarness;
  const findAlarm = () => flows.context.model.alarms.all().find(({ kind }) => kind === 'nodeLost');
  const findAction = () => {
    const buttons = alarmButtons(flows.context.model, findAlarm() ?? assert.fail());
    const action = buttons.find(({ label }) => label === messages.button())?.action;
    assert.ok(action?.kind === 'alarmDelivery');
    return action;
  };
  const cli = (...words: string[]) =>
    runCommand(
      ['notifications', ...words],
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );

  before(async () => {
    service = await startIntentService({ pollIntervalMs: 500 });
    flows = await openFlows(service, 'aggregator');
    await service.admin('/nodes/pve3/power', { on: false });
    await flows.until(() => findAlarm() !== undefined);
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  it('is answered by proxbox, which says that no channel is configured', async () => {
    const { code, stdout } = await cli('nodeLost', 'node:lab/pve3');
    assert.deepEqual([code, stdout.trim()], [exitCodes.ok, messages.noChannels()]);
    assert.equal((await cli('nodeLost', 'node:lab/absent')).code, exitCodes.failed);
  });

  it("is answered in a dialog from the alarm's row", async () => {
    flows.answers.push(null);
    await runPageAction(flows.context, findAction());
    assert.ok(flows.shown.prompts.at(-1)?.text.includes(messages.noChannels()));
  });

  it('gets a notice instead of an error if the server is older', async () => {
    const server = flows.context.server(findAlarm()?.connectionId ?? '') ?? assert.fail();
    const notFound = Object.assign(Object.create(ServerRejectionError.prototype), { status: 404 });
    const intent = { ...server.intent, call: () => Promise.reject(notFound) };
    await runPageAction({ ...flows.context, server: () => ({ ...server, intent }) }, findAction());
    assert.match(flows.shown.notifications.at(-1) ?? '', messagePattern(messages.unsupported));
  });
});
