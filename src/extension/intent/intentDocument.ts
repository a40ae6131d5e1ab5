import type * as vscode from 'vscode';
import type { IntentSession } from '../../ui/plans/intentSession.ts';

/** An intent document and its session. The session outlives the editor while the document has a page or a run. */
export interface IntentDocument {
  readonly uri: vscode.Uri;
  readonly session: IntentSession;
}
