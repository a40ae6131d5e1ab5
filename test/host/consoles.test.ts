import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { consoleProxyMessages } from '../../src/aggregator/changes/workflows/consoleProxy/consoleProxyMessages.ts';
import { enableWritesPhrase } from '../../src/contract/intent/settings.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { rightsMessages } from '../../src/ui/access/rightsMessages.ts';
import { consoleTabMessages } from '../../src/ui/consoles/consoleTabMessages.ts';
import { hostMessages } from '../../src/ui/host/hostMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import {
  access,
  closePages,
  eventually,
  openTabs,
  setConnections,
  withStubbedPrompt,
} from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('consoles in a real extension host', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('consoles', { speed: 200 });
    await showSimulator(simulated);
    const { poller } = await parts.changes.load();
    await eventually('the permissions and the guest to be loaded', () =>
      poller.snapshot('consoles')?.me == null
        ? undefined
        : parts.services.model.guest('guest:consoles.lab/201'),
    );
  });
  after(async () => {
    await closePages();
    await setConnections([]);
    await simulated.simulator.close();
  });

  const open = (id: string): Thenable<unknown> =>
    vscode.commands.executeCommand('proxbox.row.openConsole', { id });
  /** Returns the cluster's open consoles, based on its running tasks. */
  const consoles = (): string[] => {
    const { tasks, nodes } = simulated.simulator.world.cluster('lab').world;
    return [...nodes.keys()].flatMap((node) =>
      tasks
        .listByNode(node)
        .filter(({ type, status }) => /^vnc/.test(type) && status === undefined)
        .map(({ type, id }) => `${type} ${id}`),
    );
  };

  it('offer to turn on writes if the server is read-only', async () => {
    const promptArgs: unknown[] = [];
    await withStubbedPrompt(
      'showWarningMessage',
      (...args) => void promptArgs.push(...args),
      async () => open('guest:consoles.lab/201'),
    );
    assert.match(String(promptArgs[0]), messagePattern(rightsMessages.refused, { cluster: 'lab' }));
    assert.ok(promptArgs.includes(hostMessages.turnOnWrites()), String(promptArgs));
    const active = parts.services.registry.active.get('consoles');
    await active?.intent.changeSettings({
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    });
    await (await parts.changes.load()).poller.refresh();
  });

  it('open a container console as a terminal, and end it when the terminal is closed', async () => {
    await open('guest:consoles.lab/201');
    const terminal = await eventually('the terminal', () => vscode.window.activeTerminal);
    assert.match(terminal.name, /dns.* · lab$/);
    assert.deepEqual(consoles(), ['vncproxy 201']);
    const ended = new Promise((resolve) => vscode.window.onDidCloseTerminal(resolve));
    terminal.dispose();
    await ended;
    await eventually('the console to end', () => (consoles().length === 0 ? true : undefined), consoles);
  });

  it('reconnect on Enter after the guest is running again', async () => {
    const { world } = simulated.simulator.world.cluster('lab');
    const tools = world.guests.get(250);
    assert.ok(tools !== undefined);
    const startedAtMs = tools.startedAtMs;
    const run = (isRunning: boolean): void => {
      tools.startedAtMs = isRunning ? startedAtMs : null;
      world.revision += 1;
    };
    await open('guest:consoles.lab/250');
    const terminal = await eventually('the terminal', () => vscode.window.activeTerminal);
    run(false);
    await eventually('the console to end', () => (consoles().length === 0 ? true : undefined), consoles);
    run(true);
    let pressedAtMs = 0;
    await eventually(
      'the console to open again',
      () => {
        // Each Enter is a request, and too many would trigger the aggregator's rate limit.
        if (Date.now() - pressedAtMs > 1_000) {
          pressedAtMs = Date.now();
          terminal.sendText('', true);
        }
        return consoles().includes('vncproxy 250') ? true : undefined;
      },
      consoles,
    );
    terminal.dispose();
    await eventually('the console to end', () => (consoles().length === 0 ? true : undefined), consoles);
  });

  it('open the shell of a node', async () => {
    // The cluster simulates Proxmox VE 8, which does not allow node shells for API tokens.
    const { world } = simulated.simulator.world.cluster('lab');
    Object.assign(world, { release: { ...world.release, tokenTerminals: ['node', 'guest'] } });
    await open('node:consoles.lab/pve2');
    const terminal = await eventually('the terminal', () => vscode.window.activeTerminal);
    assert.match(terminal.name, /^pve2 · lab$/);
    assert.deepEqual(consoles(), ['vncshell ']);
    terminal.dispose();
  });

  it('show a VM screen in a page, and end the console when the page is closed', async () => {
    await open('ha:consoles.lab/vm:101');
    await eventually('the page', () =>
      openTabs().find(
        ({ input }) => input instanceof vscode.TabInputWebview && /proxbox\.screen$/.test(input.viewType),
      ),
    );
    await eventually('the console', () => (consoles().includes('vncproxy 101') ? true : undefined), consoles);
    await closePages();
    await eventually('the console to end', () => (consoles().length === 0 ? true : undefined), consoles);
  });

  it('offer to start a stopped guest', async () => {
    const promptArgs: unknown[] = [];
    await withStubbedPrompt(
      'showWarningMessage',
      (...args) => void promptArgs.push(...args),
      async () => open('guest:consoles.lab/150'),
    );
    assert.match(
      String(promptArgs[0]),
      messagePattern(consoleProxyMessages.guestStopped, { guest: /.*scratch.*150.*/ }),
    );
    assert.ok(promptArgs.includes(consoleTabMessages.startButton()));
  });
});
