import type { TargetNode } from '../../contract/model/whatIf.ts';
import type { Tile } from '../../contract/pages/page.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import type { PredictedProblems } from '../../domain/fixes/fix.ts';

/** The view model of the What If and Maintenance pages. */

export type PredictionMode = 'failure' | 'maintenance';

/** One node of a prediction. */
export interface NodeColumn {
  readonly node: string;
  readonly state: StateView;
  /** Whether the state is assumed or predicted, rather than the node's real one. */
  readonly isPredicted: boolean;
  /** Memory and CPU usage before and after; `null` if the node will not be running. */
  readonly load: TargetNode | null;
}

/** The predicted outcome for one guest. */
export interface GuestOutcome {
  /** `vm:105` or `ct:201`. */
  readonly id: string;
  readonly name: string;
  readonly from: string;
  /** The node that it moves to, or `null` if it stays. */
  readonly to: string | null;
  readonly state: StateView;
  readonly reason: string;
}

/** The predicted effects of a node failure or of taking a node out of service. */
export interface PredictionReport {
  /** "pve3 fails in prod". */
  readonly subtitle: string;
  /** The main result, the sentences that explain or qualify it, and the next step if there is a problem. */
  readonly verdict: {
    readonly tone: Tone;
    readonly headline: string;
    readonly details: readonly string[];
    readonly nextStep?: string;
  };
  /** The nodes that are already offline, and therefore part of every prediction. */
  readonly offlineNodes: readonly string[];
  readonly tiles: readonly Tile[];
  /** Concerns, most severe first, one sentence each. */
  readonly reasons: readonly string[];
  /** The cluster's nodes, sorted by name. */
  readonly columns: readonly NodeColumn[];
  readonly outcomes: readonly GuestOutcome[];
  readonly problems: PredictedProblems;
  readonly timeline: readonly string[];
  /** Caveats about missing data and violated rules, one sentence each. */
  readonly notes: readonly string[];
}
