import { alarmSeverities } from '../../contract/model/alarmSeverity.ts';
import { type Alarm, severityOf } from './alarm.ts';
import { alarmKind, alarmKinds } from './alarmKinds.ts';
import { needsAttention } from './alarmProminence.ts';

/** The order of alarms and of the clusters that have them. It never depends on acknowledgments. */

const kindRanks = new Map(alarmKinds.map((kind, index) => [kind, index]));

/** Ranks an alarm by its severity and then its kind. A lower rank is more urgent. */
function rankOf(alarm: Alarm): number {
  const severity = alarmKind(alarm.kind).sortSeverity ?? severityOf(alarm);
  return alarmSeverities.indexOf(severity) * alarmKinds.length + (kindRanks.get(alarm.kind) ?? 0);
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
 * Sorts alarms for display, most urgent first. Among alarms of one kind, the cluster with the most guests down leads.
 *
 * @param isSimulated selects alarms that come after all others.
 */
export function sortAlarms(
  alarms: readonly Alarm[],
  isSimulated: (alarm: Alarm) => boolean = () => false,
): Alarm[] {
  const down = guestsDownByCluster(alarms);
  const downInCluster = ({ clusterId }: Alarm): number => down.get(clusterId)?.size ?? 0;
  return [...alarms].sort(
    (a, b) =>
      Number(isSimulated(a)) - Number(isSimulated(b)) ||
      rankOf(a) - rankOf(b) ||
      downInCluster(b) - downInCluster(a) ||
      b.guests.length - a.guests.length ||
      (a.sinceMs ?? Number.POSITIVE_INFINITY) - (b.sinceMs ?? Number.POSITIVE_INFINITY) ||
      (a.id < b.id ? -1 : 1),
  );
}

/**
 * Sorts clusters for display: real ones before simulated ones, then by their most urgent alarm, then by their number
 * of guests down. Alarms that do not color the cluster are ignored. The sort is stable.
 *
 * @param alarmsOf returns the sorted alarms of a cluster.
 */
export function sortClusters<
  Entry extends { readonly id: string; readonly connection: { readonly kind: string } },
>(entries: readonly Entry[], alarmsOf: (clusterId: string) => readonly Alarm[]): Entry[] {
  return entries
    .map((entry) => {
      const alarms = alarmsOf(entry.id).filter(needsAttention);
      return {
        entry,
        isSimulated: entry.connection.kind === 'demo',
        rank: alarms[0] === undefined ? Number.MAX_SAFE_INTEGER : rankOf(alarms[0]),
        downCount: guestsDownByCluster(alarms).get(entry.id)?.size ?? 0,
      };
    })
    .sort(
      (a, b) => Number(a.isSimulated) - Number(b.isSimulated) || a.rank - b.rank || b.downCount - a.downCount,
    )
    .map(({ entry }) => entry);
}
