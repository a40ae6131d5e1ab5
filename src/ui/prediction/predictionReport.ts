import type { StateView } from '../../contract/stateView.ts';

/** The view model of the What If and Maintenance pages. */

/** A guest in the before-and-after diagram. */
export interface GuestCell {
  /** `vm:105` or `ct:201`. */
  readonly id: string;
  /** "105 db-01". */
  readonly label: string;
  /** The predicted outcome. */
  readonly state: StateView;
}

/** One node in the before-and-after diagram. */
export interface NodeColumn {
  readonly node: string;
  readonly isOffline: boolean;
  readonly state: StateView;
  readonly before: readonly GuestCell[];
  readonly after: readonly GuestCell[];
  /** Memory and CPU usage before and after, as text. */
  readonly load: string;
}

/** The predicted outcome for one guest. */
export interface GuestOutcome {
  readonly id: string;
  readonly label: string;
  readonly from: string;
  readonly to: string;
  readonly state: StateView;
  readonly reason: string;
}

/** The predicted effects of a node failure or of taking a node out of service. */
export interface PredictionReport {
  /** "pve3 fails in prod". */
  readonly subtitle: string;
  /** A summary of the prediction. */
  readonly verdict: string;
  /** Concerns, most severe first, one sentence each. */
  readonly reasons: readonly string[];
  /** The cluster's nodes, sorted by name. */
  readonly columns: readonly NodeColumn[];
  readonly outcomes: readonly GuestOutcome[];
  readonly timeline: readonly string[];
  /** Unknowns and violated rules, one sentence each. */
  readonly notes: readonly string[];
}
