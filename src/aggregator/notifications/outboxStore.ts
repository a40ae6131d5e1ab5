import type { ChannelFailure, Incident, OutboxEntry } from './incident.ts';

/** The interface for storing the incidents and unsent messages of notification channels. */

/** The stored state of one channel. */
export interface ChannelState {
  readonly incidents: readonly Incident[];
  /** Oldest first. */
  readonly outbox: readonly OutboxEntry[];
  readonly failure: ChannelFailure | null;
  /** When the previous sender last wrote to the store, or `null` for a new channel. */
  readonly savedAtMs: number | null;
}

/** Changes to a channel's state. `null` deletes a record. Writing them twice has no further effect. */
export interface ChannelChanges {
  readonly incidents: ReadonlyMap<string, Incident | null>;
  readonly outbox: ReadonlyMap<number, OutboxEntry | null>;
  readonly failure: ChannelFailure | null;
}

/** How long a channel's lease lasts without renewal. It limits the delay after the sender is killed. */
export const leaseMs = 6_000;

/** Stores the incidents and the outbox of each channel. Only the process that holds a channel's lease can change them. */
export interface OutboxStore {
  /** Takes the lease and returns the state, or returns `null` if another process holds the lease. */
  claim(channel: string, owner: string): Promise<ChannelState | null>;
  /** Renews the lease and writes the changes atomically. Returns `false` if another process has taken the lease. */
  save(channel: string, owner: string, changes: ChannelChanges): Promise<boolean>;
  /** Lets another process take over immediately. */
  release(channel: string, owner: string): Promise<void>;
  /** Returns the failure that the channel's sender has recorded. */
  readFailure(channel: string): Promise<ChannelFailure | null>;
  /** Deletes the channels that no process has held since a time, except for the named ones. */
  deleteUnused(beforeMs: number, except: readonly string[]): Promise<void>;
}

/** The store of an aggregator without a database. The state then exists only in the sender's memory. */
export const transientOutboxStore: OutboxStore = {
  claim: async () => ({ incidents: [], outbox: [], failure: null, savedAtMs: null }),
  save: async () => true,
  release: async () => undefined,
  readFailure: async () => null,
  deleteUnused: async () => undefined,
};
