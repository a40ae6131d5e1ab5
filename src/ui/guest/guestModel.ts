import type { GuestSnapshotRow, LoadPoint } from '../../contract/model/guests/guestDetail.ts';
import type { GuestBackups, GuestReplication } from '../../contract/model/guests/guestFacts.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { Line, ListBlock, PageHead, Span } from '../../contract/pages/page.ts';
import type { Fact, PageAction } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { HardwareRow } from '../hardware/guestHardware.ts';
import type { PageStatus } from '../pages/pageController.ts';
import type { PlacementView } from '../prediction/placementViewTypes.ts';
import type { BackupAdvice } from './backupAdvice.ts';

/** The view model of the guest page. */

/** Everything that the guest page shows, formatted for display. */
export interface GuestPageModel {
  /** The guest's record ID. */
  readonly id: string;
  /** Whether its cluster uses HA or could. */
  readonly offersHa: boolean;
  /** The title of the editor tab. */
  readonly tab: string;
  readonly header: PageStatus;
  /** Links to the cluster and the node. */
  readonly breadcrumb: NonNullable<PageHead['breadcrumb']>;
  /** The note that the cluster is read-only; empty if it is not. */
  readonly readOnly: readonly Span[];
  /** The last move to another node while the page was open. */
  readonly lastMove: Fact | null;
  readonly ha: {
    readonly managed: 'yes' | 'no' | 'unknown';
    readonly summary: string;
    /** What will happen to the guest if its node fails, or now that it has failed. */
    readonly failover: string;
    readonly facts: readonly Fact[];
    /** The facts of the Summary tab, starting with the resource's state. */
    readonly keyFacts: readonly Fact[];
    readonly clusterPage: PageAction;
    /** The placement explanation; `null` unless it was requested and HA manages the guest. */
    readonly placement: PlacementView | null;
  };
  /** Addresses and data from the guest agent. */
  readonly network: readonly Fact[];
  readonly address: string | null;
  readonly backupHeadline: StateView | null;
  readonly backupFacts: readonly Fact[];
  readonly replication: readonly Fact[];
  /** The jobs, if they have just been read. Otherwise `replication` says what is known. */
  readonly replicationJobs: readonly { readonly job: GuestReplication; readonly state: StateView }[];
  readonly backupAdvice: BackupAdvice | null;
  readonly guest: {
    readonly state: StateView;
    /** Whether the cluster's data is stale or the guest's node is offline. */
    readonly isLastKnown: boolean;
    /** Whether current data shows that the guest is stopped. */
    readonly isStopped: boolean;
    /** For example, "for 41d"; `null` unless the guest is running. */
    readonly uptime: string | null;
    readonly lock: StateView | null;
    readonly tags: readonly string[];
    /** For example, "38% of 8 cores". */
    readonly cpu: string;
    readonly memory: string;
    readonly facts: readonly Fact[];
    readonly netbox: readonly Fact[];
  };
  /** The answer to "Why is it slow?". A bottleneck gets a line, and any other answer only a tooltip. */
  readonly slowness: { readonly line?: Line; readonly hint?: string } | null;
  readonly load: {
    readonly timeframe: LoadTimeframe;
    readonly points: readonly LoadPoint[];
    /** The latest point; `null` if it is too old to show as the current value. */
    readonly current: LoadPoint | null;
    readonly isLoading: boolean;
    /** Explains missing or stale data; `null` if the data is current. */
    readonly notice: string | null;
  };
  readonly snapshots: {
    readonly rows: readonly GuestSnapshotRow[];
    /** `null` if unknown. */
    readonly count: number | null;
    readonly oldest: Fact;
    readonly notice: string | null;
  };
  readonly backups: {
    readonly rows: NonNullable<GuestBackups['backups']>;
    /** `null` unless all backups are visible. */
    readonly count: number | null;
    readonly notice: string | null;
  };
  readonly tasks: {
    readonly list: ListBlock | null;
    /** The last few tasks, and who started them. */
    readonly recent: readonly Fact[];
    readonly notice: string | null;
  };
  readonly config: {
    readonly hardware: readonly HardwareRow[];
    /** The beginning of the guest's notes; `null` if it has none. */
    readonly notes: Fact | null;
    readonly options: readonly Fact[];
    readonly sections: readonly {
      readonly title: string;
      readonly entries: readonly { readonly key: string; readonly value: string }[];
    }[];
    /** Changes that take effect at the next start, formatted as "2 → 4". */
    readonly pending: readonly { readonly key: string; readonly value: string }[];
    readonly notice: string | null;
  };
  readonly isFound: boolean;
  readonly openInProxmox: PageAction | null;
}
