import type * as vscode from 'vscode';
import type { IntentSession, IntentSessionOptions } from '../../ui/plans/intentSession.ts';
import type { PlanAction } from '../../ui/plans/planPage.ts';

/** An intent document and its session. The session outlives the editor while the document has a page or a run. */
export interface IntentDocument {
  readonly uri: vscode.Uri;
  readonly session: IntentSession;
  /** Set if a guided flow wrote the document, which then has no text in any editor. */
  readonly draft?: DraftOptions;
}

/** Additional options of a document that a guided flow created. */
export interface DraftOptions extends Required<Pick<IntentSessionOptions, 'addSecrets'>> {
  /** Additional buttons for the plan page. */
  readonly actions: readonly PlanAction[];
}
