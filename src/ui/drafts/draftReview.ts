import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import { planFindings } from '../changes/applyConfirmation.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import type { IntentSession } from '../plans/intentSession.ts';
import type { Review } from '../preview/review.ts';
import { addsToSummary, toPreview } from '../preview/toPreview.ts';
import { draftMessages as messages } from './draftMessages.ts';

/** Builds the confirmation text for drafts, the intent documents that the create and edit commands generate. */

/** A plan that can be applied. */
export interface ReviewedPlan {
  /** The display name of its cluster. */
  readonly cluster: string;
  readonly plan: PlanReply;
}

const maxListedLines = 3;
const maxNamedGuests = 8;

/** Returns the changes of a plan that are neither blocked nor no-ops. */
export function effectiveChanges({ verdicts }: PlanReply): PlanVerdict[] {
  return verdicts.filter(({ verdict, no_change }) => verdict !== 'blocked' && !no_change);
}

/** Returns why a change is blocked. Drafts are generated, so `payload_invalid` means that the server is too old. */
export function blockedReason({ reason, message }: PlanVerdict): string {
  return reason === 'payload_invalid' ? messages.serverTooOld() : plainText(message ?? '', 400);
}

/** Returns why a draft's plan cannot be applied; `null` if it can, or if it has nothing to do. */
export function draftProblem(session: Pick<IntentSession, 'plan' | 'blockers' | 'failure'>): string | null {
  if (session.failure !== null) return session.failure;
  const [blocker] = session.blockers();
  const blocked = session.plan?.verdicts.find(({ verdict }) => verdict === 'blocked');
  if (blocked !== undefined) return blockedReason(blocked);
  return blocker === undefined || blocker.code === 'noChanges' ? null : blocker.text;
}

/** Returns the question for applying plans: "Apply 2 changes to lab?". */
export function reviewQuestion(plans: readonly ReviewedPlan[]): string {
  const count = plans.flatMap(({ plan }) => effectiveChanges(plan)).length;
  return plans.length === 1
    ? changeTextMessages.applyQuestion({ count, cluster: plainText(plans[0]?.cluster ?? '', 60) })
    : messages.applyQuestionForClusters({ count, clusters: plans.length });
}

/**
 * Returns the question with the worst consequences, the existing guests, what changes, and what is skipped.
 *
 * @param summary what the user asked for, one line each
 * @param skipped the guests and clusters that are left out, with their reasons
 */
export function draftQuestion(
  plans: readonly ReviewedPlan[],
  summary: readonly string[],
  skipped: readonly string[],
): Omit<Review, 'button'> {
  const changes = plans.flatMap(({ cluster, plan }) =>
    effectiveChanges(plan).map((verdict) => {
      const guest = formatGuestLabel(verdict);
      return {
        verdict,
        guest:
          plans.length === 1 ? guest : messages.guestOnCluster({ guest, cluster: plainText(cluster, 60) }),
      };
    }),
  );
  const guests = changes.filter(({ verdict }) => verdict.op !== 'create').map(({ guest }) => guest);
  const found = planFindings(changes.map(({ verdict }) => verdict)).filter(addsToSummary);
  return {
    title: reviewQuestion(plans),
    preview: toPreview(found),
    remarks: [
      ...(guests.length === 0 ? [] : [formatNameList(guests, maxNamedGuests)]),
      ...summary,
      ...(skipped.length === 0 ? [] : ['', messages.skippedHeading(), ...shorten(skipped)]),
    ],
  };
}

function shorten(lines: readonly string[]): readonly string[] {
  return lines.length <= maxListedLines
    ? lines
    : [
        ...lines.slice(0, maxListedLines),
        changeTextMessages.andMore({ count: lines.length - maxListedLines }),
      ];
}
