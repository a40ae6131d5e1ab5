import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import type { ChangeLine } from '../../contract/pages/page.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { PageStatus } from '../pages/pageController.ts';

/** The view model of a plan and its run, used by the plan page and by the document's CodeLens. */

/** A button with the reason why it is disabled, or `null` if it is enabled. */
export interface PlanButton {
  readonly label: string;
  readonly disabledReason: string | null;
}

/** One change of a plan, with its result once the plan is applied. */
export interface PlanRow {
  /** Index in the plan. */
  readonly index: number;
  /** For example, "VM 140 (web-4)". */
  readonly label: string;
  readonly sign: ChangeLine['sign'];
  readonly verdict: StateView;
  readonly node: string;
  /** One line that summarizes the change, or says why it is blocked. */
  readonly summary: string;
  /** The changed settings, whatever the verdict; empty if none were reported. */
  readonly changes: string;
  /** The changed settings, one line each. */
  readonly fields: readonly string[];
  /** Whether the plan's preview has its warnings and notes. */
  readonly isPreviewed: boolean;
  /** The warnings and refusals besides the one in the summary. */
  readonly otherProblems: readonly Pick<PlanRow, 'verdict' | 'summary'>[];
  /** Harmless findings and HA consequences, one sentence each. */
  readonly notes: readonly string[];
  /** One-based line number in the document; `null` if the guest was removed from it. */
  readonly line: number | null;
  /** Whether a diff is available. */
  readonly hasDiff: boolean;
  readonly run: PlanRowRun | null;
}

export interface PlanRowRun {
  readonly state: StateView;
  /** The message from Proxmox; empty if there is none. */
  readonly message: string;
  /** Task progress from 0 to 1, if reported. */
  readonly ratio: number | null;
  readonly upid: string | null;
  readonly requestId: number | null;
}

export interface PlanGroup {
  readonly id: 'blocked' | 'delete' | 'create' | 'update' | 'noChange' | 'run';
  readonly title: string;
  /** Whether the group is initially collapsed. */
  readonly isCollapsed: boolean;
  readonly rows: readonly PlanRow[];
}

export interface RunSection {
  /** The abbreviated run ID. */
  readonly name: string;
  /** The run ID, user and start time. */
  readonly title: string;
  readonly state: StateView;
  readonly done: number;
  readonly total: number;
  /** A summary of the result; `null` while the run is in progress. */
  readonly resultText: string | null;
  /** `null` once nothing is left to cancel. */
  readonly cancel: PlanButton | null;
  /** The whole run as Markdown, for pasting into a ticket. */
  readonly report: string;
}

export interface PlanView {
  readonly header: PageStatus;
  /** The banner that says whether the plan can be applied; `null` if there is no plan or another banner explains it. */
  readonly verdict: Banner | null;
  /** For example, "shop.proxbox-intent.yaml → lab". */
  readonly subtitle: string;
  /** For example, "2 to create, 1 unchanged". Empty before the first plan. */
  readonly counts: string;
  /** The plan ID, quorum status and user. */
  readonly facts: string;
  /** Local time at which the plan expires; `null` if no countdown is shown. */
  readonly expiresAtMs: number | null;
  /** `null` for a run without a document. */
  readonly planAgain: PlanButton | null;
  readonly apply: PlanButton | null;
  /** What the plan will do besides setting its fields; `null` if nothing, or once it is applied. */
  readonly preview: ChangePreview | null;
  readonly groups: readonly PlanGroup[];
  /** The message to show when there are no groups. */
  readonly emptyText: string | null;
  readonly run: RunSection | null;
}
