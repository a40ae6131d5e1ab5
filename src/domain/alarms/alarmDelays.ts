import type { DueTime } from '../model/dueTime.ts';
import type { Alarm } from './alarm.ts';

/** Delays alarms until their condition has lasted long enough. */

interface Condition {
  /** When the condition was first seen, in epoch milliseconds. */
  readonly sinceMs: number;
  readonly isRaised: boolean;
  readonly kind: string;
}

/** Tracks how long each alarm's condition has lasted. Once raised, an alarm stays until its condition ends. */
export class AlarmDelays {
  /** The current conditions, by cluster id and alarm id. */
  readonly #conditions = new Map<string, ReadonlyMap<string, Condition>>();

  /** Returns whether an alarm was raised elsewhere or before a restart and has not ended, so that it needs no delay. */
  isOngoing: (alarmId: string) => boolean = () => false;

  /** Returns the alarms of a cluster that are due. A delayed alarm starts when its condition was first seen. */
  filter(clusterId: string, alarms: readonly Alarm[], nowMs: number, due: DueTime): Alarm[] {
    const before = this.#conditions.get(clusterId);
    const conditions = new Map<string, Condition>();
    this.#conditions.set(clusterId, conditions);
    return alarms.flatMap((alarm) => {
      const previous = before?.get(alarm.id);
      // The system clock may have been set back.
      const sinceMs = Math.min(previous?.sinceMs ?? nowMs, nowMs);
      const isRaised =
        previous?.isRaised === true ||
        this.isOngoing(alarm.id) ||
        due.hasReached(sinceMs + (alarm.delayMs ?? 0));
      conditions.set(alarm.id, { sinceMs, isRaised, kind: alarm.kind });
      if (!isRaised) return [];
      return alarm.delayMs === undefined ? alarm : { ...alarm, sinceMs: alarm.sinceMs ?? sinceMs };
    });
  }

  /** Whether the condition of an alarm, or of any alarm of these kinds, holds, but has not lasted long enough. */
  isDelayed(clusterId: string, alarmId: string, kinds: readonly string[]): boolean {
    const conditions = this.#conditions.get(clusterId) ?? new Map<string, Condition>();
    if (conditions.get(alarmId)?.isRaised === false) return true;
    return (
      kinds.length > 0 &&
      [...conditions.values()].some(({ kind, isRaised }) => !isRaised && kinds.includes(kind))
    );
  }

  delete(clusterId: string): void {
    this.#conditions.delete(clusterId);
  }
}
