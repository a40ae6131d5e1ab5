import { formatBytes, formatPercent } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import type { Block, Line, Span, TextBlock } from '../../contract/pages/page.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { lastKnownState } from '../../domain/states/states.ts';
import { text } from '../pages/blocks.ts';
import { staleDataText, warningNotice } from '../pages/dataNotices.ts';
import { usageBar, usageTone } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { nodePageMessages as messages } from './nodePageMessages.ts';
import type { GetPartResult, PartResult } from './nodeReader.ts';

/** The input of the node page's tabs, and the helpers that they share. */

export interface NodeContext {
  readonly model: FleetModel;
  readonly entry: ClusterEntry;
  /** The node's ID in the fleet model. */
  readonly id: string;
  readonly node: ClusterNode;
  readonly isOffline: boolean;
  /** Whether the node is offline or its cluster's data is stale. No state is then shown as healthy. */
  readonly isOutdated: boolean;
  /** Like `isOutdated`, except that a node without quorum still reports its own load and uptime. */
  readonly isLoadOutdated: boolean;
  readonly partResult: GetPartResult;
}

export const notReported: readonly Span[] = [{ muted: commonMessages.unknown() }];

export function mutedText(sentence: string): TextBlock {
  return text([{ muted: sentence }]);
}

/** Returns the notices that explain why a result is missing, stale or incomplete. */
export function partNotices({ data, readAtMs, errorText, omittedRows }: PartResult<unknown>): Block[] {
  if (errorText !== null) return [warningNotice(errorText, staleDataText(readAtMs))];
  if (data === null) return [mutedText(commonMessages.checking())];
  return omittedRows > 0 ? [warningNotice(messages.omittedRows({ count: omittedRows }))] : [];
}

/** Returns the notices of a list, followed by its content or by the text for an empty list. */
export function listContent<Row>(
  partResult: PartResult<readonly Row[]>,
  emptyText: string,
  content: (rows: readonly Row[]) => readonly Block[],
): Block[] {
  const { data } = partResult;
  const blocks = data === null ? [] : data.length === 0 ? [mutedText(emptyText)] : content(data);
  return [...partNotices(partResult), ...blocks];
}

/** Shows a state. A problem stays visible when the data is outdated, but a healthy state becomes "last known". */
export function stateLine(state: StateView, isOutdated: boolean): Line {
  return [{ state: isOutdated && toneRank[state.tone] <= toneRank.busy ? lastKnownState(state) : state }];
}

/** Returns a usage bar with the used and total size. */
export function usageLine(
  usedBytes: number | null,
  totalBytes: number | null,
  levels: UsageLevels | null,
): readonly Span[] {
  if (usedBytes === null || !totalBytes) return notReported;
  const ratio = usedBytes / totalBytes;
  return [usageBar(ratio, usageTone(ratio, levels)), usageText(usedBytes, totalBytes)];
}

export function usageText(usedBytes: number, totalBytes: number): string {
  const percent = formatPercent(usedBytes / totalBytes);
  return messages.usage({ percent, used: formatBytes(usedBytes), total: formatBytes(totalBytes) });
}
