import type {
  ChannelFailure,
  HandledOutage,
  Incident,
  IncidentEvent,
  OutboxEntry,
} from '../../store/records/incident.ts';
import type { ChannelChanges, ChannelState } from '../../store/records/outboxStore.ts';

/**
 * The in-memory copy of a notification channel's open incidents and unsent events.
 *
 * An incident and its event are stored in one transaction, which also verifies the lease. If the store fails,
 * processes send from memory.
 */

/** Beyond this number of unsent events, the oldest are dropped. */
const maxOutboxEntries = 10_000;

/** The sender's copy of a channel's state. It tracks which records still have to be stored. */
export class ChannelLedger {
  failure: ChannelFailure | null;
  handledOutages: readonly HandledOutage[];
  readonly #incidents: Map<string, Incident>;
  readonly #outbox: Map<number, OutboxEntry>;
  #changedIncidents = new Set<string>();
  /** The incidents in which only the delivery has changed. That does not make them newer than another sender's. */
  #confirmedIncidents = new Set<string>();
  #changedEntries = new Set<number>();
  #nextSeq: number;
  /** The events that were loaded from the store, which may since have been sent. */
  readonly #loadedEvents: ReadonlySet<string>;

  constructor({ incidents, outbox, failure, handledOutages }: ChannelState) {
    this.handledOutages = handledOutages;
    this.failure = failure;
    this.#incidents = new Map(incidents.map((incident) => [incident.key, incident]));
    this.#outbox = new Map(outbox.map((entry) => [entry.seq, entry]));
    this.#loadedEvents = new Set(outbox.map(eventKey));
    this.#nextSeq = (outbox.at(-1)?.seq ?? 0) + 1;
  }

  /** The open incidents by key. */
  get incidents(): ReadonlyMap<string, Incident> {
    return this.#incidents;
  }

  /** The unconfirmed events, oldest first. */
  get outbox(): readonly OutboxEntry[] {
    return [...this.#outbox.values()];
  }

  /** Whether an incident or an event differs from the store. */
  get hasUnsavedRecords(): boolean {
    return this.#changedIncidents.size + this.#confirmedIncidents.size + this.#changedEntries.size > 0;
  }

  /** The open incidents whose last change is not in the store. */
  get unsavedIncidents(): Incident[] {
    return [...this.#changedIncidents].flatMap((key) => this.#incidents.get(key) ?? []);
  }

  /**
   * Adopts the stored state after a time without the lease. For the alarms that this process has reported in the meantime,
   * its own state is newer, so their stored events are dropped.
   */
  merge({ incidents, outbox, handledOutages }: ChannelState): void {
    this.handledOutages = [...this.handledOutages, ...handledOutages];
    const isOwn = (key: string): boolean => this.#changedIncidents.has(key);
    for (const key of this.#incidents.keys()) if (!isOwn(key)) this.#incidents.delete(key);
    for (const incident of incidents) if (!isOwn(incident.key)) this.#incidents.set(incident.key, incident);
    const known = new Set([...this.#loadedEvents, ...this.outbox.map(eventKey)]);
    for (const { seq } of [...outbox, ...this.outbox]) this.#changedEntries.add(seq);
    for (const entry of outbox)
      if (!known.has(eventKey(entry)) && !isOwn(entry.event.incident.key))
        this.enqueue(entry.event, entry.messageId);
  }

  /** Adds or replaces an incident, or deletes it with `null`. */
  setIncident(key: string, incident: Incident | null): void {
    if (incident === null) this.#incidents.delete(key);
    else this.#incidents.set(key, incident);
    this.#changedIncidents.add(key);
  }

  /** Appends an event to the outbox. Returns `false` if an older event had to be dropped for it. */
  enqueue(event: IncidentEvent, assignedId: string | null = null): boolean {
    const seq = this.#nextSeq++;
    this.#outbox.set(seq, { seq, event, messageId: assignedId });
    this.#changedEntries.add(seq);
    if (this.#outbox.size <= maxOutboxEntries) return true;
    this.remove(this.outbox.filter(({ messageId }) => messageId === null).slice(0, 1));
    return false;
  }

  /** Groups these entries into one message. */
  assign(entries: readonly OutboxEntry[], messageId: string): void {
    for (const entry of entries) {
      this.#outbox.set(entry.seq, { ...entry, messageId });
      this.#changedEntries.add(entry.seq);
    }
  }

  /** Removes the entries of a message that the receiver has confirmed, and records the time in their incidents. */
  confirm(entries: readonly OutboxEntry[], sentAtMs: number): void {
    this.remove(entries);
    for (const { event } of entries) {
      const { key, id, announcedAtMs } = event.incident;
      const incident = this.#incidents.get(key);
      if (incident?.id !== id || event.change === 'resolved') continue;
      this.#incidents.set(key, {
        ...incident,
        sentAtMs,
        isUnconfirmed: incident.announcedAtMs !== announcedAtMs,
      });
      this.#confirmedIncidents.add(key);
    }
  }

  remove(entries: readonly OutboxEntry[]): void {
    for (const { seq } of entries) {
      this.#outbox.delete(seq);
      this.#changedEntries.add(seq);
    }
  }

  /** Passes the unsaved changes to `write`. Unless it returns `true`, they are included in the next call. */
  async save(write: (changes: ChannelChanges) => Promise<boolean>): Promise<boolean> {
    const keys = [...this.#changedIncidents];
    const confirmed = [...this.#confirmedIncidents];
    const seqs = [...this.#changedEntries];
    this.#confirmedIncidents = new Set();
    this.#changedIncidents = new Set();
    this.#changedEntries = new Set();
    let isSaved = false;
    try {
      isSaved = await write({
        incidents: new Map([...keys, ...confirmed].map((key) => [key, this.#incidents.get(key) ?? null])),
        outbox: new Map(seqs.map((seq) => [seq, this.#outbox.get(seq) ?? null])),
        failure: this.failure,
        handledOutages: this.handledOutages,
      });
      return isSaved;
    } finally {
      if (!isSaved) {
        for (const key of keys) this.#changedIncidents.add(key);
        for (const key of confirmed) this.#confirmedIncidents.add(key);
        for (const seq of seqs) this.#changedEntries.add(seq);
      }
    }
  }
}

function eventKey({ event }: OutboxEntry): string {
  return `${event.incident.id} ${event.change} ${event.atMs}`;
}
