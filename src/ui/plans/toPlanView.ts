import { plainText } from '../../base/text.ts';
import type { PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import type { ActionButton, Banner } from '../../contract/panels.ts';
import type { Tone } from '../../contract/stateView.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import type { PolledRequests } from '../changes/itemStatus.ts';
import {
  changeLabel,
  changeText,
  countChanges,
  countsText,
  countVerdicts,
  haChanges,
  haConsequenceText,
  shortId,
} from '../changes/planText.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import type { ApplyBlocker, ApplyBlockerCode } from './applyBlockers.ts';
import { planPageMessages } from './planPageMessages.ts';
import { operationState, type PlanStatus, planState, verdictState } from './planStates.ts';
import type { PlanButton, PlanGroup, PlanRow, PlanView } from './planView.ts';
import { itemResult, itemRow, type RunSnapshot, runSection } from './runSection.ts';

/** Builds the view model of a plan and its run. */

/** The inputs for the view model. */
export interface PlanViewInput {
  /** The document's file name; `null` for a run without a document. */
  readonly fileName: string | null;
  /** The display name of the cluster, if known. */
  readonly cluster: string | null;
  /** The cluster's record ID; `null` if it is not connected. */
  readonly clusterId: string | null;
  readonly plan: PlanReply | null;
  readonly status: PlanStatus;
  /** The error of the latest plan request. An earlier plan may still be shown. */
  readonly failure: string | null;
  readonly blockers: readonly ApplyBlocker[];
  /** The first error in the document, if any. */
  readonly documentError: { readonly line: number; readonly message: string } | null;
  /** Local time at which the plan expires. */
  readonly expiresAtMs: number | null;
  /** Returns the one-based line number for an index of the plan. */
  readonly lineOf: (index: number) => number | null;
  readonly run: RunSnapshot | null;
  /** The approval requests of the run's server; `null` until they are loaded. */
  readonly requests: PolledRequests | null;
}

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
      banners: banners(input),
    },
    subtitle: name === null ? target : `${name} → ${target}`,
    counts: plan === null ? '' : countsText(counts),
    facts: plan === null ? '' : planFacts(plan),
    expiresAtMs: status.kind === 'ready' ? input.expiresAtMs : null,
    planAgain: name === null ? null : planButton(input, run !== null && !isRunFinished),
    apply: name === null || plan === null || run !== null ? null : applyButton(input, countChanges(counts)),
    groups: run === null ? planGroups(input) : runGroups(input, run),
    empty: emptyText(input),
    run: run === null ? null : runSection(run, input.requests),
  };
}

function planButton({ status, plan }: PlanViewInput, isRunning: boolean): PlanButton {
  const label = plan === null ? planPageMessages.planButton() : planPageMessages.planAgainButton();
  if (status.kind === 'planning' || status.kind === 'sending')
    return { label, disabledReason: planState(status).label };
  if (status.kind === 'unreadable') return { label, disabledReason: applyBlockerMessages.documentErrors() };
  return { label, disabledReason: isRunning ? applyBlockerMessages.runInProgress() : null };
}

function applyButton({ blockers }: PlanViewInput, changes: number): PlanButton {
  return {
    label: changeTextMessages.applyButton({ count: changes }),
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
  const writes = plan.blockers.some(({ code }) => /write/.test(code))
    ? applyBlockerMessages.writesDisabled()
    : planPageMessages.writesEnabled();
  const hash = shortId(plan.plan_hash);
  return [
    hash === null ? null : planPageMessages.planId({ id: hash }),
    quorum,
    writes,
    plan.actor === null ? null : planPageMessages.createdBy({ user: plainText(plan.actor, 60) }),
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
      : [{ id, title: `${groupTitles[id]()} (${rows.length})`, folded: id === 'noChange', rows }];
  });
}

/** Unrecognized changes cannot be applied, so they are grouped with the blocked ones. */
function groupOf(verdict: PlanVerdict): (typeof groupOrder)[number] {
  if (verdict.verdict === 'blocked' || verdict.verdict === 'unknown' || verdict.op === 'unknown')
    return 'blocked';
  return verdict.no_change ? 'noChange' : verdict.op;
}

/** The rows of a run keep the plan's order, so that they do not move while the run progresses. */
function runGroups(input: PlanViewInput, run: RunSnapshot): PlanGroup[] {
  const items = run.run?.results ?? [];
  const byIndex = new Map(items.map((item) => [item.index, item]));
  const verdicts = input.plan?.verdicts ?? [];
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
    : [{ id: 'run', title: planPageMessages.changeCount({ count: rows.length }), folded: false, rows }];
}

function planRow(verdict: PlanVerdict, { lineOf }: PlanViewInput): PlanRow {
  const isUpdateWithWarning =
    verdict.verdict === 'warning' && verdict.op === 'update' && verdict.changes.length > 0;
  const notes = [
    ...(isUpdateWithWarning ? [changesText(verdict)] : []),
    ...verdict.findings
      .filter(({ message }) => message !== verdict.message)
      .map(({ message }) => plainText(message)),
    ...haChanges(verdict).map((consequence) =>
      changeTextMessages.haConsequence({ consequence: haConsequenceText(consequence) }),
    ),
  ];
  return {
    index: verdict.index,
    label: changeLabel(verdict),
    op: operationState(verdict.op),
    verdict: verdictState(verdict.verdict),
    node: verdict.node === null ? '' : plainText(verdict.node, 60),
    summary: summaryOf(verdict),
    notes,
    line: lineOf(verdict.index),
    diff: verdict.changes.length > 0 || verdict.ha.length > 0,
    run: null,
  };
}

/** Returns the server's reason for a warning or a blocked change, and the changed settings otherwise. */
function summaryOf(verdict: PlanVerdict): string {
  if (verdict.verdict !== 'permitted' && verdict.op !== 'delete')
    return plainText(verdict.message ?? planPageMessages.noReason());
  if (verdict.op === 'delete') return plainText(verdict.message ?? planPageMessages.requiresApproval());
  if (verdict.no_change) return planPageMessages.upToDate();
  return verdict.changes.length === 0 ? plainText(verdict.message ?? '') : changesText(verdict);
}

function changesText({ changes }: PlanVerdict): string {
  const more = changes.length > 4 ? ` ${changeTextMessages.andMore({ count: changes.length - 4 })}` : '';
  return `${changes.slice(0, 4).map(changeText).join(', ')}${more}`;
}

function emptyText({ plan, status, run, documentError }: PlanViewInput): string | null {
  if (run !== null) return run.run === null ? planPageMessages.runChangesNotReported() : null;
  if (plan !== null) return plan.verdicts.length === 0 ? planPageMessages.documentHasNoChanges() : null;
  if (status.kind === 'planning') return planPageMessages.checkingChanges();
  if (documentError !== null) return planPageMessages.documentHasError();
  return planPageMessages.noPlanYet();
}

/** Blockers that are already evident from the page and need no banner. */
const blockersWithoutBanner: ReadonlySet<ApplyBlockerCode> = new Set([
  'notPlanned',
  'planning',
  'noChanges',
  'submitting',
  'alreadyApplied',
  'runInProgress',
  'blockedChanges',
]);
const blockerTones: Partial<Record<ApplyBlockerCode, Tone>> = {
  noQuorum: 'fail',
  quorumUnknown: 'unknown',
  stale: 'unknown',
  restrictedMode: 'held',
  writesDisabled: 'held',
};
const blockerIcons: Partial<Record<ApplyBlockerCode, string>> = {
  restrictedMode: 'workspace-untrusted',
  writesDisabled: 'lock',
  expired: 'history',
  clusterChanged: 'git-compare',
  documentChanged: 'git-compare',
  documentErrors: 'question',
  stale: 'history',
  quorumUnknown: 'question',
  noQuorum: 'error',
};

/** Returns the button that helps to resolve a blocker, if there is one. */
function remedyButtons(code: ApplyBlockerCode, clusterId: string | null): ActionButton[] {
  if (code === 'restrictedMode')
    return [{ label: planPageMessages.manageTrust(), action: { kind: 'manageTrust' } }];
  if (code === 'stale') return [{ label: planPageMessages.refresh(), action: { kind: 'refresh' } }];
  if (clusterId === null) return [];
  if (code === 'writesDisabled')
    return [{ label: changeTextMessages.turnOnWrites(), action: { kind: 'turnOnWrites', id: clusterId } }];
  return code === 'noQuorum' || code === 'quorumUnknown'
    ? [{ label: planPageMessages.openHaStatus(), action: { kind: 'open', id: clusterId, tab: 'ha' } }]
    : [];
}

function banners(input: PlanViewInput): Banner[] {
  const { run } = input;
  const list: Banner[] = [];
  const add = (
    id: string,
    tone: Tone,
    icon: string,
    what: string,
    reason: string | null,
    buttons: readonly ActionButton[] = [],
  ): void => {
    list.push({ id, tone, icon, what, why: reason, next: null, buttons, sinceMs: null });
  };
  if (run !== null && run.failure !== null && run.run?.state !== 'done')
    add('run/trouble', 'unknown', 'debug-disconnect', planPageMessages.runUpdatesInterrupted(), run.failure);
  if (input.failure !== null)
    add(
      'plan/failure',
      'fail',
      'error',
      planPageMessages.planningFailed(),
      input.plan === null ? input.failure : `${input.failure} ${planPageMessages.previousPlanShown()}`,
    );
  if (run !== null) return list;
  for (const { code, label, text } of input.blockers) {
    if (blockersWithoutBanner.has(code)) continue;
    const reason =
      code === 'documentErrors' && input.documentError !== null
        ? `${planPageMessages.errorAtLine({ line: input.documentError.line, error: input.documentError.message })} ${text}`
        : text;
    add(
      `plan/${code}`,
      blockerTones[code] ?? 'warn',
      blockerIcons[code] ?? 'warning',
      code === 'writesDisabled'
        ? planPageMessages.enableWritesToApply()
        : planPageMessages.cannotApply({ reason: label }),
      reason,
      remedyButtons(code, input.clusterId),
    );
  }
  return list;
}
