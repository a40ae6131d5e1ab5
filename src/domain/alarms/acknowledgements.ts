import { Emitter } from '../../base/event.ts';
import type { SharedAcknowledgement } from '../../contract/model/acknowledgement.ts';
import type { Acknowledgement } from './acknowledgement.ts';
import type { Alarm } from './alarm.ts';

/** As it is kept between two sessions. */
export interface KeptAcknowledgement extends Acknowledgement {
  readonly alarmId: string;
  /** Guests that suffered then; one more makes the alarm news again. */
  readonly guests: readonly string[];
}

/** A month later nobody remembers why an alarm was to be quiet, milliseconds. */
const keptForMs = 30 * 24 * 3_600_000;

/** An acknowledgement that its server keeps, of an alarm that is over. */
export interface EndedAcknowledgement extends Pick<SharedAcknowledgement, 'alarm' | 'atMs'> {
  readonly connectionId: string;
  /** Key of the cluster. */
  readonly cluster: string;
}

/** Who has acknowledged which alarm: what this console keeps, for servers that keep nothing, and what the others tell. */
export class Acknowledgements {
  readonly #kept = new Map<string, KeptAcknowledgement>();
  readonly #changed = new Emitter<void>();
  readonly #toKeep = new Emitter<readonly KeptAcknowledgement[]>();
  /** Alarms read differently now. */
  readonly onDidChange = this.#changed.event;
  /** What is to be kept from now on. */
  readonly onDidKeep = this.#toKeep.event;
  readonly #ended = new Emitter<EndedAcknowledgement>();
  /** A server keeps one that has had its time. */
  readonly onDidEnd = this.#ended.event;

  /**
   * What holds for an alarm as it is now; `null` when nobody has acknowledged it, or more guests suffer since.
   *
   * @param shared what the server of its cluster reports.
   */
  of(alarm: Alarm, shared: readonly KeptAcknowledgement[]): Acknowledgement | null {
    const own = this.#kept.get(alarm.id);
    const said = [
      ...shared.filter(({ alarmId }) => alarmId === alarm.id),
      ...(own === undefined ? [] : [own]),
    ];
    const holding = said.find((one) => isAbout(one, alarm));
    return holding === undefined ? null : { by: holding.by, atMs: holding.atMs };
  }

  /** Quietens alarms until they end or get worse. */
  add(alarms: readonly Alarm[], by: string, atMs: number): void {
    for (const { id, guests } of alarms)
      this.#kept.set(id, { alarmId: id, by, atMs, guests: guests.map((guest) => guest.id) });
    this.#changed.fire();
    this.#toKeep.fire([...this.#kept.values()]);
  }

  /** Forgets what was said of alarms that ended, so that they are news when they return. */
  end(alarmIds: readonly string[]): void {
    const ended = alarmIds.filter((id) => this.#kept.delete(id));
    if (ended.length > 0) this.#toKeep.fire([...this.#kept.values()]);
  }

  /** The same of those that servers keep, who have to be told. */
  endShared(ended: readonly EndedAcknowledgement[]): void {
    for (const one of ended) this.#ended.fire(one);
  }

  /** Takes up what was kept; what is no such thing is left out. */
  restore(kept: unknown, nowMs: number): void {
    for (const one of Array.isArray(kept) ? kept : [])
      if (isKept(one) && nowMs - one.atMs < keptForMs) this.#kept.set(one.alarmId, one);
    this.#changed.fire();
  }
}

/** Whether it was said of the alarm as it is now. */
function isAbout(said: KeptAcknowledgement, { guests, sinceMs }: Alarm): boolean {
  // One that began later is another one.
  if (sinceMs !== null && sinceMs > said.atMs) return false;
  const then = new Set(said.guests);
  return guests.every(({ id }) => then.has(id));
}

function isKept(value: unknown): value is KeptAcknowledgement {
  const { alarmId, by, atMs, guests } = (value ?? {}) as Partial<Record<keyof KeptAcknowledgement, unknown>>;
  return (
    typeof alarmId === 'string' && typeof by === 'string' && typeof atMs === 'number' && Array.isArray(guests)
  );
}
