import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import {
  journalPrivilege,
  type NodeJournal,
  secondsAfterMoment,
} from '../../../contract/model/nodeJournal.ts';
import { type JournalLine, rebootMarker } from '../../../pve/journal.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { readJournal } from '../journal/readJournal.ts';
import { toFleetError } from '../toFleetError.ts';

/** Reads the lines of a node's journal before and after a moment, or its end. Never rejects. */
export async function readNodeJournal(
  { key, get }: ClusterApiClient,
  { name: node, online, offlineSinceMs }: Pick<ClusterNode, 'name' | 'online' | 'offlineSinceMs'>,
  { atMs, count }: { readonly atMs: number | undefined; readonly count: number },
  clock: Clock,
): Promise<NodeJournal> {
  const empty: NodeJournal = {
    serverTimeMs: clock.now(),
    cluster: key,
    node,
    atMs: atMs ?? null,
    utcOffsetMinutes: null,
    before: [],
    after: [],
    hasEarlier: false,
    hasGap: false,
    error: null,
    missingPrivilege: null,
  };
  // pveproxy would wait 30 seconds for an offline node.
  if (online === false)
    return {
      ...empty,
      error: fleetError('nodeUnreachable', collectMessages.nodeOffline({ node }), {
        sinceMs: offlineSinceMs,
      }),
    };
  const toRows = (lines: readonly JournalLine[]) =>
    lines.slice(-count).map((line) => ({ atMs: line.atMs, text: line.text }));
  try {
    const untilMs = atMs === undefined ? undefined : Math.floor(atMs / 1000) * 1000 + 1000;
    const before = await readJournal(get, { node, count, ...(untilMs && { untilMs }) }, clock.now());
    const result = {
      ...empty,
      utcOffsetMinutes: before.lines.length === 0 ? null : before.zoneMs / 60_000,
      before: toRows(before.lines),
      hasEarlier: before.hasEarlier || before.lines.length > count,
    };
    if (untilMs === undefined) return result;
    const later = await readJournal(
      get,
      { node, count, untilMs: untilMs + secondsAfterMoment * 1000 },
      clock.now(),
    );
    const start = later.lines.findIndex((line) => (line.atMs ?? 0) >= untilMs);
    const after = start < 0 ? [] : later.lines.slice(start);
    // Some versions of the reader print the marker only between two entries.
    const marker = later.lines[start - 1];
    if (marker?.text === rebootMarker && before.lines.at(-1)?.text !== rebootMarker) after.unshift(marker);
    return {
      ...result,
      after: toRows(after),
      hasGap: (start === 0 && later.hasEarlier) || after.length > count,
    };
  } catch (cause) {
    const error = toFleetError(cause, clock.now(), null);
    return { ...empty, error, missingPrivilege: error.code === 'forbidden' ? journalPrivilege : null };
  }
}
