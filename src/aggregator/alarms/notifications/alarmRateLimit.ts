import type { IncidentEvent } from '../../store/records/incident.ts';

/** Limits the number of messages about one alarm. */

const windowMs = 3_600_000;
/** An alarm that starts and ends repeatedly reaches this number with its fifth start. */
const maxEvents = 9;
/** The pause between the messages about a limited alarm, and how long it must be absent before it is resolved. */
export const limitedIntervalMs = 10 * 60_000;

/** Tracks the recent events of each alarm, by incident key. Times are monotonic. */
export class AlarmRateLimit {
  readonly #events = new Map<string, { readonly atMs: number; readonly isResolved: boolean }[]>();

  record({ change, incident: { key } }: IncidentEvent, atMs: number): void {
    this.#events.set(key, [...(this.#events.get(key) ?? []), { atMs, isResolved: change === 'resolved' }]);
  }

  /** Forgets the events that no longer count. */
  prune(nowMs: number): void {
    for (const [key, events] of this.#events) {
      while (nowMs - (events[0]?.atMs ?? nowMs) >= windowMs) events.shift();
      if (events.length === 0) this.#events.delete(key);
    }
  }

  isLimited(key: string): boolean {
    return (this.#events.get(key)?.length ?? 0) >= maxEvents;
  }

  /** Whether a firing message may be sent. It always may after "Resolved", which must not remain the last word. */
  allowsFiring(key: string, nowMs: number): boolean {
    const last = this.#events.get(key)?.at(-1);
    return (
      last === undefined || !this.isLimited(key) || last.isResolved || nowMs - last.atMs >= limitedIntervalMs
    );
  }
}
