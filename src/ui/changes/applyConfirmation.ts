import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import { enableWritesPhrase } from '../../contract/intent/settings.ts';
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

/** A confirmation prompt: a modal dialog, or an input box in which the user must type a given text. */
export type Confirmation =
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
    };

const maxListedChanges = 12;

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
    detail: level === 'open' ? summary : [summary, '', ...changeLines(plan)].join('\n'),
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

function changeLines(plan: PlanReply): string[] {
  const verdicts = plan.verdicts.filter(({ verdict, no_change }) => verdict !== 'blocked' && !no_change);
  const lines = verdicts
    .slice(0, maxListedChanges)
    .flatMap((verdict) => [
      changeLine(verdict),
      ...warningsOf(verdict).map((warning) => `    ${plainText(warning, 200)}`),
      ...haChanges(verdict).map(
        (consequence) =>
          `    ${changeTextMessages.haConsequence({ consequence: haConsequenceText(consequence) })}`,
      ),
    ]);
  if (verdicts.length > maxListedChanges)
    lines.push(changeTextMessages.andMore({ count: verdicts.length - maxListedChanges }));
  lines.push('', changeTextMessages.guestsKeepRunning());
  if (verdicts.some(({ op }) => op === 'delete')) lines.push(changeTextMessages.deletionsNeedApproval());
  return lines;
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
