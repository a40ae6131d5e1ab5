import * as vscode from 'vscode';
import { showInfo, withProgressNotification } from '../dialogs.ts';
import { extensionMessages } from '../extensionMessages.ts';
import { editorCommandMessages } from './editorCommandMessages.ts';

/** Saves exported data to a file that the user chooses. */

export interface ExportOptions {
  /** Title of the save dialog. */
  readonly title: string;
  readonly progressTitle: string;
  readonly savedMessage: (file: string) => string;
  /** The suggested file name. Its extension determines the default format. */
  readonly fileName: string;
  readonly read: (format: 'json' | 'csv') => Promise<string>;
}

/** Shows a save dialog and writes the data as JSON or CSV, depending on the chosen file extension. */
export async function saveExport({
  title,
  progressTitle,
  savedMessage,
  fileName,
  read,
}: ExportOptions): Promise<void> {
  const defaultsToCsv = fileName.endsWith('.csv');
  const target = await vscode.window.showSaveDialog({
    title,
    saveLabel: editorCommandMessages.exportButton(),
    filters: defaultsToCsv ? { CSV: ['csv'], JSON: ['json'] } : { JSON: ['json'], CSV: ['csv'] },
    defaultUri: defaultFileUri(fileName),
  });
  if (target === undefined) return;
  const lowerCasePath = target.path.toLowerCase();
  const format =
    lowerCasePath.endsWith('.csv') || (defaultsToCsv && !lowerCasePath.endsWith('.json')) ? 'csv' : 'json';
  const text = await withProgressNotification(progressTitle, () => read(format));
  await vscode.workspace.fs.writeFile(target, new TextEncoder().encode(text));
  const open = extensionMessages.open();
  const answer = await showInfo(savedMessage(target.path.split('/').at(-1) ?? ''), open);
  if (answer === open) await vscode.window.showTextDocument(target);
}

function defaultFileUri(name: string): vscode.Uri {
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri;
  return folder === undefined ? vscode.Uri.file(name) : vscode.Uri.joinPath(folder, name);
}
