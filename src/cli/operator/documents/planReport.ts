import type { IntentDiff } from '../../../contract/intent/diff.ts';
import type { PlanReply, PlanVerdict } from '../../../contract/intent/plan.ts';
import { changeLine } from '../../../ui/changes/applyConfirmation.ts';
import { changeTextMessages } from '../../../ui/changes/changeTextMessages.ts';
import {
  changeText,
  countsText,
  haChanges,
  haConsequenceText,
  isUnreadable,
} from '../../../ui/changes/planText.ts';
import type { IntentDiagnostic } from '../../../ui/documents/parseIntent.ts';
import { fieldChanges } from '../../../ui/plans/fieldChanges.ts';
import { severityOf } from '../../../ui/plans/planDiagnostics.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';

/** Formats a plan for a terminal and for a merge request. */

export interface PlanReport {
  readonly file: string;
  /** `null` if the document is not valid. */
  readonly plan: PlanReply | null;
  readonly diffs?: readonly IntentDiff[];
  /** Each starts with `file:line:column`. */
  readonly problems: readonly string[];
}

const signs = { create: '+', update: '~', delete: '-', unknown: '?' } as const;

/** Formats a diagnostic as compilers do, so that editors and CI systems can link to it. */
export function formatDiagnostic(
  file: string,
  text: string,
  { range, severity, message }: Pick<IntentDiagnostic, 'range' | 'severity' | 'message'>,
): string {
  const lines = text.slice(0, range.start).split('\n');
  return `${file}:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}: ${severity}: ${message}`;
}

/** Returns each change and the totals. */
export function planLines(plan: PlanReply, diffs: PlanReport['diffs']): string[] {
  return [...changeLines(plan, diffs), `${plan.cluster}: ${totals(plan)}`];
}

/** Returns a comment for a merge request. Outside text stays in a code block, where it cannot add links or commands. */
export function planMarkdown({ file, plan, diffs, problems }: PlanReport): string[] {
  const lines = [
    ...(plan === null ? [] : [`# ${file} (${plan.cluster})`, ...changeLines(plan, diffs)]),
    ...problems.map((problem) => `! ${problem}`),
  ];
  const longestRun = (lines.join().match(/`+/g) ?? []).reduce(
    (longest, { length }) => Math.max(longest, length),
    2,
  );
  const fence = '`'.repeat(longestRun + 1);
  const summary = plan === null ? messages.invalidDocument() : totals(plan);
  return [`### ${messages.planHeading()}`, '', `**${summary}**`, '', `${fence}diff`, ...lines, fence];
}

/** Returns whether a plan is blocked. A read-only plan is never permitted, so its findings decide. */
export function isBlocked({ permitted, read_only: isReadOnly, blockers, verdicts }: PlanReply): boolean {
  return isReadOnly
    ? blockers.length > 0 || verdicts.some((entry) => entry.verdict === 'blocked' && !isUnreadable(entry))
    : !permitted;
}

function totals(plan: PlanReply): string {
  const compared = comparedVerdicts(plan);
  const count = plan.verdicts.length - compared.length;
  const text = countsText(compared, isBlocked(plan));
  if (count === 0) return text;
  return [...(compared.length === 0 ? [] : [text]), changeTextMessages.notComparedCount({ count })].join(
    ', ',
  );
}

/** In a read-only plan, an entry that could not be read is neither a change nor a refusal, and drift alone is not a change. */
export function comparedVerdicts({ verdicts, read_only: isReadOnly }: PlanReply): PlanVerdict[] {
  if (!isReadOnly) return verdicts;
  return verdicts
    .filter((verdict) => !isUnreadable(verdict))
    .map((verdict) => (verdict.drift_only ? { ...verdict, no_change: true } : verdict));
}

function changeLines(plan: PlanReply, diffs: PlanReport['diffs']): string[] {
  return comparedVerdicts(plan)
    .filter(({ no_change }) => !no_change)
    .flatMap((verdict) => [
      `${verdict.verdict === 'blocked' ? '!' : signs[verdict.op]} ${changeLine(verdict)}`,
      // A reviewer has no other view of the plan, so the values are not shortened.
      ...[
        ...fieldChanges(verdict, diffs?.[verdict.index]?.payload).map((change) =>
          changeText(change, Number.POSITIVE_INFINITY),
        ),
        ...haChanges(verdict).map(haConsequenceText),
        ...verdict.findings.flatMap((finding) => (severityOf(finding) === null ? finding.message : [])),
      ].map((line) => `    ${line}`),
    ]);
}
