/** The daemons, pools and flags of a simulated Ceph cluster. */

export interface SimOsd {
  readonly id: number;
  readonly node: string;
  /** Whether its service has been stopped, regardless of its node. */
  isStopped: boolean;
  /** Whether its copies are outdated and being recovered. */
  isRecovering: boolean;
  downSinceMs: number | null;
  /** Whether Ceph has given up on it and moved its copies elsewhere. */
  isOut: boolean;
}

export interface SimPool {
  readonly id: number;
  readonly name: string;
  readonly application: string;
  readonly pgCount: number;
  size: number;
  minSize: number;
}

/** A health check that is raised in addition to those that follow from the daemons. */
export interface SimCephCheck {
  readonly code: string;
  readonly severity: 'HEALTH_WARN' | 'HEALTH_ERR';
  readonly message: string;
}

export interface SimCeph {
  /** The nodes that have Ceph installed. Each has OSDs. */
  readonly nodes: readonly string[];
  /** The nodes that run a monitor and a manager. */
  readonly monitors: readonly string[];
  readonly osds: readonly SimOsd[];
  readonly pools: readonly SimPool[];
  /** The nodes whose monitor has been stopped. */
  stoppedMonitors: readonly string[];
  areManagersStopped: boolean;
  /** The node of the active manager, and when it was lost. */
  manager: { readonly node: string; readonly lostAtMs: number | null };
  flags: readonly string[];
  checks: readonly SimCephCheck[];
}
