import { capitalize, plainText } from '../../base/text.ts';
import type { PlanReply } from '../../contract/intent/plan.ts';
import type { Quorum } from '../../contract/model/cluster.ts';
import { formatVoteCounts } from '../../domain/states/quorumStates.ts';
import type { StaleReason } from '../../ha/checks/finding.ts';
import { countChanges, countVerdicts } from '../changes/planText.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { planPageMessages } from './planPageMessages.ts';
import type { PlanStatus } from './planStates.ts';

/** Determines why a plan cannot be applied. */

/** The conditions that decide whether a plan can be applied. */
export interface ApplyConditions {
  readonly plan: PlanReply | null;
  readonly status: PlanStatus;
  /** Whether the workspace is trusted. */
  readonly isTrusted: boolean;
  /** Whether the cluster is connected. */
  readonly isConnected: boolean;
  /** Why the cluster's data is stale, if it is. */
  readonly staleReason: StaleReason | null;
  /** The last polled quorum; `null` if the cluster is not connected. */
  readonly quorum: Quorum | null;
  readonly isRunning: boolean;
}

/** Identifies a blocker. Other blockers that the server reports have the prefix `server:`. */
export type ApplyBlockerCode =
  | 'restrictedMode'
  | 'runInProgress'
  | 'notPlanned'
  | 'planning'
  | 'documentErrors'
  | 'documentChanged'
  | 'clusterChanged'
  | 'expired'
  | 'submitting'
  | 'alreadyApplied'
  | 'blockedChanges'
  | 'unrecognized'
  | 'noQuorum'
  | 'quorumUnknown'
  | 'writesDisabled'
  | 'notConnected'
  | 'stale'
  | 'missingId'
  | 'noChanges'
  | 'notPermitted'
  | `server:${string}`;

/** A reason why a plan cannot be applied. */
export interface ApplyBlocker {
  readonly code: ApplyBlockerCode;
  /** A short label for the disabled button. */
  readonly label: string;
  /** The full explanation, including what to do next. */
  readonly text: string;
}

function createBlocker(code: ApplyBlockerCode, label: string, text: string): ApplyBlocker {
  return { code, label, text };
}

/** Returns the reasons why a plan cannot be applied, in the order in which to resolve them. Empty if it can be applied. */
export function applyBlockers(conditions: ApplyConditions): ApplyBlocker[] {
  const { plan, status } = conditions;
  const candidates = [
    conditions.isTrusted
      ? null
      : createBlocker(
          'restrictedMode',
          applyBlockerMessages.restrictedMode(),
          applyBlockerMessages.restrictedModeText(),
        ),
    conditions.isRunning
      ? createBlocker(
          'runInProgress',
          applyBlockerMessages.runInProgress(),
          applyBlockerMessages.runInProgressText(),
        )
      : null,
    statusBlocker(status),
    ...(plan === null
      ? []
      : [...verdictBlockers(plan), ...clusterBlockers(plan, conditions), missingIdBlocker(plan)]),
  ].filter((candidate) => candidate !== null);
  const unique = candidates.filter(
    ({ code }, index) => candidates.findIndex((other) => other.code === code) === index,
  );
  if (unique.length > 0 || plan === null) return unique;
  if (countChanges(countVerdicts(plan.verdicts)) === 0)
    return [createBlocker('noChanges', applyBlockerMessages.noChanges(), nothingToApplyText(plan.verdicts))];
  return plan.permitted
    ? []
    : [
        createBlocker(
          'notPermitted',
          applyBlockerMessages.notPermitted(),
          applyBlockerMessages.notPermittedText(),
        ),
      ];
}

/** Returns whether a plan has changes that could be applied as soon as write access is enabled. */
export function needsOnlyWriteAccess(plan: PlanReply | null, blockers: readonly ApplyBlocker[]): boolean {
  const hasChanges = plan !== null && countChanges(countVerdicts(plan.verdicts)) > 0;
  return hasChanges && blockers.length === 1 && blockers[0]?.code === 'writesDisabled';
}

function verdictBlockers(plan: PlanReply): (ApplyBlocker | null)[] {
  const { blocked, unknown } = countVerdicts(plan.verdicts);
  return [
    blocked === 0
      ? null
      : createBlocker(
          'blockedChanges',
          applyBlockerMessages.blockedChanges({ count: blocked }),
          applyBlockerMessages.blockedChangesText({ count: blocked }),
        ),
    unknown === 0
      ? null
      : createBlocker(
          'unrecognized',
          applyBlockerMessages.unrecognized(),
          applyBlockerMessages.unrecognizedText({ count: unknown }),
        ),
  ];
}

function clusterBlockers(
  plan: PlanReply,
  { isConnected, staleReason, quorum }: ApplyConditions,
): ApplyBlocker[] {
  const blockers = plan.blockers.map(serverBlocker);
  if (plan.quorum.quorate === false || staleReason === 'noQuorum')
    blockers.unshift(createBlocker('noQuorum', applyBlockerMessages.noQuorum(), noQuorumText(quorum)));
  const quorumUnknown = createBlocker(
    'quorumUnknown',
    applyBlockerMessages.quorumUnknown(),
    applyBlockerMessages.quorumUnknownText(),
  );
  if (!isConnected)
    blockers.push(
      createBlocker(
        'notConnected',
        applyBlockerMessages.notConnected(),
        applyBlockerMessages.notConnectedText(),
      ),
    );
  else if (staleReason === 'stale' || staleReason === 'neverLoaded')
    blockers.push(createBlocker('stale', applyBlockerMessages.stale(), applyBlockerMessages.staleText()));
  else if (staleReason === 'quorumUnknown') blockers.push(quorumUnknown);
  if (
    plan.quorum.quorate === null &&
    plan.quorum.required !== false &&
    blockers.every(({ code }) => code !== 'noQuorum')
  )
    blockers.push(quorumUnknown);
  return blockers;
}

function missingIdBlocker(plan: PlanReply): ApplyBlocker | null {
  return plan.plan_hash === null
    ? createBlocker('missingId', applyBlockerMessages.missingId(), applyBlockerMessages.missingIdText())
    : null;
}

/** Converts a blocker from the server, and keeps the server's message. */
function serverBlocker({ code, message }: PlanReply['blockers'][number]): ApplyBlocker {
  const explanation = `${plainText(message)} ${applyBlockerMessages.nothingChanged()}`;
  if (/quor/.test(code)) return createBlocker('noQuorum', applyBlockerMessages.noQuorum(), explanation);
  if (code === 'cluster_unreachable')
    return createBlocker(`server:${code}`, applyBlockerMessages.clusterUnreadable(), explanation);
  if (/write/.test(code))
    return createBlocker('writesDisabled', applyBlockerMessages.writesDisabled(), explanation);
  return createBlocker(`server:${code}`, capitalize(plainText(code.replaceAll('_', ' '), 40)), explanation);
}

/** Explains an empty plan. The cluster may still differ from the document while a restart or an approval is pending. */
function nothingToApplyText(verdicts: PlanReply['verdicts']): string {
  if (verdicts.some(({ findings }) => findings.some(({ code }) => code === 'waits_for_restart')))
    return applyBlockerMessages.pendingRestartText();
  return verdicts.some(({ op }) => op === 'delete')
    ? applyBlockerMessages.deletionRequestedText()
    : applyBlockerMessages.upToDateText();
}

/** Includes the votes only if the last poll also found no quorum. */
function noQuorumText(quorum: Quorum | null): string {
  return quorum?.state !== 'notQuorate' || quorum.votes === null
    ? applyBlockerMessages.noQuorumText()
    : applyBlockerMessages.noQuorumWithVotesText({ votes: formatVoteCounts(quorum) });
}

/** Returns the blocker that follows from the plan's own status; `null` if the plan is ready. */
function statusBlocker(status: PlanStatus): ApplyBlocker | null {
  switch (status.kind) {
    case 'none':
      return createBlocker(
        'notPlanned',
        planPageMessages.notPlanned(),
        applyBlockerMessages.notPlannedText(),
      );
    case 'planning':
      return createBlocker('planning', planPageMessages.planning(), applyBlockerMessages.planningText());
    case 'failed':
      return createBlocker(
        'notPlanned',
        planPageMessages.notPlanned(),
        `${status.message} ${applyBlockerMessages.nothingChanged()}`,
      );
    case 'documentErrors':
      return createBlocker(
        'documentErrors',
        applyBlockerMessages.documentErrors(),
        applyBlockerMessages.documentErrorsText(),
      );
    case 'documentChanged':
      return createBlocker(
        'documentChanged',
        planPageMessages.documentChanged(),
        applyBlockerMessages.documentChangedText(),
      );
    case 'clusterChanged':
      return createBlocker(
        'clusterChanged',
        planPageMessages.clusterChanged(),
        applyBlockerMessages.clusterChangedText({ change: status.description }),
      );
    case 'expired':
      return createBlocker('expired', planPageMessages.expired(), applyBlockerMessages.expiredText());
    case 'sending':
      return createBlocker(
        'submitting',
        planPageMessages.submitting(),
        applyBlockerMessages.submittingText(),
      );
    case 'applied':
      return createBlocker(
        'alreadyApplied',
        applyBlockerMessages.alreadyApplied(),
        applyBlockerMessages.alreadyAppliedText(),
      );
    case 'ready':
      return null;
  }
}
