import { strict as assert } from 'node:assert';
import { existsSync } from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { approvalRequestMessages } from '../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { storeMessages } from '../../src/aggregator/store/storeMessages.ts';
import { enableWritesPhrase } from '../../src/contract/intent/settings.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { activityMessages } from '../../src/ui/activity/activityMessages.ts';
import { approvalViewMessages } from '../../src/ui/approvals/approvalViewMessages.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { destroyRequestMessages } from '../../src/ui/changes/destroyRequestMessages.ts';
import { approvalCommandMessages } from '../../src/ui/flows/approvals/approvalCommandMessages.ts';
import { intentCommandMessages } from '../../src/ui/flows/intent/intentCommandMessages.ts';
import { documentSecretMessages } from '../../src/ui/plans/documentSecretMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { startsWith } from '../support/expectedTexts.ts';
import { messagePattern } from '../support/messagePattern.ts';
import {
  access,
  closePages,
  eventually,
  openTabs,
  setConnections,
  withStubbedPrompt,
  withTypedInput,
} from './support/access.ts';
import { enableWriteAccess, runCommand } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

const text = `version: 1
cluster: lab
guests:
  - op: create
    kind: qemu
    vmid: 150
    node: pve1
    name: taken
  - op: create
    kind: qemu
    vmid: 160
    node: pve1
    name: web-4
    cores: 2
  - op: delete
    kind: qemu
    vmid: 105
    node: pve2
    reason: the auditors have their copy
`;

describe('intent documents in a real extension host', () => {
  let parts: TestApi;
  let simulated: SimulatorConnection;
  let uri: vscode.Uri;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('intent', { speed: 200 });
    await showSimulator(simulated);
    const folder = vscode.Uri.joinPath(parts.globalStorageUri, 'intent-test');
    uri = vscode.Uri.joinPath(folder, 'shop.proxbox-intent.yaml');
  });
  after(async () => {
    await closePages();
    await setConnections([]);
    await simulated.simulator.close();
  });
  beforeEach(async () => {
    await vscode.workspace.fs.writeFile(uri, new TextEncoder().encode(text));
  });
  afterEach(async () => {
    // Revert affects only the active editor, and a page may open over the document in the meantime.
    await eventually('the document to be reverted', async () => {
      const { document } = await vscode.window.showTextDocument(uri);
      await vscode.commands.executeCommand('workbench.action.files.revert');
      return document.isDirty ? undefined : true;
    });
    await closePages();
  });

  /** Opens the document with its original text. Auto save and the file watcher may both lag behind the previous test. */
  const show = async (): Promise<vscode.TextEditor> => {
    const editor = await vscode.window.showTextDocument(uri);
    await eventually(
      'the original text',
      async () => {
        if (editor.document.getText() === text) return true;
        await vscode.workspace.fs.writeFile(uri, new TextEncoder().encode(text));
        await vscode.commands.executeCommand('workbench.action.files.revert');
        return undefined;
      },
      () => editor.document.getText(),
    );
    return editor;
  };
  const change = async (editor: vscode.TextEditor, from: string, to: string): Promise<void> => {
    const start = editor.document.getText().indexOf(from);
    assert.ok(start >= 0, from);
    const range = new vscode.Range(
      editor.document.positionAt(start),
      editor.document.positionAt(start + from.length),
    );
    await editor.edit((edit) => edit.replace(range, to));
  };
  /** Returns the errors and warnings. The marks of drift appear in the background, whenever a comparison ends. */
  const problems = (): vscode.Diagnostic[] =>
    vscode.languages
      .getDiagnostics(uri)
      .filter(({ source, code }) => source === 'Proxbox' && !String(code).startsWith('drift'));
  const waitForProblem = (expected: RegExp): Promise<vscode.Diagnostic> =>
    eventually(
      `a problem ${expected}`,
      () => problems().find(({ message }) => expected.test(message)),
      () => problems().map(({ message }) => message),
    );
  const session = async () => {
    const open = (await parts.intent.load()).documents.find(uri.toString());
    assert.ok(open);
    return open.session;
  };
  const planNow = async (): Promise<void> => {
    await vscode.commands.executeCommand('proxbox.intent.plan', uri);
    const { plan } = await session();
    assert.ok(plan, JSON.stringify((await session()).status()));
  };

  it('fills a new document although a page opens over it', async () => {
    const { documents } = await parts.intent.load();
    const untitled = vscode.Uri.from({ scheme: 'untitled', path: 'covered.proxbox-intent.yaml' });
    let panel: vscode.WebviewPanel | undefined;
    const listener = vscode.window.onDidChangeVisibleTextEditors((editors) => {
      if (editors.some(({ document }) => document.uri.path === untitled.path))
        panel ??= vscode.window.createWebviewPanel('cover', 'Cover', vscode.ViewColumn.Active);
    });
    try {
      await documents.openNew(untitled, text, undefined);
      assert.equal((await vscode.workspace.openTextDocument(untitled)).getText(), text);
    } finally {
      listener.dispose();
      panel?.dispose();
      await vscode.window.showTextDocument(untitled);
      await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
    }
  });

  it('show errors on the right lines while the user types', async () => {
    const editor = await show();
    await change(editor, 'cores: 2', 'coers: 2');
    const unknown = await waitForProblem(/coers/);
    assert.equal(unknown.range.start.line, 13);
    await change(editor, 'coers: 2', 'cores: none');
    const wrong = await waitForProblem(/cores|number/);
    assert.equal(wrong.range.start.line, 13);
    await change(editor, 'cores: none', 'cores: 2');
    await eventually('the problems to go', () => (problems().length === 0 ? true : undefined));
  });

  it('complete schema fields and node names', async () => {
    const editor = await show();
    const offers = async (line: number, character: number): Promise<string[]> => {
      const { items } = await vscode.commands.executeCommand<vscode.CompletionList>(
        'vscode.executeCompletionItemProvider',
        uri,
        new vscode.Position(line, character),
      );
      return items.map(({ label }) => (typeof label === 'string' ? label : label.label));
    };
    await change(editor, '    cores: 2\n', '    \n');
    assert.ok((await offers(13, 4)).some((label) => /memory_mib/.test(label)));
    await change(editor, 'node: pve2', 'node: ');
    const nodes = await offers(17, 10);
    for (const node of ['pve1', 'pve2', 'pve3'])
      assert.ok(
        nodes.some((label) => label.includes(node)),
        nodes.join(),
      );
  });

  it('show a hover for a field', async () => {
    await show();
    const hovers = await vscode.commands.executeCommand<vscode.Hover[]>(
      'vscode.executeHoverProvider',
      uri,
      new vscode.Position(0, 2),
    );
    assert.ok(hovers.length > 0);
  });

  it('are planned against the live cluster, with verdicts on the right lines', async () => {
    await show();
    await planNow();
    const blocked = await waitForProblem(/150/);
    assert.equal(blocked.range.start.line, 5);
    assert.equal(blocked.severity, vscode.DiagnosticSeverity.Error);
    const lenses = await vscode.commands.executeCommand<vscode.CodeLens[]>(
      'vscode.executeCodeLensProvider',
      uri,
    );
    const titles = lenses.map(({ command }) => command?.title ?? '');
    assert.ok(
      titles.some((title) => title.includes(intentCommandMessages.planAgain())),
      titles.join(),
    );
    assert.ok(
      titles.some((title) => messagePattern(intentCommandMessages.applyUnavailable).test(title)),
      titles.join(),
    );
  });

  it('are planned from their plan page without a prompt', async () => {
    await show();
    await planNow();
    const before = (await session()).plan;
    await vscode.commands.executeCommand('workbench.action.focusSecondEditorGroup');
    await eventually('the page to be active', () =>
      vscode.window.activeTextEditor === undefined ? true : undefined,
    );
    await withStubbedPrompt(
      'showQuickPick',
      () => assert.fail('asked which document'),
      async () => vscode.commands.executeCommand('proxbox.intent.plan'),
    );
    assert.notEqual((await session()).plan, before);
  });

  it('show each change as a diff, including its effect on HA', async () => {
    await show();
    await planNow();
    const open = (await parts.intent.load()).documents.find(uri.toString());
    assert.ok(open);
    await (await parts.host.load()).context.plans.document(open.key)?.openDiff(2);
    const diff = await eventually('a comparison', () =>
      openTabs().find(({ input }) => input instanceof vscode.TabInputTextDiff),
    );
    assert.ok(diff.input instanceof vscode.TabInputTextDiff);
    const after = await vscode.workspace.openTextDocument(diff.input.modified);
    assert.match(after.getText(), messagePattern(planPageMessages.diffDeletion));
    assert.match(after.getText(), messagePattern(changeTextMessages.haConsequence, { consequence: /.*105/ }));
  });

  it('keep the last plan, marked as outdated, when they no longer parse', async () => {
    const editor = await show();
    await planNow();
    await change(editor, 'version: 1', 'version: [');
    const now = await session();
    await eventually(
      'the plan to be marked',
      () => (now.status().kind === 'documentErrors' ? true : undefined),
      () => now.status(),
    );
    assert.ok(now.plan);
    assert.equal(now.blockers()[0]?.code, 'documentErrors');
  });

  it('are applied only after writes are turned on', async () => {
    const { intent } = parts.services.registry.active.get('intent') ?? {};
    assert.ok(intent);
    const editor = await show();
    await change(editor, 'vmid: 150', 'vmid: 161');
    (await parts.intent.load()).documents.intentDocumentFor(editor.document);
    await planNow();
    const [blocker] = (await session()).blockers();
    assert.equal(blocker?.code, 'writesDisabled');
    // The phrase that enables write access does not also confirm a plan.
    await runCommand('proxbox.intent.apply', uri, {
      picks: [intentCommandMessages.keepApprovals()],
      typed: enableWritesPhrase,
    });
    assert.equal(simulated.simulator.world.cluster('lab').world.guests.has(161), false);

    await assert.rejects(
      intent.changeSettings({ netbox_to_proxmox_enabled: true }),
      messagePattern(storeMessages.confirmationMissing, { phrase: enableWritesPhrase }),
    );
    await enableWriteAccess('cluster:intent.lab', enableWritesPhrase);
    // Turning on writes also replans the visible document.
    assert.deepEqual((await session()).blockers(), []);
    await runCommand('proxbox.intent.apply', uri, { typed: 'lab' });
    const { follower } = await session();
    const run = await follower?.waitForEnd();
    assert.deepEqual(
      run?.results.map(({ status }) => status),
      ['succeeded', 'succeeded', 'delete-pending-approval'],
    );
    assert.equal(simulated.simulator.world.cluster('lab').world.guests.has(161), true);
  });

  it('create runs that can be opened from a quick pick', async () => {
    let offered: unknown;
    await withStubbedPrompt(
      'showQuickPick',
      (rows) => {
        offered = rows;
        return Array.isArray(rows) ? rows[0] : undefined;
      },
      async () => vscode.commands.executeCommand('proxbox.intent.openRun'),
    );
    assert.match(
      JSON.stringify(offered),
      messagePattern(activityMessages.applyRun, { count: 3, cluster: 'lab' }),
    );
    await eventually('the page of the run', () =>
      openTabs().find(({ label }) => startsWith(`${planPageMessages.runTitle()}: `).test(label)),
    );
  });

  it("create a request that its requester cannot approve, in the connection's own store", async () => {
    const views = await parts.changes.load();
    await views.poller.refresh();
    const [request] = views.poller.snapshot('intent')?.requests ?? [];
    assert.ok(request, JSON.stringify(views.poller.snapshots));
    assert.equal(request.allowedActions?.approve.allowed, false);
    await withStubbedPrompt(
      'showErrorMessage',
      (message) => assert.match(String(message), messagePattern(approvalRequestMessages.ownRequest)),
      async () =>
        vscode.commands.executeCommand('proxbox.deletion.approve', {
          connectionId: 'intent',
          requestId: request.id,
        }),
    );
    assert.equal((await views.poller.snapshot('intent'))?.me?.four_eyes, true);
    assert.ok(existsSync(path.join(parts.globalStorageUri.fsPath, 'stores', 'intent.db')));
    const rows = views.approvals.getChildren();
    for (const row of rows) assert.ok(views.approvals.getTreeItem(row).accessibilityInformation?.label);
  });

  it('open only one page per request', async () => {
    const { poller } = await parts.changes.load();
    const [request] = poller.snapshot('intent')?.requests ?? [];
    assert.ok(request);
    const address = { connectionId: 'intent', requestId: request.id };
    await Promise.all([1, 2, 3].map(() => vscode.commands.executeCommand('proxbox.deletion.open', address)));
    const titles = () =>
      openTabs().flatMap(({ label }) =>
        messagePattern(destroyRequestMessages.title).test(label) ? label : [],
      );
    await eventually('the page', () => titles()[0], titles);
    assert.deepEqual(titles(), [destroyRequestMessages.title({ id: request.id })]);
  });

  it('create requests that can be rejected together, but approved and executed only one at a time', async () => {
    const { intent } = parts.services.registry.active.get('intent') ?? {};
    assert.ok(intent);
    const { guestNodes } = simulated.simulator.world.cluster('lab').world.store;
    const diffs = [110, 111].map((vmid) => ({
      op: 'delete' as const,
      kind: 'qemu' as const,
      payload: { vmid, node: guestNodes.get(vmid) ?? '' },
    }));
    const { plan_hash: planHash } = await intent.plan('lab', diffs);
    await intent.apply('lab', { runUuid: 'two-deletions', diffs, planHash: planHash ?? '' });
    const { poller } = await parts.changes.load();
    const requests = () =>
      (poller.snapshot('intent')?.requests ?? []).filter(({ vmid }) => vmid === 110 || vmid === 111);
    const watched = poller.watch();
    await eventually('two requests', () => (requests().length === 2 ? true : undefined), requests);
    watched.dispose();
    const rows = requests().map(({ id }) => ({ id: `request/intent/${id}` }));
    for (const decision of ['approve', 'execute'])
      await withStubbedPrompt(
        'showErrorMessage',
        (message) =>
          assert.equal(
            message,
            decision === 'approve'
              ? approvalCommandMessages.approveOneAtATime()
              : approvalCommandMessages.executeOneAtATime(),
          ),
        async () => vscode.commands.executeCommand(`proxbox.deletion.${decision}`, rows[0], rows),
      );
    let promptCount = 0;
    await withStubbedPrompt(
      'showInputBox',
      () => {
        promptCount += 1;
        return 'still in use';
      },
      async () =>
        withStubbedPrompt(
          'showInformationMessage',
          (message) => assert.equal(message, approvalViewMessages.rejectedCount({ count: 2 })),
          async () => vscode.commands.executeCommand('proxbox.deletion.reject', rows[0], rows),
        ),
    );
    assert.equal(promptCount, 1);
    assert.deepEqual(
      requests().map(({ state, reject_reason: reason }) => [state, reason]),
      [
        ['rejected', 'still in use'],
        ['rejected', 'still in use'],
      ],
    );
  });

  it('write an audit journal that can be opened and exported', async () => {
    await vscode.commands.executeCommand('proxbox.audit.open');
    const shown = vscode.window.activeTextEditor?.document;
    assert.equal(shown?.uri.scheme, 'proxbox-journal');
    assert.match(shown.getText(), new RegExp(`#\\d+ {2}${activityMessages.succeeded()} .*create`));
    const saved = vscode.Uri.joinPath(parts.globalStorageUri, 'intent-test', 'journal.csv');
    await withStubbedPrompt(
      'showSaveDialog',
      () => saved,
      async () =>
        withStubbedPrompt(
          'showInformationMessage',
          () => undefined,
          async () => vscode.commands.executeCommand('proxbox.audit.export'),
        ),
    );
    const rows = new TextDecoder()
      .decode(await vscode.workspace.fs.readFile(saved))
      .trim()
      .split('\r\n');
    assert.match(rows[0] ?? '', /^seq,.*,hash$/);
    assert.ok(rows.length > 5, rows.join('\n'));
    const { rows: verified, intact } = (await parts.services.registry.active
      .get('intent')
      ?.intent.verifyAudit()) ?? { rows: null, intact: false };
    assert.equal(intact, true);
    // An export only reads, so it adds no journal entry.
    assert.equal(rows.length - 1, verified);
  });

  it('allow self-approval only after the server name is typed', async () => {
    const { intent } = parts.services.registry.active.get('intent') ?? {};
    assert.ok(intent);
    const change = (typed: string) =>
      withStubbedPrompt(
        'showQuickPick',
        (rows) => (Array.isArray(rows) ? rows[0] : undefined),
        async () =>
          withTypedInput(typed, async () =>
            withStubbedPrompt(
              'showInformationMessage',
              () => undefined,
              async () => vscode.commands.executeCommand('proxbox.intent.changeRules'),
            ),
          ),
      );
    const allowed = async () => (await intent.settings()).intent_apply_authorization_self_approve_allowed;
    await change('');
    assert.equal(await allowed(), false);
    await change('intent');
    assert.equal(await allowed(), true);
    // Turning it off needs no confirmation.
    await change('');
    assert.equal(await allowed(), false);
  });

  it("ask for a new guest's password, and keep it in SecretStorage only on request", async () => {
    const { world } = simulated.simulator.world.cluster('lab');
    const saved = () => parts.services.secrets.guests.get('cluster:intent.lab/WEB');
    const create = async (vmid: number, picks: string[], line?: string) => {
      const entry = `{ op: create, kind: qemu, vmid: ${vmid}, node: pve1, name: vm-${vmid}, password_secret: WEB }`;
      const editor = await show();
      await change(editor, text, `version: 1\ncluster: lab\nguests: [${entry}]\n`);
      await planNow();
      const buttons = [changeTextMessages.applyButton({ count: 1 })];
      await runCommand('proxbox.intent.apply', uri, { picks, buttons, typed: 'lab', ...(line && { line }) });
      await (await session()).follower?.waitForEnd();
      assert.ok(world.guests.get(vmid)?.config.has('cipassword'));
    };
    await create(170, [documentSecretMessages.save()], 'plum-orchard-41');
    assert.equal(await saved(), 'plum-orchard-41');
    await create(171, [documentSecretMessages.useSaved()]);
    await create(172, [documentSecretMessages.forget(), documentSecretMessages.useOnce()], 'pear-orchard-42');
    assert.equal(await saved(), undefined);
  });
});
