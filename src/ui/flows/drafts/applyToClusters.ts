import { Emitter } from '../../../base/event.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import { isItemFinished, isRunSuccessful } from '../../changes/runStates.ts';
import { draftMessages as messages } from '../../drafts/draftMessages.ts';
import { effectiveChanges, type ReviewedPlan } from '../../drafts/draftReview.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { messageOf } from '../../plans/planError.ts';
import { runResultText } from '../../plans/runSection.ts';
import type { FlowContext } from '../flowContext.ts';
import { watchWithProgress } from '../watchWithProgress.ts';
import { type Draft, withDrafts } from './draft.ts';

/** Applies the plans of a command that creates or edits guests, one per cluster, and reports the result. */

/** A draft with the plan that the user confirms. */
export interface PlannedDraft extends ReviewedPlan {
  readonly draft: Draft;
}

/**
 * Applies one plan per cluster, with one progress notification and one result. The plans run in parallel. Resolves to
 * whether every change was made.
 */
export async function applyToClusters(
  context: FlowContext,
  planned: readonly PlannedDraft[],
): Promise<boolean> {
  const changed = new Emitter<void>();
  const rejections = new Map<Draft, string>();
  const ended = Promise.all(
    planned.map(async ({ draft }) => {
      try {
        const follower = await draft.document.session.apply();
        follower.onDidChange(() => changed.fire());
        await follower.waitForEnd();
      } catch (error) {
        rejections.set(draft, messageOf(error));
      }
    }),
  );
  const runOf = ({ draft }: PlannedDraft) => draft.document.session.follower?.run ?? null;
  const items = () => planned.flatMap((entry) => runOf(entry)?.results ?? []);
  const read = () => {
    const done = items().filter(isItemFinished).length;
    const total = planned.flatMap(({ plan }) => plan.verdicts).length;
    return { message: hostMessages.progressCount({ done, total }), percent: (100 * done) / total };
  };
  await watchWithProgress(context, messages.applyingToClusters({ count: planned.length }), {
    label: planned[0]?.draft.title ?? '',
    ended,
    task: () => null,
    progress: { read, onDidChange: changed.event },
  });
  changed.dispose();
  void context.poller.refresh();
  const failures = planned.flatMap((entry) => {
    const run = runOf(entry);
    if (run?.state === 'done' && isRunSuccessful(run)) return [];
    const reason =
      rejections.get(entry.draft) ?? (run?.state === 'done' ? runResultText(run) : messages.noResult());
    return [
      { draft: entry.draft, text: messages.skipped({ subject: plainText(entry.cluster, 60), reason }) },
    ];
  });
  const count = items().filter(({ status }) => status === 'succeeded').length;
  if (failures.length === 0) {
    void context.host.notify('info', messages.appliedToClusters({ count, clusters: planned.length }));
    return true;
  }
  const total = planned.flatMap(({ plan }) => effectiveChanges(plan)).length;
  const problems = joinSentences(...failures.slice(0, 3).map(({ text }) => text));
  const drafts = failures.map(({ draft }) => draft);
  void withDrafts(drafts, async () => {
    if (
      (await context.host.notify('warning', messages.failedOnClusters({ count, total, problems }), {
        showPlan: messages.showPlan(),
      })) !== undefined
    )
      for (const draft of drafts) await draft.showPlan();
  });
  return false;
}
