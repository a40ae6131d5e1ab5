import type * as vscode from 'vscode';
import type { IntentSession, IntentSessionOptions } from '../../ui/plans/intentSession.ts';
import type { PlanAction } from '../../ui/plans/planPage.ts';

/** An intent document and its session. The session outlives the editor while the document has a page or a run. */
export interface IntentDocument {
  readonly uri: vscode.Uri;
  readonly session: IntentSession;
  /** Set if a command such as Edit Tags built the document in memory, in which case it has no editor. */
  readonly draft?: DraftOptions;
}

/** Additional options of a document that a command built in memory. */
export interface DraftOptions extends Required<Pick<IntentSessionOptions, 'addSecrets'>> {
  /** Additional buttons for the plan page. */
  readonly actions: readonly PlanAction[];
}
