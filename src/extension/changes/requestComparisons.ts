import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { RequestReference } from '../../ui/approvals/approvalRequestRows.ts';
import { comparisonTexts } from '../../ui/approvals/requestComparison.ts';
import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import { formatIntentError } from '../../ui/changes/intentErrors.ts';
import { requestComparisonScheme } from '../documentSchemes.ts';
import { extensionMessages } from '../extensionMessages.ts';
import { virtualDocumentMessages } from '../virtualDocumentMessages.ts';

/** Shows in the diff editor how a guest has changed since an approval request was created. */
export class RequestComparisons {
  readonly #poller: ChangesPoller;
  /** The contents of the compared documents, by URI path. */
  readonly #texts = new Map<string, string>();

  constructor(poller: ChangesPoller) {
    this.#poller = poller;
  }

  /** Opens a diff between the guest at the time of the request and the guest now. */
  async open({ connectionId, requestId }: RequestReference): Promise<void> {
    const connection = this.#poller.connection(connectionId);
    if (connection === undefined) throw new Error(extensionMessages.requestConnectionDisabled());
    const { intent, name } = connection;
    const [request, comparison] = await Promise.all([
      intent.approvalRequest(requestId),
      intent.compareRequest(requestId),
    ]).catch((error: unknown) => {
      throw new Error(formatIntentError(error, name));
    });
    const texts = comparisonTexts(request, comparison);
    // Give each comparison its own URI, so that an older diff never shows newer text.
    const timestamp = systemClock.now().toString(36);
    const uri = (side: 'requested' | 'current'): vscode.Uri => {
      const path = `/${connectionId}/${requestId}/${timestamp}/${request.vmid} ${side}.conf`;
      this.#texts.set(path, texts[side]);
      return vscode.Uri.from({ scheme: requestComparisonScheme, path });
    };
    await vscode.commands.executeCommand(
      'vscode.diff',
      uri('requested'),
      uri('current'),
      virtualDocumentMessages.requestComparisonTitle({ id: requestId }),
      { preview: true },
    );
  }

  text(uri: vscode.Uri): string {
    return this.#texts.get(uri.path) ?? `# ${virtualDocumentMessages.comparisonExpired()}\n`;
  }
}
