import type { Dismissal } from '../../../contract/model/alarms/acknowledgement.ts';
import type { ClusterEntry, FleetRecordLookup } from '../../model/fleetRecordLookup.ts';
import { actorName } from '../../text/actorName.ts';
import type { AdvisoryFields } from '../advisories/advisory.ts';
import type { Alarm } from '../alarm.ts';
import type { Acknowledgement } from './acknowledgement.ts';

/** Matches dismissals against advisories. A dismissal lasts until it expires, or until its advisory gets worse. */

/** Returns the dismissal among those of its cluster that covers an advisory. */
export function findDismissal(
  dismissals: readonly Dismissal[],
  { id, subjects }: Pick<AdvisoryFields, 'id' | 'subjects'>,
  serverNowMs: number,
): Dismissal | undefined {
  const dismissal = dismissals.find((candidate) => candidate.id === id && candidate.untilMs > serverNowMs);
  const known = new Set(dismissal?.subjects);
  return subjects.every((subject) => known.has(subject)) ? dismissal : undefined;
}

/** Returns the dismissal that covers an alarm, with times on the local clock; `null` if there is none. */
export function dismissalOf(
  source: FleetRecordLookup,
  { record, connection }: ClusterEntry,
  { advisory }: Alarm,
  nowMs: number,
): Acknowledgement | null {
  if (advisory === undefined) return null;
  const toLocal = (ms: number): number => source.toLocalTime(connection.id, ms);
  const found = advisory.dismissed ?? findDismissal(record.dismissals ?? [], advisory, nowMs - toLocal(0));
  if (found === undefined) return null;
  // The store does not keep when it was made.
  return {
    by: actorName(found.by),
    atMs: 0,
    comment: null,
    expiresAtMs: toLocal(found.untilMs),
    isDismissal: true,
  };
}
