import { plainText } from '../../../base/text.ts';
import { applyConfirmation } from '../../../ui/changes/applyConfirmation.ts';
import { changeTextMessages } from '../../../ui/changes/changeTextMessages.ts';
import { isRunSuccessful } from '../../../ui/changes/runStates.ts';
import { draftMessages as messages } from '../../../ui/drafts/draftMessages.ts';
import {
  draftProblem,
  effectiveChanges,
  reviewDetail,
  reviewQuestion,
} from '../../../ui/drafts/draftReview.ts';
import { showError, showInfo, showModal } from '../../dialogs.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { getProtection } from '../../settings/protectionSetting.ts';
import { applyConfirmedPlan, showRunResult } from '../intent/applyPlan.ts';
import { applyToClusters, type PlannedDraft } from './applyToClusters.ts';
import { type Draft, withDrafts } from './draft.ts';

/** Shows the plan of a command that creates or edits guests in a confirmation dialog, and then applies it. */

export interface ReviewOptions {
  /** What the user asked for, one line each. */
  readonly summary: readonly string[];
  /** Guests that were left out, with their reasons. */
  readonly skipped?: readonly string[];
  readonly question?: string;
  readonly applyButton?: string;
  /** The label of a button that lets the user revise the input. It is also shown if the plan is blocked. */
  readonly reviseButton?: string;
  /** Replaces the notification of a successful run. */
  readonly reportSuccess?: () => Promise<void>;
}

/** `applied` means that every change was made. */
export type ReviewResult = 'applied' | 'revise' | 'notApplied';

/** Confirms and applies planned drafts. A cluster whose plan is blocked is skipped, and the dialog says so. */
export async function reviewDrafts(drafts: readonly Draft[], options: ReviewOptions): Promise<ReviewResult> {
  const ready: PlannedDraft[] = [];
  const blocked: { readonly draft: Draft; readonly cluster: string; readonly reason: string }[] = [];
  for (const draft of drafts) {
    const { session } = draft.document;
    const [reason, cluster, { plan }] = [draftProblem(session), session.plannedClusterName() ?? '', session];
    if (reason !== null) blocked.push({ draft, cluster, reason });
    else if (plan !== null && effectiveChanges(plan).length > 0) ready.push({ draft, cluster, plan });
  }
  const skipped = [
    ...blocked.map(({ cluster, reason }) => messages.skipped({ subject: plainText(cluster, 60), reason })),
    ...(options.skipped ?? []),
  ];
  const [first] = ready;
  if (first === undefined) {
    const reason = drafts.length === 1 && blocked[0] !== undefined ? blocked[0].reason : skipped[0];
    const draft = blocked[0]?.draft ?? drafts[0];
    if (reason !== undefined && draft !== undefined) return reportBlocked(draft, reason, options);
    void showInfo(messages.nothingToChange());
    return 'notApplied';
  }
  const count = ready.flatMap(({ plan }) => effectiveChanges(plan)).length;
  const apply = options.applyButton ?? changeTextMessages.applyButton({ count });
  const choice = await showModal(
    options.question ?? reviewQuestion(ready),
    reviewDetail(ready, options.summary, skipped),
    apply,
    options.reviseButton ?? messages.showPlan(),
    ...(ready.length === 1 ? [messages.saveAsDocument()] : []),
  );
  if (choice === messages.saveAsDocument()) await first.draft.save();
  if (choice === messages.showPlan()) for (const { draft } of ready) await draft.showPlan();
  if (choice !== undefined && choice === options.reviseButton) return 'revise';
  if (choice !== apply || !(await confirmProtectedClusters(ready))) return 'notApplied';
  const hasSucceeded = await (ready.length === 1 ? applyToCluster(first, options) : applyToClusters(ready));
  return hasSucceeded ? 'applied' : 'notApplied';
}

async function reportBlocked(
  draft: Draft,
  reason: string,
  { reviseButton }: ReviewOptions,
): Promise<ReviewResult> {
  const choice = await showError(
    messages.notPossible({ title: draft.title, reason }),
    ...(reviseButton === undefined ? [] : [reviseButton]),
    messages.showPlan(),
  );
  if (choice === messages.showPlan()) await draft.showPlan();
  return choice !== undefined && choice === reviseButton ? 'revise' : 'notApplied';
}

async function confirmProtectedClusters(ready: readonly PlannedDraft[]): Promise<boolean> {
  for (const { draft, cluster, plan } of ready) {
    const { session } = draft.document;
    const entry = session.plannedCluster();
    if (entry === null || getProtection(entry.id) !== 'protected') continue;
    const confirmation = applyConfirmation(
      plan,
      entry.record.name,
      'protected',
      session.validForMs(),
      cluster,
    );
    if (!(await requestConfirmation(confirmation))) return false;
  }
  return true;
}

async function applyToCluster(
  { draft, plan }: PlannedDraft,
  { reportSuccess }: ReviewOptions,
): Promise<boolean> {
  const { workbench, document } = draft;
  const run = await applyConfirmedPlan(workbench, document, plan);
  if (run === null) return false;
  const hasSucceeded = isRunSuccessful(run);
  const report =
    hasSucceeded && reportSuccess !== undefined
      ? reportSuccess
      : () => showRunResult(workbench, document, run);
  // The notification may stay open for a long time, and its buttons need the draft.
  void withDrafts([draft], report);
  return hasSucceeded;
}
