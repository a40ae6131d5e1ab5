import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { alarmStatusMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { quorumAlarmMessages } from '../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { hostMessages } from '../../src/ui/host/hostMessages.ts';
import { statusBarMessages } from '../../src/ui/quorum/statusBarMessages.ts';
import { inOrder, startsWith } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { statusText, votesOf } from '../support/statusTexts.ts';
import { access, eventually, setConnections } from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('the status bar item in a real extension host', () => {
  let simulated: SimulatorConnection;
  let parts: TestApi;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('status');
  });
  after(async () => {
    await setConnections(undefined);
    await simulated.simulator.close();
  });

  const text = (): string | undefined => parts.quorumItem.visibleItem?.text;
  const waitForText = (expected: RegExp): Promise<string> =>
    eventually(
      `the status bar to show ${expected}`,
      () => (expected.test(text() ?? '') ? text() : undefined),
      text,
    );
  const good = /^\$\((pass|info|shield)\)/;

  it('does not show a healthy state before quorum is reported', async () => {
    const seen = new Set<string>();
    const recordText = (): void => {
      const quorum = parts.services.model.clusters()[0]?.record.quorum.state;
      if (quorum !== 'quorate') seen.add(text() ?? '');
    };
    const subscription = parts.services.model.onDidChangeSync(recordText);
    try {
      await showSimulator(simulated);
    } finally {
      subscription.dispose();
    }
    assert.deepEqual(
      [...seen].filter((shown) => good.test(shown)),
      [],
    );
    // The simulated guests have no backups.
    await waitForText(startsWith(`$(warning) ${votesOf('lab')} · `));
  });

  it('has a name, an accessible label, a tooltip table and a command', () => {
    const item = parts.quorumItem.visibleItem;
    assert.equal(item?.name, hostMessages.statusBarName());
    assert.match(
      item?.accessibilityInformation?.label ?? '',
      messagePattern(statusBarMessages.accessibleQuorum, {
        status: inOrder('lab', quorumStateMessages.quorate()),
      }),
    );
    assert.ok(item?.tooltip instanceof vscode.MarkdownString);
    assert.match(item.tooltip.value, /\| *lab *\|/);
    assert.ok(
      typeof item.tooltip.isTrusted === 'object' && item.tooltip.isTrusted.enabledCommands.length > 0,
    );
    assert.equal(typeof item.command === 'object' ? item.command.command : '', 'proxbox.showOverview');
    assert.equal(item.backgroundColor, undefined);
  });

  it('does not show a healthy state while the cluster is unreachable', async () => {
    const { simulator } = simulated;
    const readAgain = async (): Promise<void> => {
      await parts.services.registry.active
        .get('status')
        ?.connection.refresh()
        .catch(() => undefined);
    };
    simulator.faults.get('lab')?.set({ kind: 'down' });
    await simulator.updateListeners();
    await readAgain();
    await waitForText(/^\$\((debug-disconnect|history|question)\) /);
    const seen: string[] = [];
    const subscription = parts.services.model.onDidChange(() => seen.push(text() ?? ''));
    // Let several polls fail.
    await eventually(
      'three more changes',
      async () => {
        await readAgain();
        return seen.length >= 3 ? true : undefined;
      },
      () => seen.length,
    );
    subscription.dispose();
    assert.deepEqual(
      seen.filter((shown) => good.test(shown)),
      [],
    );
    simulator.faults.get('lab')?.set({ kind: 'none' });
    await simulator.updateListeners();
    await parts.services.registry.active.get('status')?.connection.refresh();
    await waitForText(startsWith(`$(warning) ${votesOf('lab')}`));
  });

  it('turns red without quorum, and stays red after acknowledgment', async () => {
    const { world } = simulated.simulator;
    const names = simulated.simulator.clusters[0]?.nodes.slice(1) ?? [];
    const setPower = (on: boolean): void =>
      world.command('lab', (behavior, nowMs) => {
        for (const name of names) behavior.setNodePower(name, on, nowMs);
      });
    setPower(false);
    await waitForText(startsWith(statusText('error', votesOf('lab', 1), quorumAlarmMessages.noQuorum())));
    const background = (): string | undefined => parts.quorumItem.visibleItem?.backgroundColor?.id;
    assert.equal(background(), 'statusBarItem.errorBackground');
    await vscode.commands.executeCommand('proxbox.quorum.acknowledge');
    // The text has no room for this count, because it also counts the advisory about backups.
    const label = (): string => parts.quorumItem.visibleItem?.accessibilityInformation?.label ?? '';
    const acknowledged = inOrder(
      quorumAlarmMessages.noQuorum(),
      '1/3',
      alarmStatusMessages.acknowledgedCount({ count: 1 }),
    );
    await eventually(
      'the acknowledgment to be counted',
      () => acknowledged.test(label()) || undefined,
      label,
    );
    assert.equal(background(), 'statusBarItem.errorBackground');
    setPower(true);
  });
});
