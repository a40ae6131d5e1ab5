import type { StateView } from '../../contract/stateView.ts';

/** A guest in the picture of a node. */
export interface GuestCell {
  /** `vm:105` or `ct:201`. */
  readonly id: string;
  /** "105 db-01". */
  readonly label: string;
  /** What becomes of it, in words with sign and tone. */
  readonly state: StateView;
}

/** One node before and after. */
export interface NodeColumn {
  readonly node: string;
  readonly isLost: boolean;
  readonly state: StateView;
  readonly before: readonly GuestCell[];
  readonly after: readonly GuestCell[];
  /** "memory 8 GiB → 12 GiB of 16 GiB · cpu 5 % → 9 %". */
  readonly load: string;
}

/** What becomes of a guest. */
export interface GuestFate {
  readonly id: string;
  readonly label: string;
  readonly from: string;
  readonly to: string;
  readonly state: StateView;
  readonly why: string;
}

/** What the loss of nodes means, or what taking one out of service does. */
export interface ForesightAnswer {
  /** "pve3 fails on prod". */
  readonly subtitle: string;
  /** The answer in one sentence. */
  readonly verdict: string;
  /** Concerns, worst first, a sentence each. */
  readonly reasons: readonly string[];
  /** Nodes of the cluster, in order. */
  readonly columns: readonly NodeColumn[];
  readonly fates: readonly GuestFate[];
  readonly timeline: readonly string[];
  /** What could not be known, and rules that do not hold, a sentence each. */
  readonly notes: readonly string[];
}
