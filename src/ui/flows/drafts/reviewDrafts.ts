import { plainText } from '../../../base/text.ts';
import { applyConfirmation } from '../../changes/applyConfirmation.ts';
import { changeTextMessages } from '../../changes/changeTextMessages.ts';
import { isRunSuccessful } from '../../changes/runStates.ts';
import { draftMessages as messages } from '../../drafts/draftMessages.ts';
import { draftProblem, draftQuestion, effectiveChanges } from '../../drafts/draftReview.ts';
import { askWithPreview } from '../askWithPreview.ts';
import type { FlowContext } from '../flowContext.ts';
import { applyConfirmedPlan, showRunResult } from '../intent/applyPlan.ts';
import { readProtection } from '../protection.ts';
import { applyToClusters, type PlannedDraft } from './applyToClusters.ts';
import { type Draft, withDrafts } from './draft.ts';

/** Shows the plan of a command that creates or edits guests in a confirmation dialog, and then applies it. */

export interface ReviewOptions {
  /** What the user asked for, one line each. */
  readonly summary: readonly string[];
  /** Guests that were left out, with their reasons. */
  readonly skipped?: readonly string[];
  /** The label of a button that lets the user revise the input. It is also shown if the plan is blocked. */
  readonly reviseButton?: string;
  /** Skips the dialog, because the user has just submitted a harmless change. A protected cluster still asks. */
  readonly isConfirmed?: boolean;
}

/** `applied` means that every change was made. */
export type ReviewResult = 'applied' | 'revise' | 'notApplied';

/** Confirms and applies planned drafts. A cluster whose plan is blocked is skipped, and the dialog says so. */
export async function reviewDrafts(
  context: FlowContext,
  drafts: readonly Draft[],
  options: ReviewOptions,
): Promise<ReviewResult> {
  const ready: PlannedDraft[] = [];
  const blocked: { readonly draft: Draft; readonly cluster: string; readonly reason: string }[] = [];
  for (const draft of drafts) {
    const { session } = draft.document;
    const reason = draftProblem(session);
    const cluster = session.plannedClusterName() ?? '';
    const { plan } = session;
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
    if (reason !== undefined && draft !== undefined) return reportBlocked(context, draft, reason, options);
    void context.host.notify('info', messages.nothingToChange());
    return 'notApplied';
  }
  const count = ready.flatMap(({ plan }) => effectiveChanges(plan)).length;
  const apply = changeTextMessages.applyButton({ count });
  const choice = options.isConfirmed
    ? 'apply'
    : await askWithPreview(
        context.host,
        draftQuestion(ready, options.summary, skipped),
        {
          apply,
          revise: options.reviseButton ?? null,
          showPlan: options.reviseButton === undefined ? messages.showPlan() : null,
          save: ready.length === 1 ? messages.saveAsDocument() : null,
        },
        ['revise', 'showPlan', 'save'],
      );
  if (choice === 'save') await first.draft.save();
  if (choice === 'showPlan') for (const { draft } of ready) await draft.showPlan();
  if (choice === 'revise') return 'revise';
  if (choice !== 'apply' || !(await confirmProtectedClusters(context, ready))) return 'notApplied';
  const hasSucceeded = await (ready.length === 1 ? applyToCluster(first) : applyToClusters(context, ready));
  return hasSucceeded ? 'applied' : 'notApplied';
}

async function reportBlocked(
  context: FlowContext,
  draft: Draft,
  reason: string,
  { reviseButton }: ReviewOptions,
): Promise<ReviewResult> {
  const choice = await context.host.notify('error', messages.notPossible({ title: draft.title, reason }), {
    revise: reviseButton ?? null,
    showPlan: messages.showPlan(),
  });
  if (choice === 'showPlan') await draft.showPlan();
  return choice === 'revise' ? 'revise' : 'notApplied';
}

/** Asks for the name of each protected cluster. */
export async function confirmProtectedClusters(
  context: FlowContext,
  ready: readonly PlannedDraft[],
): Promise<boolean> {
  for (const { draft, cluster, plan } of ready) {
    const { session } = draft.document;
    const entry = session.plannedCluster();
    if (entry === null || (await readProtection(context, entry.id)) !== 'protected') continue;
    const confirmation = applyConfirmation(
      plan,
      entry.record.name,
      'protected',
      session.validForMs(),
      cluster,
    );
    if (!(await context.host.confirm(confirmation))) return false;
  }
  return true;
}

async function applyToCluster({ draft, plan }: PlannedDraft): Promise<boolean> {
  const { context, document } = draft;
  const run = await applyConfirmedPlan(context, document, plan);
  if (run === null) return false;
  // The notification may stay open for a long time, and its buttons need the draft.
  void withDrafts([draft], () => showRunResult(context, document, run));
  return isRunSuccessful(run);
}
