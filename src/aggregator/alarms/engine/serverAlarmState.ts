import { deepEqual } from '../../../base/deepEqual.ts';
import { utcOffsetMinutes } from '../../../base/formatTime.ts';
import type { SharedAcknowledgement, Silence } from '../../../contract/model/alarms/acknowledgement.ts';
import type { AlarmUpdate } from '../../../contract/model/alarms/alarmUpdate.ts';
import type { AlarmAcknowledgement, FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { hasExpired } from '../../../contract/model/alarms/suppressionScope.ts';
import { isCoveredByAcknowledgement } from '../../../domain/alarms/suppression/acknowledgement.ts';
import { findBackupServerSilence } from '../../../domain/alarms/suppression/silences.ts';
import { actorName } from '../../../domain/text/actorName.ts';

/** Holds the alarms about the aggregator itself and backup servers, and applies their acknowledgements and silences. */
export class ServerAlarmState {
  /** The alarms that each component has raised. */
  readonly alarmsByComponent = new Map<string, readonly FleetAlarm[]>();
  acknowledgements: readonly SharedAcknowledgement[] = [];
  silences: readonly Silence[] = [];
  #alarms: readonly FleetAlarm[] = [];
  #update: AlarmUpdate | null = null;

  /** The result of the last evaluation. */
  get alarms(): readonly FleetAlarm[] {
    return this.#alarms;
  }

  /** The alarms for the stream; `null` until the first alarm or silence. */
  get update(): AlarmUpdate | null {
    return this.#update;
  }

  /** Returns the alarms for the stream if they or the silences have changed, and otherwise `null`. */
  evaluate(nowMs: number): AlarmUpdate | null {
    const alarms = [...this.alarmsByComponent.values()]
      .flat()
      .map((alarm) => ({ ...alarm, acknowledgement: this.#acknowledgementOf(alarm, nowMs) }));
    if (deepEqual(alarms, this.#alarms) && deepEqual(this.silences, this.#update?.silences ?? []))
      return null;
    this.#alarms = alarms;
    this.#update = {
      cluster: null,
      utcOffsetMinutes: utcOffsetMinutes(nowMs),
      alarms: alarms.map((alarm) => ({ ...alarm, display: null })),
      ...(this.silences.length > 0 && { silences: [...this.silences] }),
    };
    return this.#update;
  }

  #acknowledgementOf(alarm: FleetAlarm, nowMs: number): AlarmAcknowledgement | null {
    const current = { ...alarm, guests: alarm.guests.map(({ vmid }) => vmid) };
    const found =
      this.acknowledgements.find(
        (entry) =>
          !hasExpired(entry, nowMs) && isCoveredByAcknowledgement({ ...entry, id: entry.alarm }, current),
      ) ?? findBackupServerSilence(this.silences, alarm, nowMs);
    if (found === undefined) return null;
    const { by, atMs, comment, expiresAtMs } = found;
    return { by: actorName(by), atMs, comment, expiresAtMs, ...('id' in found && { silenceId: found.id }) };
  }
}
