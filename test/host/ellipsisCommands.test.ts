import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import type { TestApi } from '../../src/extension/extension.ts';
import { commandTable } from '../../src/ui/flows/commandTable.ts';
import { access, closePages, eventually, extensionId, setConnections } from './support/access.ts';

/** The service suite tests the commands that the editor shares with the browser. */

/** Dismisses every prompt while `body` runs. Returns whether the user was asked, or told why nothing can be done. */
async function asksOrRefuses(body: () => PromiseLike<unknown>): Promise<boolean> {
  let didAsk = false;
  const dismiss = async (): Promise<void> => {
    didAsk = true;
  };
  const dismissing = (create: () => vscode.QuickInput) => () => {
    const input = create();
    const show = input.show.bind(input);
    input.show = () => {
      didAsk = true;
      show();
      input.hide();
    };
    return input;
  };
  const stubs = {
    showQuickPick: dismiss,
    showInputBox: dismiss,
    showWarningMessage: dismiss,
    showErrorMessage: dismiss,
    createQuickPick: dismissing(vscode.window.createQuickPick),
    createInputBox: dismissing(vscode.window.createInputBox),
  };
  const originals = Object.keys(stubs).map((name) => [name, Reflect.get(vscode.window, name)]);
  Object.assign(vscode.window, stubs);
  try {
    await body();
  } finally {
    Object.assign(vscode.window, Object.fromEntries(originals));
  }
  return didAsk;
}

describe('an editor command that ends in an ellipsis', () => {
  let parts: TestApi;
  const node = 'node:demo.lab/pve1';
  const connections = () => vscode.workspace.getConfiguration('proxbox').get<unknown[]>('connections') ?? [];
  before(async () => {
    parts = await access();
    await vscode.commands.executeCommand('proxbox.demo.start');
    await eventually('the demo to be loaded', () => parts.services.model.node(node));
  });
  after(async () => {
    await closePages();
    await setConnections(undefined);
  });

  it('asks first, from the palette and on a row', async () => {
    const commands: { command: string; title: string }[] =
      vscode.extensions.getExtension(extensionId)?.packageJSON.contributes.commands;
    const own = commands.filter(({ command, title }) => title.endsWith('…') && !(command in commandTable));
    assert.ok(own.length > 0);
    const before = connections();
    const unasked: string[] = [];
    for (const { command } of own)
      for (const row of [undefined, 'connection:demo', 'cluster:demo.lab', node])
        if (!(await asksOrRefuses(() => vscode.commands.executeCommand(command, row))))
          unasked.push(`${command} ${row}`);
    assert.deepEqual(unasked, []);
    assert.deepEqual(connections(), before);
  });
});
