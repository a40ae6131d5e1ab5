import { alarmKind, isAlarmKind, outageRoleOf } from './alarmKinds.ts';

/** The fields that determine the impact, which alarms have both in the model and on the wire. */
interface RankedAlarm {
  readonly kind: string;
  readonly guests: readonly unknown[];
}

/**
 * Returns a function that counts the guests that an alarm has taken down, frozen or hidden. Guests that are only at
 * risk do not count. The offline nodes of a cluster count together, and a loss of quorum outranks its effects.
 */
export function createImpactCounter<Item extends RankedAlarm>(
  alarms: readonly Item[],
  clusterOf: (alarm: Item) => string | null,
): (alarm: Item) => number {
  const onLostNodes = new Map<string | null, number>();
  const largest = new Map<string | null, number>();
  for (const alarm of alarms) {
    const cluster = clusterOf(alarm);
    const count = ownImpact(alarm) + (alarm.kind === 'nodeLost' ? (onLostNodes.get(cluster) ?? 0) : 0);
    if (alarm.kind === 'nodeLost') onLostNodes.set(cluster, count);
    largest.set(cluster, Math.max(count, largest.get(cluster) ?? 0));
  }
  return (alarm) => {
    if (alarm.kind === 'nodeLost') return onLostNodes.get(clusterOf(alarm)) ?? 0;
    return outageRoleOf(alarm.kind) === 'clusterOutage'
      ? (largest.get(clusterOf(alarm)) ?? 0)
      : ownImpact(alarm);
  };
}

function ownImpact({ kind, guests }: RankedAlarm): number {
  if (!isAlarmKind(kind)) return 0;
  const { hasGuestsDown, impairsGuests, scope, isRisk } = alarmKind(kind);
  return hasGuestsDown || impairsGuests || (scope === 'cluster' && !isRisk) ? guests.length : 0;
}
