import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { guestTitle } from '../../src/contract/guestName.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { storageLabel } from '../../src/domain/text/labels.ts';
import { nodeJournalMessages } from '../../src/domain/text/nodeJournalMessages.ts';
import { textSchemes } from '../../src/extension/documentSchemes.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { writeJournal } from '../../src/simulator/world/journal.ts';
import { capacityMessages } from '../../src/ui/capacity/capacityMessages.ts';
import { taskLogTextMessages } from '../../src/ui/changes/guestTaskMessages.ts';
import { clusterPageMessages } from '../../src/ui/cluster/clusterPageMessages.ts';
import { runPageAction } from '../../src/ui/flows/pageAction.ts';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { searchMessages } from '../../src/ui/search/searchMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { startsWith } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import {
  access,
  closePages,
  eventually,
  openTabs,
  setConnections,
  withStubbedPrompt,
} from './support/access.ts';
import { runCommand } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

interface CapturedPick {
  readonly shown: vscode.QuickPick<vscode.QuickPickItem>;
  readonly done: Thenable<unknown>;
}

/** Runs a command and captures the quick pick that it opens. */
async function capturePick(run: () => Thenable<unknown>): Promise<CapturedPick> {
  const original = vscode.window.createQuickPick;
  let shown: vscode.QuickPick<vscode.QuickPickItem> | undefined;
  const capturing = (): vscode.QuickPick<vscode.QuickPickItem> => {
    shown = original();
    return shown;
  };
  Object.defineProperty(vscode.window, 'createQuickPick', {
    configurable: true,
    writable: true,
    value: capturing,
  });
  const done = run();
  try {
    return { shown: await eventually('a quick pick', () => shown), done };
  } finally {
    Object.defineProperty(vscode.window, 'createQuickPick', {
      configurable: true,
      writable: true,
      value: original,
    });
  }
}

/** Presses Enter until the command finishes, because the first press may come before the quick pick is shown. */
async function acceptUntil(done: Thenable<unknown>): Promise<void> {
  const accepting = setInterval(
    () => void vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem'),
    200,
  );
  try {
    await done;
  } finally {
    clearInterval(accepting);
  }
}

const numberOf = (id: string): number => Number(id.slice(id.lastIndexOf('/') + 1));

describe('pages and searching in a real extension host', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('pages');
    await showSimulator(simulated);
    await closePages();
  });
  after(async () => {
    await closePages();
    await setConnections(undefined);
    await simulated.simulator.close();
  });
  const labels = (): string[] => openTabs().map(({ label }) => label);
  const waitForTab = (label: string): Promise<string> =>
    eventually(`a tab ${label}`, () => labels().find((found) => found === label), labels);

  const guestTab = (id: string): string =>
    guestPageMessages.tab({
      guest: guestTitle(parts.services.model.guest(id) ?? assert.fail(id)),
      cluster: 'lab',
    });

  it('search finds a guest by VMID and opens its page', async () => {
    const guest = [...parts.services.model.index('cluster:pages.lab').ids.guest][0] ?? '';
    const vmid = guest.slice(guest.lastIndexOf('/') + 1);
    const pick = await capturePick(() => vscode.commands.executeCommand('proxbox.view.search'));
    pick.shown.value = vmid;
    await eventually(
      'a hit',
      () => (pick.shown.items[0]?.label.includes(vmid) ? true : undefined),
      () => pick.shown.items.map(({ label }) => label),
    );
    await acceptUntil(pick.done);
    await waitForTab(guestTab(guest));
    await closePages();
  });

  it('What If finds a node of any cluster by name', async () => {
    await runCommand('proxbox.cluster.whatIf', undefined, { picks: ['$(server) pve2'] });
    await eventually('the page', () => labels().find((label) => label.includes('pve2')), labels);
    await closePages();
  });

  it('a page action opens a task log', async () => {
    const [task] = simulated.simulator.world.cluster('lab').world.tasks.listByNode('pve1');
    assert.ok(task);
    task.log.unshift('a line of this task');
    await runPageAction((await parts.host.load()).context, {
      kind: 'taskLog',
      id: 'cluster:pages.lab',
      upid: task.upid,
    });
    const text = vscode.window.activeTextEditor?.document.getText() ?? '';
    assert.match(
      text,
      startsWith(
        '# ',
        messagePattern(taskLogTextMessages.headerWithTime, { upid: task.upid }),
        '\na line of this task\n',
      ),
    );
    await closePages();
  });

  it("a page action opens a node's system log at a moment, as a read-only document", async () => {
    const node = simulated.simulator.world.cluster('lab').world.nodes.get('pve1') ?? assert.fail();
    const atMs = Date.now() - 5_000;
    writeJournal(node, [
      { atMs: atMs - 2_000, text: 'kernel: a line before' },
      { atMs: atMs + 2_000, text: 'kernel: a line after' },
    ]);
    await runPageAction((await parts.host.load()).context, {
      kind: 'nodeLog',
      id: 'node:pages.lab/pve1',
      atMs,
    });
    const { document, selection } = vscode.window.activeTextEditor ?? assert.fail('no editor');
    assert.match(document.lineAt(selection.active.line - 1).text, /a line before$/);
    assert.deepEqual([document.uri.scheme, document.languageId], [textSchemes.nodeLog, 'log']);
    assert.notEqual(vscode.workspace.fs.isWritableFileSystem(document.uri.scheme), true);
    assert.match(
      document.getText(),
      startsWith('# ', nodeJournalMessages.header({ node: 'pve1', cluster: 'lab' })),
    );
    assert.match(document.getText(), /a line before\n.*^# .*a line after\n/ms);
    await closePages();
  });

  it('opens the pages for a storage and for failed tasks', async () => {
    const [storage] = parts.services.model.index('cluster:pages.lab').ids.storage;

    const { name, node } = parts.services.model.storage(storage ?? '') ?? assert.fail();
    const tab = capacityMessages.storageTab({ storage: storageLabel({ name, node }), cluster: 'lab' });
    const subtitle = historyPageMessages.subtitle({ scope: 'lab', range: historyPageMessages.lastNight() });
    await vscode.commands.executeCommand('proxbox.cluster.capacity', storage);
    await waitForTab(tab);
    await vscode.commands.executeCommand('proxbox.cluster.capacity');
    await waitForTab(capacityMessages.title());
    await vscode.commands.executeCommand('proxbox.cluster.failedTasks', 'node:pages.lab/pve1');
    await waitForTab(historyPageMessages.tab({ subtitle }));
    await closePages();
  });

  it('search finds a guest by IP address', async () => {
    const lab = simulated.simulator.world.cluster('lab').world;
    const guest = [...lab.guests.values()].find(
      ({ startedAtMs, config }) => startedAtMs !== null && config.get('agent') === '1',
    );
    assert.ok(guest);
    const address = `${Math.floor(guest.vmid / 250) % 250}.${(guest.vmid % 250) + 1}`;
    const pick = await capturePick(() => vscode.commands.executeCommand('proxbox.view.search'));
    pick.shown.value = '10.';
    const found = await eventually(
      'the guest with its address',
      () =>
        pick.shown.items.find(
          ({ label, description }) =>
            label.includes(String(guest.vmid)) && description?.includes(`.${address} `),
        ),
      () => pick.shown.items.map(({ label, description }) => [label, description]),
    );
    assert.match(found.description ?? '', /^10\./);
    pick.shown.hide();
    await pick.done;
  });

  it('search shows a hint if nothing matches, and opens nothing when closed', async () => {
    const pick = await capturePick(() => vscode.commands.executeCommand('proxbox.view.search'));
    pick.shown.value = 'a';
    await eventually('hits', () => (pick.shown.items.length > 0 ? true : undefined));
    pick.shown.value = 'no such thing anywhere';
    await eventually(
      'no hits',
      () =>
        pick.shown.items.map(({ label }) => label).join() ===
        searchMessages.noResults({
          filters: 'state: cluster: node: tag: pool: snapshot: is:ha is:problem is:down is:stopped',
        })
          ? true
          : undefined,
      () => pick.shown.items.map(({ label }) => label),
    );
    pick.shown.hide();
    await pick.done;
    assert.deepEqual(labels(), []);
  });

  it('search results update with the fleet and keep the active item', async () => {
    const running = [
      ...parts.services.model.index('cluster:pages.lab').guestsIn('state', guestStateMessages.running()),
    ];
    const first = simulated.simulator.world.cluster('lab').world.guests.get(numberOf(running[0] ?? ''));
    assert.ok(first && running.length > 1);
    const pick = await capturePick(() => vscode.commands.executeCommand('proxbox.view.search'));
    const ids = (): string[] => pick.shown.items.map((item) => Reflect.get(item, 'hit')?.id);
    const query = 'is:guest state:running';
    pick.shown.value = query;
    await eventually('every running guest', () => ids().length === running.length || undefined, ids);
    const last = pick.shown.items.at(-1);
    const activeId = ids().at(-1);
    assert.ok(last);
    pick.shown.activeItems = [last];
    await eventually('the last to be active', () => pick.shown.activeItems[0] === last || undefined);
    try {
      first.status = 'stopped';
      simulated.simulator.world.cluster('lab').world.revision += 1;
      await parts.services.registry.active.get('pages')?.connection.refresh();
      await eventually('one guest fewer', () => ids().length === running.length - 1 || undefined, ids);
      assert.equal(pick.shown.value, query);
      await eventually(
        'the active item to stay',
        () => Reflect.get(pick.shown.activeItems[0] ?? {}, 'hit')?.id === activeId || undefined,
      );
    } finally {
      first.status = 'running';
      simulated.simulator.world.cluster('lab').world.revision += 1;
      pick.shown.hide();
    }
    await pick.done;
  });

  it('the filter applies while typing and stays after the quick pick closes', async () => {
    const pick = await capturePick(() => vscode.commands.executeCommand('proxbox.view.filter'));
    pick.shown.value = 'lab';
    await eventually('the filter', () => (parts.services.tree.filter.text === 'lab' ? true : undefined));
    await vscode.commands.executeCommand('workbench.action.closeQuickOpen');
    await pick.done;
    await vscode.commands.executeCommand('proxbox.view.clearFilter');
    assert.equal(parts.services.tree.filter.text, '');
  });

  it('opens only one HA status page', async () => {
    await Promise.all(
      [1, 2, 3].map(() =>
        vscode.commands.executeCommand('proxbox.cluster.openHaStatus', 'cluster:pages.lab'),
      ),
    );
    await waitForTab(clusterPageMessages.tab({ cluster: 'lab' }));
    assert.deepEqual(labels(), [clusterPageMessages.tab({ cluster: 'lab' })]);
  });

  it('opens a page per guest, from its row or from its HA resource', async () => {
    const [resource] = [...parts.services.model.index('cluster:pages.lab').ids.ha];
    const guest = parts.services.model.guestOf(resource ?? '');
    assert.ok(resource && guest);
    await vscode.commands.executeCommand('proxbox.guest.open', `guest:pages.lab/${guest.vmid}`);
    await vscode.commands.executeCommand('proxbox.guest.open', { id: resource });
    const tab = guestTab(`guest:pages.lab/${guest.vmid}`);
    await waitForTab(tab);
    assert.equal(labels().filter((label) => label === tab).length, 1);
  });

  it('reuses its tab for the next page, unless the tab is pinned', async () => {
    await closePages();
    const [a, b, c] = [...parts.services.model.index('cluster:pages.lab').ids.guest];
    assert.ok(a && b && c);
    for (const id of [a, b]) await vscode.commands.executeCommand('proxbox.guest.open', id);
    await eventually('one tab', () => labels().join() === guestTab(b) || undefined, labels);
    await vscode.commands.executeCommand('workbench.action.pinEditor');
    await eventually(
      'the pin',
      () => vscode.window.tabGroups.activeTabGroup.activeTab?.isPinned || undefined,
    );
    for (const id of [a, c]) await vscode.commands.executeCommand('proxbox.guest.open', id);
    const expected = [b, c].map(guestTab);
    await eventually('two tabs', () => labels().join() === expected.join() || undefined, labels);
    await vscode.window.tabGroups.close(vscode.window.tabGroups.activeTabGroup.tabs);
  });

  it('a closed page can be opened again', async () => {
    await closePages();
    await eventually('no tab', () => (labels().length === 0 ? true : undefined), labels);
    await vscode.commands.executeCommand('proxbox.cluster.openHaStatus', 'cluster:pages.lab');
    await waitForTab(clusterPageMessages.tab({ cluster: 'lab' }));
  });

  it('opens the timeline of a cluster, and of a guest from its HA resource', async () => {
    await closePages();
    const [resource] = [...parts.services.model.index('cluster:pages.lab').ids.ha];
    const guest = parts.services.model.guestOf(resource ?? '');
    assert.ok(resource && guest);
    await vscode.commands.executeCommand('proxbox.cluster.timeline', 'cluster:pages.lab');
    await waitForTab(
      historyPageMessages.tab({
        subtitle: historyPageMessages.subtitle({ scope: 'lab', range: historyPageMessages.lastDay() }),
      }),
    );
    await vscode.commands.executeCommand('proxbox.cluster.timeline', { id: resource });
    await waitForTab(
      historyPageMessages.tab({
        subtitle: historyPageMessages.subtitleForGuest({
          scope: 'lab',
          guest: guestTitle(guest),
          range: historyPageMessages.lastWeek(),
        }),
      }),
    );
    await vscode.commands.executeCommand('proxbox.cluster.timeline');
    await waitForTab(
      historyPageMessages.tab({
        subtitle: historyPageMessages.subtitle({
          scope: commonMessages.allClusters(),
          range: historyPageMessages.lastDay(),
        }),
      }),
    );
    await closePages();
  });

  it('opens one Guests page for any argument', async () => {
    await closePages();
    for (const argument of [undefined, { preset: 'topCpu' }, 'cluster:pages.lab', { preset: 7 }, 42])
      await vscode.commands.executeCommand('proxbox.showGuests', argument);
    await waitForTab(commonMessages.guests());
    assert.equal(openTabs().length, 1);
    await closePages();
  });

  it('exports the timeline in the format of the chosen file', async () => {
    for (const [ending, start] of [
      ['csv', /^time,notBefore,end,cluster,kind,subject/],
      ['json', /^\[\s*(\{|\])/],
    ] as const) {
      const target = vscode.Uri.joinPath(parts.globalStorageUri, `timeline-test.${ending}`);
      await withStubbedPrompt(
        'showSaveDialog',
        () => target,
        () =>
          withStubbedPrompt(
            'showInformationMessage',
            () => undefined,
            async () => vscode.commands.executeCommand('proxbox.cluster.exportTimeline', 'cluster:pages.lab'),
          ),
      );
      assert.match(new TextDecoder().decode(await vscode.workspace.fs.readFile(target)), start);
      await vscode.workspace.fs.delete(target);
    }
  });

  it('opens the first cluster for an invalid argument', async () => {
    await closePages();
    for (const invalid of [{ id: 7 }, ['x'], 'cluster:none.none', 42])
      await vscode.commands.executeCommand('proxbox.cluster.openHaStatus', invalid);
    await waitForTab(clusterPageMessages.tab({ cluster: 'lab' }));
  });
});
