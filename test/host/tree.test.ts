import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import type { RowElement } from '../../src/extension/trees/fleetTreeProvider.ts';
import { treeMessages } from '../../src/ui/tree/treeMessages.ts';
import { startsWith } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { access, eventually, setConnections } from './support/access.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('the Clusters tree in a real extension host', () => {
  let simulated: SimulatorConnection;
  let parts: TestApi;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('tree', { clusters: ['lab', 'prod'], hostileNames: true });
    await showSimulator(simulated);
    await vscode.commands.executeCommand('proxbox.clusters.focus');
  });
  after(async () => {
    await vscode.commands.executeCommand('proxbox.view.clearFilter');
    await setConnections(undefined);
    await simulated.simulator.close();
  });

  /** Returns every row of the tree as VS Code receives it. */
  function allRows(): { element: RowElement; item: vscode.TreeItem }[] {
    const { provider } = parts.treeView;
    const visit = (element: RowElement): { element: RowElement; item: vscode.TreeItem }[] => [
      { element, item: provider.getTreeItem(element) },
      ...provider.getChildren(element).flatMap(visit),
    ];
    return provider.getChildren().flatMap(visit);
  }
  const idOf = (item: vscode.TreeItem): string => item.id ?? '';

  it('gives every row a unique ID that includes its cluster', () => {
    const ids = allRows().map(({ item }) => idOf(item));
    assert.ok(ids.length > 40, `${ids.length} rows`);
    assert.equal(new Set(ids).size, ids.length);
    assert.deepEqual(
      ids.filter((id) => !/^[a-z]+:tree\.(lab|prod)(\/|$)/.test(id)),
      [],
    );
  });

  it('gives every row an accessible label and no control characters', () => {
    for (const { item } of allRows()) {
      const spoken = item.accessibilityInformation?.label ?? '';
      assert.match(spoken, /, /, idOf(item));
      // Rows are rendered as plain text, so only control characters could do harm.
      for (const text of [spoken, String(item.label), String(item.description ?? '')])
        assert.doesNotMatch(text, /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u, idOf(item));
    }
  });

  it('knows the parent of every row, so that it can be revealed', () => {
    const { provider } = parts.treeView;
    for (const { element } of allRows())
      for (const child of provider.getChildren(element)) assert.equal(provider.getParent(child), element);
  });

  it('resolves an untrusted, escaped tooltip for every row', async () => {
    const { provider } = parts.treeView;
    for (const { element, item } of allRows()) {
      const { tooltip } = await provider.resolveTreeItem(item, element);
      assert.ok(tooltip instanceof vscode.MarkdownString, idOf(item));
      assert.notEqual(tooltip.isTrusted, true);
      assert.notEqual(tooltip.supportHtml, true);
      assert.doesNotMatch(tooltip.value, /(?<!\\)<(script|img|b)\b/i, idOf(item));
    }
  });

  it('reveals a row and gives it the keyboard focus', async () => {
    const { treeView } = parts;
    const node = 'node:tree.lab/pve-lab-02';
    const known = allRows().find(({ item }) => idOf(item).startsWith('node:tree.lab/'));
    const id = known === undefined ? node : idOf(known.item);
    await vscode.commands.executeCommand('workbench.view.explorer');
    await vscode.commands.executeCommand('proxbox.row.revealInTree', id);
    await eventually('the row to be selected', () =>
      treeView.view.selection[0]?.id === id ? true : undefined,
    );
    assert.equal(treeView.view.visible, true);

    // If the list has the focus, its own commands continue from the revealed row.
    await vscode.commands.executeCommand('list.focusDown');
    await vscode.commands.executeCommand('list.select');
    const next = await eventually('the next row to be selected', () => {
      const [selected] = treeView.view.selection;
      return selected !== undefined && selected.id !== id ? selected.id : undefined;
    });
    // The editor may still be loading the node's guests.
    const nodes = treeView.provider.getChildren({ id: 'cat:tree.lab/nodes' }).map((element) => element.id);
    const below = [treeView.provider.getChildren({ id })[0]?.id, nodes[nodes.indexOf(id) + 1]];
    assert.ok(below.includes(next), next);
  });

  it('refreshes only changed rows, and keeps elements, selection and IDs', async () => {
    const { treeView, services } = parts;
    const { provider } = treeView;
    // After a row is refreshed, VS Code forgets its descendants, even selected ones, until it requests them again.
    const selection = (): Promise<string> =>
      eventually('a selected row', () => treeView.view.selection[0]?.id);
    const selected = await selection();
    const before = new Map(allRows().map(({ element }) => [element.id, element]));
    const collapsed: string[] = [];
    const announced: (RowElement | null)[] = [];
    // The test cannot control how many rows change: two missed polls on a busy machine make a whole cluster stale. So
    // compare each refreshed row with its previous content.
    const serialize = (element?: RowElement): string =>
      JSON.stringify([
        element === undefined ? null : provider.getTreeItem(element),
        provider.getChildren(element).map(({ id }) => id),
      ]);
    const rendered = new Map(
      [undefined, ...before.values()].map((element) => [element?.id, serialize(element)]),
    );
    const unchanged: string[] = [];
    const subscriptions = [
      treeView.view.onDidCollapseElement(({ element }) => collapsed.push(element.id)),
      provider.onDidChangeTreeData((elements) => {
        announced.push(...(elements ?? [null]));
        for (const element of elements ?? [undefined]) {
          const serialized = serialize(element);
          if (rendered.get(element?.id) === serialized) unchanged.push(element?.id ?? 'the whole tree');
          rendered.set(element?.id, serialized);
        }
      }),
    ];
    try {
      const lab = simulated.simulator.world.cluster('lab');
      const guest = [...lab.world.guests.values()].find(
        ({ status, vmid }) =>
          status === 'running' && services.model.guest(`guest:tree.lab/${vmid}`)?.haManaged === 'notManaged',
      );
      assert.ok(guest);
      const id = `guest:tree.lab/${guest.vmid}`;
      guest.status = 'stopped';
      lab.world.revision += 1;
      await services.registry.active.get('tree')?.connection.refresh();
      await eventually(
        'the guest to show as stopped',
        () =>
          String(provider.getTreeItem({ id }).description).startsWith(guestStateMessages.stopped()) ||
          undefined,
        () => provider.getTreeItem({ id }).description,
      );
      await eventually('the change to be announced', () => announced.find((element) => element?.id === id));
      assert.deepEqual(unchanged, []);
      for (const { element } of allRows())
        assert.ok(!before.has(element.id) || before.get(element.id) === element, element.id);
      assert.equal(await selection(), selected);
      assert.deepEqual(collapsed, []);
    } finally {
      for (const subscription of subscriptions) subscription.dispose();
    }
  });

  it('filters to problems and shows the filter next to the title', async () => {
    const { treeView } = parts;
    const all = allRows().length;
    await vscode.commands.executeCommand('proxbox.view.showProblemsOnly');
    assert.match(
      treeView.view.description ?? '',
      startsWith(
        messagePattern(treeMessages.filterSummary, {
          filter: treeMessages.filterProblems(),
          count: /\d+/,
        }),
      ),
    );
    assert.ok(allRows().length < all);
    await vscode.commands.executeCommand('proxbox.view.clearFilter');
    assert.equal(allRows().length, all);
    assert.doesNotMatch(treeView.view.description ?? '', messagePattern(treeMessages.filterSummary));
  });

  it('groups guests as chosen, keeps the selected guest, and remembers the choice for this window', async () => {
    const { treeView, services } = parts;
    const branch = 'cat:tree.lab/guests';
    const groups = (): string[] => treeView.provider.getChildren({ id: branch }).map(({ id }) => id);
    const { model } = services;
    const running = [...model.index('cluster:tree.lab').guestsIn('state', guestStateMessages.running())];
    const guest = running.find((id) => model.resourceIdOf(id) !== undefined);
    assert.ok(guest);
    const row = model.resourceIdOf(guest);
    await treeView.reveal(guest);
    await eventually('the guest to be selected', () => treeView.view.selection[0]?.id === guest || undefined);
    try {
      await vscode.commands.executeCommand('proxbox.view.groupByState');
      assert.ok(groups().includes(`${branch}/state/${guestStateMessages.running()}`), groups().join(' '));
      assert.equal(services.windowState.get('proxbox.guestGrouping'), 'state');
      await treeView.reveal(guest);
      await eventually('it to be selected again', () => treeView.view.selection[0]?.id === row || undefined);
      const ids = allRows().map(({ item }) => idOf(item));
      assert.equal(new Set(ids).size, ids.length);
      await vscode.commands.executeCommand('proxbox.view.groupByNone');
      assert.deepEqual(
        groups().filter((id) => id.startsWith('cat:')),
        [],
      );
    } finally {
      await vscode.commands.executeCommand('proxbox.view.groupByAutomatic');
    }
    assert.equal(services.windowState.get('proxbox.guestGrouping'), 'automatic');
  });

  it("runs commands on the row that a page's context menu passes", async () => {
    const [resource = ''] = parts.services.model.index('cluster:tree.lab').ids.ha;
    const handed = { webviewSection: 'ha', rowId: resource, hasNode: true, webview: 'proxbox.haStatus' };
    await vscode.commands.executeCommand('proxbox.row.copyId', handed);
    assert.match(await vscode.env.clipboard.readText(), new RegExp(resource.split('/')[1] ?? ''));
    await vscode.commands.executeCommand('proxbox.row.revealInTree', handed);
    const { view } = parts.treeView;
    await eventually('its row to be selected', () => view.selection[0]?.id === resource || undefined);
    await vscode.commands.executeCommand('proxbox.row.revealNode', handed);
    await eventually('its node to be selected', () => view.selection[0]?.id.startsWith('node:') || undefined);
  });

  it('copies all selected rows', async () => {
    const ids = allRows()
      .map(({ item }) => idOf(item))
      .filter((id) => id.startsWith('guest:tree.lab/'))
      .slice(0, 3);
    await vscode.commands.executeCommand(
      'proxbox.row.copyId',
      { id: ids[0] },
      ids.map((id) => ({ id })),
    );
    const copied = (await vscode.env.clipboard.readText()).split('\n');
    assert.equal(copied.length, 3);
    assert.ok(
      copied.every((line) => line.includes('lab')),
      copied.join(' | '),
    );
  });
});
