import * as vscode from 'vscode';
import { commandMessages } from '../../ui/flows/commandMessages.ts';
import type { Host, SavedFile, SaveFileOptions } from '../../ui/host/host.ts';
import type { Buttons, PickItem } from '../../ui/host/prompts.ts';
import { visibleButtons } from '../../ui/host/prompts.ts';
import {
  promptForText,
  showError,
  showInfo,
  showModal,
  showWarning,
  withProgressNotification,
} from '../dialogs.ts';
import { showMultiQuickPick, showQuickPick } from '../quickPick.ts';
import { promptForTextWithButton } from './inputBoxWithButton.ts';
import { requestConfirmation } from './typedConfirmation.ts';

const notifications = { info: showInfo, warning: showWarning, error: showError };

/** The prompts of {@link Host}, as VS Code's quick picks, dialogs and notifications. */
export const editorPrompts: Pick<
  Host,
  'pick' | 'pickMany' | 'input' | 'inputWithButton' | 'confirm' | 'ask' | 'notify' | 'progress' | 'saveFile'
> = {
  pick: async (items, options) => showQuickPick(items.map(toQuickPickItem), options),
  pickMany: async (items, options) => showMultiQuickPick(items.map(toQuickPickItem), options),
  input: async (options) => promptForText(options),
  inputWithButton: promptForTextWithButton,
  confirm: requestConfirmation,
  ask: (question, detail, buttons) =>
    withButtons(buttons, (labels) => showModal(question, detail, ...labels)),
  notify: (severity, text, buttons = {}) =>
    withButtons(buttons, (labels) => notifications[severity](text, ...labels)),
  progress: async (title, task, options) =>
    withProgressNotification(
      title,
      (report, token) => task(report, (listener) => token.onCancellationRequested(() => listener())),
      options,
    ),
  saveFile,
};

function toQuickPickItem<Item extends PickItem>(item: Item): Item {
  return item.isSeparator === true ? { ...item, kind: vscode.QuickPickItemKind.Separator } : item;
}

async function withButtons<Id extends string>(
  buttons: Buttons<Id>,
  show: (labels: string[]) => Thenable<string | undefined>,
): Promise<Id | undefined> {
  const visible = visibleButtons(buttons);
  const chosen = await show(visible.map(({ label }) => label));
  return visible.find(({ label }) => label === chosen)?.id;
}

async function saveFile<Format extends string>({
  title,
  fileName,
  formats,
  read,
}: SaveFileOptions<Format>): Promise<SavedFile | undefined> {
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri;
  const target = await vscode.window.showSaveDialog({
    title,
    saveLabel: commandMessages.exportButton(),
    filters: Object.fromEntries(formats.map((format) => [format.toUpperCase(), [format]])),
    defaultUri: folder === undefined ? vscode.Uri.file(fileName) : vscode.Uri.joinPath(folder, fileName),
  });
  if (target === undefined) return undefined;
  const text = await read(
    formats.find((format) => target.path.toLowerCase().endsWith(`.${format}`)) ?? formats[0],
  );
  await vscode.workspace.fs.writeFile(target, new TextEncoder().encode(text));
  return {
    name: target.path.split('/').at(-1) ?? '',
    open: async () => void (await vscode.window.showTextDocument(target)),
  };
}
