import * as vscode from 'vscode';
import type { PlanDocument } from '../../ui/flows/planRegistry.ts';

/** An intent document with a file or an editor. Its session outlives the editor while it has a page or a run. */
export interface IntentDocument extends PlanDocument {
  readonly uri: vscode.Uri;
}

/** Reveals the line that defines a change, in the editor group that already shows the document. */
export async function goToChange({ uri, session }: IntentDocument, index: number): Promise<void> {
  const offset = session.offsetOf(index);
  if (offset === null) return;
  const document = await vscode.workspace.openTextDocument(uri);
  const position = document.positionAt(offset);
  const visibleEditor = vscode.window.visibleTextEditors.find((editor) => editor.document === document);
  await vscode.window.showTextDocument(document, {
    selection: new vscode.Range(position, position),
    viewColumn: visibleEditor?.viewColumn ?? vscode.ViewColumn.One,
  });
}
