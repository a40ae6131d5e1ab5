import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import { virtualDocumentMessages } from '../../ui/flows/commandMessages.ts';
import { ConfirmationPages, isConfirmationKey } from '../../ui/flows/confirmationPages.ts';
import type { FlowContext } from '../../ui/flows/flowContext.ts';
import { createFlowContext } from '../../ui/flows/flowContext.ts';
import { createPage } from '../../ui/flows/pageKinds.ts';
import { isDraftKey } from '../../ui/flows/planRegistry.ts';
import { openingLine, readText } from '../../ui/flows/readText.ts';
import { notifyOfRollingEvent } from '../../ui/flows/rolling/rollingNotifications.ts';
import { openForm } from '../../ui/forms/openForm.ts';
import { declaredCommands } from '../../ui/host/declaredCommands.ts';
import type { Host } from '../../ui/host/host.ts';
import type { RollingEvent } from '../../ui/rolling/rollingEvents.ts';
import type { ChangesFeature } from '../changes/changesFeature.ts';
import type { CommandHandler } from '../commands/commandRegistry.ts';
import { runConnectionAction } from '../commands/connection/connectionAction.ts';
import { editorCommands } from '../commands/editorCommands.ts';
import { activeConsoleId, trackScreen } from '../consoles/activeConsole.ts';
import { openScreen } from '../consoles/screenPanel.ts';
import { openTerminal } from '../consoles/terminalConsole.ts';
import type { IntentFeature } from '../intent/intentFeature.ts';
import { pickDocument } from '../intent/pickDocument.ts';
import { unusedUri } from '../intent/unusedUri.ts';
import { localHomeUri } from '../localHomeUri.ts';
import type { NetBoxFeature } from '../netbox/netboxFeature.ts';
import type { Services } from '../services.ts';
import { getProtection, setProtection } from '../settings/protectionSetting.ts';
import { showNewTerminal } from '../showNewTerminal.ts';
import type { FleetTreeView } from '../trees/fleetTreeView.ts';
import type { PageLoader, PageManager } from '../webviews/pageManager.ts';
import { PagePanel, restoredLocation } from '../webviews/pagePanel.ts';
import { confirmInEditor } from './confirmInEditor.ts';
import { editorPrompts } from './editorPrompts.ts';
import { createEditorSsh } from './editorSsh.ts';
import { NotesEditor } from './notesEditor.ts';
import { showSearchPick } from './searchPick.ts';
import { TextDocuments } from './textDocuments.ts';

/** Lazy entry point for the flows and pages, with their {@link Host} for VS Code. */

const draftsKey = 'formDrafts';

/** The parts of the extension that the host builds on. */
export interface HostParts {
  readonly pages: PageManager;
  readonly treeView: FleetTreeView;
  readonly intent: IntentFeature;
  readonly changes: ChangesFeature;
  readonly netbox: NetBoxFeature;
}

export interface EditorHost extends PageLoader, Disposable {
  readonly context: FlowContext;
  readonly commands: ReadonlyMap<string, CommandHandler>;
  readDocument(uri: vscode.Uri): Promise<string>;
  notifyOfRollingEvent(event: RollingEvent): Promise<void>;
}

/** @param reloadText makes VS Code read an open read-only document again. */
export async function createEditorHost(
  services: Services,
  parts: HostParts,
  reloadText: (uri: vscode.Uri) => void,
): Promise<EditorHost> {
  const { model, logger, registry, extensionUri } = services;
  const [changes, netbox] = await Promise.all([parts.changes.load(), parts.netbox.load()]);
  const disposables = new DisposableStore();
  const notes = disposables.add(new NotesEditor());
  const texts = new TextDocuments(reloadText);
  const confirmations = new ConfirmationPages(
    {
      open: (pageKey) => parts.pages.open('proxbox.plan', pageKey),
      close: (pageKey) => parts.pages.close('proxbox.plan', pageKey),
    },
    randomUUID,
  );
  const context = disposables.add(
    createFlowContext({
      host: createHost(services, parts, texts, notes, confirmations),
      model,
      logger,
      poller: changes.poller,
      netbox: netbox.poller,
      clock: systemClock,
      newUuid: randomUUID,
      acquireData: () => registry.acquireData(),
      server(id) {
        const active = registry.active.get(id);
        return active && { ...active, id, name: active.setting.name };
      },
    }),
  );
  return {
    context,
    commands: editorCommands(services, context, parts.treeView, notes),
    restoredLocation,
    async preparePage(type, pageKey) {
      if (type === 'proxbox.plan' && !isDraftKey(pageKey) && !/^(?:run|form|confirm):/.test(pageKey))
        await (await parts.intent.load()).documents.load(pageKey);
    },
    createPage: (type, pageKey) =>
      isConfirmationKey(pageKey) ? confirmations.pageOf(pageKey) : createPage(context, type, pageKey),
    createPanel: (panel, page, goBack) => new PagePanel(context, extensionUri, panel, page, goBack),
    async readDocument(uri) {
      const source = texts.sourceOf(uri);
      return source === undefined ? `# ${virtualDocumentMessages.expired()}\n` : readText(context, source);
    },
    notifyOfRollingEvent: (event) =>
      notifyOfRollingEvent(context, event, (eventId) => services.popUps.claim(eventId)),
    dispose: () => disposables.dispose(),
  };
}

function createHost(
  services: Services,
  { pages, intent, treeView }: HostParts,
  texts: TextDocuments,
  notes: NotesEditor,
  confirmations: ConfirmationPages,
): Host {
  const host: Host = {
    ...editorPrompts,
    confirm: (confirmation) => confirmInEditor(confirmations, confirmation),
    search: (options) => showSearchPick(services.model, options),
    async openPage(type, pageKey, options) {
      const page = await pages.open(type, pageKey, options);
      if (options?.replacedPlanKey !== undefined) pages.close('proxbox.plan', options.replacedPlanKey);
      return page;
    },
    form: (request) => openForm(host, request, systemClock.now()),
    drafts: {
      load: () => services.windowState.get(draftsKey),
      save: (value) => void services.windowState.update(draftsKey, value),
    },
    activePageKey: (type) => pages.activePageKey(type),
    treeSelection: () => treeView.currentSelection(),
    activeConsoleId,
    isPageVisible: (type, pageKey) => pages.isVisible(type, pageKey),
    showConsole(opener, session, options) {
      if (session.display === 'screen')
        trackScreen(openScreen({ ...services, host }, opener, session), opener.target.id);
      else openTerminal(opener, session, options);
    },
    async showText(source) {
      const editor = await vscode.window.showTextDocument(texts.prepare(source), { preview: true });
      const line = openingLine(source, editor.document.getText());
      if (line === null) return;
      editor.selection = new vscode.Selection(line, 0, line, 0);
      editor.revealRange(editor.selection, vscode.TextEditorRevealType.InCenter);
    },
    async compareText(left, right, title) {
      await vscode.commands.executeCommand('vscode.diff', texts.prepare(left), texts.prepare(right), title, {
        preview: true,
      });
    },
    editText: (key, load) => notes.open(key, load),
    copy: async (text) => vscode.env.clipboard.writeText(text),
    openExternal: async (url) => void (await vscode.env.openExternal(vscode.Uri.parse(url, true))),
    commands: declaredCommands(vscode.extensions.getExtension(services.extensionId)?.packageJSON.contributes),
    runCommand: async (...args) => void (await vscode.commands.executeCommand(...args)),
    settings: {
      protection: getProtection,
      setProtection,
      isTrusted: () => vscode.workspace.isTrusted,
      sshDestination: (id) => services.userState.get(`ssh.${id}`),
      setSshDestination: async (id, value) => services.userState.update(`ssh.${id}`, value),
    },
    ssh: createEditorSsh(services.userState),
    terminal(name, line, preserveFocus) {
      showNewTerminal({ name, cwd: localHomeUri() }, preserveFocus).sendText(line, false);
    },
    guestSecrets: services.secrets.guests,
    intentDocuments: {
      pick: async (argument, placeHolder) =>
        pickDocument(
          (await intent.load()).documents,
          argument,
          pages.activePageKey('proxbox.plan'),
          placeHolder,
        ),
      async create(text, connectionId) {
        const { documents } = await intent.load();
        return documents.openNew(await unusedUri(documents, services.openOptions.remote), text, connectionId);
      },
    },
    async replaceKey(connectionId, issue) {
      await services.credentials.rotate(connectionId, { kind: 'aggregator', apiKey: await issue() });
      // The event of the secret storage can arrive after the next request.
      services.registry.reconnect(connectionId);
    },
    changeConnection: (action) => runConnectionAction(services, action),
  };
  return host;
}
