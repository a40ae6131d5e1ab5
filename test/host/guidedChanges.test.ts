import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { planFindingMessages } from '../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { parseIntent } from '../../src/ui/documents/parseIntent.ts';
import { editMessages } from '../../src/ui/drafts/editMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import {
  access,
  closePages,
  eventually,
  openTabs,
  setConnections,
  withStubbedPrompt,
} from './support/access.ts';
import { activeForm } from './support/activeForm.ts';
import { enableWriteAccess } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

/** The text to type, or part of the label to select. A function runs while its prompt is open. */
type Answer = string | (() => Promise<string>);

/**
 * Answers the prompts that appear during `start`, in order. Every quick pick, input box and modal dialog takes one
 * answer, and a notification takes one if it has that button. `steps` counts the command and the answers.
 */
async function perform(start: () => PromiseLike<unknown>, ...answers: Answer[]) {
  const left = [...answers];
  const texts: string[] = [];
  const next = async (prompt: unknown): Promise<string> => {
    const answer = left.shift() ?? assert.fail(`unexpected prompt: ${JSON.stringify(prompt)}`);
    return typeof answer === 'string' ? answer : answer();
  };
  const showMessage = async (text: unknown, ...rest: readonly unknown[]) => {
    const { modal, detail = '' } = (rest[0] ?? {}) as vscode.MessageOptions;
    texts.push(`${text}\n${detail}`);
    if (modal !== true && !rest.includes(left[0])) return undefined;
    const answer = await next(text);
    return rest.find((button) => button === answer);
  };
  const stubs = {
    showInformationMessage: showMessage,
    showWarningMessage: showMessage,
    showErrorMessage: showMessage,
    showInputBox: next,
    async showQuickPick(items: unknown) {
      const answer = await next(items);
      return (items as vscode.QuickPickItem[]).find(({ label }) => label.includes(answer));
    },
  };
  await Object.entries(stubs).reduce(
    (inner, [name, stub]) =>
      () =>
        withStubbedPrompt(name as keyof typeof stubs, stub, inner),
    async (): Promise<void> => void (await start()),
  )();
  assert.deepEqual(left, [], texts.join('\n'));
  return { steps: 1 + answers.length, shown: texts.join('\n') };
}

/**
 * Saves the active editor until the extensions have been notified of it. The editor merges a save into a running
 * Auto Save, and skips the remaining listeners if another extension's listener is slow.
 */
async function saveManually(): Promise<void> {
  let isNotified = false;
  const listener = vscode.workspace.onWillSaveTextDocument(({ reason }) => {
    isNotified ||= reason === vscode.TextDocumentSaveReason.Manual;
  });
  try {
    await eventually('a manual save', async () => {
      await vscode.commands.executeCommand('workbench.action.files.save');
      return isNotified || undefined;
    });
  } finally {
    listener.dispose();
  }
}

describe('creating and editing guests in a real extension host', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;
  const lab = 'cluster:guided.lab';
  const applyOne = changeTextMessages.applyButton({ count: 1 });

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('guided', { speed: 200, clusters: ['lab', 'prod'] });
    await showSimulator(simulated);
    for (const typed of ['lab', 'prod']) await enableWriteAccess(`cluster:guided.${typed}`);
  });
  afterEach(closePages);
  after(async () => {
    await setConnections([]);
    await simulated.simulator.close();
  });

  const guestsOf = (cluster = 'lab') =>
    simulated.simulator.world.clusters.get(cluster)?.world.guests ?? assert.fail();
  const guest = (vmid: number, cluster = 'lab') =>
    guestsOf(cluster).get(vmid) ?? assert.fail(`no guest ${vmid}`);
  const named = (name: string) => [...guestsOf().values()].find((candidate) => candidate.name === name);
  const id = (vmid: number, cluster = 'lab'): string => `guest:guided.${cluster}/${vmid}`;
  const command =
    (name: string, ...args: unknown[]) =>
    () =>
      vscode.commands.executeCommand(`proxbox.guest.${name}`, ...args);
  const admin = async (route: string, body: object): Promise<void> => {
    const { url, token } = simulated.simulator.admin;
    const headers = { authorization: `Bearer ${token}` };
    const reply = await fetch(`${url}/clusters/lab${route}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    assert.ok(reply.ok, await reply.text());
  };

  const submit = (values: Record<string, string>) =>
    perform(async () => (await activeForm(parts)).submit(values));

  it('creates a VM from a template, and turns the tab of the form into that of the run', async () => {
    await perform(command('createVm'), 'lab');
    const { shown } = await submit({ source: 'debian-12-template', name: 'web-9' });
    assert.equal(named('web-9')?.config.get('ciuser'), 'debian', shown);
    assert.match(parts.pages.activePageKey('proxbox.plan') ?? '', /^run:guided\//);
  });

  it('keeps the draft of a closed form, and saves it as a valid document without its root password', async () => {
    await perform(command('createContainer', lab));
    await (await activeForm(parts)).fill({ source: 'alpine', name: 'cache-1', memory: '1' });
    await closePages();
    await perform(command('createContainer', 'node:guided.lab/pve3'));
    const form = await (await activeForm(parts)).fill({ password: 'correct horse' });
    await form.send('save');
    const text = vscode.window.activeTextEditor?.document.getText() ?? '';
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
    const [entry] = parseIntent(text, 'yaml').document?.guests ?? [];
    assert.deepEqual(entry, { ...entry, op: 'create', name: 'cache-1', node: 'pve3', memory_mib: 1024 });
    const stored = JSON.stringify(parts.services.windowState.get('formDrafts'));
    assert.ok(stored.includes('cache-1') && !`${text}${stored}`.includes('correct horse'));
    assert.equal(named('cache-1'), undefined);
  });

  it('changes a tag in three steps, and nothing else', async () => {
    const before = new Map(guest(101).config);
    const { steps } = await perform(command('editTags', id(101)), 'web live', applyOne);
    assert.equal(steps, 3);
    assert.deepEqual([...guest(101).tags].sort(), ['live', 'web']);
    assert.deepEqual(new Map(guest(101).config).set('tags', ''), before.set('tags', ''));
  });

  it('tags guests of two clusters with one confirmation, and skips a locked one', async () => {
    await admin('/guests/111/lock', { lock: 'backup' });
    const other =
      [...guestsOf('prod').values()].find(
        ({ lock, template, tags }) => lock === null && !template && tags.length > 0,
      ) ?? assert.fail();
    const ids = [id(110), id(111), id(other.vmid, 'prod')];
    const otherTags = other.tags;
    const { steps, shown } = await perform(
      command('editTags', ids[0], ids),
      'audit -ci',
      changeTextMessages.applyButton({ count: 2 }),
    );
    assert.equal(steps, 3);
    assert.match(shown, messagePattern(planFindingMessages.guestLocked, { guest: /VM 111.*?/ }));
    assert.deepEqual([guest(110).tags, guest(111).tags], [['audit'], ['ci']]);
    assert.deepEqual([...other.tags].sort(), [...otherTags.filter((tag) => tag !== 'ci'), 'audit'].sort());
  });

  it('says on the button that the memory of a running VM stays pending', async () => {
    await perform(command('editMemory', id(102)));
    const form = await (await activeForm(parts)).fill({ memory: '6' });
    assert.equal(form.block?.submit.label, editMessages.saveAsPending());
    await submit({});
    assert.deepEqual([...guest(102).pending], [['memory', '6144']]);
  });

  it('edits the name, start at boot, cores and disk size', async () => {
    const { diskBytes, onboot } = guest(250);
    await perform(command('rename', id(250)), 'toolbox', applyOne);
    await eventually(
      'the new name',
      () => parts.services.model.guest(id(250))?.name === 'toolbox' || undefined,
    );
    await perform(
      command('editStartAtBoot', id(250)),
      onboot ? commonMessages.no() : commonMessages.yes(),
      applyOne,
    );
    await perform(command('editCpu', id(250)));
    await submit({ cores: '3', rootfs: '+2' });
    const after = guest(250);
    assert.deepEqual([after.onboot, after.cores, after.diskBytes], [!onboot, 3, diskBytes + 2 * 1024 ** 3]);
  });

  it('does not overwrite a name that changed while the prompt was open', async () => {
    const { shown } = await perform(command('rename', id(150)), async () => {
      guest(150).config.set('name', 'theirs');
      return 'mine';
    });
    assert.match(shown, messagePattern(planFindingMessages.changedSinceEdit, { guest: /VM 150.*?/ }));
    assert.equal(guest(150).config.get('name'), 'theirs');
  });

  it('applies notes when they are saved, and after a conflict only once the user has compared them', async () => {
    await perform(command('editNotes', id(251)));
    const editor = vscode.window.activeTextEditor ?? assert.fail();
    const { document } = editor;
    const notes = () => guest(251).config.get('description')?.trimEnd();
    await editor.edit((edit) =>
      edit.replace(new vscode.Range(0, 0, document.lineCount, 0), '# Owner\n\nops'),
    );
    guest(251).config.set('description', 'theirs');
    await perform(command('editNotes', document.uri), editMessages.compareNotes());
    assert.equal(notes(), 'theirs');
    assert.ok(openTabs().some(({ input }) => input instanceof vscode.TabInputTextDiff));
    await perform(async () => {
      await saveManually();
      await eventually('the notes to be applied', () => notes() === '# Owner\n\nops' || undefined, notes);
    });
  });
});
