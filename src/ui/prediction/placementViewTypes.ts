import type { Fact } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';

/** The formatted explanation of an HA resource's placement, as shown on the guest page. */
export interface PlacementView {
  /** A one-sentence summary. */
  readonly summary: string;
  /** Whether HA will move the resource. */
  readonly movement: StateView;
  /** The conditions under which HA will move it, one sentence each. */
  readonly moveConditions: readonly string[];
  readonly facts: readonly Fact[];
  readonly rules: readonly { readonly name: string; readonly state: StateView; readonly text: string }[];
  readonly nodes: readonly {
    readonly node: string;
    readonly state: StateView;
    readonly priority: string;
    readonly resources: string;
    readonly reason: string;
  }[];
  /** Caveats about missing data, one sentence each. */
  readonly notes: readonly string[];
}
