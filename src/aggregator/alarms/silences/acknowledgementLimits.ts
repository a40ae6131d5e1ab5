import type { SharedAcknowledgement } from '../../../contract/model/alarms/acknowledgement.ts';

/** Limits the number and size of a cluster's alarm acknowledgments. */

/** Acknowledgments are part of every client's snapshot of a cluster, so their size per cluster is limited. */
export const acknowledgementLimits = { alarms: 200, guests: 20_000 } as const;

/** Returns the newest acknowledgments that fit the limits. The input and the result are sorted oldest first. */
export function trimToLimits(all: readonly SharedAcknowledgement[]): readonly SharedAcknowledgement[] {
  const newest = all.slice(-acknowledgementLimits.alarms);
  let guests = newest.reduce((sum, entry) => sum + entry.guests.length, 0);
  while (guests > acknowledgementLimits.guests) guests -= newest.shift()?.guests.length ?? guests;
  return newest;
}

/** The maximum number of silences per cluster. The same limit applies to intentionally-off marks. */
export const maxSilences = 200;

/** An acknowledgment without an expiry time ends after a month, when its reason is likely to be forgotten. */
export const retentionMs = 30 * 24 * 3_600_000;
