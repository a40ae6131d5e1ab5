import { Emitter } from '../../base/event.ts';
import type { SharedAcknowledgement } from '../../contract/model/acknowledgement.ts';
import type { Acknowledgement } from './acknowledgement.ts';
import type { Alarm } from './alarm.ts';

/** An acknowledgement as it is stored between sessions. */
export interface StoredAcknowledgement extends Acknowledgement {
  readonly alarmId: string;
  /** The guests that were affected at that time. If another guest is affected later, the alarm becomes active again. */
  readonly guests: readonly string[];
}

/** Stored acknowledgements expire after 30 days. */
const retentionMs = 30 * 24 * 3_600_000;

/** An acknowledgement stored on a server for an alarm that has ended. */
export interface EndedAcknowledgement extends Pick<SharedAcknowledgement, 'alarm' | 'atMs'> {
  readonly connectionId: string;
  /** The key of the cluster. */
  readonly cluster: string;
}

/**
 * Tracks acknowledged alarms. It combines those reported by servers with local ones, for servers that cannot store
 * them.
 */
export class Acknowledgements {
  readonly #local = new Map<string, StoredAcknowledgement>();
  readonly #changed = new Emitter<void>();
  readonly #saveRequested = new Emitter<readonly StoredAcknowledgement[]>();
  /** Fires when acknowledgements were added or restored. */
  readonly onDidChange = this.#changed.event;
  /** Fires with the local acknowledgements whenever they need to be saved. */
  readonly onDidRequestSave = this.#saveRequested.event;
  readonly #ended = new Emitter<EndedAcknowledgement>();
  /** Fires for each acknowledgement that a server should delete because its alarm has ended. */
  readonly onDidEnd = this.#ended.event;

  /**
   * Returns the acknowledgement that applies to an alarm; `null` if there is none, or if more guests are affected now.
   *
   * @param shared the acknowledgements reported by the cluster's server.
   */
  find(alarm: Alarm, shared: readonly StoredAcknowledgement[]): Acknowledgement | null {
    const local = this.#local.get(alarm.id);
    const acknowledgement = [
      ...shared.filter(({ alarmId }) => alarmId === alarm.id),
      ...(local === undefined ? [] : [local]),
    ];
    const applicable = acknowledgement.find((entry) => covers(entry, alarm));
    return applicable === undefined ? null : { by: applicable.by, atMs: applicable.atMs };
  }

  /** Acknowledges alarms until they end or get worse. */
  add(alarms: readonly Alarm[], by: string, atMs: number): void {
    for (const { id, guests } of alarms)
      this.#local.set(id, { alarmId: id, by, atMs, guests: guests.map((guest) => guest.id) });
    this.#changed.fire();
    this.#saveRequested.fire([...this.#local.values()]);
  }

  /** Removes the local acknowledgements of alarms that have ended, so that they are active if they recur. */
  end(alarmIds: readonly string[]): void {
    const ended = alarmIds.filter((id) => this.#local.delete(id));
    if (ended.length > 0) this.#saveRequested.fire([...this.#local.values()]);
  }

  /** Requests the removal of acknowledgements that are stored on a server. */
  endShared(ended: readonly EndedAcknowledgement[]): void {
    for (const entry of ended) this.#ended.fire(entry);
  }

  /** Restores saved acknowledgements, skipping invalid and expired entries. */
  restore(saved: unknown, nowMs: number): void {
    for (const entry of Array.isArray(saved) ? saved : [])
      if (isStoredAcknowledgement(entry) && nowMs - entry.atMs < retentionMs)
        this.#local.set(entry.alarmId, entry);
    this.#changed.fire();
  }
}

/** Whether an acknowledgement still covers the alarm. */
function covers(acknowledgement: StoredAcknowledgement, { guests, sinceMs }: Alarm): boolean {
  // An alarm that started after the acknowledgement is a new occurrence.
  if (sinceMs !== null && sinceMs > acknowledgement.atMs) return false;
  const acknowledgedGuests = new Set(acknowledgement.guests);
  return guests.every(({ id }) => acknowledgedGuests.has(id));
}

function isStoredAcknowledgement(value: unknown): value is StoredAcknowledgement {
  const { alarmId, by, atMs, guests } = (value ?? {}) as Partial<
    Record<keyof StoredAcknowledgement, unknown>
  >;
  return (
    typeof alarmId === 'string' && typeof by === 'string' && typeof atMs === 'number' && Array.isArray(guests)
  );
}
