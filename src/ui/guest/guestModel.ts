import type { GuestSnapshotRow, LoadPoint } from '../../contract/model/guestDetail.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { Fact, PageAction } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Standing } from '../pages/consolePage.ts';
import type { PlacementPart } from '../prediction/placementWords.ts';

export interface GuestTaskRow {
  readonly upid: string;
  readonly what: string;
  readonly user: string;
  readonly startMs: number | null;
  readonly durationMs: number | null;
  readonly result: StateView;
  /** Opens what it wrote; `null` while its cluster is not known. */
  readonly log: PageAction | null;
}

/** All that is known of a guest, in words. */
export interface GuestPageModel {
  /** Console id of the guest. */
  readonly id: string;
  /** "105 db-01". */
  readonly tab: string;
  readonly header: Standing;
  /** "VM on prod/pve2". */
  readonly subtitle: string;
  readonly ha: {
    /** Three different things, worded differently. */
    readonly managed: 'yes' | 'no' | 'unknown';
    readonly sentence: string;
    readonly facts: readonly Fact[];
    readonly clusterPage: PageAction;
    /** Why it is where it is; `folded` until somebody asks, `null` where HA places nothing. */
    readonly placement: PlacementPart | 'folded' | null;
  };
  /** Addresses and what the guest reports of itself. */
  readonly network: readonly Fact[];
  /** Last backup and replication. */
  readonly safety: readonly Fact[];
  readonly guest: { readonly state: StateView; readonly facts: readonly Fact[] };
  readonly load: {
    readonly timeframe: LoadTimeframe;
    readonly points: readonly LoadPoint[];
    /** Why there is no series; `null` when there is one. */
    readonly notice: string | null;
  };
  readonly snapshots: { readonly rows: readonly GuestSnapshotRow[]; readonly notice: string | null };
  readonly tasks: { readonly rows: readonly GuestTaskRow[]; readonly notice: string | null };
  readonly config: {
    readonly sections: readonly {
      readonly title: string;
      readonly entries: readonly { readonly key: string; readonly value: string }[];
    }[];
    /** What changes with the next start, as "2 → 4". */
    readonly pending: readonly { readonly key: string; readonly value: string }[];
    readonly notice: string | null;
  };
  readonly timeline: PageAction | null;
  readonly openInProxmox: PageAction | null;
}
