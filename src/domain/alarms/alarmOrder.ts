import { alarmSeverities } from '../../contract/model/alarms/alarmSeverity.ts';
import { type Alarm, severityOf } from './alarm.ts';
import { createImpactCounter } from './alarmImpact.ts';
import { alarmKind } from './alarmKinds.ts';
import { isPresentProblem, needsAttention } from './alarmProminence.ts';

/** The order of alarms and of the clusters that have them. It never depends on acknowledgments. */

function severityRank(alarm: Alarm): number {
  return alarmSeverities.indexOf(severityOf(alarm));
}

/** Returns a comparison by severity, then by the guests affected, and then by kind. */
function byUrgency(alarms: readonly Alarm[]): (a: Alarm, b: Alarm) => number {
  const impactOf = createImpactCounter(alarms, ({ clusterId }) => clusterId);
  return (a, b) =>
    severityRank(a) - severityRank(b) ||
    impactOf(b) - impactOf(a) ||
    alarmKind(a.kind).order - alarmKind(b.kind).order;
}

/** Caches the ids in each alarm's guest list, because every view sorts the alarms again after every change. */
const guestIds = new WeakMap<Alarm['guests'], ReadonlySet<string>>();

/** Returns the ids of the guests that are down, by cluster id. */
export function guestsDownByCluster(alarms: readonly Alarm[]): Map<string | null, ReadonlySet<string>> {
  const byCluster = new Map<string | null, ReadonlySet<string>>();
  for (const { kind, clusterId, guests } of alarms) {
    if (alarmKind(kind).hasGuestsDown !== true) continue;
    const ids = guestIds.get(guests) ?? new Set(guests.map(({ id }) => id));
    guestIds.set(guests, ids);
    const others = byCluster.get(clusterId);
    byCluster.set(clusterId, others === undefined ? ids : new Set([...others, ...ids]));
  }
  return byCluster;
}

/**
 * Sorts alarms for display, most urgent first.
 *
 * @param isSimulated selects alarms that come after all others.
 */
export function sortAlarms(
  alarms: readonly Alarm[],
  isSimulated: (alarm: Alarm) => boolean = () => false,
): Alarm[] {
  const compare = byUrgency(alarms);
  return [...alarms].sort(
    (a, b) =>
      Number(isSimulated(a)) - Number(isSimulated(b)) ||
      compare(a, b) ||
      (a.advisory?.rank ?? 0) - (b.advisory?.rank ?? 0) ||
      b.guests.length - a.guests.length ||
      (a.sinceMs ?? Number.POSITIVE_INFINITY) - (b.sinceMs ?? Number.POSITIVE_INFINITY) ||
      (a.id < b.id ? -1 : 1),
  );
}

/** This many clusters fit on a screen, so only an alarm moves them. */
const maxFixedClusters = 8;

/**
 * Sorts clusters for display: real ones before simulated ones, then by their most urgent alarm.
 * Alarms that do not color the cluster are ignored. Advisories move a cluster only in a long list. The sort is stable.
 *
 * @param alarmsOf returns the sorted alarms of a cluster.
 */
export function sortClusters<
  Entry extends { readonly id: string; readonly connection: { readonly kind: string } },
>(entries: readonly Entry[], alarmsOf: (clusterId: string) => readonly Alarm[]): Entry[] {
  const ranked = entries.map((entry) => ({
    entry,
    isSimulated: entry.connection.kind === 'demo',
    isLifted: entries.length > maxFixedClusters && alarmsOf(entry.id).some(needsAttention),
    alarms: alarmsOf(entry.id).filter(isPresentProblem),
  }));
  const compare = byUrgency(ranked.flatMap(({ alarms }) => alarms));
  const compareFirst = ([a]: Alarm[], [b]: Alarm[]): number =>
    a === undefined || b === undefined ? Number(a === undefined) - Number(b === undefined) : compare(a, b);
  const lastProblems = (alarms: Alarm[]): Alarm[] => alarms.flatMap(({ lastProblem }) => lastProblem ?? []);
  return ranked
    .sort(
      (a, b) =>
        Number(a.isSimulated) - Number(b.isSimulated) ||
        compareFirst(a.alarms, b.alarms) ||
        compareFirst(lastProblems(a.alarms), lastProblems(b.alarms)) ||
        Number(b.isLifted) - Number(a.isLifted),
    )
    .map(({ entry }) => entry);
}
