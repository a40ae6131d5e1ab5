import { plainText } from '../../base/text.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import { planFindings } from '../changes/applyConfirmation.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import {
  countChanges,
  countsText,
  countVerdicts,
  formatGuestTitle,
  haChanges,
  haConsequenceText,
  hasOnlyRemainingDrift,
  isAlreadyRequested,
  shortId,
} from '../changes/planText.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import { addsToSummary, toPreview } from '../preview/toPreview.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { changesText, fieldLines } from './changesText.ts';
import { itemsByEntry } from './itemsByEntry.ts';
import { isOutageBlocker, planBanners, planVerdict } from './planBanners.ts';
import { isSummarized, uncomparedText } from './planDiagnostics.ts';
import { planPageMessages } from './planPageMessages.ts';
import { noChangeSign, operationSign, planState, verdictState } from './planStates.ts';
import type { PlanButton, PlanGroup, PlanRow, PlanView } from './planView.ts';
import type { PlanViewInput } from './planViewInput.ts';
import { itemResult, itemRow, type RunSnapshot, runSection } from './runSection.ts';

/** Builds the view model of a plan and its run. */

/** Returns the view model of the run if there is one, and of the plan otherwise. */
export function toPlanView(input: PlanViewInput): PlanView {
  const { plan, run, fileName, status } = input;
  const counts = countVerdicts(plan?.verdicts ?? []);
  const name = fileName === null ? null : plainText(fileName, 100);
  const target = input.cluster === null ? planPageMessages.noCluster() : plainText(input.cluster, 60);
  const isRunFinished = run?.run?.state === 'done';
  return {
    header: {
      title: run === null ? planPageMessages.planTitle() : planPageMessages.runTitle(),
      freshness: run === null ? planState(status) : runSection(run, input.requests).state,
      banners: planBanners(input),
    },
    verdict: planVerdict(input),
    subtitle: name === null ? target : `${name} → ${target}`,
    counts:
      plan === null ? '' : countsText(plan.verdicts, run === null && input.blockers.some(isOutageBlocker)),
    facts: plan === null ? '' : planFacts(plan),
    expiresAtMs: status.kind === 'ready' ? input.expiresAtMs : null,
    planAgain: name === null ? null : planButton(input, run !== null && !isRunFinished),
    apply: name === null || plan === null || run !== null ? null : applyButton(input, counts),
    preview: run === null ? planPreview(plan?.verdicts ?? []) : null,
    groups: run === null ? planGroups(input) : runGroups(input, run),
    emptyText: emptyText(input),
    run: run === null ? null : runSection(run, input.requests),
  };
}

function isPreviewed({ verdict, no_change: isNoOp, ranked_findings: findings }: PlanVerdict): boolean {
  return findings !== undefined && !isNoOp && (verdict === 'permitted' || verdict === 'warning');
}

function planPreview(verdicts: readonly PlanVerdict[]): ChangePreview | null {
  const findings = planFindings(verdicts.filter(isPreviewed)).filter(addsToSummary);
  return findings.length === 0 ? null : toPreview(findings, { vmids: [] });
}

function planButton({ status, plan }: PlanViewInput, isRunning: boolean): PlanButton {
  const label = plan === null ? planPageMessages.planButton() : planPageMessages.planAgainButton();
  if (status.kind === 'planning' || status.kind === 'sending')
    return { label, disabledReason: planState(status).label };
  if (status.kind === 'documentErrors')
    return { label, disabledReason: applyBlockerMessages.documentErrors() };
  return { label, disabledReason: isRunning ? applyBlockerMessages.runInProgress() : null };
}

function applyButton({ blockers }: PlanViewInput, counts: ReturnType<typeof countVerdicts>): PlanButton {
  return {
    // A count would suggest that some of the changes can be applied.
    label:
      counts.blocked > 0 || countChanges(counts) === 0 || blockers.some(isOutageBlocker)
        ? planPageMessages.blockedApplyButton()
        : changeTextMessages.applyButton({ count: countChanges(counts) }),
    disabledReason: blockers[0]?.label ?? null,
  };
}

function planFacts(plan: PlanReply): string {
  const { quorate } = plan.quorum;
  const quorum =
    quorate === null
      ? applyBlockerMessages.quorumUnknown()
      : quorate
        ? planPageMessages.quorate()
        : applyBlockerMessages.noQuorum();
  const hash = shortId(plan.plan_hash);
  return [
    hash === null ? null : planPageMessages.planId({ id: hash }),
    plan.quorum.required === false ? null : quorum,
    plan.actor === null ? null : planPageMessages.createdBy({ user: plainText(plan.actor, 60) }),
    uncomparedText(plan),
  ]
    .filter((part) => part !== null)
    .join(' · ');
}

const groupOrder = ['blocked', 'delete', 'create', 'update', 'noChange'] as const;
const groupTitles = {
  blocked: planPageMessages.blocked,
  delete: planPageMessages.requestDeletion,
  create: runStateMessages.create,
  update: runStateMessages.update,
  noChange: runStateMessages.noChange,
} as const;

function planGroups(input: PlanViewInput): PlanGroup[] {
  const verdicts = input.plan?.verdicts ?? [];
  return groupOrder.flatMap((id): PlanGroup[] => {
    const rows = verdicts
      .filter((verdict) => groupOf(verdict) === id)
      .map((verdict) => planRow(verdict, input));
    return rows.length === 0
      ? []
      : [{ id, title: `${groupTitles[id]()} (${rows.length})`, isCollapsed: id === 'noChange', rows }];
  });
}

/** Unrecognized changes cannot be applied, so they are grouped with the blocked ones. */
function groupOf(verdict: PlanVerdict): (typeof groupOrder)[number] {
  if (verdict.verdict === 'blocked' || verdict.verdict === 'unknown' || verdict.op === 'unknown')
    return 'blocked';
  return verdict.no_change && !isAlreadyRequested(verdict) ? 'noChange' : verdict.op;
}

/** The rows of a run keep the plan's order, so that they do not move while the run progresses. */
function runGroups(input: PlanViewInput, run: RunSnapshot): PlanGroup[] {
  const items = run.run?.results ?? [];
  const verdicts = input.plan?.verdicts ?? [];
  const byIndex = itemsByEntry(verdicts, items);
  const rows =
    verdicts.length === 0
      ? items.map((item) => itemRow(item, run, input.requests))
      : [...verdicts]
          .sort((a, b) => a.index - b.index)
          .map((verdict) => {
            const item = byIndex.get(verdict.index);
            return {
              ...planRow(verdict, input),
              run: item === undefined ? null : itemResult(item, run, input.requests),
            };
          });
  return rows.length === 0
    ? []
    : [{ id: 'run', title: planPageMessages.changeCount({ count: rows.length }), isCollapsed: false, rows }];
}

function planRow(verdict: PlanVerdict, { lineOf, entries }: PlanViewInput): PlanRow {
  const changes = changesText(verdict, entries?.[verdict.index]);
  const findings = verdict.findings.filter(
    (finding) => finding.message !== verdict.message && !isSummarized(finding, verdict),
  );
  const notes = [
    ...findings.filter((finding) => finding.verdict === 'permitted').map(({ message }) => plainText(message)),
    ...haChanges(verdict).map((consequence) =>
      changeTextMessages.haConsequence({ consequence: haConsequenceText(consequence) }),
    ),
  ];
  return {
    index: verdict.index,
    label: formatGuestTitle(verdict),
    sign: verdict.no_change && !isAlreadyRequested(verdict) ? noChangeSign : operationSign(verdict.op),
    verdict: verdictState(verdict.verdict),
    node: verdict.node === null ? '' : plainText(verdict.node, 60),
    summary: summaryOf(verdict, changes),
    changes: verdict.op === 'delete' ? deletionText(verdict) : changes,
    fields: verdict.op === 'delete' ? [] : fieldLines(verdict, entries?.[verdict.index]),
    isPreviewed: isPreviewed(verdict),
    otherProblems: findings
      .filter((finding) => finding.verdict !== 'permitted')
      .map((finding) => ({ verdict: verdictState(finding.verdict), summary: plainText(finding.message) })),
    notes,
    line: lineOf(verdict.index),
    hasDiff: verdict.changes.length > 0 || verdict.ha.length > 0,
    run: null,
  };
}

function deletionText(verdict: PlanVerdict): string {
  return isAlreadyRequested(verdict)
    ? planPageMessages.deletionAlreadyRequested()
    : planPageMessages.requestDeletion();
}

/** Returns the server's reason for a warning or a blocked change, and the changed settings otherwise. */
function summaryOf(verdict: PlanVerdict, changes: string): string {
  if (verdict.verdict !== 'permitted' && verdict.op !== 'delete')
    return plainText(verdict.message ?? planPageMessages.noReason());
  if (verdict.op === 'delete') return plainText(verdict.message ?? planPageMessages.requiresApproval());
  if (verdict.no_change)
    return hasOnlyRemainingDrift(verdict) ? planPageMessages.driftRemains() : planPageMessages.upToDate();
  return verdict.changes.length === 0 ? plainText(verdict.message ?? '') : changes;
}

function emptyText({ plan, status, run, documentError }: PlanViewInput): string | null {
  if (run !== null) return run.run === null ? planPageMessages.runChangesNotReported() : null;
  if (plan !== null) return plan.verdicts.length === 0 ? planPageMessages.documentHasNoChanges() : null;
  if (status.kind === 'planning') return planPageMessages.checkingChanges();
  if (documentError !== null) return planPageMessages.documentHasError();
  return planPageMessages.noPlanYet();
}
