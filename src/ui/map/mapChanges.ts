import type { TargetNode } from '../../contract/model/whatIf.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';

/** What a map shows on top of the cluster's current state. */
export interface MapChanges {
  /** Whether the changes follow from an assumption, rather than from what is happening now. */
  readonly isPrediction: boolean;
  /** By VMID. */
  readonly guests: ReadonlyMap<number, GuestChange>;
  /** By name. */
  readonly nodes?: ReadonlyMap<string, NodeChange>;
  /** Returns the button in a node's title. */
  readonly button?: (node: string) => ActionButton | null;
}

export interface GuestChange {
  /** The predicted state. */
  readonly state: StateView;
  /** The node that the guest moves to, or `null` if it stays. */
  readonly to: string | null;
}

export interface NodeChange {
  /** An assumed or predicted state, which replaces the real one. */
  readonly state?: StateView;
  /** `null` if the node will not be running. */
  readonly load: TargetNode | null;
  /** Guests that do not exist yet, with their total memory. It is not part of `load`. */
  readonly added?: { readonly count: number; readonly memoryBytes: number };
}
