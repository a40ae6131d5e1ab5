import type * as vscode from 'vscode';
import type { IntentSession } from '../../ui/plans/intentSession.ts';

/** A document that is open, or was and still has a page or a run. */
export interface OpenIntent {
  readonly uri: vscode.Uri;
  readonly session: IntentSession;
}
