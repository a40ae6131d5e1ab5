import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { alarmMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { quorumAlarmMessages } from '../../src/domain/alarms/quorumAlarmMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { hostMessages } from '../../src/ui/host/hostMessages.ts';
import { startsWith } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { access, eventually, setConnections, withStubbedPrompt } from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('notifications in a real extension host', () => {
  let simulated: SimulatorConnection;
  let parts: TestApi;
  const configuration = () => vscode.workspace.getConfiguration('proxbox.notifications');
  const setEnabled = (value: boolean) =>
    configuration().update('quorum', value, vscode.ConfigurationTarget.Global);

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('notices');
    await setEnabled(true);
    await showSimulator(simulated);
  });
  after(async () => {
    await setConnections(undefined);
    await setEnabled(false);
    await simulated.simulator.close();
  });

  it('report a loss of quorum once, with links, until quorum returns', async () => {
    const shownTitles: string[] = [];
    const ended: string[] = [];
    const power = (isOn: boolean): void =>
      simulated.simulator.world.command('lab', (behavior, nowMs) => {
        for (const name of simulated.simulator.clusters[0]?.nodes.slice(1) ?? [])
          behavior.setNodePower(name, isOn, nowMs);
      });
    await withStubbedPrompt(
      'withProgress',
      async (options, task) => {
        const { title = '' } = options as vscode.ProgressOptions;
        if (!title.includes(quorumAlarmMessages.noQuorum())) return;
        shownTitles.push(title);
        const run = task as Parameters<typeof vscode.window.withProgress>[1];
        await run({ report: () => undefined }, new vscode.CancellationTokenSource().token);
        ended.push(title);
      },
      async () => {
        power(false);
        await eventually(
          'the loss to be reported',
          () => shownTitles[0],
          () => parts.services.model.clusters()[0]?.record.quorum.state,
        );
        power(true);
        await eventually(
          'the notification to close',
          () => ended[0],
          () => parts.services.model.alarms.all().map(({ id, condition }) => `${id}: ${condition}`),
        );
      },
    );
    assert.equal(shownTitles.length, 1);
    assert.match(
      shownTitles[0] ?? '',
      startsWith(
        hostMessages.criticalNotification({ text: `lab: ${quorumAlarmMessages.noQuorum()}` }),
        '1/3',
        messagePattern(alarmMessages.guestsAtRisk, { count: /\d+/ }),
        /\]\(command:proxbox\.showAlarms\?\S+\) · /,
        `[${hostMessages.settings()}](command:`,
      ),
    );
  });
});
