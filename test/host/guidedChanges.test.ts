import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { applyResultMessages } from '../../src/aggregator/changes/apply/applyResultMessages.ts';
import { planFindingMessages } from '../../src/aggregator/changes/plan/planFindingMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { parseIntent } from '../../src/ui/documents/parseIntent.ts';
import { creationMessages } from '../../src/ui/drafts/creationMessages.ts';
import { editMessages } from '../../src/ui/drafts/editMessages.ts';
import { applyBlockerMessages } from '../../src/ui/plans/applyBlockerMessages.ts';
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

  /** Sends an input to the page of the newest draft. */
  const click =
    (name: string, value = '') =>
    async () => {
      const { key } = (await parts.host.load()).context.plans.all.at(-1) ?? assert.fail('no draft');
      await (await parts.pages.open('proxbox.plan', key)).handle({ kind: 'input', name, value });
    };

  it('creates a VM from a template in five steps, including the choice of the cluster', async () => {
    await perform(command('createVm'), 'lab', 'debian-12-template', 'web-9');
    const { shown } = await perform(click('apply'));
    assert.equal(named('web-9')?.config.get('ciuser'), 'debian', shown);
    assert.ok(
      openTabs().some(
        ({ input }) => input instanceof vscode.TabInputWebview && input.viewType.endsWith('proxbox.plan'),
      ),
    );
  });

  it('saves a container as a valid document without its root password, and creates nothing', async () => {
    await perform(command('createContainer', 'node:guided.lab/pve3'), 'alpine', 'cache-1');
    await perform(click('setting', creationMessages.password()), 'correct horse');
    await perform(click('setting', editMessages.memory()), '1 GiB');
    await perform(click('save'));
    const text = vscode.window.activeTextEditor?.document.getText() ?? '';
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
    const [entry] = parseIntent(text, 'yaml').document?.guests ?? [];
    assert.deepEqual(entry, { ...entry, op: 'create', name: 'cache-1', node: 'pve3', memory_mib: 1024 });
    assert.ok(!text.includes('correct horse'));
    assert.equal(named('cache-1'), undefined);
  });

  it('applies a blocked plan only once it is corrected', async () => {
    await perform(command('createVm', lab), 'ubuntu-24.04.3', 'iso-1');
    for (const vmid of ['101', '700']) {
      await perform(click('setting', creationMessages.vmid()), vmid);
      await perform(click('apply'));
    }
    assert.deepEqual([guest(101).name, guest(700).name], ['web-1', 'iso-1']);
  });

  it('creates nothing if the VMID is taken while the form is open', async () => {
    await perform(command('createVm', lab), 'debian-12-template', 'late');
    await perform(click('setting', creationMessages.vmid()), '701');
    const { intent } = parts.services.registry.active.get('guided') ?? assert.fail();
    const diffs = [
      { op: 'create', kind: 'qemu', payload: { vmid: 701, node: 'pve1', name: 'early' } } as const,
    ];
    await intent.apply('lab', {
      runUuid: 'early',
      diffs,
      planHash: (await intent.plan('lab', diffs)).plan_hash ?? '',
    });
    await eventually('the other guest', () => guestsOf().get(701));
    const { shown } = await perform(click('apply'));
    // Either the editor has already seen the other guest, or the aggregator rejects the plan.
    const rejections = [
      messagePattern(applyBlockerMessages.guestCreated),
      messagePattern(applyResultMessages.clusterChangedSincePlan),
    ];
    assert.ok(
      rejections.some((pattern) => pattern.test(shown)),
      shown,
    );
    assert.deepEqual([guest(701).name, named('late')], ['early', undefined]);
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

  it('saves the memory of a running VM only through the button for a pending change', async () => {
    await perform(command('editMemory', id(102)), '6 GiB', applyOne);
    assert.equal(guest(102).pending.size, 0);
    await perform(command('editMemory', id(102)), '6 GiB', editMessages.saveAsPending());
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
    await perform(command('editCpu', id(250)), '3', applyOne);
    await perform(command('resizeDisk', id(250)), '+2', applyOne);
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
    }, applyOne);
  });
});
