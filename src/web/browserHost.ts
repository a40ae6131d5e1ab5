import { redactText } from '../base/redact.ts';
import type { CommandId, HostCommandId } from '../contract/commandIds.ts';
import { chosenProtectionSchema } from '../contract/intent/protection.ts';
import { parseManualPage } from '../contract/manualPage.ts';
import { rowIdOf } from '../ui/flows/commandArguments.ts';
import { createFlowContext, type Flow, type FlowContext } from '../ui/flows/flowContext.ts';
import { runPageAction } from '../ui/flows/pageAction.ts';
import { openingLine, readText, textName } from '../ui/flows/readText.ts';
import { searchEverything } from '../ui/flows/view/openPages.ts';
import { openForm } from '../ui/forms/openForm.ts';
import type { Host } from '../ui/host/host.ts';
import { hostMessages } from '../ui/host/hostMessages.ts';
import { UserFacingError } from '../ui/host/userFacingError.ts';
import { browserCommands } from './commandMenus.ts';
import type { Connection } from './connection/connect.ts';
import { openFile, pickUpload } from './dialogs/fileDialogs.ts';
import { prompts, showSearch } from './dialogs/prompts.ts';
import { editText, saveFile, scrolledTo, showDifference, showText } from './dialogs/textDialogs.ts';
import { toasts } from './dialogs/toasts.ts';
import { draftStorage } from './draftStorage.ts';
import { loadDeferredCode } from './loadDeferredCode.ts';
import type { MemoryLog } from './memoryLog.ts';
import { loadPreference, savePreference } from './preferences.ts';
import { Router } from './router.ts';
import { switchKey } from './signIn.ts';
import { webMessages } from './webMessages.ts';

/** Implements {@link Host} for the browser. Pages are drawn into `root`. */
export function createBrowserHost(
  root: HTMLElement,
  connection: Connection,
  log: MemoryLog,
): { readonly context: FlowContext; readonly router: Router } {
  const hostCommands: Readonly<Record<HostCommandId, Flow>> = {
    'proxbox.view.openManual': (_context, argument) => {
      const { file, anchor } = parseManualPage(argument);
      return host.openExternal(new URL(`manual/${file}.html#${anchor}`, location.href).href);
    },
    'proxbox.view.openLog': async () => showText(webMessages.log(), log.text()),
    'proxbox.connection.test': () => host.runCommand('proxbox.view.refresh'),
    'proxbox.row.revealInTree': openRecord,
    // The console has one fixed connection, no demo of its own and no workspace, so its pages offer none of these.
    'proxbox.connection.add': refuseEditorCommand,
    'proxbox.demo.switchIdentity': refuseEditorCommand,
    'proxbox.demo.remove': refuseEditorCommand,
    'proxbox.demo.stageFailure': refuseEditorCommand,
    'proxbox.demo.start': refuseEditorCommand,
    'workbench.trust.manage': refuseEditorCommand,
  };
  const showError = (error: unknown): void => {
    log.error('A command failed', { error });
    void toasts.notify(
      'error',
      redactText(error instanceof Error ? error.message : hostMessages.unexpectedError()),
    );
  };
  const host: Host = {
    ...prompts,
    ...toasts,
    search: (options) => showSearch(connection.model, options),
    openPage: (type, pageKey, options) =>
      router.open({ type, pageKey }, options?.replacedPlanKey === undefined ? 'pushState' : 'replaceState'),
    activePageKey: (type) => (router.address?.type === type ? router.address.pageKey : undefined),
    isPageVisible: (type, pageKey) => !document.hidden && host.activePageKey(type) === pageKey,
    showConsole(opener, session, options) {
      import('./consoles/consoleViews.ts')
        .then(({ showConsole }) => showConsole(context, opener, session, options))
        .catch((error: unknown) => {
          session.close();
          log.error('Failed to show a console', { error });
          void toasts.notify('error', webMessages.loadFailed());
        });
    },
    showText: async (source) =>
      showText(
        textName(source),
        readText(context, source).then((text) => scrolledTo(text, openingLine(source, text))),
      ),
    compareText: async (left, right, title) =>
      showDifference(title, ...(await Promise.all([readText(context, left), readText(context, right)]))),
    async editText(_key, load) {
      const text = await load();
      if (text !== null) editText(text, showError).catch(showError);
    },
    saveFile,
    openFile,
    pickUpload,
    form: (request) => openForm(host, request, connection.clock.now()),
    drafts: draftStorage,
    async replaceKey(id, issue) {
      await switchKey(issue);
      connection.server(id)?.connection.reconnect();
    },
    // Some browsers allow copying only directly after a click.
    copy: (text) => navigator.clipboard.writeText(text).catch(() => showText(webMessages.copy(), text)),
    async openExternal(url) {
      if (/^https?:\/\//i.test(url)) window.open(url, '_blank', 'noreferrer');
    },
    commands: browserCommands,
    async runCommand(id, argument, selection) {
      try {
        // The search must not wait for other code, because the user starts typing at once.
        if (id === 'proxbox.view.search') return await searchEverything(context);
        const { commandTable } = await loadDeferredCode();
        const commands: Readonly<Record<CommandId, Flow>> = { ...commandTable, ...hostCommands };
        await commands[id](context, argument, selection);
      } catch (error) {
        showError(error);
      }
    },
    settings: {
      protection: (clusterId) => chosenProtectionSchema.parse(loadPreference(`protection.${clusterId}`)),
      setProtection: async (clusterId, level) => savePreference(`protection.${clusterId}`, level),
      sshDestination: (id) => loadPreference(`ssh.${id}`),
      setSshDestination: async (id, value) => savePreference(`ssh.${id}`, value),
      // The only documents are the drafts that the user's own commands create.
      isTrusted: () => true,
    },
  };
  const context = createFlowContext({ ...connection, host });
  const router = new Router(root, context);
  return { context, router };
}

function refuseEditorCommand(): never {
  throw new UserFacingError(webMessages.editorOnly());
}

/** Without a tree, a record is revealed on the page that lists it. */
function openRecord(context: FlowContext, argument: unknown): Promise<void> {
  const id = rowIdOf(argument) ?? '';
  return runPageAction(context, { kind: 'open', id, ...(/^(?:ha|rule|group):/.test(id) && { tab: 'ha' }) });
}
