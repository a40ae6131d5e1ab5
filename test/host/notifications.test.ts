import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { alarmMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { quorumAlarmMessages } from '../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { notificationMessages } from '../../src/domain/notifications/notificationMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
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

  it('report a loss of quorum once, as an error with a button for the alarms', async () => {
    const shown: (readonly unknown[])[] = [];
    const power = (isOn: boolean): void =>
      simulated.simulator.world.command('lab', (behavior, nowMs) => {
        for (const name of simulated.simulator.clusters[0]?.nodes.slice(1) ?? [])
          behavior.setNodePower(name, isOn, nowMs);
      });
    await withStubbedPrompt(
      'showErrorMessage',
      async (...args) => {
        if (String(args[0]).includes(quorumAlarmMessages.noQuorum())) shown.push(args);
      },
      async () => {
        power(false);
        await eventually(
          'the loss to be reported',
          () => shown[0],
          () => parts.services.model.clusters()[0]?.record.quorum.state,
        );
        power(true);
        await eventually(
          'quorum to return',
          () => parts.services.model.clusters()[0]?.record.quorum.state === 'quorate' || undefined,
          () => parts.services.model.alarms.all().map(({ id, condition }) => `${id}: ${condition}`),
        );
      },
    );
    assert.deepEqual(
      shown.map(([, button]) => button),
      [notificationMessages.showAlarms()],
    );
    assert.match(String(shown[0]?.[0]), messagePattern(alarmMessages.guestsAtRisk, { count: /\d+/ }));
  });
});
