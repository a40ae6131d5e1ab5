import type { GuestSnapshotRow, LoadPoint } from '../../contract/model/guestDetail.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { Fact, PageAction } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { PageStatus } from '../pages/pageController.ts';
import type { PlacementView } from '../prediction/placementViewTypes.ts';

/** The view model of the guest page. */

export interface GuestTaskRow {
  readonly upid: string;
  readonly name: string;
  readonly user: string;
  readonly startMs: number | null;
  readonly durationMs: number | null;
  readonly result: StateView;
  /** Opens the task's log; `null` if the cluster is unknown. */
  readonly log: PageAction | null;
}

/** Everything that the guest page shows, formatted for display. */
export interface GuestPageModel {
  /** The guest's record ID. */
  readonly id: string;
  /** The title of the editor tab. */
  readonly tab: string;
  readonly header: PageStatus;
  /** For example, "VM on prod/pve2". */
  readonly subtitle: string;
  readonly ha: {
    readonly managed: 'yes' | 'no' | 'unknown';
    readonly summary: string;
    readonly facts: readonly Fact[];
    readonly clusterPage: PageAction;
    /** The placement explanation; `folded` until the user expands it, and `null` if HA does not manage the guest. */
    readonly placement: PlacementView | 'folded' | null;
  };
  /** Addresses and data from the guest agent. */
  readonly network: readonly Fact[];
  /** Last backup and replication. */
  readonly dataProtection: readonly Fact[];
  readonly guest: { readonly state: StateView; readonly facts: readonly Fact[] };
  readonly load: {
    readonly timeframe: LoadTimeframe;
    readonly points: readonly LoadPoint[];
    /** Explains missing or stale data; `null` if the data is current. */
    readonly notice: string | null;
  };
  readonly snapshots: { readonly rows: readonly GuestSnapshotRow[]; readonly notice: string | null };
  readonly tasks: { readonly rows: readonly GuestTaskRow[]; readonly notice: string | null };
  readonly config: {
    readonly sections: readonly {
      readonly title: string;
      readonly entries: readonly { readonly key: string; readonly value: string }[];
    }[];
    /** Changes that take effect at the next start, formatted as "2 → 4". */
    readonly pending: readonly { readonly key: string; readonly value: string }[];
    readonly notice: string | null;
  };
  readonly timeline: PageAction | null;
  readonly openInProxmox: PageAction | null;
}
