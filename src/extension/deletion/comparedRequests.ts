import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { comparisonTexts } from '../../ui/approvals/deletionComparison.ts';
import type { DeletionAddress } from '../../ui/approvals/deletionRows.ts';
import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import { intentSentence } from '../../ui/changes/intentErrors.ts';
import { deletionScheme } from '../documentSchemes.ts';

/** Comparisons of deletion requests with their guests, in the editor's own view of differences. */
export class ComparedRequests {
  readonly #desk: ChangesPoller;
  /** Texts of open comparisons, by the path of their address. */
  readonly #texts = new Map<string, string>();

  constructor(desk: ChangesPoller) {
    this.#desk = desk;
  }

  /** Opens the guest as it was when asked beside the guest as it is. */
  async open({ connectionId, requestId }: DeletionAddress): Promise<void> {
    const connection = this.#desk.connection(connectionId);
    if (connection === undefined)
      throw new Error('The connection of this request is off. Switch it on first.');
    const { intent, name } = connection;
    const [request, comparison] = await Promise.all([
      intent.deletionRequest(requestId),
      intent.compareDeletion(requestId),
    ]).catch((error: unknown) => {
      throw new Error(intentSentence(error, name));
    });
    const texts = comparisonTexts(request, comparison);
    // Each comparison has an address of its own, so that an older one never shows newer text.
    const stamp = systemClock.now().toString(36);
    const uri = (side: 'asked' | 'now'): vscode.Uri => {
      const path = `/${connectionId}/${requestId}/${stamp}/${request.vmid} ${side}.conf`;
      this.#texts.set(path, texts[side]);
      return vscode.Uri.from({ scheme: deletionScheme, path });
    };
    await vscode.commands.executeCommand(
      'vscode.diff',
      uri('asked'),
      uri('now'),
      `Deletion request ${requestId}: when asked ↔ now`,
      { preview: true },
    );
  }

  text(uri: vscode.Uri): string {
    return this.#texts.get(uri.path) ?? '# This comparison is no longer there. Compare again.\n';
  }
}
