import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import { enableWritesPhrase } from '../../contract/intent/settings.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { previewMessages } from '../preview/previewMessages.ts';
import { sentenceFindings, unrankedWarning } from '../preview/releasedFindings.ts';
import type { Review } from '../preview/review.ts';
import { toPreview } from '../preview/toPreview.ts';
import { changeTextMessages } from './changeTextMessages.ts';
import {
  countChanges,
  countsSummary,
  countVerdicts,
  formatGuestLabel,
  haChanges,
  haConsequenceText,
  shortId,
  warningsOf,
} from './planText.ts';

/** Confirmation prompts for applying a plan and for enabling writes. */

/**
 * A confirmation prompt: a modal dialog, or one in which the user must type a given text. A host shows its `review` if
 * it has one. The other texts are then only for a command's piped output.
 */
export type Confirmation = { readonly review?: Review } & (
  | { readonly kind: 'modal'; readonly title: string; readonly detail: string; readonly button: string }
  | {
      readonly kind: 'typed';
      readonly title: string;
      readonly prompt: string;
      /** Compared exactly, after trimming. */
      readonly expected: string;
      /** A second text that is accepted, although the prompt does not mention it. */
      readonly alternative?: string;
      readonly mismatchMessage: string;
    }
);

/** Adds the preview of its change to a confirmation. The question, and the text to type, stay the same. */
export function withPreview(
  confirmation: Confirmation,
  review: Omit<Review, 'title' | 'name'> & Partial<Pick<Review, 'title'>>,
): Confirmation {
  const { title } = confirmation;
  const asked =
    confirmation.kind === 'typed'
      ? { title: previewMessages.question({ action: title }), name: confirmation.expected }
      : { title };
  return { ...confirmation, review: { ...asked, ...review } };
}

/** Returns what the changes of a plan will do, from a server of any version. Their fields are listed separately. */
export function planFindings(verdicts: readonly PlanVerdict[]): Finding[] {
  return verdicts
    .filter(({ verdict, no_change }) => verdict !== 'blocked' && !no_change)
    .flatMap(
      (verdict) =>
        verdict.ranked_findings?.filter((finding) => !isSettingFinding(finding)) ?? [
          ...sentenceFindings(verdict.op === 'delete' ? 'loses_data' : 'information', [changeLine(verdict)]),
          ...sentenceFindings(unrankedWarning, [
            ...warningsOf(verdict),
            ...haChanges(verdict).map(haConsequenceText),
          ]),
        ],
    );
}

/** Returns whether a finding only states the new value of a setting. */
export function isSettingFinding({ code }: Finding): boolean {
  return code.startsWith('setting.');
}

/**
 * Returns the confirmation for applying a plan, according to the cluster's protection level.
 *
 * @param level `null` if no level was chosen, which also requires typing.
 * @param displayName the name that distinguishes clusters with the same key. The user types only the key.
 */
export function applyConfirmation(
  plan: PlanReply,
  cluster: string,
  level: ProtectionLevel | null,
  expiresInMs: number | null,
  displayName = cluster,
): Confirmation {
  const counts = countVerdicts(plan.verdicts);
  const count = countChanges(counts);
  const changes = plan.verdicts.filter(({ verdict, no_change }) => verdict !== 'blocked' && !no_change);
  return withPreview(applyPrompt(plan, cluster, level, expiresInMs, displayName), {
    title: changeTextMessages.applyQuestion({ count, cluster: plainText(displayName, 60) }),
    subtitle: countsSummary({ ...counts, warnings: 0 }),
    preview: toPreview(planFindings(plan.verdicts), {
      vmids: [],
      notes: level === 'open' ? [] : changes.map(changeLine),
    }),
    // A newer server has a finding for that.
    remarks: plan.verdicts.some(({ op, ranked_findings }) => op === 'delete' && !ranked_findings)
      ? [changeTextMessages.deletionsNeedApproval()]
      : [],
    button: changeTextMessages.applyButton({ count }),
    isPreliminary: counts.delete > 0,
  });
}

function applyPrompt(
  plan: PlanReply,
  cluster: string,
  level: ProtectionLevel | null,
  expiresInMs: number | null,
  displayName: string,
): Confirmation {
  const verdictCounts = countVerdicts(plan.verdicts);
  const count = countChanges(verdictCounts);
  const counts = countsSummary(verdictCounts);
  const name = plainText(displayName, 60);
  if (level === null || level === 'protected')
    return {
      kind: 'typed',
      title: changeTextMessages.applyProtectedTitle({ cluster: name }),
      prompt: [
        planSummary(plan),
        ...(expiresInMs === null
          ? []
          : [changeTextMessages.planExpiresIn({ duration: formatDuration(expiresInMs) })]),
        changeTextMessages.typeClusterToApply({ expected: plainText(cluster, 60) }),
      ].join(' '),
      expected: cluster,
      mismatchMessage: changeTextMessages.clusterNameMismatch(),
    };
  const summary = changeTextMessages.applySummary({ counts, cluster: name, level });
  return {
    kind: 'modal',
    title: changeTextMessages.applyQuestion({ count, cluster: name }),
    detail: summary,
    button: changeTextMessages.applyButton({ count }),
  };
}

/**
 * Returns the confirmation for enabling write access to a cluster, which affects all users of the server.
 *
 * @param connectionName `null` for a direct connection, which has no other users.
 * @param cluster the name that the user must type.
 * @param displayName the name that distinguishes clusters with the same name.
 * @param plan a plan that will be applied afterward, without another prompt.
 */
export function enableWritesConfirmation(
  connectionName: string | null,
  cluster: string,
  displayName: string,
  plan?: PlanReply,
): Confirmation {
  const name = plainText(displayName, 60);
  const expected = plainText(cluster, 60);
  const prompt =
    connectionName === null
      ? changeTextMessages.enableOwnWritesPrompt({ cluster: name, expected })
      : changeTextMessages.enableWritesPrompt({
          connection: plainText(connectionName, 60),
          cluster: name,
          expected,
        });
  const typed = {
    kind: 'typed',
    expected,
    mismatchMessage: changeTextMessages.clusterNameMismatch(),
  } as const;
  if (plan !== undefined)
    return {
      ...typed,
      title: changeTextMessages.enableAndApplyTitle({ cluster: name }),
      prompt: `${planSummary(plan)} ${prompt}`,
    };
  return {
    ...typed,
    title: changeTextMessages.enableWritesTitle({ cluster: name }),
    prompt,
    // Earlier releases asked for a fixed phrase, which runbooks may still contain.
    alternative: enableWritesPhrase,
  };
}

function planSummary(plan: PlanReply): string {
  const counts = countsSummary(countVerdicts(plan.verdicts));
  const planId = shortId(plan.plan_hash);
  return planId === null
    ? changeTextMessages.planSummaryWithoutId({ counts })
    : changeTextMessages.planSummary({ plan: planId, counts });
}

const changeFormats = {
  create: changeTextMessages.createGuest,
  update: changeTextMessages.updateGuest,
  delete: changeTextMessages.deleteGuest,
  unknown: changeTextMessages.unknownGuestChange,
} as const;

/** Names the operation, guest and node of a change. */
export function changeLine(verdict: PlanVerdict): string {
  const change = changeFormats[verdict.op]({ guest: formatGuestLabel(verdict) });
  return verdict.node === null
    ? change
    : changeTextMessages.changeOnNode({ change, node: plainText(verdict.node, 60) });
}
