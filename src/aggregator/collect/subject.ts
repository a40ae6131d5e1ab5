import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { HealthChecks } from '../../contract/model/healthChecks.ts';
import type { BackgroundCheck, CheckInput, CheckOptions } from './checks/check.ts';
import type { PveClusterReader } from './endpoints/clusterReader.ts';
import type { ClusterThresholds } from './fleetThresholds.ts';
import type { ClusterParts } from './model/clusterParts.ts';
import type { KnownMetadata, RecordInputs } from './model/recordInputs.ts';
import type { Measure } from './polling/cpuMeter.ts';
import type { ClusterRounds } from './rounds/clusterRounds.ts';

/** The interface between a cluster's collector and its subjects, such as its nodes, guests and backups. */

/** What the collector provides to every subject. Its `get` is for background reads, and causes no failover. */
export interface SubjectContext extends CheckOptions {
  readonly reader: PveClusterReader;
  readonly rounds: ClusterRounds;
  /** Queues several requests as one background read. */
  readonly inBackground: <T>(read: (get: CheckOptions['get']) => Promise<T>) => Promise<T>;
  /** Counts work toward the CPU budget of background reads. */
  readonly measure: Measure;
  readonly records: () => FleetRecords;
  readonly thresholds: () => ClusterThresholds;
  /** Rebuilds and publishes the records at once, whereas `changed` first collects further changes. */
  readonly publishNow: () => void;
  readonly internalError: (error: unknown) => void;
}

/** A subject's share of the inputs for the records. */
export type SubjectInputs = Partial<Omit<RecordInputs, 'metadata'>> & {
  readonly metadata?: Partial<KnownMetadata>;
};

/** Reads one area of a cluster, builds its part of the records, and saves what Proxmox cannot report again. */
export interface Subject<Saved extends object = object> {
  /** Called after every round, including a failed one. */
  afterRound?(records: FleetRecords): void;
  /** Starts the reads that are due. Called only while background reads are on and the cluster responds. */
  readInBackground?(records: FleetRecords): void;
  /** The checks that run after `readInBackground`, once the guests have been listed. */
  readonly checks?: readonly BackgroundCheck[];
  /** Marks cached data for reloading, because the user may have just repaired something. */
  invalidate?(): void;

  /** First step of a build: returns Proxmox's lists with the subject's corrections. */
  applyToLists?(lists: ClusterParts): ClusterParts;
  /** Second step: returns what the subject has read. */
  inputs?(): SubjectInputs;
  /** Third step: processes the new records, and returns the results of the subject's checks. */
  evaluate?(input: CheckInput): Partial<HealthChecks>;

  /** Returns the subject's fields of the saved state. Every change of them is a write to the store. */
  save?(): Saved;
  /** Continues from a saved state. It is normally called before the first round. */
  restore?(saved: Saved, savedAtMs: number): void;
  dispose?(): void;
}
