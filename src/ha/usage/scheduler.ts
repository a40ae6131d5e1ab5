/** The interface of the HA schedulers. */

/** The nodes that a service occupies: its current node and its migration target. */
export interface UsedNodes {
  readonly current: string | null;
  readonly target: string | null;
}

/** Scores nodes for the placement of a service. */
export interface Scheduler {
  readonly mode: 'basic' | 'static' | 'dynamic';
  /** Sets or replaces the nodes that a service occupies. */
  set(sid: string, used: UsedNodes, isRunning: boolean): void;
  /** Returns each node's score for placing a service. Lower is better. */
  scores(sid: string): ReadonlyMap<string, number>;
}
