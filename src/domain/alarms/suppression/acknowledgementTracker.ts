import { Emitter } from '../../../base/event.ts';
import type { SharedAcknowledgement } from '../../../contract/model/alarms/acknowledgement.ts';
import type { AlarmSeverity } from '../../../contract/model/alarms/alarmSeverity.ts';
import { baseAlarmId, hasExpired } from '../../../contract/model/alarms/suppressionScope.ts';
import { type Alarm, severityOf } from '../alarm.ts';
import { type Acknowledgement, isCoveredByAcknowledgement } from './acknowledgement.ts';

/** Tracks which alarms are acknowledged. */

/** An acknowledgment as it is stored between sessions. */
export interface StoredAcknowledgement extends Acknowledgement {
  readonly alarmId: string;
  /** The guests that were affected at that time. If another guest is affected later, the alarm becomes active again. */
  readonly guests: readonly string[];
  /** The severity at that time; `null` if it was not recorded. */
  readonly severity: AlarmSeverity | null;
  /** Whether a server removes it when the alarm ends. */
  readonly isClearedByServer?: boolean;
}

/** Stored acknowledgments are dropped after 30 days, unless they have a later expiry time. */
const retentionMs = 30 * 24 * 3_600_000;

/** An acknowledgment stored on a server for an alarm that has ended. */
export interface EndedAcknowledgement extends Pick<SharedAcknowledgement, 'alarm' | 'atMs'> {
  readonly connectionId: string;
  /** The key of the cluster. */
  readonly cluster: string;
}

/**
 * Tracks acknowledged alarms. It combines those reported by servers with local ones, for servers that cannot store
 * them.
 */
export class AcknowledgementTracker {
  readonly #local = new Map<string, StoredAcknowledgement>();
  readonly #changed = new Emitter<void>();
  readonly #saveRequested = new Emitter<readonly StoredAcknowledgement[]>();
  /** Fires when acknowledgments were added, removed or restored. */
  readonly onDidChange = this.#changed.event;
  /** Fires with the local acknowledgments whenever they need to be saved. */
  readonly onDidRequestSave = this.#saveRequested.event;
  readonly #ended = new Emitter<EndedAcknowledgement>();
  /** Fires for each acknowledgment that a server should delete because its alarm has ended. */
  readonly onDidEnd = this.#ended.event;

  /**
   * Returns the acknowledgment that applies to an alarm; `null` if there is none, or if the alarm got worse.
   *
   * @param shared the acknowledgments reported by the cluster's server.
   */
  find(alarm: Alarm, shared: readonly StoredAcknowledgement[], nowMs: number): Acknowledgement | null {
    const applicable = [...shared, ...this.#local.values()].find(
      (entry) => !hasExpired(entry, nowMs) && covers(entry, alarm),
    );
    if (applicable === undefined) return null;
    const { by, atMs, comment, expiresAtMs } = applicable;
    return { by, atMs, comment, expiresAtMs };
  }

  /** Acknowledges alarms until they end or get worse. */
  add(
    alarms: readonly Alarm[],
    by: string,
    atMs: number,
    { comment = null, expiresAtMs = null }: Partial<Pick<Acknowledgement, 'comment' | 'expiresAtMs'>> = {},
  ): void {
    for (const alarm of alarms) {
      const scope = { severity: severityOf(alarm), guests: alarm.guests.map(({ id }) => id) };
      this.#local.set(alarm.id, { alarmId: alarm.id, by, atMs, comment, expiresAtMs, ...scope });
    }
    this.#changed.fire();
    this.#saveRequested.fire([...this.#local.values()]);
  }

  /** Removes the local acknowledgments of an alarm that is still active. */
  remove(alarmId: string): void {
    this.end([...this.#local.keys()].filter((id) => baseAlarmId(id) === baseAlarmId(alarmId)));
    this.#changed.fire();
  }

  /** Removes the local acknowledgments of alarms that have ended, so that they are active if they recur. */
  end(alarmIds: readonly string[]): void {
    const ended = alarmIds.filter((id) => this.#local.delete(id));
    if (ended.length > 0) this.#saveRequested.fire([...this.#local.values()]);
  }

  /** Requests the removal of acknowledgments that are stored on a server. */
  endShared(ended: readonly EndedAcknowledgement[]): void {
    for (const entry of ended) this.#ended.fire(entry);
  }

  /** Restores saved acknowledgments, skipping invalid and expired entries. */
  restore(saved: unknown, nowMs: number): void {
    for (const entry of Array.isArray(saved) ? saved : [])
      if (
        isStoredAcknowledgement(entry) &&
        nowMs < Math.max(entry.atMs + retentionMs, entry.expiresAtMs ?? 0)
      )
        // Earlier versions did not store these fields.
        this.#local.set(entry.alarmId, { comment: null, expiresAtMs: null, severity: null, ...entry });
    this.#changed.fire();
  }
}

/** Whether an acknowledgment still covers the alarm. */
function covers(acknowledgement: StoredAcknowledgement, alarm: Alarm): boolean {
  const { alarmId, severity, guests, atMs, isClearedByServer } = acknowledgement;
  if (baseAlarmId(alarmId) !== baseAlarmId(alarm.id)) return false;
  // An alarm that started after it was acknowledged is a new occurrence. Start times differ between servers and after a
  // restart, so this check is skipped if the server removes ended acknowledgments itself.
  const isNewOccurrence =
    alarm.sinceMs !== null && alarm.sinceMs > atMs && alarm.mayHaveStartedEarlier !== true;
  if (isNewOccurrence && isClearedByServer !== true) return false;
  return isCoveredByAcknowledgement(
    { id: alarmId, severity, guests },
    { id: alarm.id, severity: severityOf(alarm), guests: alarm.guests.map(({ id }) => id) },
  );
}

function isStoredAcknowledgement(
  value: unknown,
): value is Pick<StoredAcknowledgement, 'alarmId' | 'by' | 'atMs' | 'guests'> &
  Partial<StoredAcknowledgement> {
  const { alarmId, by, atMs, guests } = (value ?? {}) as Partial<
    Record<keyof StoredAcknowledgement, unknown>
  >;
  return (
    typeof alarmId === 'string' && typeof by === 'string' && typeof atMs === 'number' && Array.isArray(guests)
  );
}
