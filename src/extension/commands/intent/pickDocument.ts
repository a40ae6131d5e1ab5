import path from 'node:path';
import * as vscode from 'vscode';
import { intentFileGlob, intentLanguageOf } from '../../../ui/documents/intentFile.ts';
import type { IntentWorkbench } from '../../intent/intentWorkbench.ts';
import type { OpenIntent } from '../../intent/openIntent.ts';
import { chooseOne } from '../../pick.ts';
import { OperatorError } from '../commandRegistry.ts';

const mostFiles = 200;

/** The intent document that a command was called on, the one in the editor or behind its plan, or one that is picked. */
export async function pickDocument(
  workbench: IntentWorkbench,
  argument: unknown,
  placeholder: string,
): Promise<OpenIntent | undefined> {
  const uri =
    uriOf(argument) ?? activeUri() ?? workbench.pages.activeDocument() ?? (await pickedUri(placeholder));
  if (uri === undefined) return undefined;
  const open = workbench.documents.sessionOf(await vscode.workspace.openTextDocument(uri));
  if (open === null)
    throw new OperatorError(
      `${path.posix.basename(uri.path)} is not an intent document. Their names end in .proxbox-intent.yaml or .proxbox-intent.json.`,
    );
  return open;
}

/** Links, menus and pages give the address itself or its text. */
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

async function pickedUri(placeholder: string): Promise<vscode.Uri | undefined> {
  const files = await vscode.workspace.findFiles(intentFileGlob, undefined, mostFiles);
  if (files.length === 0)
    throw new OperatorError(
      'This workspace has no intent document. Create one with Proxbox: New Intent Document.',
    );
  const items = files
    .map((uri) => ({
      label: path.posix.basename(uri.path),
      description: vscode.workspace.asRelativePath(uri).split('/').slice(0, -1).join('/'),
      uri,
    }))
    .sort((a, b) => (a.label < b.label ? -1 : 1));
  if (items.length === 1) return items[0]?.uri;
  return (await chooseOne(items, { placeHolder: placeholder }))?.uri;
}
