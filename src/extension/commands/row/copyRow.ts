import * as vscode from 'vscode';
import { systemClock } from '../../../base/clock.ts';
import {
  clusterSummary,
  idForClipboard,
  jsonForClipboard,
  markdownForClipboard,
  nameForClipboard,
} from '../../../ui/tree/copyText.ts';
import type { Services } from '../../services.ts';
import { rowIdsOf } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { pickClusterId } from '../pickCluster.ts';

/** Commands that copy rows and cluster summaries to the clipboard. */

export type CopyFormat = 'id' | 'name' | 'markdown' | 'json';

/** Copies the selected rows to the clipboard, as one line or one JSON document each. */
export async function copyRows(
  services: Services,
  format: CopyFormat,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const texts = rowIdsOf(argument, selection)
    .map((rowId) => textOf(services, format, rowId))
    .filter((text) => text !== null);
  if (texts.length > 0) await vscode.env.clipboard.writeText(texts.join('\n'));
}

/** Copies a summary of a cluster to the clipboard, for use in a support ticket. */
export async function copyClusterSummary(services: Services, argument: unknown): Promise<void> {
  const id = await pickClusterId(services.model, argument, editorCommandMessages.selectClusterToSummarize());
  const summary = id === undefined ? null : clusterSummary(services.model, id, systemClock.now());
  if (summary !== null) await vscode.env.clipboard.writeText(summary);
}

function textOf(services: Services, format: CopyFormat, rowId: string): string | null {
  const { model } = services;
  switch (format) {
    case 'id':
      return idForClipboard(model, rowId);
    case 'name':
      return nameForClipboard(model, rowId);
    case 'markdown':
      return markdownForClipboard(model, rowId, systemClock.now());
    case 'json':
      return jsonForClipboard(model, rowId);
  }
}
