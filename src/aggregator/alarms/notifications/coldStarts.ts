import { compareNatural } from '../../../base/text.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { outageRoleOf } from '../../../domain/alarms/alarmKinds.ts';

/** HA waits two minutes for the locks from before the outage to expire, and then starts its guests. */
const maxStartMs = 200_000;
/** A restart is confirmed by two reports of the node and by its task list. */
const restartCheckMs = 45_000;

/**
 * Keeps the start of a whole cluster in the incident about its unreachability. Until HA has settled, its daemons look
 * dead and its guests are down, which needs no action. Times are monotonic.
 */
export class ColdStarts {
  /** When each cluster responded again after its last incident. */
  readonly #returns = new Map<string, { readonly atMs: number; readonly lostAtEpochMs: number }>();
  /** The alarms about the restarts of single nodes, which the incident has covered. */
  readonly #restartIds = new Set<string>();
  /** The clusters that are starting, and still have alarms from that. */
  readonly #starting = new Set<string | null>();

  /** @param announced the alarms of the open incidents. */
  update(
    active: readonly FleetAlarm[],
    announced: readonly FleetAlarm[],
    nowMs: number,
    hasBootedSince: (cluster: string, epochMs: number) => boolean,
  ): void {
    const outages = announced.filter(({ kind }) => kind === 'unreachable');
    for (const { id, cluster, sinceMs } of outages) {
      if (cluster === null) continue;
      if (active.some((alarm) => alarm.id === id)) this.#returns.delete(cluster);
      else if (!this.#returns.has(cluster))
        this.#returns.set(cluster, { atMs: nowMs, lostAtEpochMs: sinceMs });
    }
    for (const id of this.#restartIds)
      if (!active.some((alarm) => alarm.id === id)) this.#restartIds.delete(id);
    this.#starting.clear();
    for (const [cluster, { atMs, lostAtEpochMs }] of this.#returns) {
      if (nowMs - atMs > maxStartMs || !hasBootedSince(cluster, lostAtEpochMs)) continue;
      const isOpen = outages.some((outage) => outage.cluster === cluster);
      const own = active.filter((other) => other.cluster === cluster);
      const isRestartKnown = own.some(({ kind }) => kind === 'nodeRestarted');
      if (isOpen && !isRestartKnown && nowMs - atMs < restartCheckMs) this.#starting.add(cluster);
      for (const alarm of own) {
        if (alarm.kind === 'nodeRestarted') this.#restartIds.add(alarm.id);
        if (isOpen && isStartEffect(alarm) && alarm.severity !== 'info') this.#starting.add(cluster);
      }
    }
  }

  /** Returns the restarted nodes that the last message of an incident names. If it names none, they get their own messages. */
  takeRestarts({ kind, cluster }: FleetAlarm, active: readonly FleetAlarm[]): string[] {
    if (kind !== 'unreachable' || cluster === null) return [];
    const restarts = active.filter((alarm) => alarm.cluster === cluster && this.#restartIds.has(alarm.id));
    if (restarts.length === 0) this.#returns.delete(cluster);
    return restarts.map(({ subject }) => subject).sort(compareNatural);
  }

  /** Whether the message about the start or the end of an alarm must wait. */
  delays(alarm: FleetAlarm): boolean {
    if (this.#restartIds.has(alarm.id)) return true;
    return this.#starting.has(alarm.cluster) && (alarm.kind === 'unreachable' || isStartEffect(alarm));
  }
}

function isStartEffect({ kind }: FleetAlarm): boolean {
  return outageRoleOf(kind) !== 'independent';
}
