import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { evidenceLines } from '../../../domain/alarms/evidence/evidenceText.ts';
import { evidenceScopeOf } from '../../../domain/alarms/kinds/evidenceScopes.ts';
import { type Incident, type IncidentEvent, incidentKey } from '../../store/records/incident.ts';
import type { AlarmView } from './alarmView.ts';

const maxLines = 30;

/** Adds evidence to the events of a channel that has opted in. A message never waits for it: it then follows in its own. */
export class EvidenceEvents {
  readonly #view: Pick<AlarmView, 'evidenceOf'>;
  /** The keys of the incidents that were announced before their evidence was read. */
  readonly #awaited = new Set<string>();

  /** When the evidence that was last sent had been read, by the key of its incident. */
  readonly #sentReadAtMs = new Map<string, number>();

  constructor(view: Pick<AlarmView, 'evidenceOf'>) {
    this.#view = view;
  }

  get isAwaitingEvidence(): boolean {
    return this.#awaited.size > 0;
  }

  /** Returns the events with their evidence, followed by those that bring the evidence of earlier events. */
  add(
    events: readonly IncidentEvent[],
    alarms: readonly FleetAlarm[],
    incidents: ReadonlyMap<string, Incident>,
    nowMs: number,
  ): IncidentEvent[] {
    const own = events.map((event) => {
      const { key, alarm } = event.incident;
      const isEnd = event.change === 'resolved';
      const evidence = isEnd ? undefined : this.#take(key, alarm, event.change === 'reminder');
      if (!isEnd && evidence === undefined && evidenceScopeOf(alarm.kind) !== null) this.#awaited.add(key);
      else this.#awaited.delete(key);
      return evidence?.length ? { ...event, evidence } : event;
    });
    const later = [...this.#awaited].flatMap((key): IncidentEvent[] => {
      const incident = incidents.get(key);
      const alarm = alarms.find((candidate) => incidentKey(candidate) === key);
      const evidence = alarm && this.#take(key, alarm, false);
      if (incident === undefined || evidence !== undefined) this.#awaited.delete(key);
      if (incident === undefined || !evidence?.length || alarm?.acknowledgement != null) return [];
      return [
        {
          change: 'reminder',
          isEvidenceOnly: true,
          atMs: nowMs,
          incident,
          replaces: null,
          remaining: [],
          evidence,
        },
      ];
    });
    for (const key of this.#sentReadAtMs.keys()) if (!incidents.has(key)) this.#sentReadAtMs.delete(key);
    return [...own, ...later];
  }

  /** Returns the lines to send. Evidence that was already sent says nothing about a guest that has joined the alarm since. */
  #take(key: string, alarm: FleetAlarm, mayRepeat: boolean): string[] | undefined {
    const evidence = this.#view.evidenceOf?.(alarm);
    if (evidence === undefined || (!mayRepeat && this.#sentReadAtMs.get(key) === evidence.readAtMs))
      return undefined;
    this.#sentReadAtMs.set(key, evidence.readAtMs);
    // What could not be read is no news.
    return evidenceLines({ ...evidence, gaps: [] }).slice(0, maxLines);
  }
}
