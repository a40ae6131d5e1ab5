import type { ChannelFailure, HandledOutage, Incident, ObservedOutage, OutboxEntry } from './incident.ts';

/** The interface for storing the incidents and unsent messages of notification channels. */

/** The stored state of one channel. */
export interface ChannelState {
  readonly incidents: readonly Incident[];
  /** Oldest first. */
  readonly outbox: readonly OutboxEntry[];
  readonly failure: ChannelFailure | null;
  readonly handledOutages: readonly HandledOutage[];
  /** When the previous sender last wrote to the store, or `null` for a new channel. */
  readonly savedAtMs: number | null;
}

/** Changes to a channel's state. `null` deletes a record. Writing them twice has no further effect. */
export interface ChannelChanges {
  readonly incidents: ReadonlyMap<string, Incident | null>;
  readonly outbox: ReadonlyMap<number, OutboxEntry | null>;
  readonly failure: ChannelFailure | null;
  readonly handledOutages?: readonly HandledOutage[];
  /** The clusters whose alarms the sender would send. */
  readonly clusters?: readonly string[];
  /** Whether to take the lease for {@link soleLeaseMs}, because no other process uses the store. */
  readonly isSoleProcess?: boolean;
}

/** What the sender of a channel has last recorded about itself. */
export interface SenderState extends Pick<ChannelState, 'failure' | 'savedAtMs' | 'handledOutages'> {
  readonly hasLease: boolean;
  /** `null` if it has not recorded them. */
  readonly clusters: readonly string[] | null;
}

/** How long a channel's lease lasts without renewal. It limits the delay after the sender is killed. */
export const leaseMs = 6_000;

/**
 * How long the lease lasts while no other process uses the store, so that an idle sender rarely writes. It delays no
 * takeover, because the first claim of another process shortens it to {@link leaseMs}.
 */
export const soleLeaseMs = 4 * 60_000;

/** How long after its end an outage that the sender has missed is still reported. */
export const maxMissedOutageAgeMs = 5 * 60_000;

/** Stores the incidents and the outbox of each channel. Only the process that holds a channel's lease can change them. */
export interface OutboxStore {
  /** Takes the lease and returns the state, or returns `null` if another process holds the lease and this one is not preferred. */
  claim(channel: string, owner: string): Promise<ChannelState | null>;
  /** Lets every claim of this owner succeed, until another one is preferred. */
  prefer(channel: string, owner: string): Promise<void>;
  /** Renews the lease and writes the changes atomically. Returns `false` if another process has taken the lease. */
  save(channel: string, owner: string, changes: ChannelChanges): Promise<boolean>;
  /** Lets another process take over immediately. */
  release(channel: string, owner: string): Promise<void>;
  readSender(channel: string): Promise<SenderState>;
  /** Returns the incidents and the outbox without taking the lease. */
  readRecords(channel: string): Promise<Pick<ChannelState, 'incidents' | 'outbox'>>;
  /** Records, for the duration of a lease, that a standby monitors clusters that the sender does not. */
  reportGaps(channel: string, clusters: readonly string[]): Promise<void>;
  /** Returns the clusters that standbys currently report. */
  readGaps(channel: string): Promise<readonly string[]>;
  /** Stores outages that no sender has handled yet. They can be read for {@link maxMissedOutageAgeMs}. */
  reportMissedOutages(channel: string, outages: readonly ObservedOutage[]): Promise<void>;
  readMissedOutages(channel: string): Promise<readonly ObservedOutage[]>;
  /** Deletes the channels that no process has held since a time, except for the named ones. */
  deleteUnused(beforeMs: number, except: readonly string[]): Promise<void>;
}

/** The store of an aggregator without a database. The state then exists only in the sender's memory. */
export const transientOutboxStore: OutboxStore = {
  claim: async () => ({ incidents: [], outbox: [], handledOutages: [], failure: null, savedAtMs: null }),
  prefer: async () => undefined,
  save: async () => true,
  release: async () => undefined,
  readSender: async () => ({
    hasLease: true,
    failure: null,
    savedAtMs: null,
    clusters: null,
    handledOutages: [],
  }),
  readRecords: async () => ({ incidents: [], outbox: [] }),
  reportGaps: async () => undefined,
  readGaps: async () => [],
  reportMissedOutages: async () => undefined,
  readMissedOutages: async () => [],
  deleteUnused: async () => undefined,
};
