import type { ActionButton, Banner } from '../../contract/pages/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';
import { accessButton, levelFor } from '../access/accessButton.ts';
import { rightsMessages } from '../access/rightsMessages.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { countVerdicts } from '../changes/planText.ts';
import { availabilityMessages } from '../operations/availabilityMessages.ts';
import { pageButton, verdictBanner } from '../pages/blocks.ts';
import { type ApplyBlocker, type ApplyBlockerCode, needsOnlyWriteAccess } from './applyBlockers.ts';
import { planPageMessages } from './planPageMessages.ts';
import type { PlanViewInput } from './planViewInput.ts';

/** Builds the banners that say whether a plan can be applied, and if not, why. */

/** Whether a blocker is a problem of the whole cluster, which no edit of the document can resolve. */
export function isOutageBlocker({ code }: ApplyBlocker): boolean {
  return code === 'noQuorum' || code === 'server:cluster_unreachable';
}

/**
 * Returns the banner with a plan's verdict, or `null` if the plan is blocked only by a problem that has its own banner.
 */
export function planVerdict({ plan, run, status, blockers }: PlanViewInput): Banner | null {
  if (plan === null || run !== null || status.kind !== 'ready') return null;
  const counts = countVerdicts(plan.verdicts);
  const verdict = (tone: Tone, icon: string, summary: string, reason: string | null = null): Banner =>
    verdictBanner('plan/verdict', { tone, icon }, summary, reason);
  // Changes that are blocked during an outage are usually blocked by it, so show only the outage banner.
  if (counts.blocked > 0 && !blockers.some(isOutageBlocker))
    return verdict(
      'fail',
      'error',
      planPageMessages.verdictBlocked({ count: counts.blocked }),
      planPageMessages.blockedNextStep(),
    );
  const [blocker] = blockers;
  if (blocker?.code === 'noChanges') return verdict('off', 'pass', blocker.label, blocker.text);
  if (blocker !== undefined) return null;
  const deletions = counts.delete === 0 ? null : planPageMessages.verdictDeletions({ count: counts.delete });
  return counts.warnings === 0
    ? verdict('ok', 'pass', planPageMessages.verdictReady(), deletions)
    : verdict('warn', 'warning', planPageMessages.verdictWarnings({ count: counts.warnings }), deletions);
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
  'server:cluster_unreachable': 'fail',
  quorumUnknown: 'unknown',
  stale: 'unknown',
  restrictedMode: 'notice',
  writesDisabled: 'notice',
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
  'server:cluster_unreachable': 'error',
};

/** Returns the button that helps to resolve a blocker, if there is one. */
function remedyButtons(code: ApplyBlockerCode, { clusterId, plan, blockers }: PlanViewInput): ActionButton[] {
  if (needsOnlyWriteAccess(plan, blockers)) return [pageButton('apply', planPageMessages.enableAndApply())];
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

/** Returns the banners for failed requests and for whatever prevents applying the plan. */
export function planBanners(input: PlanViewInput): Banner[] {
  const { run } = input;
  const list: Banner[] = [];
  const add = (
    id: string,
    tone: Tone,
    icon: string,
    summary: string,
    reason: string | null,
    buttons: readonly ActionButton[] = [],
  ): void => {
    list.push({ id, tone, icon, summary, reason, nextStep: null, buttons, sinceMs: null });
  };
  if (run !== null && run.failure !== null && run.run?.state !== 'done')
    add(
      'run/interrupted',
      'unknown',
      'debug-disconnect',
      planPageMessages.runUpdatesInterrupted(),
      run.failure,
    );
  if (input.failure !== null)
    add(
      'plan/failure',
      'fail',
      'error',
      planPageMessages.planningFailed(),
      input.plan === null ? input.failure : `${input.failure} ${planPageMessages.previousPlanShown()}`,
    );
  if (run !== null) return list;
  const level = levelFor(input.plan?.verdicts.flatMap(({ findings }) => findings) ?? []);
  if (level !== null && input.clusterId !== null)
    add('plan/rights', 'notice', 'lock', rightsMessages.planRefused(), null, [
      accessButton(input.clusterId, level),
    ]);
  for (const { code, label, text } of input.blockers) {
    if (blockersWithoutBanner.has(code)) continue;
    // These follow from the outage, and a refresh would not help.
    if ((code === 'stale' || code === 'quorumUnknown') && input.blockers.some(isOutageBlocker)) continue;
    const isReadOnly = code === 'writesDisabled';
    const reason =
      code === 'documentErrors' && input.documentError !== null
        ? `${planPageMessages.errorAtLine({ line: input.documentError.line, error: input.documentError.message })} ${text}`
        : text;
    add(
      `plan/${code}`,
      blockerTones[code] ?? 'warn',
      blockerIcons[code] ?? 'warning',
      isReadOnly
        ? availabilityMessages.clusterReadOnly({ cluster: input.cluster ?? planPageMessages.thisCluster() })
        : planPageMessages.cannotApply({ reason: label }),
      isReadOnly ? planPageMessages.enableWritesToApply() : reason,
      remedyButtons(code, input),
    );
  }
  return list;
}
