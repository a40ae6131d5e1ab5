import * as vscode from 'vscode';
import { planDiff } from '../../ui/plans/planDiff.ts';
import { planScheme } from '../documentSchemes.ts';
import { virtualDocumentMessages } from '../virtualDocumentMessages.ts';
import type { IntentDocument } from './intentDocument.ts';

/** Editor actions for one change of a plan: show its diff, or go to its line in the document. */

/** Opens one change of a plan in the diff editor, with the current state on the left. */
export async function openComparison({ uri, session }: IntentDocument, index: number): Promise<void> {
  const verdict = session.verdict(index);
  if (verdict === undefined) return;
  const { title } = planDiff(verdict, session.plannedClusterName() ?? '');
  // The URI includes the plan's hash, so that the diff of an older plan never shows the text of a newer one.
  const side = (name: 'now' | 'after'): vscode.Uri =>
    vscode.Uri.from({
      scheme: planScheme,
      path: `/${session.plan?.plan_hash ?? 'plan'}/${index}/${verdict.vmid ?? index} ${name}.conf`,
      query: uri.toString(),
    });
  await vscode.commands.executeCommand('vscode.diff', side('now'), side('after'), title, { preview: true });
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

/**
 * Returns one side of the diff. If the plan no longer exists, returns a comment, so that it does not look like an
 * empty guest.
 */
export function comparisonText(
  documents: { find(documentKey: string): IntentDocument | undefined },
  uri: vscode.Uri,
): string {
  const [, hash, index, name] = uri.path.split('/');
  const session = documents.find(uri.query)?.session;
  const verdict = session?.plan?.plan_hash === hash ? session?.verdict(Number(index)) : undefined;
  if (session === undefined || verdict === undefined) return `# ${virtualDocumentMessages.planExpired()}\n`;
  const diff = planDiff(verdict, session.plannedClusterName() ?? '');
  return name?.endsWith(' now.conf') === true ? diff.before : diff.after;
}
