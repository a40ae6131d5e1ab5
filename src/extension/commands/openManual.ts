import * as vscode from 'vscode';
import { parseManualPage } from '../../contract/manualPage.ts';

/** Opens a page of the manual in the editor's Markdown preview. */
export async function openManual(extensionUri: vscode.Uri, reference: unknown): Promise<void> {
  const { file, anchor } = parseManualPage(reference);
  const uri = vscode.Uri.joinPath(extensionUri, 'dist', 'manual', `${file}.md`);
  await vscode.commands.executeCommand('markdown.showPreview', uri.with({ fragment: anchor }));
}
