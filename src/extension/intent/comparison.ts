import * as vscode from 'vscode';
import { planDiff } from '../../ui/plans/planDiff.ts';
import { planScheme } from '../documentSchemes.ts';
import type { OpenIntent } from './openIntent.ts';

/** Opens one change of a plan in the editor's own comparison: now on the left, after on the right. */
export async function openComparison({ uri, session }: OpenIntent, index: number): Promise<void> {
  const verdict = session.verdict(index);
  if (verdict === undefined) return;
  const { title } = planDiff(verdict, session.subjectName() ?? '');
  // The plan's name is in the address, so a comparison of an older plan never shows the text of a newer one.
  const side = (name: 'now' | 'after'): vscode.Uri =>
    vscode.Uri.from({
      scheme: planScheme,
      path: `/${session.plan?.plan_hash ?? 'plan'}/${index}/${verdict.vmid ?? index} ${name}.conf`,
      query: uri.toString(),
    });
  await vscode.commands.executeCommand('vscode.diff', side('now'), side('after'), title, { preview: true });
}

/** Goes to the line of the document that one change comes from, in the column that shows the document already. */
export async function goToChange({ uri, session }: OpenIntent, index: number): Promise<void> {
  const offset = session.offsetOf(index);
  if (offset === null) return;
  const document = await vscode.workspace.openTextDocument(uri);
  const at = document.positionAt(offset);
  const shown = vscode.window.visibleTextEditors.find((editor) => editor.document === document);
  await vscode.window.showTextDocument(document, {
    selection: new vscode.Range(at, at),
    viewColumn: shown?.viewColumn ?? vscode.ViewColumn.One,
  });
}

/** Text of one side; a plan that is gone says so instead of looking like an empty guest. */
export function comparedText(
  documents: { find(about: string): OpenIntent | undefined },
  uri: vscode.Uri,
): string {
  const [, hash, index, name] = uri.path.split('/');
  const session = documents.find(uri.query)?.session;
  const verdict = session?.plan?.plan_hash === hash ? session?.verdict(Number(index)) : undefined;
  if (session === undefined || verdict === undefined)
    return '# This plan is no longer there. Plan again, then compare.\n';
  const diff = planDiff(verdict, session.subjectName() ?? '');
  return name?.endsWith(' now.conf') === true ? diff.now : diff.after;
}
