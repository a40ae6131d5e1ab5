import type { Exemption, PlanReply } from '../../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { toPlanVerdict } from '../../checks/documentEntries/releasedVerdict.ts';
import type { CheckedEntry } from '../../checks/findings/checkResult.ts';
import { planSummary } from './makePlan.ts';

/** Separates the risks of a change from other warnings. A warning is a risk unless it is advice or is exempted here. */

const exemptionsByOp: Readonly<Record<CheckedEntry['op'], Readonly<Record<string, Exemption>>>> = {
  create: { not_compared: 'not_compared' },
  update: {
    not_compared: 'not_compared',
    saved_as_pending: 'consented',
    waits_for_restart: 'existing',
    node_in_maintenance: 'existing',
    [reasonCodes.driftRemains]: 'existing',
  },
  delete: {
    delete_routed_to_deletion_request: 'needs_approval',
    deletion_already_requested: 'needs_approval',
    guest_not_stopped: 'needs_approval',
    guest_locked: 'needs_approval',
    node_in_maintenance: 'existing',
  },
  unknown: {},
};

/** Returns the part of a plan's reply that describes its entries. */
export function classifyVerdicts(
  planned: readonly CheckedEntry[],
): Pick<PlanReply, 'verdicts' | 'summary' | 'risks_classified'> {
  const verdicts = planned.map(classify);
  const summary = planSummary(verdicts.filter((verdict) => verdict.drift_only !== true));
  return { verdicts: verdicts.map(toPlanVerdict), summary, risks_classified: true };
}

function classify(verdict: CheckedEntry): CheckedEntry {
  const { op, no_change: isNoOp, changes } = verdict;
  const findings = verdict.findings.map((finding) => {
    const exemption = exemptionsByOp[op][finding.code] ?? (isNoOp ? 'existing' : undefined);
    return finding.verdict === 'warning' && exemption !== undefined ? { ...finding, exemption } : finding;
  });
  // Scripts detect drift by `no_change`, so a read-only plan leaves that false.
  const isDriftOnly =
    !isNoOp &&
    changes.length === 0 &&
    findings.some(({ code }) => code === reasonCodes.driftRemains) &&
    findings.every((finding) => finding.verdict === 'permitted' || finding.exemption !== undefined);
  return { ...verdict, findings, ...(isDriftOnly && { drift_only: true }) };
}
