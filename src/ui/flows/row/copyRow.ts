import {
  clusterSummary,
  idForClipboard,
  jsonForClipboard,
  markdownForClipboard,
  nameForClipboard,
} from '../../tree/copyText.ts';
import { rowIdsOf } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';

/** Commands that copy rows and cluster summaries to the clipboard. */

export type CopyFormat = 'id' | 'name' | 'markdown' | 'json';

/** Copies the selected rows to the clipboard, as one line or one JSON document each. */
export async function copyRows(
  context: FlowContext,
  format: CopyFormat,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const texts = rowIdsOf(argument, selection)
    .map((rowId) => textOf(context, format, rowId))
    .filter((text) => text !== null);
  if (texts.length > 0) await context.host.copy(texts.join('\n'));
}

/** Copies a summary of a cluster to the clipboard, for use in a support ticket. */
export async function copyClusterSummary(context: FlowContext, argument: unknown): Promise<void> {
  const id = await pickClusterId(context, argument, commandMessages.selectClusterToSummarize());
  const summary = id === undefined ? null : clusterSummary(context.model, id, context.clock.now());
  if (summary !== null) await context.host.copy(summary);
}

function textOf(context: FlowContext, format: CopyFormat, rowId: string): string | null {
  const { model } = context;
  switch (format) {
    case 'id':
      return idForClipboard(model, rowId);
    case 'name':
      return nameForClipboard(model, rowId);
    case 'markdown':
      return markdownForClipboard(model, rowId, context.clock.now());
    case 'json':
      return jsonForClipboard(model, rowId);
  }
}
