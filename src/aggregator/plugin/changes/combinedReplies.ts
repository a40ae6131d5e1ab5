import { joinSentences, plainText } from '../../../base/text.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { type IntentDiff, parseDiff } from '../../../contract/intent/diff.ts';
import type { PlanReply, PlanVerdict } from '../../../contract/intent/plan.ts';
import type { IntentRun, RunItem } from '../../../contract/intent/run.ts';
import { worstFirst } from '../../../contract/operate/finding.ts';
import { mostSevere } from '../../changes/checks/feasibility/findings.ts';
import {
  type CheckResult,
  findingsIn,
  toReleased,
  warning,
} from '../../changes/checks/findings/checkResult.ts';
import type { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../changes/facts/changeServiceMessages.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import { getDiffName, getDiffVmid } from './matchVm.ts';

/** Combines the plans and runs of several clusters into one reply to the NetBox plugin. */

/** Returns the verdict for a change that was rejected before planning. */
export function rejectedVerdict(diff: IntentDiff, index: number, finding: CheckResult): PlanVerdict {
  return {
    ...commonFields(diff, index),
    vmid: getDiffVmid(diff),
    verdict: finding.verdict,
    reason: finding.code,
    message: finding.message,
    findings: [toReleased(finding)],
    changes: [],
    ha: [],
    no_change: false,
  };
}

/**
 * Adapts a verdict to the plugin, which shows only its reason and message. The message therefore includes the guest,
 * the changes and all warnings. Deleting a VM whose guest no longer exists must not block the merge.
 */
export function verdictForPlugin(
  planned: PlanVerdict,
  cluster: string,
  warnings: readonly CheckResult[],
): PlanVerdict {
  const label = guestLabel({ ...planned, vmid: planned.vmid ?? '?' });
  const guest = branchChangeMessages.guestInCluster({ guest: label, cluster });
  if (planned.op === 'delete' && planned.reason === 'guest_missing') {
    const finding = branchChangeMessages.alreadyDeleted.finding({ guest });
    return {
      ...planned,
      verdict: 'warning',
      message: finding.explanation,
      findings: [toReleased(warning('guest_missing', finding))],
      ranked_findings: [finding],
      no_change: true,
    };
  }
  const findings = [...planned.findings, ...warnings.map(toReleased)];
  const worst = mostSevere(findings);
  const changes = planned.changes
    .filter(({ key, before, after }) => planned.op !== 'delete' && key !== 'vmid' && Boolean(before || after))
    .map(({ key, before, after }) => {
      if (key === 'description') return branchChangeMessages.notes();
      if (before && after)
        return branchChangeMessages.replaceValue({
          key,
          before: plainText(before, 60),
          value: plainText(after, 60),
        });
      return after
        ? branchChangeMessages.setValue({ key, value: plainText(after, 60) })
        : branchChangeMessages.clearValue({ key });
    });
  const effect = planned.no_change
    ? branchChangeMessages.noChange()
    : changes.length > 0
      ? branchChangeMessages.changeSummary({ changes: changes.join(', ') })
      : [];
  // A plaintext password is already stored in NetBox, so it matters even if the change is blocked.
  const sentences =
    worst?.verdict === 'blocked'
      ? findings
          .filter(({ verdict, code }) => verdict === 'blocked' || code === 'plaintext_password_warning')
          .map(({ message }) => message)
      : [effect, findings.map(({ message }) => message)].flat();
  return {
    ...planned,
    verdict: worst?.verdict ?? planned.verdict,
    reason: worst?.code ?? planned.reason,
    message: `${guest}: ${[...new Set(sentences)].join(' ')}`,
    findings,
    ranked_findings: worstFirst([...(planned.ranked_findings ?? []), ...findingsIn(warnings)]),
  };
}

/** Combines the plans of several clusters into one reply. */
export function combinePlans(
  plans: readonly PlanReply[],
  verdicts: readonly PlanVerdict[],
  actor: string,
): PlanReply {
  const blockers = plans.flatMap((plan) => plan.blockers);
  const blocked = verdicts.filter(({ verdict }) => verdict === 'blocked').length;
  const count = (op: string): number => verdicts.filter((verdict) => verdict.op === op).length;
  const counts = joinSentences(
    branchChangeMessages.planSummary({
      created: count('create'),
      updated: count('update'),
      deleted: count('delete'),
    }),
    blocked === 0 ? null : branchChangeMessages.planBlocked({ count: blocked }),
  );
  const [only] = plans.length === 1 ? plans : [];
  return {
    permitted: blockers.length === 0 && blocked === 0,
    verdicts: [...verdicts]
      .sort((a, b) => a.index - b.index)
      // The plugin's plan summary page fails with an error 500 on a verdict without these three keys.
      .map((verdict) => ({ ...verdict, vm: verdict.name, level: verdict.verdict, code: verdict.reason })),
    summary: [
      verdicts.length === 0 ? changeServiceMessages.nothingToDo() : counts,
      ...new Set(blockers.map(({ message }) => message)),
    ].join(' '),
    plan_hash: only?.plan_hash ?? null,
    cluster: only?.cluster ?? null,
    created_at: plans[0]?.created_at ?? null,
    expires_at: plans[0]?.expires_at ?? null,
    actor,
    blockers,
    quorum: only?.quorum ?? { quorate: null },
  };
}

/** Returns a finished run in which every change failed for the same reason. */
export function rejectedRun(
  uuid: string,
  diffs: readonly IntentDiff[],
  rejection: ChangeRejectedError,
): IntentRun {
  const results = diffs.map(
    (diff, index): RunItem => ({
      ...commonFields(diff, index),
      vmid: getDiffVmid(diff) ?? 0,
      status: 'failed',
      reason: rejection.reason,
      message: rejection.detail,
      outcome: 'refused',
      proxmox_upid: null,
      deletion_request_id: null,
      progress: null,
      started_at: null,
      ended_at: null,
    }),
  );
  return { ...emptyRun, run_uuid: uuid, overall: 'failed', results };
}

/** Combines the runs of several clusters into one reply. Their results must already carry the indexes of the request. */
export function combineRuns(uuid: string, runs: readonly IntentRun[]): IntentRun {
  const [first, second] = runs;
  if (first === undefined) return { ...emptyRun, run_uuid: uuid };
  if (second === undefined) return first;
  const isDone = runs.every(({ state }) => state === 'done');
  const overall = runs.every((run) => run.overall === first.overall) ? first.overall : 'partial';
  return {
    ...first,
    cluster: null,
    state: isDone ? 'done' : 'running',
    overall: isDone ? overall : null,
    ended_at: isDone ? (runs.at(-1)?.ended_at ?? null) : null,
    results: runs.flatMap(({ results }) => results).sort((a, b) => a.index - b.index),
  };
}

const emptyRun: Omit<IntentRun, 'run_uuid'> = {
  state: 'done',
  overall: 'no_op',
  cluster: null,
  actor: null,
  plan_hash: null,
  is_paused: false,
  created_at: null,
  ended_at: null,
  results: [],
};

function commonFields(diff: IntentDiff, index: number) {
  const parsed = parseDiff(diff, index);
  const kind = parsed.kind ?? 'unknown';
  return {
    index,
    netbox_id: diff.netbox_id ?? null,
    op: parsed.op,
    kind,
    name: getDiffName(diff),
    node: null,
  } as const;
}
