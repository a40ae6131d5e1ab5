import path from 'node:path';
import * as vscode from 'vscode';
import { intentFileGlob, intentLanguageOf } from '../../ui/documents/intentFile.ts';
import { intentCommandMessages } from '../../ui/flows/intent/intentCommandMessages.ts';
import { UserFacingError } from '../../ui/host/userFacingError.ts';
import { showQuickPick } from '../quickPick.ts';
import type { IntentDocumentManager } from './intentDocumentManager.ts';

/** Determines which intent document a command applies to. */

const maxFiles = 200;

/**
 * Returns the key of the document that a command applies to: its argument, the active editor, the document of the active
 * plan page, or one that the user picks.
 */
export async function pickDocument(
  documents: IntentDocumentManager,
  argument: unknown,
  activePageKey: string | undefined,
  placeholder: string,
): Promise<string | undefined> {
  const uri =
    uriOf(argument) ??
    activeUri() ??
    documents.find(activePageKey ?? '')?.uri ??
    (await promptForUri(placeholder));
  if (uri === undefined) return undefined;

  const intentDocument = documents.intentDocumentFor(await vscode.workspace.openTextDocument(uri));
  if (intentDocument === null)
    throw new UserFacingError(
      intentCommandMessages.notAnIntentDocument({ file: path.posix.basename(uri.path) }),
    );
  return intentDocument.key;
}

/** Links, menus and pages pass either a URI or its string form. */
function uriOf(argument: unknown): vscode.Uri | undefined {
  if (argument instanceof vscode.Uri) return argument;
  return typeof argument === 'string' && argument.includes(':')
    ? vscode.Uri.parse(argument, true)
    : undefined;
}

function activeUri(): vscode.Uri | undefined {
  const uri = vscode.window.activeTextEditor?.document.uri;
  return uri !== undefined && intentLanguageOf(uri.path) !== null ? uri : undefined;
}

async function promptForUri(placeholder: string): Promise<vscode.Uri | undefined> {
  const files = await vscode.workspace.findFiles(intentFileGlob, undefined, maxFiles);
  if (files.length === 0) throw new UserFacingError(intentCommandMessages.noDocuments());
  const items = files
    .map((uri) => ({
      label: path.posix.basename(uri.path),
      description: vscode.workspace.asRelativePath(uri).split('/').slice(0, -1).join('/'),
      uri,
    }))
    .sort((a, b) => (a.label < b.label ? -1 : 1));
  if (items.length === 1) return items[0]?.uri;
  return (await showQuickPick(items, { placeHolder: placeholder }))?.uri;
}
